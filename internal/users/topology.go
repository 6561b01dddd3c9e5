package users

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
)

// TopologyName is the name of the Secret that the objects of the Messaging Topology Operator reference.
func TopologyName(u *v1alpha1.WorkloadUser) string { return u.Name + topologySuffix }

// WithTopologyEntry marks the endpoint that the Secret of TopologyName leads to. published is that Secret; nil for none.
//
// The Topology Operator does not let its objects change their reference, so the Secret has to outlive the source of a split.
// Any cluster of a split with relays will do, because the split repeats each declaration on the others.
func WithTopologyEntry(u *v1alpha1.WorkloadUser, endpoints []Endpoint, splits []v1alpha1.ClusterSplit, published *corev1.Secret) []Endpoint {
	preferred := []string{UserRefKey(u)}
	for _, e := range endpoints {
		current := published != nil && string(published.Data["uri"]) == e.management()["uri"]
		onlyCopy := u.Spec.ClusterRef != nil && len(endpoints) == 1
		if current || onlyCopy {
			preferred = append(preferred, e.key())
		}
	}

	var retired []string
	for i := range splits {
		active, left := membersOf(&splits[i])
		outside := func(e Endpoint) bool { return !slices.Contains(active, e.key()) && !slices.Contains(left, e.key()) }
		if !slices.ContainsFunc(endpoints, outside) {
			preferred = append(preferred, active...)
			retired = append(retired, left...)
		}
	}

	out := slices.Clone(endpoints)
	if at := firstActive(out, preferred, retired); at >= 0 {
		out[at].topologyEntry = true
	}
	return out
}

// firstActive returns the index of the first preferred endpoint whose cluster is not retired; -1 for none.
func firstActive(endpoints []Endpoint, preferred, retired []string) int {
	for _, key := range preferred {
		at := slices.IndexFunc(endpoints, func(e Endpoint) bool { return e.key() == key })
		if at >= 0 && !slices.Contains(retired, key) {
			return at
		}
	}
	return -1
}

func (e Endpoint) key() string { return target.ClusterKey(e.Cluster.Namespace, e.Cluster.Name) }

// membersOf returns the keys of the clusters between which a split has relays, and of those that leave it or have left.
func membersOf(s *v1alpha1.ClusterSplit) (active, left []string) {
	if len(s.Status.Clusters) == 0 {
		return nil, nil
	}

	removal := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved)
	retained := split.HasSource(s.Spec) && (removal == nil || removal.Reason == v1alpha1.ReasonRetained)
	switch source := split.SourceCluster(s); {
	case source == nil:
	case retained:
		active = append(active, split.KeyOf(*source, s.Namespace))
	default:
		left = append(left, split.KeyOf(*source, s.Namespace))
	}

	for _, c := range s.Status.Clusters {
		if c.Deletable {
			left = append(left, c.Name)
		} else {
			active = append(active, c.Name)
		}
	}
	return active, left
}

// topologyNames lists the Secrets for the Topology Operator that lead to one of the endpoints.
func topologyNames(u *v1alpha1.WorkloadUser, e Endpoint, all []Endpoint) (names []string) {
	if !u.Spec.TopologyOperatorSecret {
		return nil
	}

	own := stem(u, e.Cluster) + topologySuffix
	hasEntry := slices.ContainsFunc(all, func(other Endpoint) bool { return other.topologyEntry })
	if own != TopologyName(u) || !hasEntry {
		names = append(names, own)
	}
	if e.topologyEntry {
		names = append(names, TopologyName(u))
	}
	return names
}
