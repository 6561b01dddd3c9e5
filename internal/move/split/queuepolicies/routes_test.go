package queuepolicies_test

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/queuepolicies"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

type input = queuepolicies.Input

// newInput has a QueuePolicy that names old, which is split into a and b with relays.
func newInput() *input {
	in := &input{Policy: &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "p"}}}
	in.Policy.Spec = v1alpha1.QueuePolicySpec{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "old"}, VHost: "/", Pattern: "work"}
	for _, name := range []string{"old", "a", "b"} {
		c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: name}}
		c.Spec.WorkloadClass = name
		c.Status.Version = "4.1.3"
		in.Clusters = append(in.Clusters, c)
	}

	s := v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n"}}
	s.Spec.Source.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "old"}
	s.Spec.Classes = []v1alpha1.SplitClass{{Name: "a", Queues: []string{"^a"}, VHosts: []string{"/"}}, {Name: "b", VHosts: []string{"/"}}}
	s.Status = v1alpha1.ClusterSplitStatus{Moved: "2/2", Plan: &v1alpha1.SplitPlan{Source: "old"}, Classes: []v1alpha1.SplitClassStatus{{}, {}},
		Clusters: []v1alpha1.SplitClusterStatus{{Name: "n/a"}, {Name: "n/b"}}}
	in.Splits = append(in.Splits, s)
	return in
}

func namesA(in *input)        { in.Policy.Spec.ClusterRef.Name = "a" }
func deleteSource(in *input)  { in.Clusters = in.Clusters[1:] }
func dropSource(in *input)    { in.Splits[0].Spec.Source.ClusterRef = nil }
func withoutRelays(in *input) { in.Splits[0].Status.Classes = nil }
func onlyMirrors(in *input)   { in.Policy.Spec.Replication.Mode = v1alpha1.HATwo }

func moveFromAToB(in *input) {
	in.Splits[0].Status.Relays = &v1alpha1.SplitRelayStatus{Moves: []v1alpha1.SplitMove{{From: "n/a", To: "n/b"}}}
}

// bySecret makes the split name old by a connection Secret.
func bySecret(in *input) {
	s := &in.Splits[0]
	s.Spec.Source.ClusterRef = nil
	s.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "login"}
	s.Status.SourceCluster = "n/old"
}

func namesSecret(in *input) {
	in.Policy.Spec.ClusterRef = nil
	in.Policy.Spec.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "login"}
}

func selects(class string) func(*input) {
	return func(in *input) {
		in.Policy.Spec.ClusterRef = nil
		in.Policy.Spec.ClusterSelector = &v1alpha1.ClusterSelector{WorkloadClass: class}
	}
}

func after(steps ...func(*input)) *input {
	in := newInput()
	for _, step := range steps {
		step(in)
	}
	return in
}

func TestWhereAPolicyFollows(t *testing.T) {
	for name, c := range map[string]struct {
		in     *input
		copied bool
		want   string
	}{
		"it names the source":         {after(), false, "n/a n/b"},
		"the source is dropped":       {after(deleteSource, dropSource), false, "n/a n/b"},
		"without relays":              {after(withoutRelays), false, "n/a"},
		"it selects the source":       {after(selects("old")), true, "n/a n/b"},
		"it names a target":           {after(namesA), true, ""},
		"its queues change class":     {after(namesA, moveFromAToB), true, "n/b"},
		"other queues change class":   {after(namesA, moveFromAToB), false, ""},
		"the targets omit everything": {after(onlyMirrors), false, ""},
		"its vhost is not split":      {after(func(in *input) { in.Policy.Spec.VHost = "other" }), true, ""},
		"it selects the source, which a class has yet to leave": {after(selects("old"), func(in *input) {
			in.Splits[0].Status.Classes[1] = v1alpha1.SplitClassStatus{Name: "b", Home: v1alpha1.HomeSource}
		}), false, "n/b"},
		"a Secret leads to its cluster":    {after(bySecret), false, "n/a n/b"},
		"it names the same Secret":         {after(bySecret, namesSecret), false, "n/a n/b"},
		"a Secret leads to another broker": {after(bySecret, func(in *input) { in.Splits[0].Status.SourceCluster = "" }), true, ""},
		"the relays have not begun": {after(withoutRelays, func(in *input) {
			in.Splits[0].Status.Plan.Findings = []v1alpha1.SplitFinding{{Reason: string(split.UsesRelays)}}
		}), true, ""},
		"the split may not use the source": {after(func(in *input) {
			in.Splits[0].Namespace = "other"
			in.Splits[0].Spec.Source.ClusterRef.Namespace = "n"
			in.Clusters[1].Spec.Access.MigrationNamespaces = []string{"other"}
		}), true, ""},
	} {
		vhost := &topology.Vhost{Queues: []broker.Queue{{Name: "a.work"}}}
		if c.copied {
			vhost.Policies = []broker.Policy{{Name: "p"}}
		}

		var got []string
		for _, route := range c.in.Routes() {
			if c.in.Follow(route, vhost) != nil {
				got = append(got, route.To.Key)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: it follows to %q, want %q", name, got, c.want)
		}
	}
}

func TestWhichTargetsAPolicyKeeps(t *testing.T) {
	for name, c := range map[string]struct {
		in   *input
		want string
	}{
		"source and split are deleted":    {after(deleteSource, func(in *input) { in.Splits = nil }), "n/a n/b"},
		"it now names a target":           {after(namesA), "n/a n/b"},
		"it now names another cluster":    {after(func(in *input) { in.Policy.Spec.ClusterRef.Name = "other" }), "n/other"},
		"it now selects a target":         {after(deleteSource, selects("a")), "n/a"},
		"it selects the deleted source":   {after(deleteSource, selects("old")), "n/a n/b"},
		"a target waits for its restore":  {after(func(in *input) { in.Clusters = in.Clusters[:2] }), "n/old n/a n/b"},
		"the targets now omit everything": {after(onlyMirrors), "n/old"},
	} {
		p := c.in.Policy
		followed := &v1alpha1.FollowedPolicy{From: "n/old"}
		p.Status.Clusters = []v1alpha1.ClusterPolicyStatus{{Cluster: "n/a", Followed: followed}, {Cluster: "n/b", Followed: followed}}
		for i, entry := range p.Status.Clusters {
			if !c.in.Stays(policy.TargetAt(p, entry.Cluster, c.in.Clusters), nil) {
				p.Status.Clusters[i].Followed = nil
			}
		}

		var got []string
		targets, _ := policy.Targets(p, c.in.Clusters)
		for _, target := range targets {
			got = append(got, target.Key)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: it is for %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyAnUnchangedCopyIsAdopted(t *testing.T) {
	capabilities, err := broker.CapabilitiesOf(broker.Version{Major: 4, Minor: 1})
	if err != nil {
		t.Fatal(err)
	}
	with := func(definition map[string]any) *topology.Vhost {
		return &topology.Vhost{Capabilities: capabilities, Policies: []broker.Policy{{Name: "p", Pattern: "work", Definition: definition}}}
	}
	original := with(map[string]any{"ha-mode": "all", "queue-version": int64(2), "max-length": int64(5)})

	in := newInput()
	in.Policy.Status.Clusters = []v1alpha1.ClusterPolicyStatus{{Cluster: "n/old", Owned: &v1alpha1.OwnedPolicy{Name: "p"}}}
	for length, want := range map[int64]bool{5: true, 6: false} {
		if got := in.Adopt(in.Routes()[0], original, with(map[string]any{"max-length": length})); (got != nil) != want {
			t.Errorf("a copy with the limit %d is adopted as %+v", length, got)
		}
	}
}

func TestASourceIsReplacedOnlyOnceItRetires(t *testing.T) {
	for reason, want := range map[string]bool{v1alpha1.ReasonRetained: false, v1alpha1.ReasonRemoving: true} {
		in := newInput()
		in.Policy.Status.Clusters = []v1alpha1.ClusterPolicyStatus{{Cluster: "n/a", Followed: &v1alpha1.FollowedPolicy{From: "n/old"}}}
		in.Splits[0].Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionOldQueuesRemoved, Reason: reason}}

		if retired, replaced := in.Retired("n/old"), in.Replaced("n/old"); retired != want || replaced != want {
			t.Errorf("%s: retired %t, replaced %t", reason, retired, replaced)
		}
	}
}
