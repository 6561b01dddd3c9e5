package controllers

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/migration"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split/execution"
	"github.com/warren-mq/warren/internal/status"
)

// QueueMigrationReconciler moves queues from one cluster to another.
type QueueMigrationReconciler struct {
	Options
	// Metrics may be nil.
	Metrics *MigrationMetrics

	mu sync.Mutex
	// heard of old queues, and when a migration last wrote to a broker, by UID. Nothing is wrong when it is lost: queues then have to be
	// quiet anew.
	heard map[types.UID]map[string]migration.Silence
	wrote map[types.UID]time.Time
	// tried to hand publishers over, by marker.
	tried map[string]migration.Tried
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuemigrations,verbs=list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuemigrations/status,verbs=patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuemigrations/finalizers,verbs=update

// migrationLook is how old what the brokers said may be for queues on their way.
const migrationLook = 2 * time.Second

// Reconcile does one pass over one migration: it records steps, or carries out the recorded ones.
func (r *QueueMigrationReconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var m v1alpha1.QueueMigration
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, &m); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !m.DeletionTimestamp.IsZero() {
		return r.finalize(ctx, &m)
	}
	if err := r.Writer.AddFinalizer(ctx, &m, v1alpha1.FinalizerQueueMigration); err != nil {
		return afterWrite(err)
	}
	outcome := status.Migration{Object: &m}
	decision, err := r.pass(ctx, &m, &outcome)
	if err != nil {
		cleanup := r.revoke(ctx, &m)
		if errors.Is(cleanup, errReturning) { // it has written the status
			return ctrl.Result{RequeueAfter: jitter(min(migrationLook, r.PollInterval))}, nil
		}
		outcome.Problem = migrationProblem(err)
		if cleanup != nil {
			outcome.Problem.Message += "; " + cleanup.Error()
		}
	} else {
		outcome.Decision = &decision
	}
	before := m.Status.Conditions
	written, err := r.Writer.MigrationStatus(ctx, &m, status.ForMigration(outcome, r.Now()))
	if err != nil {
		return afterWrite(err)
	}
	r.Metrics.show(&m)
	if written {
		announce(r.Events, &m, before, m.Status.Conditions)
	}
	for _, name := range decision.Returned {
		r.Events.Eventf(&m, nil, corev1.EventTypeWarning, "MessagesOnOldQueue", "Observe", "%s",
			note(fmt.Sprintf("queue %q got messages on %s after it had moved: somebody still publishes there. They are brought over", name, m.Status.Source)))
	}
	for _, queue := range decision.Forsaken {
		r.Events.Eventf(&m, nil, corev1.EventTypeWarning, "FetchingStopped", "Observe", "%s",
			note(fmt.Sprintf("the shovel of queue %q is not started anew any more for some minutes, since that was in vain: %s", queue.Name, queue.Why)))
	}
	if decision.LookAgain > 0 {
		return ctrl.Result{RequeueAfter: jitter(min(decision.LookAgain, r.PollInterval))}, nil
	}
	return ctrl.Result{RequeueAfter: later(r.PollInterval)}, nil
}

// pass looks at both clusters, decides, and does what the recorded steps need.
func (r *QueueMigrationReconciler) pass(ctx context.Context, m *v1alpha1.QueueMigration, outcome *status.Migration) (migration.Decision, error) {
	source, target, err := r.Reader.Ends(ctx, m)
	if err != nil {
		return migration.Decision{}, err
	}
	outcome.Source, outcome.Target = source.Where.Name, target.Where.Name
	heard, notOlderThan := r.remembered(m)
	in, err := r.Reader.Migration(ctx, m, source, target, notOlderThan)
	if err != nil {
		return migration.Decision{}, err
	}
	others, rivals, err := r.Reader.OtherMigrations(ctx, m, source, target)
	if err != nil {
		return migration.Decision{}, err
	}
	in.Taken, in.Along = migration.Taken(m, rivals), migration.Along(m, others)
	in.Heard, in.Tried, in.Now = heard, r.tries(), r.Now()
	if !m.Spec.InPlace() {
		in.Holders = source.Holders(ctx, m.Spec.VHost, migration.Hoarded(heard))
	}
	decision, err := migration.Next(in)
	if err != nil {
		return decision, err
	}
	if !decision.Recorded && !m.Spec.InPlace() {
		if err := r.tellRoutes(ctx, m, source, target, migration.Ways(in)); err != nil {
			return decision, err // and what was heard meanwhile says nothing
		}
	}
	r.remember(m, decision)
	if err := r.carryOut(ctx, m, decision, source, target, in); err != nil {
		return decision, err
	}
	outcome.Paused, err = r.pause(ctx, m, decision, source, target, in.Source.Capabilities)
	return decision, err
}

// carryOut what was decided, but for what applications pause for.
func (r *QueueMigrationReconciler) carryOut(ctx context.Context, m *v1alpha1.QueueMigration, d migration.Decision, source, target observe.End, in migration.Input) error {
	if err := sendAll(ctx, source.Client, d.Mark); err != nil {
		return err
	}
	if err := sendAll(ctx, target.Client, d.Prepare); err != nil {
		return err
	}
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

// pause applications for what is to happen while they do, and say for how long.
func (r *QueueMigrationReconciler) pause(ctx context.Context, m *v1alpha1.QueueMigration, d migration.Decision, source, target observe.End, can broker.Capabilities) (time.Duration, error) {
	switch {
	case d.HandOver != nil:
		return r.handOver(ctx, m, *d.HandOver, source, target), nil
	case d.Replace != nil:
		return r.replace(ctx, m, *d.Replace, source, can)
	}
	return 0, nil
}

// remembered is what earlier passes heard, and how old what brokers say may be in this one.
func (r *QueueMigrationReconciler) remembered(m *v1alpha1.QueueMigration) (map[string]migration.Silence, time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	notOlderThan := r.Now().Add(-min(migrationLook, r.PollInterval))
	if wrote := r.wrote[m.UID]; wrote.After(notOlderThan) {
		notOlderThan = wrote
	}
	return r.heard[m.UID], notOlderThan
}

func (r *QueueMigrationReconciler) remember(m *v1alpha1.QueueMigration, d migration.Decision) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.heard == nil {
		r.heard, r.wrote = map[types.UID]map[string]migration.Silence{}, map[types.UID]time.Time{}
	}
	r.heard[m.UID] = d.Heard
	if len(d.Prepare)+len(d.Mark)+len(d.Remove)+len(d.Shovels) > 0 {
		r.wrote[m.UID] = r.Now()
	}
}

func (r *QueueMigrationReconciler) forget(m *v1alpha1.QueueMigration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.heard, m.UID)
	delete(r.wrote, m.UID)
	maps.DeleteFunc(r.tried, func(marker string, _ migration.Tried) bool {
		return strings.HasPrefix(marker, migration.Prefix(string(m.UID)))
	})
}

// tellRoutes keeps the routes of applications as the recorded steps say.
func (r *QueueMigrationReconciler) tellRoutes(ctx context.Context, m *v1alpha1.QueueMigration, source, target observe.End, bindings []broker.Binding) error {
	text, err := migration.Routes(m, source.Where, target.Where, bindings)
	if err != nil {
		return err
	}
	wanted := migration.ConfigMap(m, text)
	live, err := r.Reader.RoutesOf(ctx, m)
	if err != nil {
		return err
	}
	if err := r.Reader.Unseen(ctx, m.Namespace, []desired.Object{wanted}, live, nil); err != nil {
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
func (r *QueueMigrationReconciler) tellUndone(ctx context.Context, m *v1alpha1.QueueMigration, part string) error {
	live, err := r.Reader.UndoneRoutes(ctx, m)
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

// fetchAtOnce is how many messages may be on their way between two clusters, and so come twice when the connection breaks.
const fetchAtOnce = 1000

// obey carries out one order about a shovel. Each has a user of its own on the source, who may only read, with a password that nobody
// keeps: one that is put anew gets another.
func (r *QueueMigrationReconciler) obey(ctx context.Context, m *v1alpha1.QueueMigration, o migration.ShovelOrder, source, target observe.End, in migration.Input) error {
	guest, fetcher := source.Client.(broker.Guest), target.Client.(broker.Fetcher)
	if m.Spec.InPlace() { // which needs no user
		if o.Verb == migration.DeleteShovel {
			return unlessGone(fetcher.DeleteShovel(ctx, m.Spec.VHost, o.Name))
		}
		return fetcher.PutFetch(ctx, broker.Fetch{
			VHost: m.Spec.VHost, Name: o.Name, From: []string{broker.Within(m.Spec.VHost)}, Queue: o.Queue, Into: o.Into, Prefetch: fetchAtOnce, Mirrored: o.Mirrored, Target: in.Target.Capabilities})
	}
	if o.Verb == migration.DeleteShovel {
		if err := unlessGone(fetcher.DeleteShovel(ctx, m.Spec.VHost, o.Name)); err != nil {
			return err
		}
		return unlessGone(guest.DeleteUser(ctx, o.Name))
	}
	password := rand.Text()
	if err := guest.PutUser(ctx, broker.User{Name: o.Name, Password: password}); err != nil {
		return err
	}
	if err := source.Client.(broker.Fetcher).PermitReading(ctx, o.Name, m.Spec.VHost); err != nil {
		return err
	}
	fetch := broker.Fetch{VHost: m.Spec.VHost, Name: o.Name, Queue: o.Queue, Prefetch: fetchAtOnce, Most: o.Most, Mirrored: o.Mirrored, Target: in.Target.Capabilities,
		From: source.Where.Addresses(o.Name, password, in.Trust)}
	if o.Most > 0 {
		fetch.Prefetch = int(min(o.Most, fetchAtOnce))
	}
	if err := fetcher.PutFetch(ctx, fetch); err != nil {
		return err
	}
	if o.Again {
		return nil
	}
	r.Events.Eventf(m, nil, corev1.EventTypeNormal, "FetchingQueue", string(o.Verb), "%s", note(fmt.Sprintf("%s fetches queue %q: %s", target.Where.Name, o.Queue, o.Why)))
	return nil
}

// remove old queues. The broker refuses where somebody has come back to one, which is seen in the next pass.
func (r *QueueMigrationReconciler) remove(ctx context.Context, m *v1alpha1.QueueMigration, actions []policy.Action, source observe.End) error {
	for _, action := range actions {
		switch err := send(ctx, source.Client, action); {
		case broker.KindOf(err) == broker.Invalid:
		case err != nil:
			return err
		default:
			if m.Spec.InPlace() {
				continue // it was Warren's own
			}
			r.Events.Eventf(m, nil, corev1.EventTypeNormal, "OldQueueRemoved", "Delete", "%s", note(fmt.Sprintf("queue %q is deleted on %s: %s", action.Queue.Name, source.Where.Name, action.Why)))
		}
	}
	return nil
}

// migrationProblem says why nothing could be decided or done.
func migrationProblem(err error) *status.Problem {
	var refusal *policy.Refusal
	if errors.As(err, &refusal) {
		return &status.Problem{Reason: refusal.Reason, Message: refusal.Message}
	}
	reason := v1alpha1.ReasonClusterNotReady
	switch broker.KindOf(err) {
	case broker.Unauthorized:
		reason = v1alpha1.ReasonAuthFailed
	case broker.Unavailable:
		reason = v1alpha1.ReasonUnreachable
	case broker.NotFound, broker.Invalid:
		reason = v1alpha1.ReasonRefusedByServer
	}
	return &status.Problem{Reason: reason, Message: err.Error()}
}

// SetupWithManager registers the reconciler.
func (r *QueueMigrationReconciler) SetupWithManager(manager ctrl.Manager) error {
	specOrAnnotations := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	return ctrl.NewControllerManagedBy(manager).For(&v1alpha1.QueueMigration{}, builder.WithPredicates(specOrAnnotations)).
		WithOptions(r.controllerOptions()).Complete(queued{r.wrapped(r)})
}
