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

// bySecret is an approved split in namespace b, whose source is a connection Secret, and whose target is the cluster "new" there.
func bySecret() v1alpha1.ClusterSplit {
	s := v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "b"}}
	s.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "source"}
	s.Spec.Classes = []v1alpha1.SplitClass{{Name: "new"}}
	s.Spec.ApprovedPlan = "0123abcd"
	s.Status.Clusters = []v1alpha1.SplitClusterStatus{{Name: "b/new"}}
	return s
}

func userOf(c *v1alpha1.WorkloadCluster) *v1alpha1.WorkloadUser {
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "shop"}}
	u.Spec.ClusterRef = &v1alpha1.PolicyClusterReference{Name: c.Name}
	u.Spec.VHosts = []v1alpha1.UserVHost{{Name: "/"}}
	u.Status.Clusters = []v1alpha1.ClusterUserStatus{{Cluster: c.Namespace + "/" + c.Name, OwnedIn: string(c.UID)}}
	return u
}

func TestASplitByConnectionSecretLeadsToCopiesOnlyWithAGrant(t *testing.T) {
	dropped := bySecret()
	dropped.Spec.Source = v1alpha1.SplitSource{}
	dropped.Status.Plan = &v1alpha1.SplitPlan{Source: "secret/source"}
	recorded := bySecret()
	recorded.Status.SourceCluster = "a/old"

	for name, s := range map[string]v1alpha1.ClusterSplit{"a Secret": bySecret(), "a dropped Secret": dropped, "a recorded cluster": recorded} {
		old := runningCluster("a", "old")
		u := userOf(old)
		splits := []v1alpha1.ClusterSplit{s}
		clusters := []*v1alpha1.WorkloadCluster{old, runningCluster("b", "new")}
		if got := Candidates(u, splits, clusters); len(got) != 0 {
			t.Errorf("%s: without a grant, a forged tag would get the password on %+v", name, got)
		}

		old.Spec.Access.MigrationNamespaces = []string{"b"}
		if got := Candidates(u, splits, clusters); len(got) != 1 {
			t.Errorf("%s: with a grant, the candidates are %+v", name, got)
		}
	}
}

func TestASplitByConnectionSecretStandsOnlyForTheClusterBehindIt(t *testing.T) {
	old := runningCluster("b", "old")
	clusters := []*v1alpha1.WorkloadCluster{old, runningCluster("b", "new")}
	u := userOf(old)

	for source, want := range map[string]bool{"": false, "b/other": false, "b/old": true} {
		s := bySecret()
		s.Status.SourceCluster = source
		s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionOldQueuesRemoved, Status: metav1.ConditionTrue}}
		splits := []v1alpha1.ClusterSplit{s}

		if got := Inherits(u, Candidates(u, splits, clusters)[0], []string{"/"}, splits, clusters); got != want {
			t.Errorf("source %q: the target gets a new user: %t", source, got)
		}
		endpoints := WithBindingEntry(u, []Endpoint{{Cluster: clusters[0]}, {Cluster: clusters[1]}}, splits)
		if got := endpoints[1].bindingEntry; got != want {
			t.Errorf("source %q: the binding leads to the target after the retirement: %t", source, got)
		}
	}
}
