// Package workloadcluster reconciles WorkloadClusters. Each step observes, decides and acts; the reconcile reports once.
package workloadcluster

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
	"github.com/warren-mq/warren/internal/tuning"
)

// Reconciler keeps RabbitMQ clusters as their specs say.
type Reconciler struct {
	reconciler.Options
	// Metrics may be nil.
	Metrics *Metrics
	// PassTimeout bounds one pass over one cluster, so that a broker that hangs takes a worker for no longer. It must be set.
	PassTimeout time.Duration

	memory memory
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadclusters,verbs=list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadclusters/status,verbs=patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=workloadclusters/finalizers,verbs=update

// Reconcile does one pass over one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	var cluster v1alpha1.WorkloadCluster
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, &cluster); err != nil {
		r.Metrics.forget(request.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !cluster.DeletionTimestamp.IsZero() {
		return r.finalize(ctx, &cluster)
	}
	seen, err := observeResources(ctx, r.Reader, &cluster)
	if err != nil {
		return ctrl.Result{}, err
	}
	goes, err := NamespaceGoes(ctx, r.Reader, cluster.Namespace, seen.Pods)
	if err != nil {
		return ctrl.Result{}, err
	}
	if goes {
		return ctrl.Result{}, r.goWithNamespace(ctx, seen.Pods)
	}
	ownsData, err := r.hold(ctx, &cluster, seen)
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	return r.pass(ctx, &cluster, seen, ownsData)
}

// reportTimeout is what a pass has beyond PassTimeout: one that has run out of time still has to say so.
const reportTimeout = 10 * time.Second

// pass decides and applies, then reports.
func (r *Reconciler) pass(reporting context.Context, cluster *v1alpha1.WorkloadCluster, seen resources, ownsData bool) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(reporting, r.PassTimeout)
	defer cancel()
	answered := askBroker(ctx, r.Reader, cluster, seen)
	admin, outdated, err := r.keepAdmin(ctx, cluster, seen, answered)
	if !outdated && err == nil {
		admin.Mending, outdated, err = r.mendLogin(ctx, cluster, seen, answered)
	}
	if outdated || err != nil {
		return reconciler.Soon(err)
	}
	stop, whole := gate.NextStop(Stop(cluster, seen, answered)), begun(cluster, seen)
	if cluster.Spec.Stopped() {
		whole = desired.WithNodes(whole, stop.Members)
	}
	volumes := desired.PlanVolumes(whole, seen.StatefulSet, seen.Claims, seen.Live)
	settings := tuning.Decide(volumes.Spec)
	made, problem, err := r.reconcileObjects(ctx, whole, seen, settings, volumes, answered, stop)
	if problem != nil && err == nil {
		made.changed, err = r.renew(ctx, cluster, seen, made)
	}
	if apierrors.IsConflict(err) {
		return reconciler.AfterWrite(err)
	}
	changed := made.changed
	if err != nil && problem == nil {
		problem = &status.Problem{Reason: v1alpha1.ReasonApplyFailed, Message: err.Error()}
	}
	runtime := Runtime(ctx, r.Reader, cluster, seen, answered)
	answered = WithRuntime(cluster, seen.Pods, answered, runtime)
	held := holdsOf(cluster, problem, made, stop, r.Now())
	rollout, rollErr := r.roll(ctx, cluster, seen, answered, len(changed) > 0, held.pods, made.configuration.TakenBack)
	scale, spreading, scaleErr := r.resize(ctx, cluster, seen, answered, rollout, stop, held.nodes)
	plugins, pluginErr := r.enablePlugins(ctx, cluster, seen, answered, made.configuration, rollout, held.spec)
	strays, uniteErr := r.unite(ctx, cluster, seen, answered, held.strays)
	err = cmp.Or(err, rollErr, scaleErr, pluginErr, uniteErr, r.adoptVolumes(ctx, cluster, seen, held.spec), r.recordVersions(ctx, cluster, seen, answered))
	flags := r.keepFlags(ctx, cluster, seen, answered, cluster.Spec.Paused)
	defaults := r.keepDefaults(ctx, cluster, answered, held.spec)
	limits := r.keepLimits(ctx, cluster, seen, answered, held.spec)
	imported := r.keepDefinitions(ctx, cluster, answered, held.spec)
	saved := r.keepBackups(ctx, cluster, answered, cluster.Spec.Paused)
	search, searchErr := r.searchSchedulers(ctx, cluster, seen, answered, runtime, gate.Scene{
		Held: held.spec, Rollout: rollout, Scale: scale, Spreading: spreading, Stop: stop, Strays: strays,
	})
	err = cmp.Or(err, searchErr)
	figures := Tuning(cluster, seen.Pods, answered, runtime)
	next := ForCluster(Cluster{
		Object: cluster, Problem: problem, Strays: strays, OwnsData: ownsData,
		Tuning: settings, Checks: tuning.Verify(settings.Searched(search.Search), int(cluster.Spec.Nodes()), figures),
		StatefulSet: seen.StatefulSet, Outdated: slices.Contains(changed, "StatefulSet "+desired.StatefulSetName(cluster.Name)), Pods: seen.Pods, Claims: seen.Claims, Budgets: seen.Budgets, Growth: volumes.Growth.Waiting, Update: made.update, Broker: answered, Runtime: runtime,
		Configuration: made.configuration, Plugins: plugins, BootFailure: observeBootFailure(ctx, r.Reader, cluster, seen, made.configuration, r.Now()),
		Rollout: rollout, Scale: scale, Spreading: spreading, Stop: stop, HaveNodes: HaveNodes(cluster, seen), Defaults: defaults, Definitions: imported, Flags: flags, TLS: made.tls, Admin: admin, Limits: limits, Search: search,
		Backups: seen.Backups, Backup: saved, OfAnotherBuild: desired.OfAnotherBuild(seen.StatefulSet, r.Build),
		Ahead: r.lookAhead(ctx, cluster, seen, answered), Critical: r.QuorumCritical(ctx, cluster, seen, answered),
	}, r.Now())
	r.Metrics.show(cluster, desired.ClaimsOfNodes(whole, seen.Claims), seen, next)
	return r.report(reporting, cluster, next, changed, err)
}

// holds say what a pass looks at and leaves as it is.
type holds struct {
	// spec: nothing of it is carried out. pods: none is replaced. nodes: none leaves, and no queue moves. strays: they go on serving.
	spec, pods, nodes, strays bool
}

func holdsOf(c *v1alpha1.WorkloadCluster, problem *status.Problem, made made, stop gate.StopDecision, now time.Time) holds {
	stays := c.Spec.Paused || made.tls.CutOff(now)
	return holds{
		spec:   c.Spec.Paused || problem != nil,
		pods:   stays || problem != nil || c.Spec.Stopped(),
		nodes:  stays || holdsNodes(c, problem) || made.configuration.TakenBack || len(made.changed) > 0,
		strays: c.Spec.Paused || stop.Verb != gate.StopNone,
	}
}

// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch

// report writes the status, then says in events what happened, and comes back in time for the next look.
func (r *Reconciler) report(ctx context.Context, c *v1alpha1.WorkloadCluster, next v1alpha1.WorkloadClusterStatus, changed []string, failure error) (ctrl.Result, error) {
	before, edited := c.Status.Conditions, c.Status.ObservedGeneration != c.Generation
	written, err := r.Writer.ClusterStatus(ctx, c, next)
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	if edited {
		r.warnOfDeprecations(c)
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
	if failure != nil {
		return ctrl.Result{}, failure
	}
	searches := written && next.SchedulerSearch != nil && next.SchedulerSearch.EndedAt == nil
	if status.IsTrue(next.Conditions, v1alpha1.ConditionReady, c.Generation) && next.Scaling == nil && !searches || IsStopped(next) {
		return ctrl.Result{RequeueAfter: reconciler.Jitter(r.PollInterval)}, nil
	}
	return ctrl.Result{RequeueAfter: reconciler.Jitter(min(r.PollInterval, reconciler.UnreadyInterval))}, nil
}

func (r *Reconciler) warnOfDeprecations(c *v1alpha1.WorkloadCluster) {
	if len(c.Spec.PolicyNamespaces) > 0 {
		r.Events.Eventf(c, nil, corev1.EventTypeWarning, "DeprecatedField", "Validate", "%s", PolicyNamespacesWarning)
	}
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
	return controller.Watches(&v1alpha1.WorkloadCluster{}, gone).WithOptions(options).Complete(r.Wrapped(r))
}
