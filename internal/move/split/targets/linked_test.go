package targets

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestWhoseLinksAreAdmitted(t *testing.T) {
	cluster := func(name string) *v1alpha1.WorkloadCluster {
		return &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: name}}
	}
	ref := func(name string) v1alpha1.SplitSource {
		return v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Namespace: "n", Name: name}}
	}
	source, a, b, other := cluster("source"), cluster("a"), cluster("b"), cluster("other")
	splitIn := func(namespace, approved string) []v1alpha1.ClusterSplit {
		return []v1alpha1.ClusterSplit{{ObjectMeta: metav1.ObjectMeta{Namespace: namespace}, Spec: v1alpha1.ClusterSplitSpec{
			Source: ref("source"), ApprovedPlan: approved, Classes: []v1alpha1.SplitClass{{Name: "a"}, {Name: "b"}},
		}}}
	}
	shovels := []v1alpha1.QueueMigration{{ObjectMeta: metav1.ObjectMeta{Namespace: "n"}, Spec: v1alpha1.QueueMigrationSpec{
		Source: ref("source"), Target: ref("a"), Strategy: v1alpha1.StrategyShovel,
	}}}
	tenant := cluster("a")
	tenant.Namespace = "tenant"

	for _, c := range []struct {
		name       string
		at         *v1alpha1.WorkloadCluster
		splits     []v1alpha1.ClusterSplit
		migrations []v1alpha1.QueueMigration
		want       string
	}{
		{name: "the source of a split", at: source, splits: splitIn("n", "hash"), want: "[n/a n/b]"},
		{name: "a target", at: a, splits: splitIn("n", "hash"), want: "[n/source n/b]"},
		{name: "another cluster", at: other, splits: splitIn("n", "hash"), want: "[]"},
		{name: "before the approval", at: source, splits: splitIn("n", ""), want: "[]"},
		{name: "a split without a grant", at: source, splits: splitIn("tenant", "hash"), want: "[]"},
		{name: "the source of a migration", at: source, migrations: shovels, want: "[n/a]"},
		{name: "its target", at: a, migrations: shovels, want: "[]"},
	} {
		got := Linked(c.at, c.splits, c.migrations, []*v1alpha1.WorkloadCluster{source, a, b, other, tenant})
		if fmt.Sprint(got) != c.want {
			t.Errorf("%s admits %v, want %s", c.name, got, c.want)
		}
	}
}

func TestWhichClustersHaveRelays(t *testing.T) {
	s := v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n"}, Spec: v1alpha1.ClusterSplitSpec{
		Source:  v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "source"}},
		Classes: []v1alpha1.SplitClass{{Name: "a"}},
	}}

	for name, inSplit := range map[string]bool{"source": true, "a": true, "other": false} {
		c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: name}}
		for _, s.Status.Relays = range []*v1alpha1.SplitRelayStatus{nil, {}} {
			relayed := s.Status.Relays != nil
			if got := HasRelays(c, []v1alpha1.ClusterSplit{s}); got != (inSplit && relayed) {
				t.Errorf("cluster %s, beside a split with relays %t: got %t", name, relayed, got)
			}
		}
	}
}
