package relay_test

import (
	"maps"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAQueueThatIsBeingReplacedIsLeftAlone(t *testing.T) {
	w := relaytest.New(t, true)
	w.MoveAll()

	w.On("a").Replacing = true
	w.Drop("a", "a.q")
	for range 5 {
		w.Now = w.Now.Add(time.Minute)
		w.Step()
		if w.Last.Writes() {
			t.Fatalf("the decision writes %v, and removes the links %v", w.Last.Actions, w.Last.Unlink)
		}
	}

	w.Reports("a QueueMigration is replacing queues")
}

func TestAnInterruptionIsKeptWhileQueuesAreReplaced(t *testing.T) {
	w := relaytest.New(t, true)
	booted := map[string]time.Time{"one": w.Now.Add(-time.Hour), "two": w.Now.Add(-time.Hour)}
	w.Record.Booted["a"] = booted
	w.Record.Nodes = map[string]map[string]record.Node{"a": {"two": {Interrupted: true}}}
	w.Cluster("a").NodesReadAt = w.Now
	w.Cluster("a").Nodes = []broker.Node{
		{Name: "one", Running: true, Uptime: new(time.Second.Milliseconds())},
		{Name: "two", Running: true, Uptime: new(time.Hour.Milliseconds())},
	}
	w.On("a").Replacing = true

	snap := w.Snapshot()

	if !maps.Equal(snap.Booted["a"], booted) || !snap.Nodes["a"]["two"].Interrupted {
		t.Errorf("the next record has %v and %v", snap.Booted["a"], snap.Nodes["a"])
	}
}
