package relay

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
)

func speaking(name, protocol string) broker.ClientConnection {
	return broker.ClientConnection{Name: name, User: name, Wire: broker.Wire{Protocol: protocol}}
}

// cutOver moves class a, and takes the connections that Warren closes off the source.
func (w *world) cutOver() {
	for w.move(0); w.Record.Census["a"] == nil || w.Record.Census["a"].Closed.IsZero(); {
		w.step()
		for _, name := range w.last.Close[Source] {
			w.disconnect(Source, name)
		}
	}
}

func publisher(name, host string, unconfirmed bool) broker.ClientConnection {
	return broker.ClientConnection{Name: name, Host: host, Published: 9, DirectReplies: new(false), Unconfirmed: unconfirmed}
}

func withClients(t *testing.T) *world {
	w := newWorld(t, true)
	w.connect(Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9}, "a.q")
	w.connect(Source, publisher("its replies", "10.0.0.1", true))
	w.connect(Source, publisher("confirmed", "10.0.0.2", false))
	w.connect(Source, publisher("unconfirmed", "10.0.0.2", true))
	w.connect(Source, broker.ClientConnection{Name: "z caller", Host: "10.0.0.3", Published: 9, Unconfirmed: true}, "replies")
	w.connect(Source, broker.ClientConnection{Name: "z direct", Host: "10.0.0.3", Published: 9, DirectReplies: new(true), Unconfirmed: true})
	w.connect(Source, broker.ClientConnection{Name: "of class b", Delivered: 9}, "b.q", "b.replies")
	w.connect(Source, speaking("stream", "stream"))
	w.connect(Source, speaking("stomp", "STOMP 1.2"))
	w.connect(Source, speaking("amqp 1.0", "AMQP 1.0"))
	return w
}

func TestACutoverClosesEveryConnectionThatItNeedNotSpare(t *testing.T) {
	w := withClients(t)
	w.cutOver()
	closed := []string{"z caller", "z direct", "server", "stomp", "confirmed", "its replies"}
	w.hasClosed(closed...)
	w.connect("a", broker.ClientConnection{Name: "server again"}, "a.q")
	w.connect("a", speaking("stomp", "STOMP 1.2"))
	w.connect(Source, publisher("returned", "10.0.0.2", false))
	w.Memory = Memory{} // the operator restarts
	w.settle()
	w.hasClosed(closed...)
	w.expect(half, linksHalf)
}

func TestAClassCanKeepItsPublishers(t *testing.T) {
	w := withClients(t)
	w.Split.Spec.Classes[0].AllowSeparating = []v1alpha1.SplitSeparation{v1alpha1.SeparatePublishers}
	w.cutOver()
	if slices.Contains(w.closed, "confirmed") || slices.Contains(w.closed, "its replies") || !slices.Contains(w.closed, "z direct") {
		t.Errorf("closed %q", w.closed)
	}
}

func TestAVHostWithoutLastingQueuesMovesWhole(t *testing.T) {
	w := newWorld(t, true)
	for _, c := range w.Clusters {
		c.VHosts["rpc"] = cluster(t, c.Key, c.VHosts["/"].Capabilities.Version.String()).VHosts["/"]
		c.VHosts["rpc"].Name = "rpc"
		markers := (&vhost{pass: &pass{owner: Owner(w.Split)}}).markers(&site{Cluster: c})
		c.VHosts["rpc"].Exchanges = markers[:]
	}
	w.Plan.WithoutQueues, w.Plan.Relays.Classes[0].VHosts = []string{"rpc"}, []string{"/", "rpc"}
	w.cluster(Source).Clients.ByVHost = map[string][]broker.ClientConnection{"rpc": {publisher("unconfirmed", "10.0.0.2", true)}}
	w.move(0)
	w.pass(80 * time.Second)
	w.hasClosed("unconfirmed")
}

func TestConnectionsAreClosedInSteps(t *testing.T) {
	w := newWorld(t, true)
	for i := range 2*closeAtOnce + 1 {
		w.connect(Source, publisher(fmt.Sprint("publisher ", i), "", false))
	}
	w.connect(Source, broker.ClientConnection{Name: "z consumer"}, "a.q")
	for w.move(0); len(w.closed) == 0; {
		w.step()
	}
	if len(w.closed) != closeAtOnce || w.closed[0] != "z consumer" {
		t.Errorf("the first step closes %q", w.closed)
	}
	if w.pass(10 * time.Second); len(w.closed) != 2*closeAtOnce+2 {
		t.Errorf("%d are closed after three steps", len(w.closed))
	}
}

func TestARestartInTheClosingSparesTheClientsThatHaveReturned(t *testing.T) {
	w := newWorld(t, true)
	opened := int64(0)
	open := func() {
		opened++
		one := publisher(fmt.Sprint("publisher ", opened), "", false)
		one.Opened = opened
		w.connect(Source, one)
	}
	const clients = closeAtOnce + 1
	for range clients {
		open()
	}
	w.move(0)
	for end := w.Now.Add(5 * time.Minute); w.Now.Before(end); {
		w.step()
		for _, name := range w.last.Close[Source] {
			w.disconnect(Source, name)
			open()
		}
		if len(w.last.Close[Source]) == closeAtOnce {
			w.Memory = Memory{} // the operator restarts
		}
	}
	if w.expect(half, linksHalf); len(w.closed) != clients {
		t.Errorf("%d clients were closed %d times", clients, len(w.closed))
	}
}
