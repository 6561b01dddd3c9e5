package relay

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Orphaned reports whether a user is that of a split's link that none of its clusters has. Such a user stays when its link is removed
// while its own cluster does not respond or a write fails, and nothing would replace its password.
func Orphaned(s *v1alpha1.ClusterSplit, clusters []*Cluster, user string) bool {
	mayRunLink := func(c *Cluster) bool {
		for _, v := range c.VHosts {
			_, shovel := v.Shovels[user]
			_, upstream := v.Upstreams[user]
			if shovel || upstream {
				return true
			}
		}
		return c.Unreadable != ""
	}
	return LeavesCluster(s, user) && !slices.ContainsFunc(clusters, mayRunLink)
}
