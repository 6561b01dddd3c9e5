package policies_test

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func setCheckedLimit(w *relaytest.World) {
	w.On("a").Policies = append(w.On("a").Policies, broker.Policy{Name: "mine", Pattern: `^a\.q$`, ApplyTo: broker.ApplyToQueues,
		Priority: 9, Definition: map[string]any{"delivery-limit": movable.CheckedLimit}})
}

func TestALiftedLimitThatAnApplicationRejectsIsNamed(t *testing.T) {
	const named = "the NServiceBus endpoint of queue a.q"
	endpoint := func(w *relaytest.World) {
		w.DeclareExchange(relay.Source, broker.Exchange{VHost: "/", Name: "nsb.v2.delay-delivery", Type: "topic", Durable: true})
		w.Bind(relay.Source, "nsb.v2.delay-delivery", "a.q", "#.a.q")
		w.Settle()
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "before the move", Want: "a fix: " + named, Do: func(w *relaytest.World) { endpoint(w); w.Move(0) }},
		{Name: "after the move", Want: named, Do: func(w *relaytest.World) { w.MoveAll(); endpoint(w) }},
		{Name: "with the fix", Not: named, Do: func(w *relaytest.World) { w.MoveAll(); endpoint(w); setCheckedLimit(w) }},
	})
}

func TestTheNextHomeShowsACheckedLimit(t *testing.T) {
	for overflow, want := range map[string]int64{"drop-head": movable.CheckedLimit, "reject-publish": -1} {
		w := relaytest.New(t, true)
		setCheckedLimit(w)
		w.On(relay.Source).Policies = []broker.Policy{{Name: "full", Pattern: `^a\.q$`, ApplyTo: broker.ApplyToQueues,
			Definition: map[string]any{"overflow": overflow}}}
		w.Settle()
		if got := w.Limits("a", "a.q")["delivery-limit"]; got != int64(-1) {
			t.Errorf("%s: before the cutover, the relay has the limit %v", overflow, got)
		}

		w.Reach(v1alpha1.CutoverSwitching)
		w.Step() // writes the policy
		w.Step() // deletes the previous one
		if got := w.Limits("a", "a.q")["delivery-limit"]; got != want {
			t.Errorf("%s: the next home has the limit %v, want %d", overflow, got, want)
		}
	}
}
