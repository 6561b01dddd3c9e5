package copies_test

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestABindingThatATargetRejectsIsReportedAndKeepsClassesFromMoving(t *testing.T) {
	const key = "#.a.#.b.#"
	w := relaytest.New(t, false)
	w.Bind(relay.Source, "events", "a.q", key)
	w.Bind(relay.Source, "events", "b.q", "later")
	w.Move(0)
	w.Settle()

	w.Reports(`a drops the messages that are published there for binding "#.a.#.b.#" from events to a.q`)
	w.Expect("Source/Settled Source/Settled", relaytest.LinksBefore)
	for key, want := range map[string]bool{key: false, "later": true} {
		has := slices.ContainsFunc(w.On("a").Bindings, func(b broker.Binding) bool { return b.RoutingKey == key })
		if has != want {
			t.Errorf("the target has a binding with key %q: %t", key, has)
		}
	}

	w.Unbind(w.On(relay.Source), relaytest.Bound("a.q", key))
	w.Settle()
	if len(w.Last.Problems) > 0 {
		t.Errorf("without the binding, it reports %q", w.Last.Problems)
	}
}
