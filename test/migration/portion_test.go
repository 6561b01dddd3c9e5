//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"net/url"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// A shovel that is to fetch some messages fetches as many, the first ones, and is gone then, by the word of the broker that runs it.
func TestAShovelBringsItsPortionAndEnds(t *testing.T) {
	for name, way := range map[string][2]*brokers.Broker{"3.10 to 4.3": {old, now}, "4.3 to 3.10": {now, old}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const filled, portion = 10, 4
			queue := "portion " + name
			var ends [2]*amqp.Channel
			for i, b := range way {
				connection, err := amqp.Dial(b.AMQP)
				must(t, err)
				defer connection.Close()
				ends[i], err = connection.Channel()
				must(t, err)
				_, err = ends[i].QueueDeclare(queue, true, false, false, false, nil)
				must(t, err)
				if i == 0 {
					must(t, brokers.Fill(connection, queue, filled, [][]byte{{0}, {1}, {2}, {3}, {4}, {5}, {6}, {7}, {8}, {9}}))
				}
			}
			target := admin(t, way[1])
			overview, err := target.Overview(t.Context())
			must(t, err)
			version, err := broker.ParseVersion(overview.RabbitMQVersion)
			must(t, err)
			capabilities, err := broker.CapabilitiesOf(version)
			must(t, err)
			must(t, ends[1].ExchangeDeclare(queue, "fanout", true, false, false, false, nil))
			must(t, ends[1].QueueBind(queue, "", queue, false, nil))
			from := url.URL{Scheme: "amqp", User: url.UserPassword(way[0].Username, way[0].Password), Host: way[0].Target().Hosts}
			must(t, target.PutFetch(t.Context(),
				broker.Fetch{VHost: "/", Name: queue, From: []string{from.String()}, Queue: queue, Exchange: queue, Prefetch: 2,
					Most: portion, Target: capabilities}))
			for began := time.Now(); ; time.Sleep(200 * time.Millisecond) {
				declared, err := target.Shovels(t.Context())
				must(t, err)
				if !slices.ContainsFunc(declared, func(s broker.Shovel) bool { return s.Name == queue }) {
					break
				}
				if time.Since(began) > patience {
					t.Fatalf("it is still there: %+v", declared)
				}
			}
			for i, want := range []int{filled - portion, portion} {
				holds, err := brokers.Ready(ends[i], queue)
				must(t, err)
				first, _, err := ends[i].Get(queue, true)
				must(t, err)
				if holds != want || first.Body[0] != []byte{portion, 0}[i] {
					t.Errorf("end %d holds %d messages, and %v is the first; there should be %d", i, holds, first.Body, want)
				}
			}
		})
	}
}
