package clustersplit

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestOnlyAnExecutedRemovalTakesACopyOutOfTheRecord(t *testing.T) {
	for name, c := range map[string]struct {
		want              record.Shape
		unavailable, kept bool
	}{
		"executed":              {},
		"failed":                {unavailable: true, kept: true},
		"part of a replacement": {want: record.AnyShape, kept: true},
	} {
		t.Run(name, func(t *testing.T) {
			exchange := broker.Exchange{VHost: "/", Name: "x", Type: "topic"}
			server := brokertest.New(t, brokertest.V4)
			server.AddExchange(exchange)
			api, err := server.Connector().Connect(server.Target("test"))
			if err != nil {
				t.Fatal(err)
			}
			m := &member{seen: &relay.Cluster{Key: "a"}}
			m.Client = api

			entry := &record.Entry{Want: c.want, Copies: map[string]record.Copy{"a": {Written: true}}}
			d := relay.Decision{
				Record:  relay.Record{VHosts: map[string]map[string]*record.Entry{"/": {record.ExchangeID("x"): entry}}},
				Actions: map[string][]broker.Action{"a": {{Verb: broker.DropExchange, Exchange: exchange}}},
			}
			server.Unavailable(c.unavailable)
			w := &relayWrites{members: members{m}, decision: &d}
			w.writeTopology(prerequisites{})
			if err := w.run(t.Context(), time.Now); (err != nil) != c.unavailable {
				t.Errorf("the failure is %v", err)
			}

			if _, kept := entry.Copies["a"]; kept != c.kept {
				t.Errorf("the copies are %+v", entry.Copies)
			}
		})
	}
}
