package relay

import (
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// reclassify approves an edit that gives queues of class a to class b, after both have moved.
func (w *world) reclassify(queues ...string) {
	for _, name := range queues {
		w.Plan.Queues = slices.DeleteFunc(w.Plan.Queues, func(q split.Queue) bool { return q.Name == name })
		w.Plan.Queues = append(w.Plan.Queues, split.Queue{VHost: "/", Name: name, Class: "b", Target: "b", Fate: split.Moves,
			Relay: split.Everywhere, From: "a", Reclassified: true})
	}
	w.Plan.Queues[slices.IndexFunc(w.Plan.Queues, func(q split.Queue) bool { return q.Name == "b.q" })].From = "b"
	w.Plan.Relays.Classes[0].Patterns, w.Plan.Relays.Classes[1].Patterns = []string{"stays"}, append(queues, "^b")
	w.Plan.Relays.Moves = map[string]split.Move{"b": {Number: 1, From: "b", Origins: []string{"a"}}}
}

func TestAQueueFromAnotherClassMovesWithItsConsumers(t *testing.T) {
	w := newWorld(t, true)
	w.move(0, 1)
	w.settle()
	w.on("a").Queues = append(w.on("a").Queues, durable("a.second"), durable("a.stays"))
	w.settle()
	consumer := func(name string) []broker.Consumer { return []broker.Consumer{{Connection: name, User: name}} }
	w.on("a").Consumers = map[string][]broker.Consumer{"a.q": consumer("alone"), "a.second": consumer("both"), "a.stays": consumer("both")}
	w.reclassify("a.q", "a.second")
	const others = " a.stays:b>a a.stays:old>a b.q:a>b b.q:old>b"
	w.pass(20 * time.Minute)
	w.expect("Target/Settled Previous/Switching", "a.q:b>a a.q:old>a a.second:b>a a.second:old>a"+others)
	if w.reports("point them at Service s-b"); !slices.Equal(w.closed, []string{"alone", "alone", "alone"}) {
		t.Errorf("closed: %q", w.closed)
	}

	delete(w.on("a").Consumers, "a.q")
	w.on("b").Consumers["a.q"] = consumer("alone")
	w.settle()
	const half = "a.q:a>b a.q:old>b a.second:b>a a.second:old>a" + others
	w.expect("Target/Settled Previous/Switching", half)
	delete(w.on("b").Consumers, "a.q") // it restarts, and so does the operator
	w.Memory = Memory{}
	w.settle()
	w.expect("Target/Settled Previous/Switching", half)

	delete(w.on("a").Consumers, "a.second")
	w.on("b").Consumers["a.q"], w.on("b").Consumers["a.second"] = consumer("alone"), consumer("both")
	w.settle()
	w.expect("Target/Settled Target/Settled", "a.q:a>b a.q:old>b a.second:a>b a.second:old>b"+others)
	if slices.Contains(w.closed, "both") {
		t.Error("a consumer of a queue that stays was closed")
	}

	w.Split.Spec.Classes[1].RollBack = true
	w.pass(20 * time.Minute)
	w.reports("point them at Service s-a")
}
