package expiry_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

// A copy that expires and is declared again between two readings only lacks its bindings.
func losesBinding(key string) change {
	return func(w *relaytest.World) { w.Unbind(w.On(key), relaytest.Bound("a.q", "k")) }
}

func after(steps ...change) change {
	return func(w *relaytest.World) {
		for _, step := range steps {
			step(w)
		}
		w.Pass(lease / 3)
	}
}

func TestWhetherTheOtherClustersFollowTheLossOfABinding(t *testing.T) {
	const restored, followed = "Bind events>a.q on old", "Unbind events>a.q"
	step := (*relaytest.World).Step
	restart := (*relaytest.World).Restart
	lose := losesBinding(relay.Source)
	renewOnce := func(w *relaytest.World) {
		w.Queue("a", "a.q").Polled = new(w.Now.Unix()) // a poll away from home renews the home
		w.Step()
	}
	missReading := func(w *relaytest.World) {
		w.Cluster(relay.Source).Unreadable = "timeout"
		w.Step()
		w.Cluster(relay.Source).Unreadable = ""
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "after a renewal", Want: restored, Not: followed, Do: after(renewOnce, lose)},
		{Name: "after a renewal that was decided in time", Want: restored, Not: followed, Do: after(renewOnce, step, step, renewOnce, lose)},
		{Name: "after a renewal and an outage", Want: restored, Not: followed, Do: after(renewOnce, missReading, lose)},
		{Name: "before a renewal", Want: restored, Not: followed, Do: after(lose, step, step, renewOnce)},
		{Name: "after a restart and an outage", Want: restored, Not: followed, Do: after(restart, missReading, lose)},
		{Name: "the status names the queue", Want: "warning: queue a.q may have expired on old", Do: after(renewOnce, lose)},

		{Name: "without a renewal", Want: followed, Not: restored, Do: after(lose)},
		{Name: "a reading after a renewal", Want: followed, Not: restored, Do: after(renewOnce, step, lose)},
		{Name: "with a consumer, after a restart", Want: followed, Not: restored, Do: after(consumed(relay.Source), restart, lose)},
		{Name: "on a relay, after a restart", Want: followed, Not: "may have expired", Do: after(restart, losesBinding("a"))},
	}, expiring, (*relaytest.World).Settle)
}

func TestACopyThatIsLeftToAgeGetsItsBindingBack(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "of a delay queue", Want: "Bind events>a.q on old", Not: "Unbind events>a.q", Do: after(losesBinding(relay.Source))},
	}, delays, (*relaytest.World).Settle)
}
