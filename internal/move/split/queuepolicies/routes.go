package queuepolicies

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Route is a way on which queues of a QueuePolicy may have reached a cluster that it does not manage.
type Route struct {
	From, To target.Target
	// Certain is true if the policy follows even without a copy on the target: it names the source of a split with relays, or
	// selects it while a class has yet to move there.
	Certain bool

	// root is the key of the cluster of the spec, where the queues began.
	root string
	// patterns match the queues that come from a named source.
	patterns []string
	// converts is true if a class of the target turns classic queues into quorum queues.
	converts bool
}

// Routes returns the routes to the running targets that the policy has not followed to.
func (in Input) Routes() (routes []Route) {
	for i := range in.Splits {
		s := &in.Splits[i]
		if !slices.ContainsFunc(s.Spec.Classes, in.covers) {
			continue
		}

		for _, move := range in.movesOf(s) {
			if route, open := in.route(s, move); open {
				routes = append(routes, route)
			}
		}
	}
	return routes
}

func (in Input) covers(class v1alpha1.SplitClass) bool {
	return len(class.VHosts) == 0 || slices.Contains(class.VHosts, in.Policy.Spec.VHost)
}

func (in Input) movesOf(s *v1alpha1.ClusterSplit) (moves []v1alpha1.SplitMove) {
	if source := in.sourceOf(s); source != "" {
		for _, key := range targetsOf(s) {
			moves = append(moves, v1alpha1.SplitMove{From: source, To: key})
		}
	}
	if s.Status.Relays != nil {
		moves = append(moves, s.Status.Relays.Moves...)
	}
	return moves
}

func (in Input) route(s *v1alpha1.ClusterSplit, move v1alpha1.SplitMove) (route Route, open bool) {
	route.root = in.rootOf(move.From)
	if route.root == "" || in.manages(move.To) {
		return route, false
	}
	route.From = policy.TargetAt(in.Policy, move.From, in.Clusters)
	route.To = target.Named(s.Namespace, split.RefOfKey(move.To), in.Clusters)

	namesSource := in.Policy.Spec.ClusterSelector == nil && move.From == in.sourceOf(s)
	leavesSource := move.From == in.sourceOf(s) && awaitsClass(s, move.To)
	route.Certain = (namesSource && hasRelays(s)) || leavesSource
	for _, class := range s.Spec.Classes {
		if !in.covers(class) || split.KeyOf(split.RefOf(class), s.Namespace) != move.To {
			continue
		}
		route.converts = route.converts || class.QueueType != v1alpha1.SplitToClassic
		if namesSource {
			route.patterns = append(route.patterns, class.Queues...)
		}
	}
	return route, route.To.Reason == "" && route.To.Cluster.Status.Version != ""
}

// rootOf returns the cluster of the spec because of which the policy is for the cluster with this key; "" if it is not.
func (in Input) rootOf(key string) string {
	if followed := policy.FollowedTo(in.Policy, key); followed != nil {
		return followed.From
	}
	if in.specifies(key) || in.standsFor(key) {
		return key
	}
	return ""
}

func (in Input) specifies(key string) bool {
	if in.Policy.Spec.ClusterSelector == nil {
		return key == policy.NamedKey(in.Policy)
	}
	cluster := policy.TargetAt(in.Policy, key, in.Clusters).Cluster
	return cluster != nil && policy.Specifies(in.Policy, cluster)
}

// standsFor reports whether clusterRef has been changed from a cluster to one of the targets to which the policy had followed from it.
func (in Input) standsFor(root string) bool {
	named := policy.FollowedTo(in.Policy, policy.NamedKey(in.Policy))
	return named != nil && named.From == root
}

func (in Input) manages(key string) bool {
	return policy.FollowedTo(in.Policy, key) != nil || (in.specifies(key) && policy.Owned(in.Policy, key) != nil)
}

// Stays reports whether the policy keeps a cluster to which it has followed. neighbours are the other QueuePolicies of its vhost there.
func (in Input) Stays(at target.Target, neighbours []*v1alpha1.QueuePolicy) bool {
	followed := policy.FollowedTo(in.Policy, at.Key)
	takesOver := func(other *v1alpha1.QueuePolicy) bool {
		return in.isRival(other) && other.DeletionTimestamp.IsZero() && policy.Specifies(other, at.Cluster)
	}

	switch {
	case at.Cluster == nil:
		// A deleted target may be restored.
		return in.IsTarget(at.Key) && in.wantsRoot(followed.From)
	case in.nothingRemains(followed, at.Cluster):
		return false
	case in.specifies(at.Key):
		return true
	}
	return in.wantsRoot(followed.From) && !slices.ContainsFunc(neighbours, takesOver)
}

// wantsRoot reports whether the spec is still about the queues that began on a cluster.
func (in Input) wantsRoot(root string) bool {
	if in.specifies(root) || in.standsFor(root) {
		return true
	}

	// A selector cannot be tested against a deleted cluster. It is taken to have matched it, unless it now chooses among its successors.
	deleted := policy.TargetAt(in.Policy, root, in.Clusters).Cluster == nil
	chooses := slices.ContainsFunc(in.Policy.Status.Clusters, func(entry v1alpha1.ClusterPolicyStatus) bool {
		return entry.Followed != nil && entry.Followed.From == root && in.specifies(entry.Cluster)
	})
	return in.Policy.Spec.ClusterSelector != nil && deleted && !chooses
}

func (in Input) nothingRemains(followed *v1alpha1.FollowedPolicy, c *v1alpha1.WorkloadCluster) bool {
	version, err := broker.ParseVersion(c.Status.Version)
	if err != nil {
		return false
	}
	capabilities, err := broker.CapabilitiesOf(version)
	return err == nil && policy.NothingRemains(in.Policy, followed, capabilities)
}

// Claimed reports whether one of the other QueuePolicies of a vhost writes the policy of the same name.
func (in Input) Claimed(neighbours []*v1alpha1.QueuePolicy) bool {
	return slices.ContainsFunc(neighbours, in.isRival)
}

func (in Input) isRival(other *v1alpha1.QueuePolicy) bool {
	return other.BrokerPolicyName() == in.Policy.BrokerPolicyName()
}
