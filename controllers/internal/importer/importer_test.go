package importer

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestABindingWithTooManyWildcardsIsExplainedAndHoldsNothingElseBack(t *testing.T) {
	server := brokertest.New(t, brokertest.V4)
	server.AddQueue(broker.Queue{VHost: "/", Name: "q", Durable: true})
	api, err := server.Connector().Connect(server.Target("a"))
	if err != nil {
		t.Fatal(err)
	}
	rejected := broker.Binding{VHost: "/", Source: "amq.topic", Destination: "q", RoutingKey: "#.a.#.b.#"}
	accepted := broker.Binding{VHost: "/", Source: "amq.topic", Destination: "q", RoutingKey: "#.a.#"}

	importer := Importer{API: api}
	if err := importer.Send(t.Context(), definitions.Document{Bindings: []broker.Binding{rejected, accepted}}, time.Now); err != nil {
		t.Fatal(err)
	}
	if why := importer.refusals[definitions.ObjectOfBinding(rejected)]; !strings.HasPrefix(why, broker.WildcardRule) {
		t.Errorf("the refusals are %q", importer.refusals)
	}
	if got := server.Bindings("/"); len(got) != 1 || got[0].RoutingKey != accepted.RoutingKey {
		t.Errorf("the broker has %+v", got)
	}
}
