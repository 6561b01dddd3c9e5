package users

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestTheBindingFollowsItsClassAndOutlivesTheSource(t *testing.T) {
	u, s := splitOfOld()
	u.Status.Clusters = []v1alpha1.ClusterUserStatus{{Cluster: "a/one", OwnedIn: "one", Copied: true}, {Cluster: "a/two", OwnedIn: "two", Copied: true}}
	s.Spec.Classes = []v1alpha1.SplitClass{{Name: "orders", LoginSecretRef: &v1alpha1.LocalSecretReference{Name: "shop-binding"},
		Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "two"}}}}
	s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "orders", Home: v1alpha1.HomeSource, Phase: v1alpha1.CutoverSettled}}

	live := map[string]*corev1.Secret{}
	leadsTo := func(want string) {
		t.Helper()
		var endpoints []Endpoint
		for _, name := range []string{"old", "one", "two"} {
			admin := endpoint("5672", "").Admin
			admin.Data["host"] = []byte(name)
			endpoints = append(endpoints, Endpoint{Cluster: runningCluster("a", name), Admin: admin})
		}
		publish(u, "x", live, WithBindingEntry(u, endpoints, []v1alpha1.ClusterSplit{*s})...)

		if got := string(live["shop-binding"].Data["host"]); got != want || live["shop.two-binding"] == nil {
			t.Errorf("the Secret leads to %q, want %q", got, want)
		}
	}

	leadsTo("old")
	s.Status.Classes[0].Phase = v1alpha1.CutoverSwitching
	leadsTo("two")

	s.Spec.Classes[0].LoginSecretRef = nil
	leadsTo("old")
	s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionOldQueuesRemoved, Reason: v1alpha1.ReasonAsExpected}}
	leadsTo("one")
}
