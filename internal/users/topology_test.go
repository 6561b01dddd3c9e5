package users

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
)

// splitOfOld is a user of the cluster old, and a split of that cluster into one and two.
func splitOfOld() (*v1alpha1.WorkloadUser, *v1alpha1.ClusterSplit) {
	ref := &v1alpha1.PolicyClusterReference{Name: "old"}
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "shop"}}
	u.Spec = v1alpha1.WorkloadUserSpec{ClusterRef: ref, TopologyOperatorSecret: true, VHosts: []v1alpha1.UserVHost{{Name: "/"}}}

	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "a"}}
	s.Spec = v1alpha1.ClusterSplitSpec{Source: v1alpha1.SplitSource{ClusterRef: ref}, ApprovedPlan: "0123abcd"}
	s.Status.Plan = &v1alpha1.SplitPlan{Source: "old"}
	s.Status.Clusters = []v1alpha1.SplitClusterStatus{{Name: "a/one"}, {Name: "a/two"}}
	return u, s
}

func TestTheTopologySecretOutlivesTheSource(t *testing.T) {
	u, s := splitOfOld()
	u.Status.Clusters = []v1alpha1.ClusterUserStatus{{Cluster: "a/one", OwnedIn: "one", Copied: true}, {Cluster: "a/two", OwnedIn: "two", Copied: true}}
	live := map[string]*corev1.Secret{}
	leadsTo := func(want string, clusters ...string) {
		t.Helper()
		var endpoints []Endpoint
		for _, name := range clusters {
			endpoints = append(endpoints, Endpoint{Cluster: runningCluster("a", name), Admin: endpoint("5672", "").Admin})
		}
		publish(u, "x", live, WithTopologyEntry(u, endpoints, []v1alpha1.ClusterSplit{*s}, live["shop-topology"])...)

		got := ""
		if secret := live["shop-topology"]; secret != nil {
			got, _, _ = strings.Cut(strings.TrimPrefix(string(secret.Data["uri"]), "http://"), ".")
		}
		if got != want {
			t.Errorf("among %q the Secret leads to %q, want %q", clusters, got, want)
		}
	}

	leadsTo("old", "old", "one", "two")
	s.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionOldQueuesRemoved, Reason: v1alpha1.ReasonAsExpected}}
	leadsTo("one", "old", "one", "two")
	leadsTo("one", "two", "one")
	s.Status.Clusters[0].Deletable = true
	leadsTo("two", "one", "two")

	// A selector gets the Secret only for the clusters of one split.
	u.Spec.ClusterRef = nil
	clear(live)
	leadsTo("", "two", "other")
	leadsTo("two", "one", "two")

	// The Secret stays while the split is applied again. Without relays, no cluster stands for the others.
	s.Status = v1alpha1.ClusterSplitStatus{}
	leadsTo("two", "one", "two")
	clear(live)
	leadsTo("", "one", "two")
}

func TestWhichUsersATargetInherits(t *testing.T) {
	for name, c := range map[string]struct{ exists, owned, dropped, otherVHost, otherCluster, noRelays, want bool }{
		"the source is deleted":                  {want: true},
		"the source is deleted and dropped":      {dropped: true, want: true},
		"the source has the user":                {exists: true, owned: true, want: true},
		"the source has not accepted the user":   {exists: true},
		"a new cluster has the dropped name":     {exists: true, owned: true, dropped: true},
		"the target has none of its vhosts":      {otherVHost: true},
		"the user names another missing cluster": {otherCluster: true},
		"the split has no relays":                {noRelays: true},
	} {
		u, s := splitOfOld()
		to := target.Target{Key: "a/one", Cluster: runningCluster("a", "one")}
		clusters := []*v1alpha1.WorkloadCluster{to.Cluster}
		if c.exists {
			clusters = append(clusters, runningCluster("a", "old"))
		}
		if c.owned {
			u.Status.Clusters = []v1alpha1.ClusterUserStatus{{Cluster: "a/old", OwnedIn: "old"}}
		}
		if c.dropped {
			s.Spec.Source = v1alpha1.SplitSource{}
		}
		if c.otherVHost {
			u.Spec.VHosts[0].Name = "other"
		}
		if c.otherCluster {
			u.Spec.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "other"}
		}
		if c.noRelays {
			s.Status.Clusters = nil
		}

		if got := Inherits(u, to, []string{"/"}, []v1alpha1.ClusterSplit{*s}, clusters); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
