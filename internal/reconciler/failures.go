package reconciler

import (
	"context"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// withdrawalTimeout bounds the status write after a failure, which may have used up the time of the reconcile.
const withdrawalTimeout = 10 * time.Second

// ReportingFailures sets Ready to False once every reconcile of an object has failed for a poll interval. kind is an empty object of the
// Kind. A reconciler that writes the status although it has failed must apply status.StaysUnready, or the condition would flap.
func (o Options) ReportingFailures(inner reconcile.Reconciler, kind client.Object) reconcile.Reconciler {
	return &failureReporter{options: o, inner: inner, kind: kind, failingSince: map[ctrl.Request]time.Time{}}
}

type failureReporter struct {
	options Options
	inner   reconcile.Reconciler
	kind    client.Object

	mu           sync.Mutex
	failingSince map[ctrl.Request]time.Time
}

// Reconcile implements reconcile.Reconciler.
func (f *failureReporter) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	result, failure := f.inner.Reconcile(ctx, request)
	if failingFor := f.record(request, failure); failure == nil || failingFor < f.options.PollInterval {
		return result, failure
	}

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), withdrawalTimeout)
	defer cancel()
	// After a conflict, the next failed reconcile tries again.
	if err := f.withdrawReady(ctx, request, failure); err != nil && !apierrors.IsConflict(err) {
		ctrl.LoggerFrom(ctx).Error(err, "cannot report a failed reconcile in the status")
	}
	return result, failure
}

// record notes the outcome of a reconcile, and returns for how long all reconciles of the object have failed.
func (f *failureReporter) record(request ctrl.Request, failure error) time.Duration {
	f.mu.Lock()
	defer f.mu.Unlock()
	if failure == nil {
		delete(f.failingSince, request)
		return 0
	}

	now := f.options.Now()
	if _, failing := f.failingSince[request]; !failing {
		f.failingSince[request] = now
	}
	return now.Sub(f.failingSince[request])
}

// withdrawReady leaves an object that is not Ready as it is, because its condition already has a more specific reason.
func (f *failureReporter) withdrawReady(ctx context.Context, request ctrl.Request, failure error) error {
	object, _ := f.kind.DeepCopyObject().(client.Object)
	if err := f.options.Reader.Cached.Get(ctx, request.NamespacedName, object); err != nil {
		return client.IgnoreNotFound(err)
	}
	conditions, write := f.statusOf(object)
	if conditions == nil || !meta.IsStatusConditionTrue(*conditions, v1alpha1.ConditionReady) {
		return nil
	}

	before := slices.Clone(*conditions)
	setter := status.Setter{Conditions: conditions, Generation: object.GetGeneration(), Now: f.options.Now()}
	setter.Set(v1alpha1.ConditionReady, status.Failed(failure))
	if _, err := write(ctx); err != nil {
		return err
	}
	Announce(f.options.Events, object, before, *conditions)
	return nil
}

// statusOf returns the conditions in a copy of the object's status, and a function that writes that copy. The conditions are nil for a
// single backup, whose Ready describes its snapshots and not its reconciles.
func (f *failureReporter) statusOf(object client.Object) (*[]metav1.Condition, func(context.Context) (bool, error)) {
	writer := f.options.Writer
	switch object := object.(type) {
	case *v1alpha1.WorkloadCluster:
		next := object.Status.DeepCopy()
		return &next.Conditions, func(ctx context.Context) (bool, error) { return writer.ClusterStatus(ctx, object, *next) }
	case *v1alpha1.QueuePolicy:
		next := object.Status.DeepCopy()
		return &next.Conditions, func(ctx context.Context) (bool, error) { return writer.PolicyStatus(ctx, object, *next) }
	case *v1alpha1.WorkloadUser:
		next := object.Status.DeepCopy()
		return &next.Conditions, func(ctx context.Context) (bool, error) { return writer.UserStatus(ctx, object, *next) }
	case *v1alpha1.Benchmark:
		next := object.Status.DeepCopy()
		return &next.Conditions, func(ctx context.Context) (bool, error) { return writer.BenchmarkStatus(ctx, object, *next) }
	case *v1alpha1.WorkloadBackup:
		if object.Spec.Schedule != nil {
			next := object.Status.DeepCopy()
			return &next.Conditions, func(ctx context.Context) (bool, error) { return writer.BackupStatus(ctx, object, *next) }
		}
	}
	return nil, nil
}
