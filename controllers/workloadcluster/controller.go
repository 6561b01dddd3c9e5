// Package workloadcluster reconciles WorkloadClusters. Each step observes, decides and acts; the reconcile reports once.
package workloadcluster

import (
	"context"
	"errors"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// Reconciler keeps RabbitMQ clusters as their specs say.
type Reconciler struct {
	reconciler.Options
	// Metrics may be nil.
	Metrics *Metrics
	// PassTimeout bounds one pass over one cluster, so that a broker that hangs takes a worker for no longer. It must be set.
	PassTimeout time.Duration

	memory    memory
	histories histories
}

// steps run in this order. Each is in the file of its name; brokerNodes and nodeRuntime, which only read, are in nodes.go,
// runningBackup is in restore.go, lostData in refill.go, and deliveryLimits in upgrade_changes.go.
var steps = []struct {
	run func(*Reconciler, context.Context, *state) error
	// reason is logged with the step's writes, unless it has a more specific one.
	reason string
}{
	{(*Reconciler).namespaceDeletion, "the namespace is being deleted"},
	{(*Reconciler).splitRecord, "the annotations of its split were deleted"},
	{(*Reconciler).access, "spec.policyNamespaces was replaced by spec.access"},
	{(*Reconciler).restore, "storage.restoreFrom"},
	{(*Reconciler).runningBackup, ""},
	{(*Reconciler).adoption, "spec.adopt"},
	{(*Reconciler).dataOwnership, "storage.deletionPolicy"},
	{(*Reconciler).brokerNodes, ""},
	{(*Reconciler).credentials, "the administrator's credentials"},
	{(*Reconciler).lostData, ""},
	{(*Reconciler).excludeEmptied, "a node takes no clients while it needs a refill"},
	{(*Reconciler).objects, "it differs from the desired state"},
	{(*Reconciler).managementUI, "spec.managementUI"},
	{(*Reconciler).nodeRuntime, ""},
	{(*Reconciler).unreplicated, ""},
	{(*Reconciler).rollingUpdate, "rolling update"},
	{(*Reconciler).scaleIn, "scale-in"},
	{(*Reconciler).rebalance, "rebalancing quorum queues"},
	{(*Reconciler).plugins, "spec.plugins"},
	{(*Reconciler).membership, "a node formed a separate cluster"},
	{(*Reconciler).refill, "a node returned without its data"},
	{(*Reconciler).volumes, "adopting or protecting a volume"},
	{(*Reconciler).dataVersions, "recording the RabbitMQ version of a volume"},
	{(*Reconciler).featureFlags, "all nodes support the feature flag"},
	{(*Reconciler).permissions, "the vhost was imported at boot"},
	{(*Reconciler).events, "only the administrator may read the events"},
	{(*Reconciler).deliveryLimits, "quorum queues keep their unlimited deliveries"},
	{(*Reconciler).defaults, "spec.defaults"},
	{(*Reconciler).limits, "spec.limits"},
	{(*Reconciler).definitions, "spec.definitionsFrom"},
	{(*Reconciler).backups, "spec.definitionsBackup"},
	{(*Reconciler).schedulers, "scheduler tuning"},
	{(*Reconciler).vhosts, ""},
	{(*Reconciler).connections, ""},
	{(*Reconciler).scrapes, "Prometheus needs only one port of the pod"},
	{(*Reconciler).diagnostics, ""},
	{(*Reconciler).changes, ""},
	{(*Reconciler).findings, ""},
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadclusters,verbs=list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadclusters/status,verbs=patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadclusters/finalizers,verbs=update

// Reconcile does one pass over one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var cluster v1alpha1.WorkloadCluster
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, &cluster); err != nil {
		r.Metrics.forget(request.NamespacedName)
		r.histories.forget(request.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !cluster.DeletionTimestamp.IsZero() {
		return r.finalize(ctx, &cluster)
	}
	work, cancel := context.WithTimeout(ctx, r.PassTimeout)
	defer cancel()
	s, err := observeResources(work, r.Reader, &cluster)
	if err != nil {
		return ctrl.Result{}, err
	}
	work = broker.WithAddresses(work, desired.NodeAddresses(&cluster, s.Pods))
	s.Kept = keptBefore(&cluster)
	for _, step := range steps {
		err := step.run(r, writelog.WithReason(work, step.reason), s)
		if reconciler.IsStop(err) { // a stale cache, or the namespace is being deleted
			return reconciler.ResultOf(err)
		}
		if err != nil {
			s.errs = append(s.errs, err)
		}
		if s.Restore.Problem != nil {
			break
		}
		if s.Adoption.holds() {
			return r.reportAdoption(ctx, s)
		}
	}
	return r.report(ctx, s) // also after a timeout
}

// reportTimeout is what a pass has beyond PassTimeout: one that has run out of time still has to say so.
const reportTimeout = 10 * time.Second

// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch

// report writes the status, then says in events what happened, and comes back in time for the next look.
func (r *Reconciler) report(ctx context.Context, s *state) (ctrl.Result, error) {
	c, changed, next := s.Object, s.changed, ForCluster(*s, r.Now())
	r.Metrics.show(s, desired.ClaimsOfNodes(s.effective, s.Claims), next)
	before := c.Status.Conditions
	written, err := r.Writer.ClusterStatus(ctx, c, next)
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	if len(changed) > 0 {
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "Applied", "Apply", "%s", reconciler.Note("applied "+strings.Join(changed, ", ")))
	}
	if written {
		if before != nil || len(changed) == 0 { // what was just created has been told
			reconciler.Announce(r.Events, c, before, next.Conditions)
		}
		r.announceCertificate(c, before, next.Conditions)
	}
	if len(s.errs) > 0 {
		return ctrl.Result{}, errors.Join(s.errs...)
	}
	searches := written && next.SchedulerSearch != nil && next.SchedulerSearch.EndedAt == nil
	if status.IsTrue(next.Conditions, v1alpha1.ConditionReady, c.Generation) && next.Scaling == nil && !searches || IsStopped(next) {
		return ctrl.Result{RequeueAfter: reconciler.Jitter(r.PollInterval)}, nil
	}
	return ctrl.Result{RequeueAfter: reconciler.Jitter(min(r.PollInterval, reconciler.UnreadyInterval))}, nil
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(manager ctrl.Manager) error {
	options := r.ControllerOptions()
	options.ReconciliationTimeout = r.PassTimeout + reportTimeout
	notStatus := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}, predicate.LabelChangedPredicate{})
	controller := ctrl.NewControllerManagedBy(manager).For(&v1alpha1.WorkloadCluster{}, builder.WithPredicates(notStatus))
	for _, kind := range observe.KindsOfClusters() {
		if err := manager.GetFieldIndexer().IndexField(context.Background(), kind, observe.IndexCluster, observe.ClusterOf); err != nil {
			return err
		}
		controller = controller.Watches(kind, reconciler.Together{EventHandler: handler.EnqueueRequestsFromMapFunc(reconciler.ClusterOf)})
	}
	if err := manager.GetFieldIndexer().IndexField(context.Background(), &policyv1.PodDisruptionBudget{}, observe.IndexForeign, observe.IsForeign); err != nil {
		return err
	}
	if !r.Reader.Namespaced {
		controller = controller.WatchesMetadata(&corev1.Namespace{}, handler.EnqueueRequestsFromMapFunc(r.clustersIn), builder.WithPredicates(goes))
	}
	gone := handler.Funcs{DeleteFunc: func(_ context.Context, e event.DeleteEvent, _ workqueue.TypedRateLimitingInterface[reconcile.Request]) {
		r.Connector.Forget(string(e.Object.GetUID()))
	}}
	return controller.Watches(&v1alpha1.WorkloadCluster{}, gone).WithOptions(options).
		Complete(r.Wrapped(r.ReportingFailures(r, &v1alpha1.WorkloadCluster{}), &v1alpha1.WorkloadCluster{}))
}
