package vhosts

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// healthySource has run for as long as the targets, and has a marker in the vhost kept.
func healthySource(in snapshot.Input, vhosts ...string) *snapshot.Cluster {
	marker, _ := snapshot.Names{Owner: snapshot.Owner(in.Split), VHost: "kept"}.Markers(snapshot.Source)
	source := twoTargets().Clusters[0]
	source.Key = snapshot.Source
	source.AllVHosts = vhosts
	source.VHosts = map[string]*snapshot.Reading{"kept": {Vhost: &topology.Vhost{Exchanges: []broker.Exchange{marker}}}}
	return source
}

func TestAVHostThatTheSourceHasLostStays(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*snapshot.Cluster)
		leaves bool
	}{
		"deleted":                  {func(*snapshot.Cluster) {}, true},
		"deleted while unreadable": {func(c *snapshot.Cluster) { *c = snapshot.Cluster{Unreadable: "no answer"} }, true},
		"an older volume":          {func(c *snapshot.Cluster) { c.Nodes[0].Uptime = new(int64(1000)) }, false},
		"reset":                    {func(c *snapshot.Cluster) { c.VHosts["kept"].Exchanges = nil }, false},
	} {
		in := twoTargets()
		in.Split.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "old"}
		in.Record.Booted[snapshot.Source] = in.Record.Booted["a"]

		// The last reading no longer shows what has happened.
		readings := []*snapshot.Cluster{healthySource(in, "kept", "shop"), healthySource(in, "kept"), healthySource(in, "kept")}
		c.change(readings[1])
		for _, source := range readings {
			in.Clusters = []*snapshot.Cluster{source}
			in.Record.Listings = Follow(in, nil).Listings
		}

		if got := MayLeave(in.Split, in.Record, "shop"); got != c.leaves {
			t.Errorf("%s: it may leave: %t", name, got)
		}
	}
}

func TestAVHostLeavesFreelyOnlyBeforeItsFirstRelays(t *testing.T) {
	withoutStatus := &v1alpha1.ClusterSplit{}
	if !MayLeave(withoutStatus, record.Record{}, "shop") {
		t.Error("it stays in a split that has not begun")
	}
	if MayLeave(withoutStatus, record.Record{VHosts: map[string]map[string]*record.Entry{"shop": {}}}, "shop") {
		t.Error("it leaves a split that was applied again")
	}
}

func TestAVHostThatIsLeftOnTheSourceIsNamed(t *testing.T) {
	for queue, want := range map[string]int{"a.q": 1, "of.others": 0} {
		in := twoTargets()
		in.Split.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "old"}
		in.Plan.Relays.Classes[0].Patterns = []string{"^a"}
		source := healthySource(in, "kept", "shop", "late")
		source.Others = map[string]*topology.Vhost{"late": {Queues: []broker.Queue{{VHost: "late", Name: queue, Durable: true}}}, "hidden": nil}
		in.Clusters = []*snapshot.Cluster{source}

		if got := Follow(in, nil).Warnings; len(got) != want {
			t.Errorf("with queue %s, the warnings are %q", queue, got)
		}
	}
}
