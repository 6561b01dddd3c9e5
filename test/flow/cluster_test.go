//go:build broker

package flow_test

import (
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// Publishers with equal rates use both nodes of a cluster. The messages of the last one expire into a queue that another one feeds.
func TestASampleOfTwoNodes(t *testing.T) {
	const rate = 40
	twins := []stream{
		{"shop", "", "orders", rate, []string{"orders"}},
		{"mailer", "", "mail", rate, []string{"mail"}},
		{"indexer", "", "search", rate, []string{"search"}},
		{"scheduler", "", "later", rate, []string{"later"}},
	}
	later := broker.Queue{VHost: "/", Name: "later", Arguments: amqp.Table{
		"x-message-ttl": 100, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "mail",
	}}

	for _, version := range []string{"3.13", "4.1"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			name := "flow-" + strings.ReplaceAll(version, ".", "")
			nodes := []*brokers.Broker{startNode(t, version, name+"-0"), startNode(t, version, name+"-1", "--join", name+"-0")}

			startConsumers(t, nodes[0], twins[:3])
			connection, channel, err := dial(nodes[1], "setup")
			must(t, err)
			_, err = channel.QueueDeclare(later.Name, true, false, false, false, later.Arguments)
			must(t, err)
			must(t, connection.Close())
			startPublishers(t, nodes[0], twins[:2])
			startPublishers(t, nodes[1], twins[2:])

			plain, scraped := takeSamples(t, nodes...)
			t.Logf("%s%+v", scraped.Unknown, scraped.Flows)
			for _, s := range twins {
				_, got := flowTo(scraped, s.publisher, flow.Queue{VHost: "/", Name: s.key})
				about(t, "messages of "+s.publisher, got, rate)
			}
			about(t, "all messages without Prometheus", plain.Rate(), 4*rate)

			complete := scraped.WithDeadLetters([]broker.Queue{later, {VHost: "/", Name: "mail"}}, nil)
			about(t, "dead letters", complete.Rate()-scraped.Rate(), rate)
		})
	}
}

func startNode(t *testing.T, version, name string, arguments ...string) *brokers.Broker {
	t.Helper()
	at, err := brokers.Start(version, name, arguments...)
	t.Cleanup(func() { must(t, at.Stop()) })
	must(t, err)
	return at
}
