package queuepolicy

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split/queuepolicies"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// following is what the splits mean for one QueuePolicy.
type following struct {
	queuepolicies.Input
	// changed are the entries of the status to record before any write to a broker.
	changed []v1alpha1.ClusterPolicyStatus
	// blocked are the targets to which the policy cannot follow now.
	blocked []PolicyOn
}

// follow finds the targets of splits that a policy gains or loses.
func (r *Reconciler) follow(ctx context.Context, p *v1alpha1.QueuePolicy, clusters []*v1alpha1.WorkloadCluster) (*following, error) {
	var splits v1alpha1.ClusterSplitList
	if r.Reader.Kinds.Has("ClusterSplit") {
		if err := r.Reader.Cached.List(ctx, &splits, client.UnsafeDisableDeepCopy); err != nil {
			return nil, fmt.Errorf("list ClusterSplits: %w", err)
		}
	}
	f := &following{Input: queuepolicies.Input{Policy: p, Splits: splits.Items, Clusters: clusters}}

	// No route may begin on a cluster that the policy is about to lose.
	err := r.findLost(ctx, f)
	if err != nil || len(f.changed) > 0 {
		return f, err
	}

	for _, route := range f.Routes() {
		neighbours, err := r.Reader.Neighbours(ctx, p, route.To)
		if err != nil {
			return nil, err
		}
		if !f.Claimed(neighbours) && !f.changes(route.To.Key) {
			r.tryRoute(ctx, f, route)
		}
	}
	return f, nil
}

func (f *following) changes(key string) bool {
	return slices.ContainsFunc(f.changed, func(entry v1alpha1.ClusterPolicyStatus) bool { return entry.Cluster == key })
}

func (r *Reconciler) findLost(ctx context.Context, f *following) error {
	for _, entry := range f.Policy.Status.Clusters {
		if entry.Followed == nil {
			continue
		}

		at := policy.TargetAt(f.Policy, entry.Cluster, f.Clusters)
		neighbours, err := r.Reader.Neighbours(ctx, f.Policy, at)
		if err != nil {
			return err
		}
		if !f.Stays(at, neighbours) {
			entry.Followed = nil
			f.changed = append(f.changed, entry)
		}
	}
	return nil
}

func (r *Reconciler) tryRoute(ctx context.Context, f *following, route queuepolicies.Route) {
	p := f.Policy
	deleting := !p.DeletionTimestamp.IsZero()

	// An edit or a deletion is the last moment at which a copy still equals its original.
	maxAge := r.PollInterval
	if route.Certain || deleting || p.Generation != p.Status.ObservedGeneration {
		maxAge = min(maxAge, decisionAge)
	}
	to, err := r.policiesAt(ctx, p, route.To, maxAge)
	if err != nil {
		if route.Certain && !broker.IsNotFound(err) {
			f.blocked = append(f.blocked, PolicyOn{Cluster: route.To.Key, Unasked: problemOf(err, p)})
		}
		return
	}

	followed := f.Follow(route, to)
	if followed == nil {
		return
	}
	if !route.To.Cluster.GrantsPolicies(p.Namespace) {
		f.blocked = append(f.blocked, PolicyOn{Cluster: route.To.Key, Unasked: &status.Problem{Reason: v1alpha1.ReasonClusterNotFound,
			Message: fmt.Sprintf("a ClusterSplit moves queues of the policy to this cluster, where the policy is neither updated nor deleted: "+
				"list namespace %s in the cluster's spec.access.policyNamespaces", p.Namespace)}})
		return
	}

	if !deleting && f.NeedsConsent(to) {
		f.blocked = append(f.blocked, PolicyOn{Cluster: route.To.Key, Unasked: &status.Problem{Reason: v1alpha1.ReasonCopyDiffers,
			Message: fmt.Sprintf("this target of a split has matching queues without the policy, which may drop their messages. "+
				"To apply it there too, set the annotation %s=true", v1alpha1.AnnotationReplaceCopies)}})
		return
	}

	owned := cmp.Or(policy.Owned(p, route.To.Key), r.adoptCopy(ctx, f, route, to))
	if owned != nil || !deleting {
		f.changed = append(f.changed, v1alpha1.ClusterPolicyStatus{Cluster: route.To.Key, Followed: followed, Owned: owned,
			Rollout: policy.RolloutOf(p, route.To.Key), Reason: v1alpha1.ReasonPending, Message: followsMessage})
	}
}

// adoptCopy returns nil if the original cannot be read. The copy is then compared with the spec.
func (r *Reconciler) adoptCopy(ctx context.Context, f *following, route queuepolicies.Route, to *topology.Vhost) *v1alpha1.OwnedPolicy {
	if route.From.Reason != "" {
		return nil
	}
	from, err := r.policiesAt(ctx, f.Policy, route.From, decisionAge)
	if err != nil {
		return nil
	}
	return f.Adopt(route, from, to)
}

// policiesAt returns the reading that all QueuePolicies of the vhost share.
func (r *Reconciler) policiesAt(ctx context.Context, p *v1alpha1.QueuePolicy, at target.Target, maxAge time.Duration) (*topology.Vhost, error) {
	api, err := r.Reader.Open(ctx, p.Namespace, at, false)
	if err != nil {
		return nil, err
	}
	return api.Vhost(ctx, p.Spec.VHost, observe.Parts{Operators: true}, r.Now().Add(-maxAge))
}

const followsMessage = "the policy follows its queues to the targets of a ClusterSplit"

// recordFollowing stores the changed entries. The next reconcile acts on them.
func (r *Reconciler) recordFollowing(ctx context.Context, f *following) (ctrl.Result, error) {
	next := *f.Policy.Status.DeepCopy()
	next.Clusters = slices.DeleteFunc(next.Clusters, func(entry v1alpha1.ClusterPolicyStatus) bool { return f.changes(entry.Cluster) })
	next.Clusters = append(next.Clusters, f.changed...)

	// With InSync True, the first write to a new cluster would count as a repair, and skip the safety checks.
	conditions := status.Setter{Conditions: &next.Conditions, Generation: f.Policy.Generation, Now: r.Now()}
	conditions.Set(v1alpha1.ConditionInSync, status.No(v1alpha1.ReasonPending, followsMessage))
	conditions.Set(v1alpha1.ConditionReady, status.No(v1alpha1.ReasonPending, followsMessage))

	if _, err := r.Writer.PolicyStatus(ctx, f.Policy, next); err != nil {
		return reconciler.AfterWrite(err)
	}
	return ctrl.Result{RequeueAfter: reconciler.CacheDelay}, nil
}

// complete adds the blocked targets to the outcomes of a reconcile, and removes an external source that has been deleted.
func (f *following) complete(outcomes map[string]PolicyOn) {
	for _, blocked := range f.blocked {
		if _, visited := outcomes[blocked.Cluster]; !visited {
			outcomes[blocked.Cluster] = blocked
		}
	}

	if named := policy.NamedKey(f.Policy); outcomes[named].NoSecret && f.Replaced(named) {
		delete(outcomes, named)
	}
}

// foreign returns why a policy that the broker has may not be taken over; nil if it may.
func (v *visit) foreign(kind string, want, have *broker.Policy) *policy.Standing {
	if policy.FollowedTo(v.object, v.target.Key) != nil || v.splits.IsTarget(v.target.Key) {
		return policy.DifferingCopy(v.object, kind, v.rivals, want, have)
	}
	return policy.Foreign(kind, v.rivals, want, have, v.object.Spec.Adopt)
}

// vacated reports whether the queues of the policy have left a cluster for good. The split would delete a new dead-letter queue there.
func (v *visit) vacated() bool {
	return v.splits.Retired(v.target.Key) && !policy.ReachesQueues(v.want.Policy, v.seen)
}
