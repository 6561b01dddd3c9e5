package snapshot_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAQueueWithoutAClassStaysWhereItWasDeclared(t *testing.T) {
	const toB = "other:a>b other:old>b"
	settled := func(then func(*relaytest.World)) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.Settle()
			then(w)
		}
	}

	for name, c := range map[string]struct {
		do func(*relaytest.World)
		// links are "" if it gets none.
		links string
	}{
		"at first":           {func(*relaytest.World) {}, toB},
		"after a restart":    {settled((*relaytest.World).Restart), toB},
		"without the record": {settled(func(w *relaytest.World) { w.Record.VHosts = nil }), toB},
		"while it is down":   {settled(func(w *relaytest.World) { w.Cluster("b").Unreadable = "no answer" }), toB},
		"once it is gone": {settled(func(w *relaytest.World) {
			w.Cluster("b").Unreadable = "not found"
			w.Cluster("b").Gone = true
		}), "other:a>old"},
		"where it is consumed": {func(w *relaytest.World) {
			w.Declare("a", "other")
			w.On("b").Consumers["other"] = relaytest.App
		}, toB},
		"on the first cluster with consumers": {func(w *relaytest.World) {
			w.Declare("a", "other")
			w.On("a").Consumers["other"] = relaytest.App
			w.On("b").Consumers["other"] = relaytest.App
		}, "other:b>a other:old>a"},
		"unless the source may have it": {func(w *relaytest.World) { w.Cluster(relay.Source).Unreadable = "no answer" }, ""},
		"unless its cluster is shared":  {func(w *relaytest.World) { w.Shared = map[string]bool{"b": true} }, ""},
		"unless its vhost has other applications": {func(w *relaytest.World) {
			w.Declare("b", "theirs")
			w.Plan.Relays.Foreign = []split.Object{{VHost: "/", Name: "theirs"}}
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.MoveAll()
			w.Declare("b", "other")

			c.do(w)
			w.Pass(time.Minute)

			if links := w.Links(); !strings.Contains(links, c.links) || strings.Contains(links, "other") != (c.links != "") {
				t.Errorf("the links are %s", links)
			}
		})
	}
}

// linksOf returns the links of one queue.
func linksOf(w *relaytest.World, queue string) string {
	others := func(link string) bool { return !strings.HasPrefix(link, queue+":") }
	return strings.Join(slices.DeleteFunc(strings.Fields(w.Links()), others), " ")
}

func TestALaterQueueStaysWithItsFirstConsumers(t *testing.T) {
	const apart, inClass = "a.new:a>b a.new:old>b", "a.new:b>a a.new:old>a"
	for name, c := range map[string]struct {
		do    func(*relaytest.World)
		links string
	}{
		"at first":           {func(*relaytest.World) {}, apart},
		"while they restart": {func(w *relaytest.World) { delete(w.On("b").Consumers, "a.new") }, apart},
		"after a restart":    {(*relaytest.World).Restart, apart},
		"after an edit has listed it": {func(w *relaytest.World) {
			w.Plan.Queues = append(w.Plan.Queues, split.Queue{VHost: "/", Name: "a.new", Type: broker.Classic, TargetType: broker.Classic,
				Class: "a", Target: "a", From: "a", Fate: split.Moves, Relay: split.Everywhere})
		}, apart},
		"until it has consumers at the home of its class": {func(w *relaytest.World) {
			w.On("a").Consumers["a.new"] = relaytest.App
		}, inClass},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.MoveAll()
			w.Declare("b", "a.new")
			w.On("b").Consumers["a.new"] = relaytest.App
			w.Settle()

			c.do(w)
			w.Pass(time.Minute)

			if links := linksOf(w, "a.new"); links != c.links {
				t.Errorf("the links are %s", links)
			}
		})
	}
}

func TestALaterStreamStaysWhereItWasDeclared(t *testing.T) {
	const toB = "a.log:a>b a.log:old>b"
	for name, c := range map[string]struct {
		do func(*relaytest.World)
		// links are "" if it has no relays either.
		links string
	}{
		"at first":           {func(*relaytest.World) {}, toB},
		"without the record": {func(w *relaytest.World) { w.Record.VHosts = nil }, toB},
		"while it is down":   {func(w *relaytest.World) { w.Cluster("b").Unreadable = "no answer" }, toB},
		"after an edit has listed its relay": {func(w *relaytest.World) {
			w.Plan.Queues = append(w.Plan.Queues, split.Queue{VHost: "/", Name: "a.log", Type: broker.Quorum, TargetType: broker.Quorum,
				Class: "a", Target: "a", From: "a", Fate: split.Moves, Relay: split.Everywhere})
		}, toB},
		"until it is deleted": {func(w *relaytest.World) { w.Drop("b", "a.log") }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.MoveAll()
			w.Declare("b", "a.log").Type = broker.Stream
			w.Settle()

			c.do(w)
			w.Pass(5 * time.Minute)

			relay := w.Queue("a", "a.log")
			if links := linksOf(w, "a.log"); links != c.links || (relay != nil && relay.Type == broker.Quorum) != (c.links != "") {
				t.Errorf("the links are %s, and the relay is %+v", links, relay)
			}
		})
	}
}

func TestAStreamOnTwoClustersGetsNoRelays(t *testing.T) {
	w := relaytest.New(t, true)
	w.MoveAll()
	w.Declare("a", "a.log").Type = broker.Stream
	w.Declare("b", "a.log").Type = broker.Stream

	w.Pass(time.Minute)

	w.Reports("Delete all but one")
	if links := linksOf(w, "a.log"); links != "" {
		t.Errorf("the links are %s", links)
	}
}
