package links_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAQueueThatExpiresHasAConsumerThroughoutItsCutover(t *testing.T) {
	w := relaytest.New(t, false)
	w.Queue(relay.Source, "a.q").Arguments = map[string]any{"x-expires": int64(86_400_000)}
	w.Settle()
	w.Expect(relaytest.Before, "a.q:a>a a.q:b>b b.q:a>old b.q:b>old out:a>old out:b>old")
	w.Drop("b", "a.q") // its intake was down
	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	w.Move(0)
	w.Settle()
	w.Binds("a.q", 3)
	w.Reports("the relay of a.q on old can drop messages because of its x-expires: enable rabbitmq_shovel")

	w.Cluster(relay.Source).Shovelling, w.Plan.Relays.Classes[0].Service = true, true
	w.Settle()
	w.Expect("Target/Draining Source/Settled", "a.q:a>a a.q:b>b a.q:old>old b.q:a>old b.q:b>old out:b>a out:old>a")
	box := w.Names().Outbox("a.q")
	w.Queue("a", box).Messages = new(int64(3))
	w.On("a").Consumers["a.q"], w.On(relay.Source).Consumers["a.q"] = relaytest.App, nil
	w.Pass(time.Minute)
	w.Expect("Target/Draining Source/Settled", "a.q:b>b a.q:old>old b.q:a>old b.q:b>old out:a>a out:b>a out:old>a")
	w.Queue("a", box).Messages = new(int64)
	w.Settle()
	w.Expect(relaytest.Half, "a.q:b>b a.q:old>old b.q:a>old b.q:b>old out:b>a out:old>a")

	w.Queue("b", box).Messages = new(int64(3))
	if w.Leave(); w.Queue("a", box) != nil || w.Queue(relay.Source, box) != nil || w.Queue("b", "a.q") == nil || w.Last.Left == 0 {
		t.Errorf("only b has messages, and is to keep its relay: %+v", w.Last)
	}
}

func TestAQueueThatHasExpiredReturnsForTheMessagesOfAnOutbox(t *testing.T) {
	w := relaytest.New(t, false)
	w.Queue(relay.Source, "a.q").Arguments = map[string]any{"x-expires": int64(86_400_000)}
	w.Settle()
	box := w.Names().Outbox("a.q")
	w.Drop(relay.Source, "a.q")
	w.Queue("a", box).Messages = new(int64(3))
	if w.Settle(); w.Queue("a", box) == nil || w.Queue(relay.Source, "a.q") == nil {
		t.Errorf("problems %q with %+v", w.Last.Problems, w.On("a").Queues)
	}
	w.Binds("a.q", 3)
}

func TestAClassWithOutboxesWaitsForTheEndOfAnAlarm(t *testing.T) {
	w := relaytest.New(t, true)
	w.Queue(relay.Source, "a.q").Arguments, w.Cluster(relay.Source).Shovelling = map[string]any{"x-expires": int64(86_400_000)}, true
	w.Settle()
	w.On(relay.Source).Alarms = []string{"memory alarm on rabbit@old"}
	w.Move(0)
	w.Settle()
	w.Reports("the relay of a.q on old could not be emptied into its outbox before the end of the memory alarm")
}

func TestAMirroredQueueMovesToATargetWhoseShovelsCannotBeCancelled(t *testing.T) {
	w := relaytest.New(t, true)
	w.On("a").Capabilities.ShovelsCancelOnFailover = false
	w.Move(0)
	w.Settle()
	w.Expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>a b.q:a>old b.q:b>old")
	w.Reports("one message at a time")

	w.Cluster(relay.Source).Shovelling = true
	w.Settle()
	w.Expect("Target/Settled Source/Settled", "a.q:b>a a.q:old>old b.q:a>old b.q:b>old out:old>a")
	at := slices.IndexFunc(w.On(relay.Source).Queues, func(q broker.Queue) bool { return strings.HasSuffix(q.Name, snapshot.OutboxSuffix) })
	if box := w.On(relay.Source).Queues[at]; box.Type != broker.Quorum || !ownership.IsRelay(&box) || len(w.Last.Warnings) > 0 {
		t.Errorf("the outbox is %+v; warnings: %q", box, w.Last.Warnings)
	}
}

func TestALinkIsCreatedAgainWhenItsRelayGetsMirrors(t *testing.T) {
	w := relaytest.New(t, true)
	mirrors := w.On(relay.Source).Policies[0].Definition
	delete(mirrors, "ha-mode")
	w.Move(0)
	w.Settle()
	mirrors["ha-mode"] = "all"
	if w.Step(); len(w.Last.Link) != 1 || !w.Last.Link[0].Mirrored {
		t.Errorf("the links are %+v", w.Last.Link)
	}
	w.Settle()
}

func TestTheIntakeOfAnOutbox(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "is reported if it stalls", Want: "the outbox link of a.q from b to b has a backlog", Do: func(w *relaytest.World) {
			w.Fill("b", "a.q", 5, 1)
			w.Pass(25 * time.Second)
		}},
		{Name: "has to run before consumers are closed", Want: "the links from old to run", Not: "closed:", Do: func(w *relaytest.World) {
			w.Reach(v1alpha1.CutoverDraining)
			for range 5 {
				w.Step()
				w.StopLink("a.q", relay.Source, relay.Source)
			}
		}},
		{Name: "starts in a cutover despite an alarm", Want: "a.q:old>old", Do: func(w *relaytest.World) {
			w.Reach(v1alpha1.CutoverDraining)
			w.Spare(relay.Source, 0).MemoryAlarm = new(true)
		}},
		{Name: "needs its relay", Not: "a.q:b>b", Do: func(w *relaytest.World) {
			w.Drop("b", "a.q")
			w.Cluster("a").Unreadable = "down"
			w.Cluster(relay.Source).Unreadable = "down"
		}},
		{Name: "ends when a consumer arrives", Not: "a.q:a>a", Do: func(w *relaytest.World) {
			w.Reach(v1alpha1.CutoverDraining)
			w.On("a").Consumers["a.q"] = relaytest.App
		}},
		{Name: "leaves the link as it is in an outage", Want: "out:old>a", Not: "is down", Do: func(w *relaytest.World) {
			w.CloseFirst()
			w.Cluster(relay.Source).Unreadable = "down"
			w.Pass(time.Minute)
		}},
	}, func(w *relaytest.World) {
		w.Redeclare("a.q", map[string]any{"x-expires": int64(86_400_000)})
		w.Cluster(relay.Source).Shovelling = true
		w.On(relay.Source).Consumers["a.q"] = relaytest.App
		w.Settle()
	})
}

func TestAnOutboxWithMessagesKeepsItsSplit(t *testing.T) {
	w := relaytest.New(t, false)
	w.Fill("b", w.Declare("b", w.Names().Outbox("gone")).Name, 1, 1)

	w.Leave()

	if w.Last.Left != 1 {
		t.Errorf("%d queues are left, want the outbox", w.Last.Left)
	}
}

func TestWhichArgumentsGiveARelayAnOutbox(t *testing.T) {
	const intake = "b.q:a>a"
	declared := func(arguments map[string]any) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.Redeclare("b.q", arguments)
			w.Settle()
		}
	}
	limit := map[string]any{"x-max-length": int64(9)}

	relaytest.Run(t, []relaytest.Case{
		{Name: "a TTL", Want: intake, Do: declared(map[string]any{"x-message-ttl": int64(9)})},
		{Name: "a TTL that dead-letters", Not: intake, Do: declared(map[string]any{"x-message-ttl": int64(9), "x-dead-letter-exchange": "dlx"})},
		{Name: "a limit, at which it rejects", Not: intake, Do: declared(limit)},
		{Name: "a limit that always drops", Want: intake, Do: declared(map[string]any{"x-max-length": int64(9), "x-overflow": "drop-head"})},
		{Name: "a limit that would reject dead letters", Want: intake, Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-dead-letter-exchange": "events"})
			w.Move(0)
			declared(limit)(w)
		}},
	})
}
