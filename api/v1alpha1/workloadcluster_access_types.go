package v1alpha1

import "slices"

// AccessSpec grants other namespaces access to a cluster. Its own namespace needs no grant. A change restarts no pod.
type AccessSpec struct {
	// PolicyNamespaces lists the namespaces whose QueuePolicies may name or select this cluster; "*" means all.
	// +optional
	PolicyNamespaces NamespaceList `json:"policyNamespaces,omitempty"`

	// MigrationNamespaces lists the namespaces whose QueueMigrations and ClusterSplits may use this cluster as source or target; "*" means
	// all. Such a namespace can move the messages of any queue out of the cluster.
	// +optional
	MigrationNamespaces NamespaceList `json:"migrationNamespaces,omitempty"`

	// UserNamespaces lists the namespaces whose WorkloadUsers may name or select this cluster; "*" means all. Such a namespace can give
	// itself access to the messages of any vhost. Removing a namespace deletes its users.
	// +optional
	UserNamespaces NamespaceList `json:"userNamespaces,omitempty"`
}

// NamespaceList holds names of namespaces, or "*" for all.
// +kubebuilder:validation:MaxItems=128
// +kubebuilder:validation:items:MinLength=1
// +kubebuilder:validation:items:MaxLength=63
// +listType=set
type NamespaceList []string

func (l NamespaceList) has(namespace string) bool {
	for _, name := range l {
		if name == namespace || name == "*" {
			return true
		}
	}
	return false
}

// GrantsPolicies tells whether the QueuePolicies of a namespace may use the cluster.
func (c *WorkloadCluster) GrantsPolicies(namespace string) bool {
	return c.Namespace == namespace || c.Spec.MigratedAccess().PolicyNamespaces.has(namespace)
}

// GrantsMigrations tells whether the QueueMigrations and ClusterSplits of a namespace may use the cluster.
func (c *WorkloadCluster) GrantsMigrations(namespace string) bool {
	return c.Namespace == namespace || c.Spec.MigratedAccess().MigrationNamespaces.has(namespace)
}

// MigratedAccess returns Access with the stored values of PolicyNamespaces, which grant both policies and migrations.
func (s *WorkloadClusterSpec) MigratedAccess() AccessSpec {
	access := s.Access
	access.PolicyNamespaces = access.PolicyNamespaces.with(s.PolicyNamespaces)
	access.MigrationNamespaces = access.MigrationNamespaces.with(s.PolicyNamespaces)
	return access
}

func (l NamespaceList) with(namespaces []string) NamespaceList {
	all := slices.Clip(l)
	for _, name := range namespaces {
		if !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}
