package subscribers_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/test/relaytest"
)

// test/migration sends messages through helpers, sieves and outboxes on real brokers. These tests cover when they come and go.

const callersKey = "reply.0b0ad1f4-55d9-4c4e-9d0c-1f1f1f1f1f1f"

func TestAHelperOutlivesItsSubscribers(t *testing.T) {
	w := relaytest.New(t, false)
	w.Subscribe("a", "amq.gen-1", "order.*")
	w.Settle()
	w.Reports("the subscribers of exchange events on a get only messages that are published there: it lacks rabbitmq_federation")
	w.Cluster("a").Federation = true
	w.Settle()
	w.HasFixtures("a", snapshot.TapSuffix, 1)
	if w.HasFixtures("b", snapshot.HelperSuffix, 0); len(w.On("a").Upstreams) != 2 || len(w.Last.Subscriptions)+len(w.Last.Warnings) > 0 {
		t.Fatalf("upstreams %v after %+v", w.On("a").Upstreams, w.Last)
	}
	w.Drop("a", "amq.gen-1")
	w.Settle()
	w.HasFixtures("a", snapshot.TapSuffix, 0)
	w.HasFixtures("a", snapshot.HelperSuffix, 1)
	helper := w.Names().Helper("a", &broker.Exchange{Name: "events", Type: "topic"})
	w.On("b").Exchanges = append(w.On("b").Exchanges, broker.Exchange{VHost: "/", Name: "federation: events -> a:" + helper + " A"})
	w.Settle()
	w.HasFixtures("b", " A", 1)
	w.Leave()
	w.HasFixtures("b", " A", 0)
	if w.HasFixtures("a", snapshot.HelperSuffix, 0); len(w.On("a").Upstreams)+len(w.On("a").Policies) > 0 {
		t.Errorf("a has %v and %+v", w.On("a").Upstreams, w.On("a").Policies)
	}
}

func TestAHelperPrecedesTheSubscribersOfAClass(t *testing.T) {
	w := relaytest.New(t, true)
	w.Cluster(relay.Source).Federation, w.Cluster("a").Federation, w.Cluster("b").Federation = true, true, true
	w.Subscribe(relay.Source, "amq.gen-1", "order.*")
	w.Move(0)
	w.Pass(30 * time.Second)
	w.Expect("Source/Switching Source/Settled", relaytest.LinksBefore)
	w.HasFixtures("a", snapshot.HelperSuffix, 1)
	w.HasFixtures("b", snapshot.HelperSuffix, 0)
}

func TestSubscribersThatComeAndGoDoNotHoldACutover(t *testing.T) {
	w := relaytest.New(t, false)
	w.Cluster("a").Federation = true
	w.Move(0, 1)
	for i := range 60 {
		w.Subscribe("a", "amq.gen-"+strings.Repeat("x", i), "order.*")
		w.Step()
	}
	w.Expect(relaytest.Moved, relaytest.LinksMoved)
}

func TestAFederationLinkWithoutAConsumerUpstreamIsRestarted(t *testing.T) {
	for slow, after := range map[time.Duration]time.Duration{0: snapshot.LinkStartsWithin, time.Minute: link.StatisticsRounds * time.Minute} {
		w := relaytest.New(t, false)
		w.Cluster("a").Federation, w.On("b").SlowStatistics = true, slow
		w.Subscribe("a", "amq.gen-1", "order.*")
		w.Settle()
		clear(w.On("b").Consumers)
		if w.Pass(after); len(w.On("b").Consumers)+len(w.Last.Problems) > 0 {
			t.Fatalf("the link did not get %s to start: %+v", after, w.Last)
		}
		w.Step()
		w.Reports("the federation link of exchange events from b to a is down")
		if w.Settle(); len(w.Last.Problems) > 0 {
			t.Errorf("the link was not restarted: %q", w.Last.Problems)
		}
	}
}

func TestTheFederationOfAnEarlierReleaseStaysUntilTheHelpersRun(t *testing.T) {
	w := relaytest.New(t, false)
	earlier, upstream := w.Names().Policy("earlier"), w.Names().Link("", "b", "a")
	w.On("a").Policies = append(w.On("a").Policies, broker.Policy{VHost: "/", Name: earlier, Pattern: topology.ExactPatterns([]string{"events"})[0],
		ApplyTo: broker.ApplyToExchanges, Priority: link.Priority, Definition: map[string]any{"federation-upstream-set": "set"}})
	w.Cluster("a").Federation, w.On("a").Upstreams[upstream] = true, broker.Remote{Connects: true}
	w.Subscribe("a", "amq.gen-1", "order.*")
	for _, stays := range []bool{true, false} {
		w.Step()
		if _, linked := w.On("a").Upstreams[upstream]; linked != stays || (topology.Find(w.On("a").Policies, earlier) != nil) != stays {
			t.Fatalf("want them to stay (%t): %v, %+v", stays, w.On("a").Upstreams, w.On("a").Policies)
		}
	}
}

func TestASieveRemembersTheKeysOfCallers(t *testing.T) {
	w := relaytest.New(t, false)
	keys := func(want ...string) {
		t.Helper()
		w.Settle()
		var got []string
		for _, b := range w.On("b").Bindings {
			if strings.HasSuffix(b.Source, snapshot.ReplySuffix) && b.RoutingKey != "" {
				got = append(got, b.RoutingKey)
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("the sieves pass %q, want %q", got, want)
		}
	}
	w.Subscribe("a", "amq.gen-1", "order.created")
	keys()
	w.Subscribe("a", "amq.gen-2", callersKey)
	keys("reply.*")
	w.Drop("a", "amq.gen-2")
	w.Memory, w.Record = relay.Memory{}, relay.Record{}
	keys("reply.*")
	w.Split.Spec.ReplyExchanges = []string{"events"}
	keys("#")
	w.Split.Spec.ReplyExchanges = nil
	w.Subscribe("a", "amq.gen-3", callersKey)
	keys("reply.*")
	w.Split.Spec.ReplyExchanges = []string{"another"}
	keys()
	w.Split.Spec.ReplyExchanges = nil
	keys("reply.*")

	w.On(relay.Source).Bindings = append(w.On(relay.Source).Bindings, broker.Binding{VHost: "/", Source: "all", Destination: "events", ToExchange: true})
	w.On(relay.Source).Exchanges = append(w.On(relay.Source).Exchanges, broker.Exchange{VHost: "/", Name: "all", Type: "fanout", Durable: true})
	keys()
	w.Reports("the first replies to a new caller through exchange events can be lost: it gets messages from another exchange")
	if w.Expect(relaytest.Before, relaytest.LinksBefore); len(w.On("b").Queues) != 2 {
		t.Errorf("b has %+v", w.On("b").Queues)
	}
}

func TestASubscriberThatMissesMessagesIsAProblem(t *testing.T) {
	const problem = "problem: the subscribers of exchange events on a get only"
	publishes := func(cluster string, publisher broker.ClientConnection) func(*relaytest.World) {
		publisher.Name = "shop/1"
		return func(w *relaytest.World) { w.Connect(cluster, publisher) }
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "a publisher elsewhere", Want: problem, Do: publishes("b", broker.ClientConnection{Published: 1})},
		{Name: "one to that exchange", Want: problem,
			Do: publishes("b", broker.ClientConnection{Published: 1, Detailed: true, Exchanges: []string{"events"}})},
		{Name: "one to another exchange", Not: problem,
			Do: publishes("b", broker.ClientConnection{Published: 1, Detailed: true, Exchanges: []string{"other"}})},
		{Name: "one beside the subscriber", Not: problem, Do: publishes("a", broker.ClientConnection{Published: 1})},
		{Name: "a connection that publishes nothing", Not: problem, Do: publishes("b", broker.ClientConnection{})},
	}, func(w *relaytest.World) { w.Subscribe("a", "amq.gen-1", "order.*") })
}
