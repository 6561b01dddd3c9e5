package holds_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func announce(w *relaytest.World) { w.Cluster("a").Doomed = []string{"n1"} }

func stop(w *relaytest.World) {
	w.Cluster("a").Nodes[1].Running = false
	w.Queue("a", "b.q").State = "down"
}

func replace(w *relaytest.World) {
	w.Cluster("a").Doomed = nil
	w.Cluster("a").Refilling = []string{"n1"}
}

func rejoin(w *relaytest.World) {
	w.Drop("a", "b.q")
	w.Cluster("a").Nodes[1].Running = true
}

func wipe(w *relaytest.World) {
	w.On("a").Queues = nil
	w.On("a").Exchanges = nil
	w.On("a").Bindings = nil
}

func failReading(w *relaytest.World) {
	w.Cluster("a").Unreadable = "a vhost has stopped"
	w.Cluster("a").Plugins = []string{"rabbitmq_management"}
}

func recreate(w *relaytest.World) {
	w.MoveAll()
	w.Cluster("a").Unreadable = "deleted"
	w.Cluster("a").Gone = true
	w.Step()
	w.Cluster("a").Unreadable = ""
	w.Cluster("a").Gone = false
	wipe(w)
}

func TestWhenAVHostRefusesClients(t *testing.T) {
	type steps = []func(*relaytest.World)
	wait := func(*relaytest.World) {}
	linger := func(w *relaytest.World) { w.Pass(5 * time.Minute) }
	backlog := func(w *relaytest.World) { w.Fill("a", "b.q", 1, 1) }
	unbound := func(w *relaytest.World) { w.Unbind(w.On("a"), relaytest.Bound("b.q", "k")) }
	stuck := func(w *relaytest.World) {
		w.Queue("a", "b.q").Type = broker.Classic
		w.Queue("a", "b.q").Node = "n1"
		w.Keep(unbound)
		w.Keep(unbound)
		unbound(w)
	}
	deleted := func(w *relaytest.World) { w.Split.DeletionTimestamp = &metav1.Time{Time: w.Now} }
	paused := func(w *relaytest.World) { w.Split.Spec.Paused = true }
	external := func(w *relaytest.World) { w.Cluster("a").Managed = false }
	quorum := func(w *relaytest.World) { w.Queue("a", "b.q").Type = broker.Quorum }
	unrecorded := func(w *relaytest.World) { w.Record = relay.Record{} }
	migrating := func(w *relaytest.World) { w.DeclareExchange("a", closure.Exclusive("another", nil).Marker("/")) }

	// closed has an x for each step after which the vhost is closed.
	for name, c := range map[string]struct {
		steps           steps
		closed, reports string
	}{
		"a replaced volume":            {steps{announce, stop, replace, rejoin, wait}, "xxxx-", "Clients were held back"},
		"a paused split":               {steps{paused, announce, stop, replace, rejoin, wait}, "-xxxx-", ""},
		"a binding that fails":         {steps{stop, replace, rejoin, unbound, wait}, "-xxx-", ""},
		"empty relays":                 {steps{announce, wait, wait, wait}, "xxxx", "you can delete its pod"},
		"late statistics":              {steps{announce, wait}, "xx", "wait until its relays"},
		"a backlog":                    {steps{announce, backlog, wait, wait}, "xxxx", "wait until its relays"},
		"a restart":                    {steps{stop, wait}, "--", ""},
		"an unannounced loss":          {steps{stop, rejoin}, "--", "has confirmed and dropped"},
		"a loss before a restart":      {steps{stop, rejoin, wait, (*relaytest.World).Restart}, "----", "has confirmed and dropped"},
		"a node that has rejoined":     {steps{replace}, "-", ""},
		"only quorum queues":           {steps{quorum, announce}, "--", ""},
		"a node that stays away":       {steps{stop, replace, linger, (*relaytest.World).Restart}, "-x--", "stop the publishers"},
		"a pod that is deleted late":   {steps{announce, linger, stop}, "x-x", "clear_vhost_limits"},
		"a reading that keeps failing": {steps{announce, failReading, linger}, "xxx", "clear_vhost_limits"},
		"a loss after a stuck restore": {steps{stop, replace, rejoin, stuck, announce}, "-xx-x", ""},
		"a deleted split":              {steps{announce, deleted}, "x-", ""},
		"a lost record":                {steps{announce, unrecorded, replace}, "xx-", ""},
		"all data":                     {steps{wipe, wait}, "x-", ""},
		"a recreated cluster":          {steps{recreate, wait}, "x-", ""},
		"an external cluster":          {steps{external, wipe}, "--", "has confirmed and dropped"},
		"closed by a QueueMigration":   {steps{migrating, wait}, "xx", ""},
	} {
		w := relaytest.New(t, true)
		w.ThreeNodes()

		closed := ""
		for _, step := range c.steps {
			step(w)
			w.Step()
			closed += applyHolds(w)
		}

		reports := strings.Join(slices.Concat(w.Last.Problems, w.Last.Warnings), "\n")
		if closed != c.closed || !strings.Contains(reports, c.reports) {
			t.Errorf("%s: got %s, want %s and %q in:\n%s", name, closed, c.closed, c.reports, reports)
		}
	}
}

func applyHolds(w *relaytest.World) string {
	gate := closure.Shared(relay.Owner(w.Split), nil).Marker("/")
	if len(w.Last.Holds.Close["a"]) > 0 {
		w.DeclareExchange("a", gate)
	}
	if len(w.Last.Holds.Open["a"]) > 0 {
		w.DropExchange("a", gate.Name)
	}

	if closure.Of(w.On("a").Exchanges) != nil {
		return "x"
	}
	return "-"
}
