package topology

import (
	"fmt"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestRoutesThroughOneExchangeShareWhatIsBehindIt(t *testing.T) {
	const services = 300
	v := Vhost{Exchanges: []broker.Exchange{{Name: "bus", Type: "fanout"}}}
	for i := range services {
		in, out := fmt.Sprint("in", i), fmt.Sprint("out", i)
		v.Exchanges = append(v.Exchanges, broker.Exchange{Name: in, Type: "fanout"}, broker.Exchange{Name: out, Type: "topic"})
		v.Bindings = append(v.Bindings, broker.Binding{Source: in, Destination: in}, broker.Binding{Source: out, Destination: out, RoutingKey: "*"},
			broker.Binding{Source: out, Destination: "bus", ToExchange: true, RoutingKey: "#"},
			broker.Binding{Source: "bus", Destination: in, ToExchange: true})
	}

	asked := 0
	hasLast := Any(func(name string) bool { asked++; return name == fmt.Sprint("in", services-1) })
	router := NewRouter(v)
	for i := range services {
		out := fmt.Sprint("out", i)
		if !hasLast(router.Possible(out, nil)) || !hasLast(router.Certain(out, &out)) {
			t.Fatalf("%s does not reach the last queue", out)
		}
	}
	if asked != 2*services {
		t.Errorf("%d queues were looked at %d times", 2*services, asked)
	}

	if first := First(3)(router.Possible("out7", nil)); !slices.Equal(first, []string{"in0", "in1", "in10"}) {
		t.Errorf("the first queues are %v", first)
	}
}
