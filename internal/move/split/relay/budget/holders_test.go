package budget_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestTheRelayOfAQueueThatDropsKeepsItsMessages(t *testing.T) {
	w := relaytest.New(t, true)
	w.Queue(relay.Source, "a.q").EffectiveDefinition = map[string]any{"max-length": int64(9), "overflow": "drop-head"}
	w.Fill(relay.Source, "a.q", 9, 1)
	w.Fill("a", "a.q", 800, 1<<10)

	w.Pass(time.Minute)

	w.LimitsAre("a", "a.q", map[string]any{"overflow": "reject-publish"})
	w.Expect(relaytest.Before, relaytest.LinksBefore)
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
