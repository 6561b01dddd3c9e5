// Package workloadbackup reconciles WorkloadBackups: single backups, and the schedules that create them.
package workloadbackup

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/reconciler"
)

// Reconciler takes backups and runs their schedules. It needs no finalizer: Kubernetes deletes the objects of a backup with it.
type Reconciler struct {
	reconciler.Options
	// Metrics may be nil.
	Metrics *Metrics
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadbackups,verbs=list;watch;create;delete
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadbackups/status,verbs=patch
// +kubebuilder:rbac:groups=snapshot.storage.k8s.io,resources=volumesnapshots,verbs=get;create
// +kubebuilder:rbac:groups=snapshot.storage.k8s.io,resources=volumesnapshotclasses,verbs=list

// checkPolls is the number of poll intervals between two checks that the objects of a completed backup still exist.
const checkPolls = 10

// Reconcile takes the next step of a backup or a schedule.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	b := &v1alpha1.WorkloadBackup{}
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, b); err != nil || !b.DeletionTimestamp.IsZero() {
		r.Metrics.forget(request.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if b.Spec.Schedule != nil {
		return r.schedule(writelog.WithReason(ctx, "spec.schedule"), b)
	}
	facts, err := r.observe(ctx, b)
	if err != nil {
		return ctrl.Result{}, err
	}
	d := backup.Next(facts)
	if d.Create != nil {
		if err = r.Writer.Create(writelog.WithReason(ctx, "taking the backup"), d.Create); err != nil {
			d.Status = backup.Delayed(b, err, r.Now())
		}
	}
	if err := r.report(ctx, b, d.Status, time.Time{}); err != nil {
		return reconciler.AfterWrite(err)
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: reconciler.Jitter(r.interval(b.Status))}, nil
}

// interval is the time until the next reconcile. Snapshots have no informer, so they are polled.
func (r *Reconciler) interval(s v1alpha1.WorkloadBackupStatus) time.Duration {
	switch s.Phase {
	case v1alpha1.BackupSyncing, v1alpha1.BackupSnapshotting:
		return time.Second
	case v1alpha1.BackupPending, v1alpha1.BackupUploading:
		return min(r.PollInterval, reconciler.UnreadyInterval)
	}
	if s.Phase == v1alpha1.BackupCompleted && !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) {
		return r.PollInterval
	}
	return checkPolls * r.PollInterval
}

func (r *Reconciler) report(ctx context.Context, b *v1alpha1.WorkloadBackup, next v1alpha1.WorkloadBackupStatus, due time.Time) error {
	before := b.Status.Conditions
	written, err := r.Writer.BackupStatus(ctx, b, next)
	if err != nil {
		return err
	}
	if written {
		reconciler.Announce(r.Events, b, before, next.Conditions)
	}
	r.Metrics.show(b, due)
	return nil
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(manager ctrl.Manager) error {
	scheduleOf := func(_ context.Context, b client.Object) (out []reconcile.Request) {
		if name := b.GetLabels()[v1alpha1.LabelBackupSchedule]; name != "" {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: b.GetNamespace(), Name: name}})
		}
		return out
	}
	return ctrl.NewControllerManagedBy(manager).
		For(&v1alpha1.WorkloadBackup{}, builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&v1alpha1.WorkloadBackup{}, handler.EnqueueRequestsFromMapFunc(scheduleOf)).
		WithOptions(r.ControllerOptions()).
		Complete(r.Wrapped(r.ReportingFailures(r, &v1alpha1.WorkloadBackup{}), &v1alpha1.WorkloadBackup{}))
}
