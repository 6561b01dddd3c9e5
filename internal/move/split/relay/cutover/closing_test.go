package cutover_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func publisher(name, host string, unconfirmed bool) broker.ClientConnection {
	return broker.ClientConnection{Name: name, Host: host, Published: 9, DirectReplies: new(false), Unconfirmed: unconfirmed}
}

func withClients(t *testing.T) *relaytest.World {
	w := relaytest.New(t, true)
	w.Connect(relay.Source, broker.ClientConnection{Name: "server", Delivered: 9, Published: 9}, "a.q")
	w.Connect(relay.Source, publisher("its replies", "10.0.0.1", true))
	w.Connect(relay.Source, publisher("confirmed", "10.0.0.2", false))
	w.Connect(relay.Source, publisher("unconfirmed", "10.0.0.2", true))
	w.Connect(relay.Source, broker.ClientConnection{Name: "z caller", Host: "10.0.0.3", Published: 9, Unconfirmed: true}, "replies")
	w.Connect(relay.Source, broker.ClientConnection{Name: "z direct", Host: "10.0.0.3", Published: 9, DirectReplies: new(true), Unconfirmed: true})
	w.Connect(relay.Source, broker.ClientConnection{Name: "of class b", Delivered: 9}, "b.q", "b.replies")
	w.Connect(relay.Source, relaytest.Speaking("stream", "stream"))
	w.Connect(relay.Source, relaytest.Speaking("stomp", "STOMP 1.2"))
	w.Connect(relay.Source, relaytest.Speaking("amqp 1.0", "AMQP 1.0"))
	return w
}

func TestACutoverClosesEveryConnectionThatItNeedNotSpare(t *testing.T) {
	w := withClients(t)
	w.CutOver()
	closed := []string{"z caller", "z direct", "server", "stomp", "confirmed", "its replies"}
	w.HasClosed(closed...)
	w.Connect("a", broker.ClientConnection{Name: "server again"}, "a.q")
	w.Connect("a", relaytest.Speaking("stomp", "STOMP 1.2"))
	w.Connect(relay.Source, publisher("returned", "10.0.0.2", false))
	w.Memory = relay.Memory{} // the operator restarts
	w.Settle()
	w.HasClosed(closed...)
	w.Expect(relaytest.Half, relaytest.LinksHalf)
}

func TestAClassCanKeepItsPublishers(t *testing.T) {
	w := withClients(t)
	w.Split.Spec.Classes[0].AllowSeparating = []v1alpha1.SplitSeparation{v1alpha1.SeparatePublishers}
	w.CutOver()
	if slices.Contains(w.Closed, "confirmed") || slices.Contains(w.Closed, "its replies") || !slices.Contains(w.Closed, "z direct") {
		t.Errorf("closed %q", w.Closed)
	}
}

func TestAVHostWithoutLastingQueuesMovesWhole(t *testing.T) {
	w := relaytest.New(t, true)
	for _, c := range w.Clusters {
		c.VHosts["rpc"] = relaytest.NewCluster(t, c.Key, c.VHosts["/"].Capabilities.Version.String()).VHosts["/"]
		c.VHosts["rpc"].Name = "rpc"
		lasting, transient := w.Names().Markers(c.Key)
		c.VHosts["rpc"].Exchanges = []broker.Exchange{lasting, transient}
	}
	w.Plan.WithoutQueues, w.Plan.Relays.Classes[0].VHosts = []string{"rpc"}, []string{"/", "rpc"}
	w.Cluster(relay.Source).Clients.ByVHost = map[string][]broker.ClientConnection{"rpc": {publisher("unconfirmed", "10.0.0.2", true)}}
	w.Move(0)
	w.Pass(80 * time.Second)
	w.HasClosed("unconfirmed")
}

func TestTheRestOfARoundIsClosedOnlyWhileThatIsSafe(t *testing.T) {
	w := relaytest.New(t, true)
	for i := range 100 {
		w.Connect(relay.Source, publisher(fmt.Sprint("publisher ", i), "", false))
	}
	w.Connect(relay.Source, broker.ClientConnection{Name: "z consumer"}, "a.q")
	w.CloseFirst()
	if len(w.Closed) != 101 || w.Closed[0] != "z consumer" {
		t.Fatalf("the round closes %q", w.Closed)
	}

	left := w.Closed[60:]
	w.Closed = nil
	w.Memory = w.Memory.After(relay.Closing{Left: map[string][]string{relay.Source: left}, At: w.Now})
	w.Split.Spec.Paused = true
	w.Pass(5 * time.Minute)
	w.HasClosed()

	w.Memory = w.Memory.After(relay.Closing{})
	w.Split.Spec.Paused = false
	w.Step()
	w.HasClosed(left...)

	// Its clients have migration.quiet to leave, from when the last was closed.
	w.Memory = w.Memory.After(relay.Closing{At: w.Now})
	w.Step()
	w.HasClosed(left...)
}

func TestARestartInTheClosingSparesTheClientsThatHaveReturned(t *testing.T) {
	w := relaytest.New(t, true)
	opened := int64(0)
	open := func() {
		opened++
		one := publisher(fmt.Sprint("publisher ", opened), "", false)
		one.Opened = opened
		w.Connect(relay.Source, one)
	}
	const clients, beforeRestart = 51, 50
	closed := 0
	for range clients {
		open()
	}
	w.Move(0)
	for end := w.Now.Add(5 * time.Minute); w.Now.Before(end); {
		w.Step()
		round := w.Last.Close[relay.Source]
		for _, name := range round[:min(len(round), beforeRestart)] {
			closed++
			w.Disconnect(relay.Source, name)
			open()
		}
		if len(round) > beforeRestart {
			w.Memory = relay.Memory{} // the operator restarts
		}
	}
	if w.Expect(relaytest.Half, relaytest.LinksHalf); closed != clients {
		t.Errorf("%d clients were closed %d times", clients, closed)
	}
}
