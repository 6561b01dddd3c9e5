package cutover_test

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestTheLinksCorrectTheStatus(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "a backup from before the cutover", Want: "class a: Target/Draining", Do: func(w *relaytest.World) {
			backup := w.Split.Status.Classes
			w.MoveAll()
			w.Split.Status.Classes = backup
		}},
		{Name: "a lost status before the cutover", Want: "class a: Source/", Do: func(w *relaytest.World) {
			w.Move(0)
			w.Split.Status.Classes = nil
		}},
		{Name: "the split is not settled meanwhile", Want: "pending: the next reconcile", Do: func(w *relaytest.World) { w.Split.Status.Classes = nil }},
		{Name: "without links, the routes count", Want: "class a: Target/Draining", Do: func(w *relaytest.World) {
			w.Move(0)
			w.Split.Status.Classes = nil
			w.Departed = map[string]bool{"a": true}
			w.On(relay.Source).Exchanges = nil
			clear(w.On("a").Shovels)
			clear(w.On("b").Shovels)
		}},
		{Name: "an intake shows no home", Want: "class a: Source/", Do: func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-expires": int64(86_400_000)})
			w.Settle()
			w.Move(0)
			w.Split.Status.Classes = nil
		}},
		{Name: "nor does a queue that does not move", Want: "class b: Target/", Do: func(w *relaytest.World) {
			w.MoveAll()
			w.Reclassify("a.q")
			w.Settle()
			w.Split.Spec.Classes[1].RollBack = true
			w.Split.Status.Classes = nil
		}},
	})
}

func TestTheStatusOfASettledClassDoesNotChange(t *testing.T) {
	w := relaytest.New(t, true)
	w.Plan.Relays.Moves = map[string]split.Move{"a": {From: "a"}}
	w.Plan.Queues[0].From = "a"
	w.MoveAll()
	before := w.Split.Status.Classes

	w.Step()

	if !slices.Equal(before, w.Split.Status.Classes) {
		t.Errorf("%+v becomes %+v", before, w.Split.Status.Classes)
	}
}
