package users

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
)

// Candidates returns the running targets to which a split may have copied the user of u, and on which u does not manage it yet.
//
// A target gets the password, so only a split that may use a cluster of u counts: it has the password's hash and all messages anyway.
func Candidates(u *v1alpha1.WorkloadUser, splits []v1alpha1.ClusterSplit, clusters []*v1alpha1.WorkloadCluster) (out []target.Target) {
	for i := range splits {
		s := &splits[i]
		if !copiesFrom(u, s, clusters) {
			continue
		}
		for _, class := range s.Spec.Classes {
			ref := cmp.Or(class.Target.ClusterRef, &v1alpha1.PolicyClusterReference{Name: class.Name})
			to := target.Named(s.Namespace, *ref, clusters)
			listed := slices.ContainsFunc(out, func(t target.Target) bool { return t.Key == to.Key })
			runs := to.Reason == "" && to.Cluster.Status.Version != ""
			if runs && !listed && to.Key != UserRefKey(u) && !u.Status.Owns(to.Cluster) {
				out = append(out, to)
			}
		}
	}
	return out
}

func copiesFrom(u *v1alpha1.WorkloadUser, s *v1alpha1.ClusterSplit, clusters []*v1alpha1.WorkloadCluster) bool {
	if u.Spec.ClusterRef == nil || (s.Spec.ApprovedPlan == "" && s.Status.Moved == "") {
		return false
	}
	refs := []*v1alpha1.PolicyClusterReference{split.SourceRef(s)}
	if split.SourceIsSecret(s) {
		// A Secret can lead to any cluster of u. The grant is checked as if the split named it, and the marker shows what was copied.
		refs = append(refs, new(split.RefOfKey(UserRefKey(u))))
		for _, c := range u.Status.Clusters {
			refs = append(refs, new(split.RefOfKey(c.Cluster)))
		}
	}
	for _, c := range s.Status.Clusters {
		refs = append(refs, new(split.RefOfKey(c.Name)))
	}
	return slices.ContainsFunc(refs, func(ref *v1alpha1.PolicyClusterReference) bool {
		if ref == nil {
			return false
		}
		from := target.Named(s.Namespace, *ref, clusters)
		granted := from.Cluster != nil || cmp.Or(ref.Namespace, s.Namespace) == s.Namespace // also if the cluster is gone
		return granted && (from.Key == UserRefKey(u) || u.Status.On(from.Key).Copied)
	})
}

// Inherits reports whether one of the Candidates, which has these vhosts and lacks the user, gets it. A split with relays stands for
// its source, so a WorkloadUser that is created later, or again, reaches its targets too.
func Inherits(u *v1alpha1.WorkloadUser, to target.Target, vhosts []string, splits []v1alpha1.ClusterSplit,
	clusters []*v1alpha1.WorkloadCluster,
) bool {
	hasAccess := u.Spec.AllVHosts != nil ||
		slices.ContainsFunc(u.Spec.VHosts, func(v v1alpha1.UserVHost) bool { return slices.Contains(vhosts, v.Name) })
	if !hasAccess || !u.DeletionTimestamp.IsZero() || !to.Cluster.GrantsUsers(u.Namespace) {
		return false
	}

	at := slices.IndexFunc(clusters, func(c *v1alpha1.WorkloadCluster) bool { return target.ClusterKey(c.Namespace, c.Name) == UserRefKey(u) })
	return slices.ContainsFunc(splits, func(s v1alpha1.ClusterSplit) bool {
		source := split.SourceCluster(&s)
		if source == nil || split.KeyOf(*source, s.Namespace) != UserRefKey(u) || !copiesFrom(u, &s, clusters) {
			return false
		}

		// While a cluster has the name, it has to be the source, and to have accepted the user.
		accepted := at < 0 || (split.HasSource(s.Spec) && u.Status.Owns(clusters[at]))
		return accepted && slices.Contains(s.Status.Clusters, v1alpha1.SplitClusterStatus{Name: to.Key})
	})
}

// copied reports whether the user is a copy. A split copies neither the administrator tag nor the vhosts that do not move.
func (in Input) copied() bool { return UserIsCopy(in.Object, in.Cluster) }

// standIns are the tags that a copy has instead of administrator, except those that the spec lists itself.
func (in Input) standIns() []string {
	return slices.DeleteFunc(offer.StandIns(in.Cluster, in.Object.Namespace), func(tag string) bool {
		return slices.Contains(in.Object.Spec.Tags, v1alpha1.UserTag(tag))
	})
}

// specified are the vhosts of the spec that apply to the cluster.
func (in Input) specified() []v1alpha1.UserVHost {
	return slices.DeleteFunc(slices.Clone(in.Object.Spec.VHosts), func(v v1alpha1.UserVHost) bool {
		return in.copied() && !slices.Contains(in.VHosts, v.Name)
	})
}
