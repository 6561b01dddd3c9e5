// Package queuepolicy reconciles QueuePolicies.
package queuepolicy

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// Reconciler keeps the brokers' policies as the QueuePolicies say.
type Reconciler struct {
	reconciler.Options
	// Metrics may be nil.
	Metrics *Metrics

	memory policyMemory
}

// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuepolicies,verbs=list;watch;patch
// +kubebuilder:rbac:groups=rabbitmq.warren.dev,resources=queuepolicies/status,verbs=patch

// Reconcile does one pass over one policy: over each cluster that it is for or has to leave, and one status write.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	ctx = writelog.WithReason(ctx, "the QueuePolicy requires it")
	var object v1alpha1.QueuePolicy
	if err := r.Reader.Cached.Get(ctx, request.NamespacedName, &object); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	clusters, err := r.Reader.Clusters(ctx, &object)
	if err != nil {
		return ctrl.Result{}, err
	}
	splits, err := r.follow(ctx, &object, clusters)
	if err != nil {
		return ctrl.Result{}, err
	}
	if len(splits.changed) > 0 {
		return r.recordFollowing(ctx, splits)
	}
	if !object.DeletionTimestamp.IsZero() {
		return r.finalize(ctx, &object, clusters)
	}
	if err := r.Writer.AddFinalizer(ctx, &object, v1alpha1.FinalizerQueuePolicy); err != nil {
		return reconciler.AfterWrite(err)
	}
	targets, refusal := policy.Targets(&object, clusters)
	outcome := Policy{Object: &object, Problem: refusal}
	left, err := r.leaveAll(ctx, &object, clusters)
	if err != nil {
		return ctrl.Result{}, err
	}
	for _, target := range targets {
		if _, leaving := left[target.Key]; !leaving {
			outcome.Clusters = append(outcome.Clusters, r.visit(ctx, splits.Input, target))
		}
	}
	for _, target := range outcome.Clusters {
		left[target.Cluster] = target
	}
	splits.complete(left)
	outcome.Clusters = byKey(left)
	return r.report(ctx, &object, outcome)
}

func byKey(clusters map[string]PolicyOn) []PolicyOn {
	return slices.SortedFunc(maps.Values(clusters), func(a, b PolicyOn) int { return strings.Compare(a.Cluster, b.Cluster) })
}

// act carries out one action, and says so.
func (r *Reconciler) act(ctx context.Context, api broker.Client, p *v1alpha1.QueuePolicy, action broker.Action) error {
	err := broker.Send(writelog.WithReason(ctx, action.Why), api, action)
	if removes(action.Verb) && broker.IsInvalid(err) { // it got a message or a user since it was looked at
		r.Events.Eventf(p, nil, corev1.EventTypeNormal, eventDeadLettersKept, string(action.Verb), "%s", reconciler.Note("cannot delete "+
			broker.Subject(action)+": "+err.Error()))
		return nil
	}
	if err != nil {
		return err
	}
	r.tell(p, action)
	return nil
}

// removes tells whether an action takes away what a dead message may be in or on its way through.
func removes(verb broker.ActionVerb) bool {
	return verb == broker.DeleteQueue || verb == broker.DeleteExchange || verb == broker.Unbind
}

// tell says in an event what was done in a broker, at once: a status write that fails later must not swallow it.
func (r *Reconciler) tell(p *v1alpha1.QueuePolicy, action broker.Action) {
	reason, kind := "PolicyWritten", corev1.EventTypeNormal
	switch {
	case action.Drift:
		reason, kind = "DriftCorrected", corev1.EventTypeWarning
	case action.Verb == broker.DeletePolicy || action.Verb == broker.DeleteOperatorPolicy:
		reason = policy.EventRemoved
	case action.Verb == broker.GrowQueue:
		reason = "QueueGrown"
	case action.Verb == broker.SyncQueue:
		reason = "QueueSynchronised"
	case action.Verb != broker.PutPolicy && action.Verb != broker.PutOperatorPolicy:
		reason = "DeadLetters" + map[bool]string{true: "Removed", false: "Prepared"}[removes(action.Verb)]
	}
	// The action tells a policy that was gone from one that was edited: events that agree in reason and action are
	// counted as one, and only the first note is kept.
	verb := string(action.Verb)
	switch {
	case action.Verb == broker.PutPolicy && action.Absent:
		verb = "CreatePolicy"
	case action.Verb == broker.PutPolicy:
		verb = "UpdatePolicy"
	}
	r.Events.Eventf(p, nil, kind, reason, verb, "%s", reconciler.Note(broker.Subject(action)+": "+action.Why))
}

// tellLeftBehind says in an event what stays in a broker that Warren cannot reach any more, and what to do about it.
func (r *Reconciler) tellLeftBehind(p *v1alpha1.QueuePolicy, secret string, owned v1alpha1.OwnedPolicy) {
	r.Events.Eventf(p, nil, corev1.EventTypeWarning, policy.EventOrphaned, "LeaveBroker", "%s", reconciler.Note(fmt.Sprintf(
		"Secret %s now points to a different broker: policy %q in vhost %q, and any named %q, remain in the previous broker, whose credentials are "+
			"gone. Delete them there manually, or create a separate Secret for that broker, then create and delete a QueuePolicy for it. If only the "+
			"address of the same broker changed, no action is needed",
		secret, owned.Name, owned.VHost, owned.Name+"~…")))
}

// report writes the status, says in events what happened, and comes back: soon after something was recorded or written,
// soon while queues are catching up, and else when what the broker said is a poll old.
func (r *Reconciler) report(ctx context.Context, p *v1alpha1.QueuePolicy, outcome Policy) (ctrl.Result, error) {
	wrote := slices.ContainsFunc(outcome.Clusters, func(c PolicyOn) bool { return c.Wrote && c.Done })
	if wrote && !r.memory.writes(p, true) {
		// What was written is looked at in a moment, and told then: one status write less for each. Not again and again.
		return ctrl.Result{RequeueAfter: reconciler.Jitter(settleInterval)}, nil
	}
	if !wrote {
		r.memory.writes(p, false)
	}
	before := p.Status.Conditions
	next := ForPolicy(outcome, r.Now())
	written, err := r.Writer.PolicyStatus(ctx, p, next)
	if err != nil {
		return reconciler.AfterWrite(err)
	}
	if written {
		reconciler.Announce(r.Events, p, before, next.Conditions)
		r.announceDecision(p, before, next.Conditions)
	}
	r.Metrics.show(p, outcome, next)
	soonest := refusedPolls * r.PollInterval
	if outcome.Problem != nil {
		soonest = r.PollInterval
	}
	for _, c := range outcome.Clusters {
		soonest = min(soonest, r.comeBack(c))
	}
	return ctrl.Result{RequeueAfter: reconciler.Later(soonest)}, nil
}

// announceDecision says in an event that the day of quorumDecision comes near or has passed.
func (r *Reconciler) announceDecision(p *v1alpha1.QueuePolicy, before, after []metav1.Condition) {
	was, is := meta.FindStatusCondition(before, v1alpha1.ConditionQuorumDecisionDue), meta.FindStatusCondition(after, v1alpha1.ConditionQuorumDecisionDue)
	if is == nil || is.Reason == v1alpha1.ReasonDateInFuture || was != nil && was.Reason == is.Reason {
		return
	}
	r.Events.Eventf(p, nil, corev1.EventTypeWarning, "QuorumDecision"+is.Reason, "Observe", "%s", reconciler.Note(is.Message))
}

const (
	// catchUpInterval is how soon queues are looked at again that have not got the policy yet.
	catchUpInterval = 3 * time.Second
	// refusedPolls is how many poll intervals pass before a policy that was refused is tried again unchanged.
	refusedPolls = 10
)

func (r *Reconciler) comeBack(c PolicyOn) time.Duration {
	soon := min(r.PollInterval, catchUpInterval)
	switch {
	case c.Refused != nil && c.Refused.Reason == v1alpha1.ReasonRefusedByServer:
		return refusedPolls * r.PollInterval
	case c.Refused != nil:
		return r.PollInterval
	case c.Unasked != nil && c.Unasked.Reason != v1alpha1.ReasonVHostNotFound:
		return r.PollInterval // the cluster's own passes look more often, and wake its policies when it is ready
	case c.Unasked != nil || c.Leaving:
		return soon
	case c.LookAgain > 0:
		return c.LookAgain
	case c.Wrote:
		return settleInterval
	case !c.Done && !c.Standing.Owner:
		return soon
	case c.Effect != nil && len(c.Effect.Faults()) > 0 && c.Effect.Matched != nil:
		return soon
	}
	return max(c.ReadAt.Add(r.PollInterval).Sub(r.Now()), r.PollInterval/10)
}

// problemOf says what an error means for the policy.
func problemOf(err error, p *v1alpha1.QueuePolicy) *status.Problem {
	if broker.IsNotFound(err) {
		return &status.Problem{Reason: v1alpha1.ReasonVHostNotFound, Message: "the broker has no vhost " + p.Spec.VHost}
	}
	return reconciler.ProblemOf(err)
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(manager ctrl.Manager) error {
	for name, values := range observe.PolicyIndexes {
		err := manager.GetFieldIndexer().IndexField(context.Background(), &v1alpha1.QueuePolicy{}, name,
			func(o client.Object) []string { return values(o.(*v1alpha1.QueuePolicy)) })
		if err != nil {
			return err
		}
	}
	specOrAnnotations := predicate.Or(predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	return ctrl.NewControllerManagedBy(manager).
		For(&v1alpha1.QueuePolicy{}, builder.WithPredicates(specOrAnnotations)).
		Watches(&v1alpha1.QueuePolicy{}, handler.EnqueueRequestsFromMapFunc(r.rivalsOf), builder.WithPredicates(ownershipMoved)).
		Watches(&v1alpha1.WorkloadCluster{}, handler.EnqueueRequestsFromMapFunc(r.policiesOf), builder.WithPredicates(predicate.Or(reconciler.ReadinessMoved, reconciler.GrantsMoved))).
		WithOptions(r.ControllerOptions()).
		Complete(r.Wrapped(r.ReportingFailures(r, &v1alpha1.QueuePolicy{}), &v1alpha1.QueuePolicy{}))
}

// ownershipMoved lets through what may make another QueuePolicy the owner of the same broker policy.
var ownershipMoved = predicate.Funcs{
	CreateFunc: func(event.CreateEvent) bool { return false },
	DeleteFunc: func(event.DeleteEvent) bool { return true },
	UpdateFunc: func(e event.UpdateEvent) bool {
		was, is := e.ObjectOld.(*v1alpha1.QueuePolicy), e.ObjectNew.(*v1alpha1.QueuePolicy)
		return was.DeletionTimestamp.IsZero() != is.DeletionTimestamp.IsZero() || owns(was) != owns(is)
	},
}

// owns counts the clusters in which a policy is recorded as ours.
func owns(p *v1alpha1.QueuePolicy) int {
	n := 0
	for _, c := range p.Status.Clusters {
		if c.Owned != nil {
			n++
		}
	}
	return n
}

func (r *Reconciler) rivalsOf(ctx context.Context, object client.Object) []reconcile.Request {
	siblings, err := r.Reader.Siblings(ctx, object.(*v1alpha1.QueuePolicy))
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list the QueuePolicies that conflict with a changed one; they are reconciled at the next poll interval")
		return nil
	}
	return requests(siblings)
}

func (r *Reconciler) policiesOf(ctx context.Context, cluster client.Object) []reconcile.Request {
	list, err := r.Reader.PoliciesOf(ctx, cluster.(*v1alpha1.WorkloadCluster))
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot list the QueuePolicies of a changed cluster; they are reconciled at the next poll interval")
		return nil
	}
	return requests(list)
}

func requests(policies []*v1alpha1.QueuePolicy) []reconcile.Request {
	var out []reconcile.Request
	for i := range policies {
		out = append(out, reconcile.Request{NamespacedName: client.ObjectKeyFromObject(policies[i])})
	}
	return out
}
