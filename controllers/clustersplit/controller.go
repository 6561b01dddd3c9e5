// Package clustersplit reconciles ClusterSplits.
package clustersplit

import (
	"cmp"
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/reconciler"
)

// Reconciler plans how clusters are split, and executes the approved plans with QueueMigrations or relays.
type Reconciler struct {
	reconciler.Options
	// Metrics may be nil.
	Metrics *Metrics
	// ClusterDomain is the DNS domain of Kubernetes; cluster.local if empty.
	ClusterDomain string

	// planning is held by the one who makes a plan: one of 50,000 queues takes seconds of a CPU and 200 MiB for them.
	planning sync.Mutex
	// known by UID. Nothing is wrong when it is lost: the next pass looks at the clusters.
	known reconciler.Memo[types.UID, known]
	// relays is what the relays of each split have seen.
	relays reconciler.Memo[types.UID, remembered]
	// following is what each split has seen of users and policies.
	following reconciler.Memo[types.UID, *following]

	// released is since when the deletion of a split has been allowed to proceed.
	released reconciler.Memo[types.UID, time.Time]

	listeners listeners
	meters    meters
	intervals reconciler.Memo[types.UID, *interval]
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=clustersplits,verbs=list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=clustersplits/status,verbs=patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=clustersplits/finalizers,verbs=update
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuemigrations,verbs=create;delete
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadclusters,verbs=create

// planPolls are the poll intervals between two looks at the same clusters: each costs some lists for every vhost.
const planPolls = 4

// steps run in this order until one fails. Routes come before the approval, since a plan that applications cannot follow must not begin.
var steps = []func(*Reconciler, context.Context, *state) error{
	(*Reconciler).checkSource,
	(*Reconciler).observe,
	(*Reconciler).updateRecords,
	(*Reconciler).sampleSource,
	(*Reconciler).plan,
	(*Reconciler).routes,
	(*Reconciler).approve,
	(*Reconciler).prepare,
	(*Reconciler).syncTargets,
}

// Reconcile does one pass over one ClusterSplit: it plans when that is due, and executes what is approved.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	ctx = writelog.WithReason(ctx, "executing the approved plan")
	var s v1alpha1.ClusterSplit
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, &s); err != nil {
		r.meters.stop(request.NamespacedName, nil)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}

	deleted := !s.DeletionTimestamp.IsZero()
	if deleted {
		waits, err := r.deletionWaits(ctx, &s)
		if err != nil {
			return ctrl.Result{}, err
		}
		if !waits {
			return r.finalize(ctx, &s)
		}

		// While its deletion waits, every step treats the split like any other.
		s.DeletionTimestamp = nil
		r.released.Delete(s.UID)
	}

	st := r.recall(&s)
	st.DeletionWaits = deleted
	for _, step := range steps {
		if st.failure = step(r, ctx, st); st.failure != nil {
			break
		}
	}

	// Relays are maintained also if the planning failed.
	executeErr := r.execute(ctx, st)
	if err := cmp.Or(st.failure, executeErr); err != nil {
		r.reportFailure(ctx, &s, err)
		return reconciler.AfterWrite(err)
	}
	return r.report(ctx, st)
}

// report writes the status, emits the events, and schedules the next reconcile.
func (r *Reconciler) report(ctx context.Context, st *state) (ctrl.Result, error) {
	s := st.Object
	before, classes, next := s.Status.Conditions, s.Status.Classes, ForSplit(st.Split, r.Now())
	written, err := r.Writer.SplitStatus(ctx, s, next)
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	if st.Plan != nil && st.atRest() {
		st.due = r.Now().Add(r.planInterval(st))
	}
	if r.announceClasses(s, classes) {
		st.due = r.Now() // the routes follow
	}
	r.remember(st)
	if written {
		reconciler.Announce(r.Events, s, before, next.Conditions)
	}
	wait := st.due.Sub(r.Now())
	if st.Relayed != nil {
		wait = min(wait, st.Relayed.soon(r.PollInterval))
	}
	return ctrl.Result{RequeueAfter: reconciler.Later(max(wait, reconciler.CacheDelay))}, nil
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(manager ctrl.Manager) error {
	return ctrl.NewControllerManagedBy(manager).
		For(&v1alpha1.ClusterSplit{}, builder.WithPredicates(edited)).
		Owns(&corev1.ConfigMap{}, builder.WithPredicates(onlyGone)).
		Owns(&v1alpha1.QueueMigration{}, builder.WithPredicates(stepsMoved)).
		Watches(&corev1.ConfigMap{}, handler.EnqueueRequestsFromMapFunc(r.splitOf), builder.WithPredicates(predicate.ResourceVersionChangedPredicate{})).
		Watches(&v1alpha1.WorkloadCluster{}, handler.EnqueueRequestsFromMapFunc(r.splitsOf), builder.WithPredicates(predicate.Or(reconciler.ReadinessMoved, reconciler.GrantsMoved))).
		Watches(&corev1.PersistentVolumeClaim{}, handler.EnqueueRequestsFromMapFunc(r.splitsOfNode), builder.WithPredicates(deletionBegins)).
		Watches(&corev1.Pod{}, handler.EnqueueRequestsFromMapFunc(r.splitsOfNode), builder.WithPredicates(deletionBegins)).
		WatchesRawSource(&r.listeners).
		WatchesRawSource(&r.meters).
		WithOptions(r.ControllerOptions()).
		Complete(r.Wrapped(r, &v1alpha1.ClusterSplit{}))
}

// splitOf is the one whose migration told applications something.
func (r *Reconciler) splitOf(ctx context.Context, routes client.Object) []reconcile.Request {
	of := metav1.GetControllerOf(routes)
	if of == nil || of.Kind != "QueueMigration" {
		return nil
	}
	var m v1alpha1.QueueMigration
	if err := r.Reader.Cached.Get(ctx, client.ObjectKey{Namespace: routes.GetNamespace(), Name: of.Name}, &m); err != nil {
		return nil // it is gone, and its split is told of that
	}
	owner := metav1.GetControllerOf(&m)
	if owner == nil {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: m.Namespace, Name: owner.Name}}}
}

// splitsOf are those that a cluster is a source or a target of. They look at it now.
func (r *Reconciler) splitsOf(ctx context.Context, cluster client.Object) []reconcile.Request {
	var list v1alpha1.ClusterSplitList
	if err := r.Reader.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list the ClusterSplits of a changed cluster; they are reconciled at the next poll interval")
		return nil
	}
	key := target.ClusterKey(cluster.GetNamespace(), cluster.GetName())
	var out []reconcile.Request
	for i := range list.Items {
		if s := &list.Items[i]; split.Names(s, key) {
			r.known.Delete(s.UID)
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(s)})
		}
	}
	return out
}

// edited lets through changes of the spec, deletions, and the annotations that end a wait.
var edited = predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})

// stepsMoved lets through migrations that vanish, whose queues made a step, or that have seen what their split wrote.
var stepsMoved = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(e event.UpdateEvent) bool {
		before, after := e.ObjectOld.(*v1alpha1.QueueMigration), e.ObjectNew.(*v1alpha1.QueueMigration)
		return before.Status.Ledger != after.Status.Ledger || before.Status.BlockedCount != after.Status.BlockedCount ||
			before.Status.ObservedGeneration != after.Status.ObservedGeneration || after.DeletionTimestamp != nil
	},
}

// onlyGone lets through that something is not there any more.
var onlyGone = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	UpdateFunc: func(event.UpdateEvent) bool { return false },
}
