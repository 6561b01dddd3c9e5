package migration

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAQueueBehindABindingThatTheTargetRejectsIsBlocked(t *testing.T) {
	const key = "#.a.#.b.#"
	toQueue := []broker.Binding{{VHost: "/", Source: "events", Destination: "q", RoutingKey: key}}
	toExchange := []broker.Binding{
		{VHost: "/", Source: "amq.topic", Destination: "events", ToExchange: true, RoutingKey: key},
		{VHost: "/", Source: "events", Destination: "q", RoutingKey: "#"},
	}
	for name, c := range map[string]struct {
		bindings         []broker.Binding
		version          string
		inPlace, blocked bool
	}{
		"its own binding":                {bindings: toQueue, version: "4.3.5", blocked: true},
		"a binding between exchanges":    {bindings: toExchange, version: "4.3.5", blocked: true},
		"an older target":                {bindings: toQueue, version: "4.3.4"},
		"in place":                       {bindings: toQueue, version: "4.3.5", inPlace: true, blocked: true},
		"in place, a binding that stays": {bindings: toExchange, version: "4.3.5", inPlace: true},
	} {
		in := aboutToBegin(t, "q")
		in.Source.Exchanges = []broker.Exchange{{VHost: "/", Name: "events", Type: "topic", Durable: true}}
		in.Source.Bindings = c.bindings
		in.Target.Capabilities = capabilities(t, c.version)
		if c.inPlace {
			in.Source.Capabilities = in.Target.Capabilities
			in.Target = in.Source
			in.Object.Spec.Target = v1alpha1.SplitSource{}
			in.Object.Spec.Approved = true
		}

		d, err := Next(in)
		blocked := len(d.Blocked) == 1 && strings.Contains(d.Blocked[0].Why, key) && strings.Contains(d.Blocked[0].Why, broker.WildcardRemedy)
		began := d.Ledger == "P"
		if err != nil || blocked != c.blocked || began == c.blocked {
			t.Errorf("%s: the ledger is %s, and blocked are %q (%v)", name, d.Ledger, d.Blocked, err)
		}
	}
}
