package relay

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
)

// connect adds a connection of the application that its name begins with, and its consumers.
func (w *world) connect(key string, c broker.ClientConnection, queues ...string) {
	c.User, c.Host, c.Counted = cmp.Or(c.User, "app"), cmp.Or(c.Host, "10.0.0.1"), c.Wire.Protocol == ""
	c.Wire.Protocol = cmp.Or(c.Wire.Protocol, "AMQP 0-9-1")
	c.ClientName, _, _ = strings.Cut(c.Name, "/")
	at := w.cluster(key)
	at.Clients.ByVHost = map[string][]broker.ClientConnection{"/": append(at.Clients.ByVHost["/"], c)}
	for _, name := range queues {
		if w.queue(key, name) == nil {
			q := durable(name)
			q.Exclusive = true
			w.on(key).Queues = append(w.on(key).Queues, q)
		}
		w.on(key).Consumers[name] = append(w.on(key).Consumers[name], broker.Consumer{Connection: c.Name, User: c.User})
	}
}

func (w *world) disconnect(key, name string) {
	all := w.cluster(key).Clients.ByVHost
	all["/"] = slices.DeleteFunc(all["/"], func(c broker.ClientConnection) bool { return c.Name == name })
	for queue, list := range w.on(key).Consumers {
		w.on(key).Consumers[queue] = slices.DeleteFunc(list, func(c broker.Consumer) bool { return c.Connection == name })
	}
}

func (w *world) hasClosed(names ...string) {
	w.t.Helper()
	if !slices.Equal(w.closed, names) {
		w.t.Fatalf("closed %q, want %q", w.closed, names)
	}
}

func TestAPollerIsClosedAndNeverSilentlyLeftBehind(t *testing.T) {
	w := newWorld(t, true)
	polls := func(d time.Duration) {
		for end := w.Now.Add(d); w.Now.Before(end); w.step() {
			q := w.queue(Source, "a.q")
			q.Polled = new(count(q.Polled) + 1)
		}
	}
	w.connect(Source, broker.ClientConnection{Name: "poller", Polls: 1})
	w.move(0)
	polls(10 * time.Minute)
	w.hasClosed("poller", "poller", "poller")
	w.expect("Target/Draining Source/Settled", linksHalf)
	w.reports("the pollers of a.q to leave old: connection poller of poller (user app)")
	w.settle()
	w.expect(half, linksHalf)
	if polls(10 * time.Second); len(w.last.Problems) != 1 {
		t.Fatalf("the problems are %q", w.last.Problems)
	}
	w.reports("the relay of a.q on old is polled by connection poller")
}

func TestAnExclusiveConsumerIsClosedAlthoughItLocksTheLinkOut(t *testing.T) {
	w := newWorld(t, true)
	w.on(Source).Consumers["a.q"] = []broker.Consumer{{Connection: "c1", User: "app", Exclusive: true}}
	w.on("a").Consumers["a.q"] = []broker.Consumer{{Connection: "link", Relay: true}}
	locked := func(d time.Duration) {
		for end := w.Now.Add(d); w.Now.Before(end); w.step() {
			for name, shovel := range w.on("a").Shovels {
				if shovel.Queue == "a.q" && w.Split.Status.Classes[0].Home == v1alpha1.HomeTarget {
					shovel.State = broker.ShovelTerminated
					w.on("a").Shovels[name] = shovel
				}
			}
		}
	}
	w.move(0)
	locked(2 * time.Minute)
	w.hasClosed() // the previous link would lock it out of its new home
	delete(w.on("a").Consumers, "a.q")
	locked(5 * time.Second)
	w.hasClosed("c1")
	w.reports("the consumers of a.q to leave old: connection c1")
}

func TestAClassWithoutAServiceDoesNotWaitForAnExclusiveConsumerOnItsRelay(t *testing.T) {
	w := newWorld(t, false)
	w.on(Source).Consumers["a.q"] = []broker.Consumer{{Connection: "c1", User: "app", Exclusive: true}}
	w.move(0)
	w.settle()
	w.expect("Target/Draining Source/Settled", linksHalf)
}

func TestACallerThatReturnsIsNamed(t *testing.T) {
	w := newWorld(t, true)
	w.connect(Source, broker.ClientConnection{Name: "caller", Published: 9}, "replies")
	w.connect(Source, broker.ClientConnection{Name: "other", Delivered: 9, Published: 9}, "b.q")
	w.move(0)
	w.pass(65 * time.Second)
	w.connect("a", broker.ClientConnection{Name: "server", Delivered: 9, Published: 9, Dropped: 9}, "a.q")
	w.settle()
	w.hasClosed("caller", "caller", "caller")
	w.reports("the RPC callers of class a to leave old: connection caller")
	if got := w.last.Callers.Separated; len(got) != 1 || !strings.Contains(got[0], "on a by the consumer of a.q (server") {
		t.Errorf("the separated callers are %q", got)
	}
	w.Split.Spec.Classes[0].AllowSeparating = []v1alpha1.SplitSeparation{v1alpha1.SeparateCallers}
	w.settle()
	if w.expect(half, linksHalf); len(w.last.Callers.Separated) != 0 || len(w.last.Callers.Allowed) != 1 {
		t.Errorf("with the override, the callers are %+v", w.last.Callers)
	}
	w.queue(Source, "replies").Published = new(int64(1))
	if w.step(); len(w.last.Callers.Allowed) != 0 {
		t.Errorf("a caller that a server of its own cluster answers is reported: %+v", w.last.Callers)
	}
}

// Its DNS cache still names the source. There it gets no replies, which alone would make it a publisher.
func TestADirectCallerThatReturnsIsClosedAgain(t *testing.T) {
	w := newWorld(t, true)
	w.connect(Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9}, "a.q")
	w.connect(Source, broker.ClientConnection{Name: "other"}, "b.q")
	w.connect(Source, broker.ClientConnection{Name: "caller:0", Published: 9, DirectReplies: new(true)})
	w.cluster(Source).Clients.ByVHost["/"][2].User = "caller"
	w.move(0)
	for len(w.closed) == 0 {
		w.step()
	}
	w.disconnect(Source, "server")
	w.disconnect(Source, "caller:0")
	w.pass(10 * time.Second)
	w.reports("the RPC callers to reconnect")
	w.connect("a", broker.ClientConnection{Name: "server", Delivered: 1, Published: 1, Dropped: 1}, "a.q")
	w.connect(Source, broker.ClientConnection{Name: "caller:1", Published: 1, DirectReplies: new(false)})
	w.cluster(Source).Clients.ByVHost["/"][1].User = "caller"
	w.pass(time.Minute)
	w.hasClosed("caller:0", "server", "caller:1")
	w.reports("the RPC callers of class a to leave old: connection caller:1")
	w.disconnect(Source, "caller:1")
	w.settle()
	w.expect(half, linksHalf)
}

func TestAServerWhoseRepliesAreDroppedIsSuspected(t *testing.T) {
	w := newWorld(t, true)
	w.connect(Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9, Dropped: 9, PublishRate: 1, DropRate: 1}, "a.q")
	if w.step(); len(w.last.Callers.Suspected) != 0 {
		t.Errorf("without requests from another cluster: %+v", w.last.Callers)
	}
	w.queue("b", "a.q").PublishRate = new(1.0)
	if w.step(); len(w.last.Callers.Suspected) != 1 {
		t.Errorf("with requests from another cluster: %+v", w.last.Callers)
	}
}
