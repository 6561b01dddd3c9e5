package links_test

import (
	"reflect"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhatKeepsARelayFromForwardingIsReported(t *testing.T) {
	terminate := func(reason string) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.On("b").Shovels[w.Names().Link("a.q", "b", relay.Source)] = relay.Shovel{Queue: "a.q", State: broker.ShovelTerminated, Reason: reason}
		}
	}
	relaytest.Run(t, []relaytest.Case{
		{Name: "a shovel that has just ended", Want: "pending: the link of a.q from b to old, which terminated: boom", Do: terminate("boom")},
		{Name: "no connection", Want: "and that its nodes can connect to old", Do: func(w *relaytest.World) {
			w.Keep(terminate("failed to connect"))
			terminate("failed to connect")(w)
		}},
		{Name: "a crashed shovel plugin", Want: "no node reports its shovel; check the log of b, and whether its nodes run", Do: func(w *relaytest.World) {
			forget := func(w *relaytest.World) {
				w.On("b").Shovels[w.Names().Link("a.q", "b", relay.Source)] = relay.Shovel{Queue: "a.q"}
			}
			w.Keep(forget)
			forget(w)
		}},
		{Name: "an unknown CA", Want: "from b to old is down: unknown CA", Not: "a.q:b>old", Do: func(w *relaytest.World) {
			w.Cluster("b").Untrusted = map[string]string{relay.Source: "unknown CA"}
			clear(w.On("b").Shovels)
			w.Pass(time.Minute)
		}},
		{Name: "no shovels for an intake", Want: "problem: the relay of a.q on b can drop messages because of its x-expires", Do: func(w *relaytest.World) {
			w.Cluster("b").Shovelling = false
			w.Redeclare("a.q", map[string]any{"x-expires": int64(60_000)})
		}},
		{Name: "an outbox without its queue", Want: "holds messages of a queue that was deleted", Not: "DeleteQueue", Do: func(w *relaytest.World) {
			w.Fill("b", w.Declare("b", w.Names().Outbox("gone")).Name, 1, 1)
		}},
		{Name: "unknown room at home", Want: "problem: the link of a.q from a is paused", Do: func(w *relaytest.World) {
			deadLettersBeyond(w, "max-length", 1e6)
			w.Queue(relay.Source, "a.q").Ready = nil
		}},
		{Name: "a portion that does not end", Want: "problem: the link of a.q from a does not finish its delivery", Do: func(w *relaytest.World) {
			deadLettersBeyond(w, "max-length", 100)
			w.Pass(time.Minute)
		}},
	})
}

// deadLettersBeyond gives a.q a limit with reject-publish-dlx, 90 messages at home and 20 in a relay. Each has 99 bytes.
func deadLettersBeyond(w *relaytest.World, key string, limit int64) {
	w.Queue(relay.Source, "a.q").EffectiveDefinition = map[string]any{key: limit, "overflow": "reject-publish-dlx", "dead-letter-exchange": "dlx"}
	w.Fill(relay.Source, "a.q", 90, 99)
	w.Fill("a", "a.q", 20, 99)
}

func TestTheSizeOfAPortion(t *testing.T) {
	const noLink, unlimited = -1, 0
	for _, c := range []struct {
		name, key   string
		limit, want int64
		change      func(*relaytest.World)
	}{
		{name: "much room", key: "max-length", limit: 1e6, want: unlimited},
		{name: "room for all", key: "max-length", limit: 120, want: 20},
		{name: "room for some", key: "max-length", limit: 100, want: 10},
		{name: "room for some bytes", key: "max-length-bytes", limit: 90*99 + 500, want: 5},
		{name: "no room", key: "max-length", limit: 90, want: noLink},
		{name: "two relays", key: "max-length", limit: 100, want: 5, change: func(w *relaytest.World) { w.Fill("b", "a.q", 20, 99) }},
		{name: "an unreported policy", key: "max-length", limit: 100, want: 10, change: func(w *relaytest.World) {
			home := w.Queue(relay.Source, "a.q")
			w.On(relay.Source).Policies[0].Definition = home.EffectiveDefinition
			home.EffectiveDefinition = nil
		}},
		{name: "an unknown size at home", key: "max-length-bytes", limit: 1e9, want: noLink, change: func(w *relaytest.World) {
			w.Queue(relay.Source, "a.q").MessageBytes = nil
		}},
		{name: "an unknown size of the backlog", key: "max-length-bytes", limit: 10_000, want: noLink, change: func(w *relaytest.World) {
			w.Queue("a", "a.q").MessageBytes = nil
		}},
		{name: "an untrusted peer", key: "max-length", limit: 100, want: noLink, change: func(w *relaytest.World) {
			w.Cluster("a").Untrusted = map[string]string{relay.Source: "unknown CA"}
		}},
		{name: "an unknown length", key: "max-length", limit: 1e6, want: noLink, change: func(w *relaytest.World) {
			w.Queue(relay.Source, "a.q").Ready = nil
		}},
	} {
		w := relaytest.New(t, false)
		deadLettersBeyond(w, c.key, c.limit)
		if c.change != nil {
			c.change(w)
		}
		w.Pass(10 * time.Second)

		got := int64(noLink)
		if shovel, exists := w.On("a").Shovels[w.Names().Link("a.q", "a", relay.Source)]; exists {
			got = shovel.Most
		}
		if got != c.want {
			t.Errorf("%s: the portion is %d, want %d", c.name, got, c.want)
		}
	}
}

func TestWhatALinkThatDoesNotRunHoldsBack(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "one that starts is awaited", Want: "pending: the link of a.q from b to old", Do: func(w *relaytest.World) {
			w.StopLink("a.q", "b", relay.Source)
		}},
		{Name: "one for subscribers needs no fix before a cutover", Want: "is down: unknown CA", Not: "a fix:", Do: func(w *relaytest.World) {
			w.Cluster("a").Federation = true
			w.Cluster("a").Untrusted = map[string]string{"b": "unknown CA"}
			w.Subscribe("a", "listener", "k")
			w.Pass(time.Minute)
			w.Move(0)
		}},
		{Name: "one without its home is not created", Not: "a.q:b>old", Do: func(w *relaytest.World) {
			w.Drop(relay.Source, "a.q")
			clear(w.On("b").Shovels)
		}},
		{Name: "messages that do not fit are a problem", Want: "problem: queue a.q has overflow", Do: func(w *relaytest.World) {
			deadLettersBeyond(w, "max-length", 100)
		}},
		{Name: "a portion waits for the policies of its relay", Want: "pending: the write of policy", Not: "a.q:a>old",
			Do: func(w *relaytest.World) {
				deadLettersBeyond(w, "max-length", 100)
				clear(w.On("a").Shovels)
				w.On("a").Policies = nil
			}},
		{Name: "a portion with the whole backlog ends a cutover", Want: "class a: Target/Settled", Do: func(w *relaytest.World) {
			w.Reach(v1alpha1.CutoverDraining)
			w.Queue("a", "a.q").Type = broker.Classic
			w.Queue("a", "a.q").EffectiveDefinition = map[string]any{"max-length": int64(100), "overflow": "reject-publish-dlx", "dead-letter-exchange": "dlx"}
			w.Fill(relay.Source, "a.q", 5, 1)
			w.Keep(func(w *relaytest.World) { delete(w.On("a").Shovels, w.Names().Link("a.q", relay.Source, "a")) })
		}},
	})
}

func TestTheBacklogOfALinkIsKnownOnlyWhileItsRelayRuns(t *testing.T) {
	for state, want := range map[string]*int64{"running": new(int64(5)), "down": nil} {
		w := relaytest.New(t, false)
		w.Fill("a", "a.q", 5, 1)
		w.Queue("a", "a.q").State = state

		w.Step()

		if got := w.Last.Links[0]; !reflect.DeepEqual(got.Backlog, want) {
			t.Errorf("%s: the link is %+v", state, got)
		}
	}
}
