package copies_test

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestABindingToEventsStaysOnItsCluster(t *testing.T) {
	w := relaytest.New(t, false)
	for _, key := range []string{relay.Source, "a"} {
		w.DeclareExchange(key, broker.Exchange{VHost: "/", Name: broker.EventExchange, Type: "topic", Durable: true})
	}
	w.Bind("a", broker.EventExchange, "a.q", "#")
	w.Settle()

	for key, want := range map[string]bool{relay.Source: false, "a": true, "b": false} {
		bound := slices.ContainsFunc(w.On(key).Bindings, func(b broker.Binding) bool { return b.Source == broker.EventExchange })
		if bound != want {
			t.Errorf("on %s, bound is %t", key, bound)
		}
	}
}
