package queuemigration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
)

// finalize ends what the migration runs on the brokers. Queues, messages and the routes of applications stay as they are.
func (r *Reconciler) finalize(ctx context.Context, m *v1alpha1.QueueMigration) (ctrl.Result, error) {
	ctx = writelog.WithReason(ctx, "the QueueMigration is being deleted")
	err := r.leave(ctx, m)
	var gone *status.Problem
	waited := r.Now().Sub(m.DeletionTimestamp.Time)
	switch {
	case err == nil || errors.As(err, &gone) && gone.Reason != v1alpha1.ReasonStopped && gone.Reason != v1alpha1.ReasonRestoring: // these come back
	case errors.Is(err, errReturning) && m.Annotations[v1alpha1.AnnotationOrphan] != "true": // however long it takes: they are in no other queue
		return ctrl.Result{RequeueAfter: reconciler.Jitter(min(migrationLook, r.PollInterval))}, nil
	case m.Annotations[v1alpha1.AnnotationOrphan] == "true" || (waited > target.Patience(err) && !migration.Keeps(m)):
		r.Events.Eventf(m, nil, corev1.EventTypeWarning, policy.EventOrphaned, "LeaveBroker", "%s", reconciler.Note(
			"shovels, users, exchanges and non-empty queues with the prefix warren- may remain on the brokers; reapply this QueueMigration to resume it: "+err.Error()))
	default:
		outcome := Migration{Object: m, Problem: reconciler.ProblemOf(err), DeletionBlocked: true}
		if _, err := r.Writer.MigrationStatus(ctx, m, ForMigration(outcome, r.Now())); err != nil {
			return reconciler.AfterWrite(err)
		}
		return ctrl.Result{RequeueAfter: reconciler.Jitter(r.PollInterval)}, nil
	}
	r.forget(m)
	r.Metrics.forget(m.Namespace, m.Name)
	return reconciler.AfterWrite(r.Writer.RemoveFinalizer(ctx, m, v1alpha1.FinalizerQueueMigration))
}

// errReturning: messages of queues that were to be replaced are on their way back to them.
var errReturning = errors.New("messages are being moved back to their queues")

// giveBack replaces no further queue, brings back what was taken out of them, and opens the vhost if it is closed.
func (r *Reconciler) giveBack(ctx context.Context, m *v1alpha1.QueueMigration) error {
	cancelled, outcome := m.DeepCopy(), Migration{Object: m}
	cancelled.Spec.Cancel, cancelled.Spec.Paused = true, false
	decision, err := r.pass(ctx, cancelled, &outcome)
	if err != nil || !decision.Recorded && decision.Replace == nil && len(decision.InFlight) == 0 {
		return err
	}
	outcome.Decision = &decision
	if _, err := r.Writer.MigrationStatus(ctx, m, ForMigration(outcome, r.Now())); err != nil {
		return err
	}
	return errReturning
}

// leave removes the shovels of a migration, and then their users, whether its status knows of them or not.
func (r *Reconciler) leave(ctx context.Context, m *v1alpha1.QueueMigration) error {
	if m.Spec.InPlace() {
		return r.giveBack(ctx, m)
	}
	if usersReleased(m) {
		m = m.DeepCopy()
		m.Spec.FencedUsers = nil
	}
	if m.Spec.Strategy != v1alpha1.StrategyShovel && len(m.Spec.FencedUsers) == 0 {
		return nil
	}
	source, target, err := Ends(ctx, r.Reader, m)
	if err != nil {
		return cmp.Or(r.leaveOneSided(ctx, m, source, target), err)
	}
	in, err := r.observe(ctx, m, source, target, r.Now())
	if err != nil {
		return err
	}
	if err := letIn(ctx, migration.Outside(m, in.Limits), source); err != nil || m.Spec.Strategy != v1alpha1.StrategyShovel {
		return err
	}
	if err := cmp.Or(r.stage(source, target, in).Clean(ctx), r.release(ctx, m, source, target, in)); err != nil {
		return err
	}
	owner := migration.FindHelpers(in).Owner(m)
	for name := range in.Shovels {
		if queue, owned := owner(name); owned {
			order := migration.ShovelOrder{Verb: migration.DeleteShovel, Name: name, Queue: queue}
			if err := r.obey(ctx, m, order, source, target, in); err != nil {
				return err
			}
		}
	}
	return removeAccess(ctx, m, source, owner)
}

// leaveOneSided cleans up one cluster of a migration when the other one cannot be reached: it may be gone for good.
func (r *Reconciler) leaveOneSided(ctx context.Context, m *v1alpha1.QueueMigration, source, target reconciler.End) error {
	owner, err := r.ownerByName(ctx, m)
	if err == nil && m.Spec.Strategy == v1alpha1.StrategyShovel {
		err = reconciler.SweepOne(ctx, target, migration.Scratch(m), m.Spec.VHost) // removeAccess does it on the source
	}
	switch {
	case err != nil:
		return err
	case target.Client != nil:
		return leaveTarget(ctx, m, target, owner)
	case source.Client == nil:
		return nil
	}
	limits, err := LimitsOf(ctx, source.Broker, m.Spec.FencedUsers)
	if err != nil {
		return err
	}
	if err := letIn(ctx, migration.Outside(m, limits), source); err != nil {
		return err
	}
	return removeAccess(ctx, m, source, owner)
}

// helperOwner reports whether a helper object on a broker belongs to a migration, and which queue it serves.
type helperOwner = func(name string) (queue string, owned bool)

func (r *Reconciler) ownerByName(ctx context.Context, m *v1alpha1.QueueMigration) (helperOwner, error) {
	living, err := LivingMigrations(ctx, r.Reader, m)
	return migration.OwnerByName(m, living), err
}

// leaveTarget removes the shovels and inlets that a migration created on its target.
func leaveTarget(ctx context.Context, m *v1alpha1.QueueMigration, target reconciler.End, owner helperOwner) error {
	if m.Spec.Strategy != v1alpha1.StrategyShovel {
		return nil
	}
	shovels, err := target.Shovels(ctx)
	if err != nil {
		return err
	}
	exchanges, err := target.Exchanges(ctx, m.Spec.VHost)
	if err != nil {
		return broker.UnlessGone(err)
	}
	for name := range migration.Declared(shovels, &topology.Vhost{Name: m.Spec.VHost, Exchanges: exchanges}) {
		queue, owned := owner(name)
		if !owned {
			continue
		}
		if err := (reconciler.LinkEnds{Runner: target}).Remove(ctx, migration.ShovelOrder{Name: name, Queue: queue}.Link(m)); err != nil {
			return err
		}
	}
	return nil
}

// release applications from a handover that nobody brings to its end: they are told routes that need nobody, and the exchanges that publishers
// watch go when none does any more.
func (r *Reconciler) release(ctx context.Context, m *v1alpha1.QueueMigration, source, target reconciler.End,
	in migration.Input) error {
	if m.Spec.Ordering == v1alpha1.OrderingStrict && m.Status.Ledger != "" { // without a status it would publish the first step
		free := m.DeepCopy()
		free.Spec.Ordering = v1alpha1.OrderingBestEffort
		var refusal *status.Problem // the name is somebody else's
		if err := r.tellRoutes(ctx, free, source, target, in); err != nil && !errors.As(err, &refusal) &&
			!apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) {
			return err
		}
	}
	owner := migration.FindHelpers(in).Owner(m)
	for _, exchange := range in.Source.Exchanges {
		if _, owned := owner(exchange.Name); owned && !migration.IsInlet(exchange.Name) {
			if wait := migration.Unread(m, r.Now()); wait > 0 {
				return fmt.Errorf("publishers may not have read yet that the migration of their queues has stopped: waiting another %s", wait.Round(time.Second))
			}
			if err := broker.UnlessGone(source.Client.DeleteUnusedExchange(ctx, m.Spec.VHost, exchange.Name)); err != nil {
				return fmt.Errorf("publishers have not read yet that the migration of their queues has stopped: %w", err)
			}
		}
	}
	return nil
}
