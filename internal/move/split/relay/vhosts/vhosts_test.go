package vhosts

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// twoTargets is a split without a source after its first reading. It has the vhosts kept and shop, and target a has another one.
func twoTargets() snapshot.Input {
	in := snapshot.Input{Split: &v1alpha1.ClusterSplit{}, Now: time.Unix(10_000, 0),
		Plan: &split.Plan{WithoutQueues: []string{"kept", "shop"}, Relays: &split.Relays{}}}
	in.Split.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "a"}}
	in.Plan.Relays.Classes = []split.RelayClass{{Name: "a", Target: "a"}}
	in.Record.Booted = map[string]map[string]time.Time{}

	for _, key := range []string{"a", "b"} {
		in.Record.Booted[key] = map[string]time.Time{"node": in.Now.Add(-time.Hour)}
		in.Clusters = append(in.Clusters, &snapshot.Cluster{Key: key, Name: key, AllVHosts: []string{"kept", "shop"}, NodesReadAt: in.Now,
			Nodes:      []broker.Node{{Name: "node", Running: true, Uptime: new(time.Hour.Milliseconds())}},
			DatabaseID: "1"})
	}
	in.Clusters[0].AllVHosts = append(in.Clusters[0].AllVHosts, "other")
	first := Follow(in, nil)
	in.Record.Listings = first.Listings
	in.Record.DatabaseIDs = first.DatabaseIDs
	return in
}

func TestWhichVHostsJoin(t *testing.T) {
	for name, c := range map[string]struct {
		vhost          string
		listed         []string
		shared, joins  bool
		sourceIsActive bool
		warnings       int
	}{
		"a new one":                      {vhost: "new", joins: true},
		"before the source retires":      {vhost: "new", sourceIsActive: true},
		"all classes list other vhosts":  {vhost: "new", listed: []string{"shop"}},
		"another split uses the cluster": {vhost: "new", shared: true},
		"of a benchmark":                 {vhost: "warren-bench-1"},
		"the default vhost":              {vhost: "/"},
		"an older one":                   {vhost: "other", warnings: 1},
		"an older one that is listed":    {vhost: "other", listed: []string{"other"}, joins: true},
	} {
		in := twoTargets()
		in.Clusters[1].AllVHosts = append(in.Clusters[1].AllVHosts, c.vhost)
		in.Plan.Relays.Classes[0].VHosts = c.listed
		if c.sourceIsActive {
			in.Split.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "old"}
		}

		r := Follow(in, map[string]bool{"b": c.shared})
		if (len(r.Added) > 0) != c.joins || len(r.Warnings) != c.warnings {
			t.Errorf("%s: added %q, warnings %q", name, r.Added, r.Warnings)
		}
	}
}

func TestAVHostLeavesOnlyIfEveryClusterShowsItsDeletion(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*snapshot.Cluster)
		want   string
	}{
		"deleted":        {func(*snapshot.Cluster) {}, "[shop]"},
		"still listed":   {func(c *snapshot.Cluster) { c.AllVHosts = append(c.AllVHosts, "shop") }, "[]"},
		"unreadable":     {func(c *snapshot.Cluster) { c.Unreadable = "no answer" }, "[]"},
		"restarted":      {func(c *snapshot.Cluster) { c.Nodes[0].Uptime = new(int64(1000)) }, "[]"},
		"unknown uptime": {func(c *snapshot.Cluster) { c.Nodes[0].Uptime = nil }, "[]"},
		"reset":          {func(c *snapshot.Cluster) { c.DatabaseID = "2" }, "[]"},
	} {
		in := twoTargets()
		for _, cluster := range in.Clusters {
			cluster.AllVHosts = []string{"kept"}
		}
		c.change(in.Clusters[1])

		if got := fmt.Sprint(Follow(in, nil).Deleted); got != c.want {
			t.Errorf("%s: %s left the split, want %s", name, got, c.want)
		}
	}
}

func TestWhichClustersAreShared(t *testing.T) {
	own := v1alpha1.ClusterSplit{}
	own.Namespace = "shop"
	own.Spec.Source.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "a"}

	for name, c := range map[string]struct {
		namespace, admits, split string
		shared                   bool
	}{
		"its own":              {namespace: "shop", admits: "shop"},
		"in another namespace": {namespace: "platform", admits: "shop", shared: true},
		"admits others":        {namespace: "shop", admits: "*", shared: true},
		"in another split":     {namespace: "shop", admits: "shop", split: "other", shared: true},
	} {
		cluster := &v1alpha1.WorkloadCluster{}
		cluster.Namespace = c.namespace
		cluster.Name = "a"
		cluster.Spec.Access.UserNamespaces = v1alpha1.NamespaceList{c.admits}
		listed := own
		listed.Name = c.split

		if got := Shared(&own, cluster, []v1alpha1.ClusterSplit{listed}); got != c.shared {
			t.Errorf("%s: shared is %t", name, got)
		}
	}
}

func TestAVHostJoinsASplitThatIsAppliedAgain(t *testing.T) {
	in := twoTargets()
	withoutStatus := in
	withoutStatus.Split = &v1alpha1.ClusterSplit{}
	kept := Follow(withoutStatus, nil)
	in.Record.Listings = kept.Listings
	in.Record.DatabaseIDs = kept.DatabaseIDs

	in.Clusters[0].AllVHosts = []string{"kept", "other", "new"}
	in.Clusters[1].AllVHosts = []string{"kept"}
	if r := Follow(in, nil); fmt.Sprint(r.Added, r.Deleted) != "[new] []" {
		t.Errorf("added %q, deleted %q", r.Added, r.Deleted)
	}
}
