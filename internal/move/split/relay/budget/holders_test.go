package budget_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhenARelayMayDropItsOldestMessages(t *testing.T) {
	limit := func(w *relaytest.World) {
		w.Queue(relay.Source, "a.q").EffectiveDefinition = map[string]any{"max-length": int64(9), "overflow": "drop-head"}
	}
	for _, c := range []struct {
		name, want string
		do         func(*relaytest.World)
	}{
		{"its queue does", "drop-head", limit},
		{"its own cluster's policy does, and the home reports none", "drop-head", func(w *relaytest.World) {
			w.On("a").Policies = []broker.Policy{{Name: "p", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": int64(9)}}}
			w.Restart()
		}},
		{"not on the next home", "reject-publish", func(w *relaytest.World) {
			limit(w)
			w.Reach(v1alpha1.CutoverSwitching)
		}},
		{"not by limits that the home had as a relay", "reject-publish", func(w *relaytest.World) {
			limit(w)
			w.On(relay.Source).Capabilities.OperatorPoliciesLocked = true
			w.On(relay.Source).OperatorPolicies = []broker.Policy{{Name: w.Names().Policy("earlier"), Pattern: ".*", ApplyTo: broker.ApplyToQueues}}
		}},
		{"also when its queue is full", "drop-head", func(w *relaytest.World) {
			limit(w)
			w.Fill(relay.Source, "a.q", 9, 1)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := relaytest.New(t, true)
			c.do(w)

			w.Pass(30 * time.Second)

			w.LimitsAre("a", "a.q", map[string]any{"overflow": c.want})
			if w.Links() != relaytest.LinksBefore {
				t.Errorf("the links are %s", w.Links())
			}
		})
	}
}

func TestHowTheUseOfABudgetIsReported(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "a steady backlog", Want: "(it is not growing)", Do: func(w *relaytest.World) {
			w.Fill("a", "b.q", 800, 1<<20)
			w.Pass(time.Minute)
		}},
		{Name: "two full relays, once", Want: "drops messages for queue a.q", Not: "drops messages for queue b.q", Do: func(w *relaytest.World) {
			w.Fill("a", "a.q", 800, 1<<20)
			w.Fill("a", "b.q", 800, 1<<20)
		}},
		{Name: "a full outbox, as the cause of rejections", Want: "the relay budget of a is used up", Not: "nearly full at home", Do: func(w *relaytest.World) {
			w.Redeclare("b.q", map[string]any{"x-expires": int64(86_400_000)})
			w.Settle()
			w.Fill("a", w.Names().Outbox("b.q"), 2000, 1<<20)
		}},
	})
}

func TestARelayThatFillsIsWatchedAndKeepsItsBudget(t *testing.T) {
	w := relaytest.New(t, false)
	disk := new(int64(4 << 30))
	w.Cluster("a").Nodes = []broker.Node{{Name: "n", Running: true, DiskFree: disk, DiskFreeLimit: new(int64)}}
	w.Step()
	if w.Last.Filling {
		t.Error("empty relays count as filling")
	}

	w.Fill("a", "b.q", 2048, 1<<20)
	*disk -= 2 << 30
	w.Step()

	if got := w.Record.Budgets["a"]; got != 1<<30 || !w.Last.Filling {
		t.Errorf("the budget is %d, and filling is %t", got, w.Last.Filling)
	}
}

func TestAClassicRelayIsNeverWithoutALimitOnceItRejects(t *testing.T) {
	unlimited := fmt.Sprintf("map[max-length-bytes:%d overflow", link.NoLimit)
	relaytest.Run(t, []relaytest.Case{
		{Name: "when it is created", Want: "DeclareQueue other on a", Not: unlimited, Do: func(w *relaytest.World) { w.Declare(relay.Source, "other") }},
		{Name: "beside a policy of a user", Not: "PutPolicy", Do: func(w *relaytest.World) {
			w.Redeclare("b.q", nil)
			w.Settle()
			w.Forget()
			w.On("a").Policies = append(w.On("a").Policies, broker.Policy{Name: "mine", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"message-ttl": int64(9)}})
		}},
	})
}

func TestARelayThatDropsGoesOnDroppingAsItFills(t *testing.T) {
	w := relaytest.New(t, false)
	w.Queue(relay.Source, "a.q").EffectiveDefinition = map[string]any{"max-length": int64(9)}
	w.Settle()
	w.Fill("a", "a.q", 800, 1<<20)

	w.Pass(time.Minute)

	w.LimitsAre("a", "a.q", map[string]any{"overflow": "drop-head"})
}

func TestLateStatisticsChangeNoPolicy(t *testing.T) {
	for name, home := range map[string]map[string]any{"rejects": {}, "drops": {"max-length": int64(9)}} {
		w := relaytest.New(t, false)
		w.Redeclare("b.q", nil)
		w.Queue(relay.Source, "b.q").EffectiveDefinition = home
		w.Settle()
		w.Queue(relay.Source, "b.q").EffectiveDefinition = nil
		w.Queue("a", "b.q").Policy = new(w.Names().Policy("replaced"))
		if name == "rejects" { // the policies alone show that
			w.Restart()
		}

		if writes := relay.Next(w.Input).Actions["a"]; len(writes) > 0 {
			t.Errorf("a relay that %s gets %+v", name, writes)
		}
	}
}
