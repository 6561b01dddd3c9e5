// Package page shows a cluster to a person at one glance. It is pure.
package page

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
)

// Page is a cluster with what is said of it elsewhere.
type Page struct {
	Cluster v1alpha1.WorkloadCluster `json:"cluster"`
	// Policies that are in the cluster, are to be, or have to be removed from it.
	Policies []v1alpha1.QueuePolicy `json:"policies"`
	// Migrations from the cluster, to it, and on it.
	Migrations []v1alpha1.QueueMigration `json:"migrations"`
	// Users that have an entry for the cluster in their status.
	Users []v1alpha1.WorkloadUser `json:"users,omitempty"`
	// Notes say what could not be looked at.
	Notes []string `json:"notes,omitempty"`
}

// Of a cluster, from all policies and migrations that somebody could read.
func Of(c v1alpha1.WorkloadCluster, policies []v1alpha1.QueuePolicy, migrations []v1alpha1.QueueMigration, notes ...string) Page {
	c.ManagedFields = nil
	out := Page{Cluster: c, Policies: []v1alpha1.QueuePolicy{}, Migrations: []v1alpha1.QueueMigration{}, Notes: notes}
	for _, p := range policies {
		if shareOf(p, c) != nil {
			p.ManagedFields = nil
			out.Policies = append(out.Policies, p)
		}
	}
	for _, m := range migrations {
		if is(m.Spec.Source, m.Namespace, c) || is(m.Spec.Target, m.Namespace, c) {
			m.ManagedFields = nil
			out.Migrations = append(out.Migrations, m)
		}
	}
	// What is not as it should be comes first.
	slices.SortStableFunc(out.Policies, func(a, b v1alpha1.QueuePolicy) int {
		return cmp.Or(cmp.Compare(fine(shareOf(a, c)), fine(shareOf(b, c))), cmp.Compare(a.Name, b.Name))
	})
	slices.SortStableFunc(out.Migrations, func(a, b v1alpha1.QueueMigration) int {
		return cmp.Or(cmp.Compare(done(a), done(b)), cmp.Compare(a.Name, b.Name))
	})
	return out
}

// shareOf a policy is what became of it in the cluster; nil when it has nothing to do with it.
func shareOf(p v1alpha1.QueuePolicy, c v1alpha1.WorkloadCluster) *v1alpha1.ClusterPolicyStatus {
	for i := range p.Status.Clusters {
		if share := &p.Status.Clusters[i]; share.Cluster == target.ClusterKey(c.Namespace, c.Name) {
			return share
		}
	}
	return nil
}

func fine(share *v1alpha1.ClusterPolicyStatus) int {
	if share.Reason == v1alpha1.ReasonReady {
		return 1
	}
	return 0
}

func done(m v1alpha1.QueueMigration) int {
	if meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReady) {
		return 1
	}
	return 0
}

func is(end v1alpha1.SplitSource, namespace string, c v1alpha1.WorkloadCluster) bool {
	ref := end.ClusterRef
	return ref != nil && ref.Name == c.Name && cmp.Or(ref.Namespace, namespace) == c.Namespace
}

func condition(conditions []metav1.Condition, kind string) metav1.Condition {
	if c := meta.FindStatusCondition(conditions, kind); c != nil {
		return *c
	}
	return metav1.Condition{Type: kind, Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonUnknown, Message: "not reconciled yet"}
}
