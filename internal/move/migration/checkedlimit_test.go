package migration

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestALimitThatTheApplicationChecksIsNotLifted(t *testing.T) {
	in := aboutToBegin(t, "q")
	in.Source.Exchanges = []broker.Exchange{{Name: "nsb.v2.delay-delivery", Type: "topic"}}
	in.Source.Bindings = []broker.Binding{{Source: "nsb.v2.delay-delivery", Destination: "q", RoutingKey: "#.q"}}
	if got := prepared(t, in); !strings.Contains(got, "set delivery-limit to 100000") {
		t.Errorf("got %q", got)
	}

	in.Target.Policies = []broker.Policy{matchingAll("p", 0, table{"delivery-limit": 100_000})}
	if got := prepared(t, in); got != "" {
		t.Errorf("with the fix: %s", got)
	}
}
