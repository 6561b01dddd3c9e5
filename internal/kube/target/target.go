// Package target finds the broker cluster that an object names, and checks that it may be used. It is pure.
package target

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Target is one broker cluster that a QueuePolicy is for.
type Target struct {
	// Key of its entry in status.clusters.
	Key string
	// Cluster that Warren runs; nil for a connection Secret, and when it cannot be worked on.
	Cluster *v1alpha1.WorkloadCluster
	// Secret that says how to reach a RabbitMQ that Warren does not run; "" for a WorkloadCluster.
	Secret string
	// Reason and Message say why it cannot be worked on; "" if it can.
	Reason, Message string
}

// mostClusters is how many a status can tell of.
const mostClusters = 100

// Selected are the targets of a clusterSelector in an object of a Kind.
func Selected(kind string, clusters []*v1alpha1.WorkloadCluster, matches func(*v1alpha1.WorkloadCluster) bool) ([]Target, *status.Problem) {
	var out []Target
	for _, c := range clusters {
		if matches(c) {
			out = append(out, Running(Target{Key: ClusterKey(c.Namespace, c.Name), Cluster: c}))
		}
	}
	switch {
	case len(out) == 0:
		return nil, &status.Problem{Reason: v1alpha1.ReasonClusterNotFound, Message: "clusterSelector matches no WorkloadCluster that this namespace may use"}
	case len(out) > mostClusters:
		return nil, &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: fmt.Sprintf(
			"clusterSelector matches %d WorkloadClusters, and one %s can target at most %d: use several", len(out), kind, mostClusters)}
	}
	slices.SortFunc(out, func(a, b Target) int { return strings.Compare(a.Key, b.Key) })
	return out, nil
}

// From is the broker cluster that an object in a namespace names as a source or a target.
func From(namespace string, ref v1alpha1.SplitSource, clusters []*v1alpha1.WorkloadCluster) Target {
	if ref.ConnectionSecretRef != nil {
		return Target{Key: SecretKey(ref.ConnectionSecretRef.Name), Secret: ref.ConnectionSecretRef.Name}
	}
	if ref.ClusterRef == nil {
		return Target{Reason: v1alpha1.ReasonClusterNotFound, Message: "no cluster is specified"}
	}
	return Named(namespace, *ref.ClusterRef, clusters)
}

// Named is the WorkloadCluster that a migration or a split in a namespace names, out of all. One in another namespace has to grant it.
func Named(from string, ref v1alpha1.PolicyClusterReference, clusters []*v1alpha1.WorkloadCluster) Target {
	return unlessRestored(Granted(from, ref, clusters, "migrationNamespaces", (*v1alpha1.WorkloadCluster).GrantsMigrations))
}

// Granted finds a cluster whose field of spec.access grants the namespace.
func Granted(from string, ref v1alpha1.PolicyClusterReference, clusters []*v1alpha1.WorkloadCluster,
	field string, grants func(*v1alpha1.WorkloadCluster, string) bool,
) Target {
	namespace, name := cmp.Or(ref.Namespace, from), ref.Name
	out := Target{Key: ClusterKey(namespace, name)}
	for _, c := range clusters {
		if c.Namespace == namespace && c.Name == name && c.DeletionTimestamp.IsZero() && grants(c, from) {
			out.Cluster = c
			return Running(out)
		}
	}
	out.Reason = v1alpha1.ReasonClusterNotFound
	if namespace == from {
		out.Message = fmt.Sprintf("WorkloadCluster %s does not exist in this namespace, or is being deleted", name)
	} else { // not more: what is in other namespaces is not everybody's business
		out.Message = fmt.Sprintf("WorkloadCluster %s does not exist in namespace %s, or does not list namespace %s in spec.access.%s", name, namespace, from, field)
	}
	return out
}

// Running says of a cluster without nodes that nothing can be done there now.
func Running(t Target) Target {
	if t.Cluster.Spec.Stopped() {
		t.Reason = v1alpha1.ReasonStopped
		t.Message = fmt.Sprintf("WorkloadCluster %s is stopped (replicas is 0): the policy is reconciled when it runs again", t.Cluster.Name)
	}
	return t
}

// ClusterKey of a WorkloadCluster in status.clusters.
func ClusterKey(namespace, name string) string { return namespace + "/" + name }

// SecretKey of a connection Secret in status.clusters.
func SecretKey(name string) string { return "secret/" + name }

// Selects reports whether a selector of an object in a namespace matches a cluster.
func Selects(from string, s v1alpha1.ClusterSelector, c *v1alpha1.WorkloadCluster) bool {
	namespaces := s.Namespaces
	if len(namespaces) == 0 {
		namespaces = []string{from}
	}
	if !slices.Contains(namespaces, c.Namespace) || s.WorkloadClass != "" && c.Spec.WorkloadClass != s.WorkloadClass {
		return false
	}
	for key, value := range s.MatchLabels {
		if got, has := c.Labels[key]; !has || got != value {
			return false
		}
	}
	return s.WorkloadClass != "" || len(s.MatchLabels) > 0
}

// ExternalPrefix begins the UID of a broker that Warren does not run.
const ExternalPrefix = "external-"
