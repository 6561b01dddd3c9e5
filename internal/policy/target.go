package policy

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
)

// specifiedTargets are the broker clusters that the spec of p names or selects, sorted by key, out of all WorkloadClusters. The Refusal says why there are
// none.
func specifiedTargets(p *v1alpha1.QueuePolicy, clusters []*v1alpha1.WorkloadCluster) ([]target.Target, *status.Problem) {
	switch {
	case p.Spec.ConnectionSecretRef != nil:
		return []target.Target{{Key: target.SecretKey(p.Spec.ConnectionSecretRef.Name), Secret: p.Spec.ConnectionSecretRef.Name}}, nil
	case p.Spec.ClusterRef != nil:
		return []target.Target{named(p, clusters)}, nil
	}
	return target.Selected("QueuePolicy", clusters, func(c *v1alpha1.WorkloadCluster) bool { return Specifies(p, c) })
}

func named(p *v1alpha1.QueuePolicy, clusters []*v1alpha1.WorkloadCluster) target.Target {
	return target.Granted(p.Namespace, *p.Spec.ClusterRef, clusters, "policyNamespaces", (*v1alpha1.WorkloadCluster).GrantsPolicies)
}

func refOf(p *v1alpha1.QueuePolicy) (namespace, name string) {
	namespace = p.Spec.ClusterRef.Namespace
	if namespace == "" {
		namespace = p.Namespace
	}
	return namespace, p.Spec.ClusterRef.Name
}

// Specifies tells whether the spec of p names or selects the WorkloadCluster c, which lives and lets it.
func Specifies(p *v1alpha1.QueuePolicy, c *v1alpha1.WorkloadCluster) bool {
	if !c.DeletionTimestamp.IsZero() || !c.GrantsPolicies(p.Namespace) {
		return false
	}
	switch {
	case p.Spec.ClusterRef != nil:
		namespace, name := refOf(p)
		return c.Namespace == namespace && c.Name == name
	case p.Spec.ClusterSelector != nil:
		return target.Selects(p.Namespace, *p.Spec.ClusterSelector, c)
	}
	return false
}

// Owned is what the status records as made in the cluster with this key; nil for nothing.
func Owned(p *v1alpha1.QueuePolicy, key string) *v1alpha1.OwnedPolicy {
	for _, c := range p.Status.Clusters {
		if c.Cluster == key {
			return c.Owned
		}
	}
	return nil
}

// Leave is a cluster that the policy is not for any more, and is still recorded in.
type Leave struct {
	target.Target
	Owned v1alpha1.OwnedPolicy
}

// Leaving are the clusters that p has to leave. One that is gone, or that another object of the same name has taken the
// place of, needs nothing. A WorkloadCluster whose namespace takes its leave back still has to be left.
func Leaving(p *v1alpha1.QueuePolicy, clusters []*v1alpha1.WorkloadCluster) []Leave {
	byUID := map[string]*v1alpha1.WorkloadCluster{}
	for _, c := range clusters {
		if c.DeletionTimestamp.IsZero() {
			byUID[string(c.UID)] = c
		}
	}
	all := !p.DeletionTimestamp.IsZero()
	var out []Leave
	for _, entry := range p.Status.Clusters {
		if entry.Owned == nil {
			continue
		}
		leave := Leave{Target: target.Target{Key: entry.Cluster}, Owned: *entry.Owned}
		secret := strings.TrimPrefix(entry.Cluster, target.SecretKey(""))
		external := strings.HasPrefix(entry.Owned.ClusterUID, target.ExternalPrefix)
		if c := byUID[entry.Owned.ClusterUID]; c != nil {
			leave.Cluster = c
			if all || !IsFor(p, c) {
				out = append(out, leave)
			}
			continue
		}
		still := p.Spec.ConnectionSecretRef != nil && p.Spec.ConnectionSecretRef.Name == secret
		if external && (all || !still) {
			leave.Secret = secret
			out = append(out, leave)
		}
	}
	return out
}

// Aims tells whether p wants a policy in the broker of a target of a QueuePolicy in namespace.
func Aims(p *v1alpha1.QueuePolicy, t target.Target, namespace string) bool {
	if t.Cluster != nil {
		return IsFor(p, t.Cluster)
	}
	return p.Namespace == namespace && p.Spec.ConnectionSecretRef != nil && p.Spec.ConnectionSecretRef.Name == t.Secret
}

// ClaimAt is the claim of p in the broker with this UID, which is that of a target of a QueuePolicy in namespace.
func ClaimAt(p *v1alpha1.QueuePolicy, t target.Target, namespace, uid string) (Claim, bool) {
	claim := ClaimOf(p, uid)
	wants := Aims(p, t, namespace) || t.Cluster == nil && claim.Owns && p.Spec.ConnectionSecretRef != nil
	claim.Deleting = claim.Deleting || !wants
	return claim, wants || claim.Owns
}
