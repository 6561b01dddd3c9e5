package snapshot_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// Warren finds the objects of an earlier release by these names.
func TestTheNamesOfObjectsStay(t *testing.T) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s"}}
	names := snapshot.Names{Owner: snapshot.Owner(s), VHost: "/"}
	for got, want := range map[string]string{
		names.Link("q", "", "a"): "warren-86f196b3666a-4f70e5ae5dec15d4-relay-e3b0c4-ca9781",
		names.Outbox("q"):        "warren-86f196b3666a-1315c9bcd9e5fad4-relay-out",
		relay.EventQueue(s, "a"): "warren-86f196b3666a-ca978112ca1bbdca-relay-events",
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestWhatASiteMayHaveLost(t *testing.T) {
	up := func(d time.Duration) []broker.Node {
		return []broker.Node{{Name: "n", Running: true, Uptime: new(d.Milliseconds())}}
	}
	for _, c := range []struct {
		name       string
		nodes      []broker.Node
		lostMarker string
		want       snapshot.Losses
	}{
		{name: "nothing", nodes: up(time.Hour)},
		{name: "late statistics", nodes: up(time.Hour - 5*time.Second)},
		{name: "an earlier start", nodes: up(2 * time.Hour)},
		{name: "a restart", nodes: up(time.Minute), want: snapshot.Losses{Restarted: true}},
		{name: "no uptime", nodes: []broker.Node{{Name: "n", Running: true}}, want: snapshot.Losses{Restarted: true}},
		{name: "a stopped node", nodes: []broker.Node{{Name: "n"}}, want: snapshot.Losses{NodeDown: true, Restarted: true}},
		{name: "a removed node", want: snapshot.Losses{Restarted: true, Emptied: true}},
		{name: "a restart within the VM", nodes: up(time.Hour), lostMarker: "transient", want: snapshot.Losses{Restarted: true}},
		{name: "an empty disk", nodes: up(time.Hour), lostMarker: split.DurableMarker, want: snapshot.Losses{Restarted: true, Emptied: true}},
	} {
		w := relaytest.New(t, false)
		w.Cluster("a").NodesReadAt = w.Now
		w.Cluster("a").Nodes = up(time.Hour)
		w.Step()
		w.Cluster("a").Unreadable = "down" // the start of the node has to outlast this
		w.Step()

		w.Cluster("a").Unreadable = ""
		w.Cluster("a").Nodes = c.nodes
		w.DropExchange("a", w.Names().Fixture("-"+c.lostMarker, "a"))
		if got := w.Snapshot().VHost("/").Site("a").Losses; got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestTheMessagesOfAnOutboxCountForItsRelay(t *testing.T) {
	for _, c := range []struct {
		state          string
		inOutbox, want *int64
	}{
		{"running", new(int64(3)), new(int64(5))},
		{"running", nil, nil},
		{"down", new(int64), nil},
	} {
		w := relaytest.New(t, false)
		w.Fill("a", "a.q", 2, 1)
		outbox := w.Declare("a", w.Names().Outbox("a.q"))
		outbox.State = c.state
		outbox.Messages = c.inOutbox

		site := w.Snapshot().VHost("/").Site("a")
		if !reflect.DeepEqual(site.Queue("a.q").Messages, c.want) || *site.QueueAlone("a.q").Messages != 2 {
			t.Errorf("%+v: the relay is %+v", c, site.Queue("a.q"))
		}
	}
}

func TestWhichCopiesAreRelays(t *testing.T) {
	for reach, want := range map[split.Reach][]string{
		split.Everywhere:      {"a", "b"},
		split.SourceAndTarget: {"a", "b"},
		split.SharedCopies:    {"a"},
		split.LocalCopies:     nil,
	} {
		w := relaytest.New(t, false)
		w.Plan.Queues = append(w.Plan.Queues, split.Queue{VHost: "/", Name: "a.new", Fate: split.Moves, Relay: reach})
		q := w.Snapshot().VHost("/").Queue("a.new")

		var got []string
		for _, s := range q.VHost.SitesWhere(q.Relayed) {
			got = append(got, s.Name)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: the relays are on %q, want %q", reach, got, want)
		}
	}
}

func TestOnlyTheLinksOfThePlanAreFound(t *testing.T) {
	w := relaytest.New(t, false)
	for name, want := range map[string]bool{
		w.Names().Link("q", "b", "a"):                                true,
		w.Names().Link("q", "elsewhere", "a"):                        false,
		snapshot.Names{Owner: "warren-another-"}.Link("q", "b", "a"): false,
		"of-a-user": false,
	} {
		w.On("a").Shovels[name] = relay.Shovel{Queue: "q"}
		if got := w.Snapshot().VHost("/").HasLink(name); got != want {
			t.Errorf("%s is found: %t", name, got)
		}
	}
}

func TestNoShovelBetweenClustersRunsOnTheSource(t *testing.T) {
	for _, c := range []struct {
		from, to, runner string
		direction        link.Direction
	}{{relay.Source, "a", "a", link.Pull}, {"a", relay.Source, "a", link.Push}, {"a", "b", "b", link.Pull}, {"a", "a", "a", link.Local}} {
		l := snapshot.Link{From: c.from, To: c.to}
		if runner, _ := l.Ends(); runner != c.runner || l.Shovel().Direction != c.direction {
			t.Errorf("%+v: it runs on %q as %+v", c, runner, l.Shovel())
		}
	}
}
