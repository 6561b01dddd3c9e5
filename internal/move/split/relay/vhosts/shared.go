package vhosts

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
)

// Shared reports whether other tenants may create vhosts on a cluster of a split. That includes a cluster that is unknown, and so nil.
func Shared(s *v1alpha1.ClusterSplit, c *v1alpha1.WorkloadCluster, splits []v1alpha1.ClusterSplit) bool {
	if c == nil {
		return true
	}

	access := c.Spec.Access
	namespaces := slices.Concat(v1alpha1.NamespaceList{c.Namespace}, access.PolicyNamespaces, access.MigrationNamespaces, access.UserNamespaces)
	if slices.ContainsFunc(namespaces, func(namespace string) bool { return namespace != s.Namespace }) {
		return true
	}

	return slices.ContainsFunc(splits, func(other v1alpha1.ClusterSplit) bool {
		return other.Namespace == s.Namespace && other.Name != s.Name && split.Names(&other, target.ClusterKey(c.Namespace, c.Name))
	})
}
