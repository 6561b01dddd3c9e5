// Package queuemigration reconciles QueueMigrations.
package queuemigration

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
)

// Reconciler moves queues from one cluster to another.
type Reconciler struct {
	reconciler.Options
	// Metrics may be nil.
	Metrics *Metrics

	// heard of old queues, and when a migration last wrote to a broker, by UID. Nothing is wrong when it is lost: queues then have to be
	// quiet anew.
	heard reconciler.Memo[types.UID, map[string]migration.Silence]
	wrote reconciler.Memo[types.UID, time.Time]
	// paused is the longest pause of each migration. The status write after a pause fails if the object was edited meanwhile.
	paused reconciler.Memo[types.UID, time.Duration]
	// tried to hand publishers over, by marker.
	tried reconciler.Memo[string, migration.Tried]
	// probed is the last test of each migration's target.
	probed reconciler.Memo[types.UID, probe]
	// rehearsed is the last rehearsal of each migration.
	rehearsed reconciler.Memo[types.UID, rehearsal.State]
	// encryption is what the trials of TLS have shown.
	encryption reconciler.Memo[types.UID, encryption.Memory]
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuemigrations,verbs=list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuemigrations/status,verbs=patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuemigrations/finalizers,verbs=update

// migrationLook is how old what the brokers said may be for queues on their way.
const migrationLook = 2 * time.Second

// Reconcile does one pass over one migration: it records steps, or carries out the recorded ones.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	ctx = writelog.WithReason(ctx, "moving queues")
	var m v1alpha1.QueueMigration
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, &m); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !m.DeletionTimestamp.IsZero() {
		return r.finalize(ctx, &m)
	}
	if err := r.Writer.AddFinalizer(ctx, &m, v1alpha1.FinalizerQueueMigration); err != nil {
		return reconciler.AfterWrite(err)
	}
	outcome := Migration{Object: &m}
	decision, err := r.pass(ctx, &m, &outcome)
	if err != nil {
		r.heard.Set(m.UID, migration.AfterFailure(r.heard.Get(m.UID)))
		cleanup := r.revoke(ctx, &m, &outcome)
		if errors.Is(cleanup, errReturning) { // it has written the status
			return ctrl.Result{RequeueAfter: reconciler.Jitter(min(migrationLook, r.PollInterval))}, nil
		}
		outcome.Problem = reconciler.ProblemOf(err)
		if cleanup != nil {
			outcome.Problem.Message += "; " + cleanup.Error()
		}
	} else {
		outcome.Decision = &decision
	}
	before := m.Status.Conditions
	written, err := r.Writer.MigrationStatus(ctx, &m, ForMigration(outcome, r.Now()))
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	r.Metrics.show(&m)
	if written {
		reconciler.Announce(r.Events, &m, before, m.Status.Conditions)
	}
	r.warn(&m, decision)
	if decision.LookAgain > 0 {
		return ctrl.Result{RequeueAfter: reconciler.Jitter(min(decision.LookAgain, r.PollInterval))}, nil
	}
	return ctrl.Result{RequeueAfter: reconciler.Later(r.PollInterval)}, nil
}

// warn emits the warnings of a decision.
func (r *Reconciler) warn(m *v1alpha1.QueueMigration, decision migration.Decision) {
	for _, name := range decision.Returned {
		r.Events.Eventf(m, nil, corev1.EventTypeWarning, "MessagesOnOldQueue", "Observe", "%s",
			reconciler.Note(fmt.Sprintf("queue %q received messages on %s after it had moved, because a client still publishes there. The messages are "+
				"being moved; switch that publisher to the target", name, m.Status.Source)))
	}
	for _, queue := range decision.Forsaken {
		r.Events.Eventf(m, nil, corev1.EventTypeWarning, "FetchingStopped", "Observe", "%s",
			reconciler.Note(fmt.Sprintf("backing off from restarting the shovel of queue %q, because restarts did not help: %s. Check the log of the "+
				"target's nodes", queue.Name, queue.Why)))
	}
	for _, s := range decision.Shortfalls {
		r.Events.Eventf(m, nil, corev1.EventTypeWarning, v1alpha1.ReasonMessagesMissing, "Observe", "%s", reconciler.Note(fmt.Sprintf(
			"queue %q is missing %d of the %d messages that were held during its conversion; consumers and dead-lettering do not account for them",
			s.Queue, s.Messages, s.Kept)))
	}
}

// pass looks at both clusters, decides, and does what the recorded steps need.
func (r *Reconciler) pass(ctx context.Context, m *v1alpha1.QueueMigration, outcome *Migration) (migration.Decision, error) {
	source, target, err := Ends(ctx, r.Reader, m)
	if err != nil {
		return migration.Decision{}, err
	}
	outcome.Source, outcome.Target = source.Where.Name, target.Where.Name
	heard, notOlderThan := r.remembered(m)
	in, err := r.observe(ctx, m, source, target, notOlderThan)
	if err != nil {
		return migration.Decision{}, err
	}
	if migration.ChecksRedeclaration(in) {
		in.Clients.Redeclaration, err = r.redeclaration(ctx, m, target.Client)
	}
	if err != nil { // it must not stop queues that have begun, nor keep a vhost closed
		in.Clients.ProbeFailure = err.Error()
	}
	in.Heard, in.Tried, in.Now = heard, maps.Collect(r.tried.All), r.Now()
	in.TargetName, in.Rehearsal = target.Where.Name, new(r.rehearsed.Get(m.UID))
	in.Trust = r.encryption.Get(m.UID).Trust(migration.EncryptionSample(in), in.Now)
	if !m.Spec.InPlace() {
		in.Holders = Holders(ctx, source, m.Spec.VHost, migration.Hoarded(heard))
	}
	decision, err := migration.Next(in)
	if err != nil {
		return decision, err
	}
	if !decision.Recorded && !m.Spec.InPlace() {
		if err := r.tellRoutes(ctx, m, source, target, in); err != nil {
			return decision, err // and what was heard meanwhile says nothing
		}
	}
	r.remember(m, decision)
	if err := r.carryOut(ctx, m, decision, source, target, in); err != nil {
		return decision, err
	}
	paused, err := r.pause(ctx, m, decision, source, target, in.Source.Capabilities)
	if outcome.Paused = r.longestPause(m, paused); err == nil {
		err = r.rehearse(ctx, &decision, source, target, in)
	}
	return decision, err
}

// observe reads both clusters and the other migrations.
func (r *Reconciler) observe(ctx context.Context, m *v1alpha1.QueueMigration, source, target reconciler.End,
	notOlderThan time.Time,
) (migration.Input, error) {
	in, err := observeMigration(ctx, r.Reader, m, source, target, notOlderThan)
	if err != nil {
		return in, err
	}
	if in.Backup, err = r.RunningBackup(ctx, source.Behind, target.Behind); err != nil {
		return in, err
	}
	others, rivals, err := OtherMigrations(ctx, r.Reader, m, source, target)
	in.Taken, in.Along, in.Living = migration.Taken(m, rivals), migration.Along(m, others), migration.Living(m, others)
	return in, err
}

// carryOut what was decided, but for what applications pause for.
func (r *Reconciler) carryOut(ctx context.Context, m *v1alpha1.QueueMigration, d migration.Decision, source, target reconciler.End, in migration.Input) error {
	if err := broker.SendAll(writelog.WithReason(ctx, "recording the progress of the migration"), source.Client, d.Mark); err != nil {
		return err
	}
	if err := broker.SendAll(writelog.WithReason(ctx, "preparing the target for the new queues"), target.Client, d.Prepare); err != nil {
		return err
	}
	r.reportPolicies(m, d.Prepare)
	for _, order := range d.Shovels {
		if err := r.obey(ctx, m, order, source, target, in); err != nil {
			return err
		}
	}
	if err := r.remove(ctx, m, d.Remove, source); err != nil {
		return err
	}
	return r.fence(ctx, m, d, source)
}

// reportPolicies emits an event for each policy that the migration wrote, since these stay when it is gone.
func (r *Reconciler) reportPolicies(m *v1alpha1.QueueMigration, actions []broker.Action) {
	for _, a := range actions {
		if a.Verb == broker.PutPolicy || a.Verb == broker.PutOperatorPolicy {
			r.Events.Eventf(m, nil, corev1.EventTypeNormal, "SettingsCarriedOver", string(a.Verb), "%s",
				reconciler.Note(fmt.Sprintf("%s sets %s: %s", broker.Subject(a), policy.Describe(a.Policy.Definition), a.Why)))
		}
	}
}

// pause applications for what is to happen while they do, and say for how long.
func (r *Reconciler) pause(ctx context.Context, m *v1alpha1.QueueMigration, d migration.Decision, source, target reconciler.End, can broker.Capabilities) (time.Duration, error) {
	switch {
	case d.HandOver != nil:
		return r.handOver(ctx, m, *d.HandOver, source, target), nil
	case d.Replace != nil:
		return r.replace(ctx, m, *d.Replace, source, can)
	}
	return 0, nil
}

// remembered is what earlier passes heard, and how old what brokers say may be in this one.
func (r *Reconciler) remembered(m *v1alpha1.QueueMigration) (map[string]migration.Silence, time.Time) {
	notOlderThan := r.Now().Add(-min(migrationLook, r.PollInterval))
	if wrote := r.wrote.Get(m.UID); wrote.After(notOlderThan) {
		notOlderThan = wrote
	}
	return r.heard.Get(m.UID), notOlderThan
}

func (r *Reconciler) remember(m *v1alpha1.QueueMigration, d migration.Decision) {
	r.heard.Set(m.UID, d.Heard)
	if len(d.Prepare)+len(d.Mark)+len(d.Remove)+len(d.Shovels) > 0 {
		r.wrote.Set(m.UID, r.Now())
	}
}

func (r *Reconciler) forget(m *v1alpha1.QueueMigration) {
	r.heard.Delete(m.UID)
	r.wrote.Delete(m.UID)
	r.probed.Delete(m.UID)
	r.rehearsed.Delete(m.UID)
	r.encryption.Delete(m.UID)
	r.paused.Delete(m.UID)
	for marker := range r.tried.All {
		if strings.HasPrefix(marker, migration.Prefix(string(m.UID))) {
			r.tried.Delete(marker)
		}
	}
}

// tellRoutes keeps the routes of applications as the recorded steps say.
func (r *Reconciler) tellRoutes(ctx context.Context, m *v1alpha1.QueueMigration, source, target reconciler.End,
	in migration.Input) error {
	ctx = writelog.WithReason(ctx, "the application routes changed")
	text, err := migration.FindHelpers(in).Routes(m, source.Where, target.Where, migration.Ways(in))
	if err != nil {
		return err
	}
	wanted := migration.ConfigMap(m, text)
	live, err := RoutesOf(ctx, r.Reader, m)
	if err != nil {
		return err
	}
	if err := r.Reader.Unseen(ctx, m.Namespace, []object.Object{wanted}, live, nil); err != nil {
		return err
	}
	plan, err := migration.PlanRoutes(m, wanted, live)
	if err != nil {
		return err
	}
	if _, err = r.Writer.Objects(ctx, plan); err != nil || m.Spec.UndoneSplit == "" {
		return err
	}
	return retry.RetryOnConflict(retry.DefaultRetry, func() error { return r.tellUndone(ctx, m, text) }) // several migrations may bring back queues of one split
}

// tellUndone keeps the routes of the split that is undone, which its applications have.
func (r *Reconciler) tellUndone(ctx context.Context, m *v1alpha1.QueueMigration, part string) error {
	live, err := UndoneRoutes(ctx, r.Reader, m)
	if err != nil {
		return err
	}
	wanted, err := execution.UndoneRoutes(m, live, part)
	if err != nil {
		return err
	}
	plan, err := execution.PlanRoutes(live, wanted)
	if err != nil {
		return err
	}
	_, err = r.Writer.Objects(ctx, plan)
	return err
}

// remove old queues. The broker refuses where somebody has come back to one, which is seen in the next pass.
func (r *Reconciler) remove(ctx context.Context, m *v1alpha1.QueueMigration, actions []broker.Action, source reconciler.End) error {
	for _, action := range actions {
		switch err := broker.Send(writelog.WithReason(ctx, action.Why), source.Client, action); {
		case broker.KindOf(err) == broker.Invalid:
		case err != nil:
			return err
		default:
			if action.Verb != broker.DisplaceQueue {
				continue // it concerns an object of Warren's own
			}
			r.Events.Eventf(m, nil, corev1.EventTypeNormal, "OldQueueRemoved", "Delete", "%s", reconciler.Note(fmt.Sprintf("deleted queue %q on %s: %s", action.Queue.Name, source.Where.Name, action.Why)))
		}
	}
	return nil
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(manager ctrl.Manager) error {
	specOrAnnotations := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	return ctrl.NewControllerManagedBy(manager).For(&v1alpha1.QueueMigration{}, builder.WithPredicates(specOrAnnotations)).
		WithOptions(r.ControllerOptions()).Complete(r.Wrapped(r, &v1alpha1.QueueMigration{}))
}
