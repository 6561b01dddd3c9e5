package delays_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

const shovelled = "a.q:old>a"

// withPolicy gives a.q a dead-letter exchange and these settings on every cluster, and some messages on the source.
func withPolicy(w *relaytest.World, definition map[string]any) {
	definition["dead-letter-exchange"] = "events"
	for _, c := range w.Clusters {
		w.On(c.Key).Policies = append(w.On(c.Key).Policies,
			broker.Policy{VHost: "/", Name: "delay", Pattern: `^a\.q$`, Priority: 1, ApplyTo: broker.ApplyToQueues, Definition: definition})
	}
	w.Fill(relay.Source, "a.q", 5, 10)
}

func delayByPolicy(w *relaytest.World) {
	withPolicy(w, map[string]any{"message-ttl": time.Hour.Milliseconds()})
}

func TestWhichMessagesExpireWhereTheyAre(t *testing.T) {
	perMessage := func(definition map[string]any, published int64) func(*relaytest.World) {
		return func(w *relaytest.World) {
			withPolicy(w, definition)
			w.Queue(relay.Source, "a.q").Published = &published
		}
	}

	cases := []relaytest.Case{
		{Name: "a TTL by policy", Want: "urgent: old is needed for 1h0m0s after", Not: shovelled, Do: delayByPolicy},
		{Name: "a TTL by argument", Want: "urgent: old is needed for 9ms after", Not: shovelled, Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-message-ttl": int64(9), "x-dead-letter-exchange": ""})
			w.Fill(relay.Source, "a.q", 5, 10)
		}},
		{Name: "messages that have expired", Want: "the TTL of each message", Not: shovelled, Do: perMessage(map[string]any{}, 9)},
		{Name: "none for a day", Want: shovelled, Do: func(w *relaytest.World) {
			perMessage(map[string]any{}, 9)(w)
			w.Step()
			w.Now = w.Now.Add(24 * time.Hour)
		}},
		{Name: "an hourly poller", Want: shovelled, Do: func(w *relaytest.World) {
			delayByPolicy(w)
			for polls := range int64(3) {
				w.Queue(relay.Source, "a.q").Polled = &polls
				w.Step()
				w.Now = w.Now.Add(time.Hour)
			}
		}},
		{Name: "none that has expired", Want: shovelled, Do: perMessage(map[string]any{}, 5)},
		{Name: "messages that have overflowed", Want: shovelled, Do: perMessage(map[string]any{"max-length": int64(5)}, 9)},
		{Name: "a queue that expires", Want: shovelled, Do: perMessage(map[string]any{"expires": int64(9)}, 9)},
		{Name: "a dead-letter exchange that does not exist", Want: shovelled, Do: func(w *relaytest.World) { w.Fill(relay.Source, "a.q", 5, 10) }},
		{Name: "a consumer before the split", Want: shovelled, Do: func(w *relaytest.World) {
			delayByPolicy(w)
			w.Queue(relay.Source, "a.q").Delivered = new(int64(3))
		}},
		{Name: "a consumer before a restart", Want: shovelled, Do: func(w *relaytest.World) {
			delayByPolicy(w)
			w.On(relay.Source).Consumers["a.q"] = relaytest.App
			w.Step()
			delete(w.On(relay.Source).Consumers, "a.q")
			w.Restart()
		}},
	}
	for i, c := range cases {
		cases[i].Do = func(w *relaytest.World) {
			c.Do(w)
			w.Reach(v1alpha1.CutoverDraining)
			w.Fill(relay.Source, "a.q", 6, 10)
			w.Pass(15 * time.Second)
		}
	}
	relaytest.Run(t, cases)
}

func TestHowLongDelayedMessagesStay(t *testing.T) {
	retire := func(w *relaytest.World) { w.Split.Spec.SourceRetention = &metav1.Duration{} }
	empty := func(w *relaytest.World) { w.Fill(relay.Source, "a.q", 0, 0) }

	cases := []relaytest.Case{
		{Name: "the class settles", Want: "class a: Target/Settled", Not: shovelled, Do: (*relaytest.World).Step},
		{Name: "a restart", Want: "old is needed until about 2026-01-01T01:", Not: shovelled, Do: (*relaytest.World).Restart},
		{Name: "a home that is down", Not: "PutPolicy", Do: func(w *relaytest.World) { w.Cluster("a").Unreadable = "down" }},
		{Name: "an unknown length", Not: shovelled, Do: func(w *relaytest.World) { w.Queue(relay.Source, "a.q").Messages = nil }},
		{Name: "they have expired", Want: shovelled, Not: "is needed", Do: empty},
		{Name: "they outlast the TTL", Want: shovelled, Do: func(w *relaytest.World) { w.Now = w.Now.Add(2 * time.Hour) }},
		{Name: "a consumer", Want: shovelled, Do: func(w *relaytest.World) { w.On("a").Consumers["a.q"] = relaytest.App }},
		{Name: "a consumer between readings", Want: shovelled, Do: func(w *relaytest.World) { w.Queue("a", "a.q").Delivered = new(int64(1)) }},
		{Name: "a poller", Want: shovelled, Do: func(w *relaytest.World) { w.Queue("a", "a.q").Polled = new(int64(1)) }},
		{Name: "a relay stays one", Want: "a.q:b>a", Not: "b is needed", Do: func(w *relaytest.World) { w.Fill("b", "a.q", 5, 10) }},
		{Name: "the source does not retire", Want: "remains: messages in queue a.q", Not: "Delete", Do: retire},
		{Name: "it retires afterwards", Want: "DisplaceQueue a.q on old", Do: func(w *relaytest.World) {
			retire(w)
			empty(w)
		}},
		{Name: "a deletion waits", Want: "b.q:old>b", Not: "Queue b.q on old", Do: (*relaytest.World).Leave},
		{Name: "a rollback", Want: "urgent: a is needed", Not: "a.q:a>old", Do: func(w *relaytest.World) {
			w.Fill("a", "a.q", 5, 10)
			w.Split.Spec.Classes[0].RollBack = true
		}},
	}
	for i, c := range cases {
		cases[i].Do = func(w *relaytest.World) {
			c.Do(w)
			w.Pass(2 * time.Minute)
		}
	}
	relaytest.Run(t, cases, delayByPolicy, (*relaytest.World).MoveAll)
}

func TestOnlyTheRelayOfADelayQueueKeepsItsTTL(t *testing.T) {
	w := relaytest.New(t, true)
	delayByPolicy(w)
	w.Pass(time.Minute)
	w.LimitsAre("a", "a.q", map[string]any{"message-ttl": time.Hour.Milliseconds()})

	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	w.Pass(time.Minute)
	w.LimitsAre("a", "a.q", map[string]any{"message-ttl": nil})

	// No consumer would take a message without a TTL from the next home.
	delete(w.On(relay.Source).Consumers, "a.q")
	w.Reach(v1alpha1.CutoverSwitching)
	w.Pass(15 * time.Second)
	w.LimitsAre("a", "a.q", map[string]any{"message-ttl": time.Hour.Milliseconds()})
}

func TestADelayQueueWithExpiryAndAPolicyHasNoLinks(t *testing.T) {
	w := relaytest.New(t, true)
	delayByPolicy(w)
	w.Redeclare("a.q", map[string]any{"x-expires": int64(86_400_000)})

	w.Pass(time.Minute)

	w.Expect(relaytest.Before, "b.q:a>old b.q:b>old")
}

func TestMessagesThatTheStatisticsShowLateAreKept(t *testing.T) {
	w := relaytest.New(t, true)
	delayByPolicy(w)
	w.Fill(relay.Source, "a.q", 0, 0)
	w.Reach(v1alpha1.CutoverDraining)
	w.Step()

	w.Fill(relay.Source, "a.q", 5, 10)
	w.Pass(time.Minute)

	w.Expect(relaytest.Half, "a.q:b>a b.q:a>old b.q:b>old")
}
