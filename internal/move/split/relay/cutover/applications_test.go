package cutover_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAPollerIsClosedAndNeverSilentlyLeftBehind(t *testing.T) {
	w := relaytest.New(t, true)
	polls := func(d time.Duration) {
		for end := w.Now.Add(d); w.Now.Before(end); w.Step() {
			q := w.Queue(relay.Source, "a.q")
			q.Polled = new(snapshot.OrZero(q.Polled) + 1)
		}
	}
	w.Connect(relay.Source, broker.ClientConnection{Name: "poller", Polls: 1})
	w.Move(0)
	polls(10 * time.Minute)
	w.HasClosed("poller", "poller", "poller")
	w.Expect("Target/Draining Source/Settled", relaytest.LinksHalf)
	w.Reports("the pollers of a.q to leave old: connection poller of poller (user app)")
	w.Settle()
	w.Expect(relaytest.Half, relaytest.LinksHalf)
	if polls(10 * time.Second); len(w.Last.Problems) != 1 {
		t.Fatalf("the problems are %q", w.Last.Problems)
	}
	w.Reports("connection poller of poller (user app) polls the relay of a.q on old")
}

func TestAnExclusiveConsumerIsClosedAlthoughItLocksTheLinkOut(t *testing.T) {
	w := relaytest.New(t, true)
	w.On(relay.Source).Consumers["a.q"] = []broker.Consumer{{Connection: "c1", User: "app", Exclusive: true}}
	w.On("a").Consumers["a.q"] = []broker.Consumer{{Connection: "link", Relay: true}}
	locked := func(d time.Duration) {
		for end := w.Now.Add(d); w.Now.Before(end); w.Step() {
			for name, shovel := range w.On("a").Shovels {
				if shovel.Queue == "a.q" && w.Split.Status.Classes[0].Home == v1alpha1.HomeTarget {
					shovel.State = broker.ShovelTerminated
					w.On("a").Shovels[name] = shovel
				}
			}
		}
	}
	w.Move(0)
	locked(2 * time.Minute)
	w.HasClosed() // the previous link would lock it out of its new home
	delete(w.On("a").Consumers, "a.q")
	locked(5 * time.Second)
	w.HasClosed("c1")
	w.Reports("the consumers of a.q to leave old: connection c1")
}

func TestAClassWithoutAServiceDoesNotWaitForAnExclusiveConsumerOnItsRelay(t *testing.T) {
	w := relaytest.New(t, false)
	w.On(relay.Source).Consumers["a.q"] = []broker.Consumer{{Connection: "c1", User: "app", Exclusive: true}}
	w.Move(0)
	w.Settle()
	w.Expect("Target/Draining Source/Settled", relaytest.LinksHalf)
}

func TestACallerThatReturnsIsNamed(t *testing.T) {
	w := relaytest.New(t, true)
	w.Connect(relay.Source, broker.ClientConnection{Name: "caller", Published: 9}, "replies")
	w.Connect(relay.Source, broker.ClientConnection{Name: "other", Delivered: 9, Published: 9}, "b.q")
	w.Move(0)
	w.Pass(65 * time.Second)
	w.Connect("a", broker.ClientConnection{Name: "server", Delivered: 9, Published: 9, Dropped: 9}, "a.q")
	w.Settle()
	w.HasClosed("caller", "caller", "caller")
	w.Reports("the RPC callers of class a to leave old: connection caller")
	if got := w.Last.Callers.Separated; len(got) != 1 || !strings.Contains(got[0], "on a by the consumer of a.q (server") {
		t.Errorf("the separated callers are %q", got)
	}
	w.Split.Spec.Classes[0].AllowSeparating = []v1alpha1.SplitSeparation{v1alpha1.SeparateCallers}
	w.Settle()
	if w.Expect(relaytest.Half, relaytest.LinksHalf); len(w.Last.Callers.Separated) != 0 || len(w.Last.Callers.Allowed) != 1 {
		t.Errorf("with the override, the callers are %+v", w.Last.Callers)
	}
	w.Queue(relay.Source, "replies").Published = new(int64(1))
	if w.Step(); len(w.Last.Callers.Allowed) != 0 {
		t.Errorf("a caller that a server of its own cluster answers is reported: %+v", w.Last.Callers)
	}
}

// Its DNS cache still names the source. There it gets no replies, which alone would make it a publisher.
func TestADirectCallerThatReturnsIsClosedAgain(t *testing.T) {
	w := relaytest.New(t, true)
	w.Connect(relay.Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9}, "a.q")
	w.Connect(relay.Source, broker.ClientConnection{Name: "other"}, "b.q")
	w.Connect(relay.Source, broker.ClientConnection{Name: "caller:0", Published: 9, DirectReplies: new(true)})
	w.Cluster(relay.Source).Clients.ByVHost["/"][2].User = "caller"
	w.CloseFirst()
	w.Disconnect(relay.Source, "server")
	w.Disconnect(relay.Source, "caller:0")
	w.Pass(10 * time.Second)
	w.Reports("the RPC callers to reconnect")
	w.Connect("a", broker.ClientConnection{Name: "server", Delivered: 1, Published: 1, Dropped: 1}, "a.q")
	w.Connect(relay.Source, broker.ClientConnection{Name: "caller:1", Published: 1, DirectReplies: new(false)})
	w.Cluster(relay.Source).Clients.ByVHost["/"][1].User = "caller"
	w.Pass(time.Minute)
	w.HasClosed("caller:0", "server", "caller:1")
	w.Reports("the RPC callers of class a to leave old: connection caller:1")
	w.Disconnect(relay.Source, "caller:1")
	w.Settle()
	w.Expect(relaytest.Half, relaytest.LinksHalf)
}

func TestAServerWhoseRepliesAreDroppedIsSuspected(t *testing.T) {
	w := relaytest.New(t, true)
	w.Connect(relay.Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9, Dropped: 9, PublishRate: 1, DropRate: 1}, "a.q")
	if w.Step(); len(w.Last.Callers.Suspected) != 0 {
		t.Errorf("without requests from another cluster: %+v", w.Last.Callers)
	}
	w.Queue("b", "a.q").PublishRate = new(1.0)
	if w.Step(); len(w.Last.Callers.Suspected) != 1 {
		t.Errorf("with requests from another cluster: %+v", w.Last.Callers)
	}
}

func TestTheHomeChangesAfterTheSingleActiveConsumerHasLeft(t *testing.T) {
	w := relaytest.New(t, true)
	for _, c := range w.Clusters {
		w.Queue(c.Key, "a.q").Arguments = map[string]any{"x-single-active-consumer": true}
	}
	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	w.Move(0)
	w.Settle()
	w.Expect("Source/Switching Source/Settled", relaytest.LinksBefore)
	if w.Reports("single active consumer, to leave old: connection c1"); len(w.Closed) == 0 {
		t.Error("the consumer is not closed")
	}
	delete(w.On(relay.Source).Consumers, "a.q")
	w.Step()
	if w.Step(); len(w.Last.Link) == 0 || slices.ContainsFunc(w.Last.Link, func(l relay.Link) bool { return !l.Shovel().First }) ||
		w.Split.Status.Classes[0].Home != v1alpha1.HomeTarget {
		t.Errorf("the new links are %+v in %+v", w.Last.Link, w.Split.Status.Classes[0])
	}
}
