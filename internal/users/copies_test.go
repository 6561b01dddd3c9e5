package users

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func runningCluster(namespace, name string) *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID(name)}}
	c.Spec.Replicas, c.Status.Version = new(int32(1)), "4.3.6"
	return c
}

func TestOnlyASplitThatMayUseTheSourceLeadsToCopies(t *testing.T) {
	ref := &v1alpha1.PolicyClusterReference{Namespace: "a", Name: "old"}
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "shop"}, Spec: v1alpha1.WorkloadUserSpec{ClusterRef: ref}}
	old, target := runningCluster("a", "old"), runningCluster("b", "new")
	s := v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "b"}, Spec: v1alpha1.ClusterSplitSpec{
		Source: v1alpha1.SplitSource{ClusterRef: ref}, Classes: []v1alpha1.SplitClass{{Name: "new"}}, ApprovedPlan: "0123abcd"}}
	candidates := func() int {
		return len(Candidates(u, []v1alpha1.ClusterSplit{s}, []*v1alpha1.WorkloadCluster{old, target}))
	}
	if candidates() != 0 {
		t.Error("a split without a grant of the source counts")
	}
	if old.Spec.Access.MigrationNamespaces = []string{"b"}; candidates() != 1 {
		t.Error("a granted split does not count")
	}
	if s.Spec.ApprovedPlan = ""; candidates() != 0 {
		t.Error("a split that was never approved counts")
	}
}

func TestACopyIsManagedWhileItsClusterGrantsTheNamespace(t *testing.T) {
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "shop"}, Spec: v1alpha1.WorkloadUserSpec{
		ClusterRef: &v1alpha1.PolicyClusterReference{Name: "old"}, Tags: []v1alpha1.UserTag{v1alpha1.TagAdministrator},
		VHosts: []v1alpha1.UserVHost{{Name: "moved"}, {Name: "stayed", Create: true}, {Name: "absent"}}}}
	u.Status.Clusters = []v1alpha1.ClusterUserStatus{{Cluster: "b/new", OwnedIn: "new", Copied: true}}
	target := runningCluster("b", "new")
	clusters := []*v1alpha1.WorkloadCluster{target}
	if len(Leaving(u, clusters)) != 1 {
		t.Error("the user stays on a cluster that has revoked its grant")
	}
	target.Spec.Access.UserNamespaces = []string{"a"}
	if targets, _ := UserTargets(u, clusters); len(targets) != 1 || targets[0].Cluster != target || len(Leaving(u, clusters)) > 0 {
		t.Errorf("after the source is deleted, the clusters are %+v", targets)
	}
	plan := PlanOf(Input{Object: u, Cluster: target, Password: "x", VHosts: []string{"moved"}})
	if len(plan.Actions) != 2 || plan.MissingVHosts != nil || plan.RejectedTag != nil || !slices.Equal(plan.User.Tags, []string{"management", "monitoring", Marker(u)}) {
		t.Errorf("the plan is %+v", plan)
	}
}
