//go:build broker

package broker_test

import (
	"fmt"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// unreported lists the fields of a struct that have their zero value. Times are the reader's, and booleans can be false.
func unreported(name string, value reflect.Value) (fields []string) {
	switch value.Interface().(type) {
	case time.Time, bool:
		return nil
	}
	if value.IsZero() && (value.Kind() != reflect.Struct || value.Type() == reflect.TypeFor[broker.Number]()) {
		return []string{name}
	}
	if value.Kind() == reflect.Struct && value.Type() != reflect.TypeFor[broker.Number]() {
		for i := range value.NumField() {
			fields = append(fields, unreported(name+"."+value.Type().Field(i).Name, value.Field(i))...)
		}
	}
	return fields
}

// connectionsOf joins the two listings of connections. Only the short one, which the limits of a split use, asks for channels.
func connectionsOf(t *testing.T, client broker.Client, vhost string) []broker.Connection {
	all := where(t, client.ConnectionStatistics(t.Context()), func(c broker.Connection) bool { return c.VHost == vhost })
	short, err := client.Connections(t.Context())
	must(t, err)
	for _, one := range short {
		for i := range all {
			if all[i].Name == one.Name {
				all[i].Channels = one.Channels
			}
		}
	}
	return all
}

// testSurveyOfTraffic fails if RabbitMQ renames a field of the statistics, or the adapter does not ask for its column.
func testSurveyOfTraffic(t *testing.T, s *subject, at *brokers.Broker) {
	ctx, client := t.Context(), s.client(t)
	vhost := s.vhost(t, client, "-traffic")
	must(t, client.PutPolicy(ctx, broker.Policy{VHost: vhost, Name: "p", Pattern: "^[qx]$", Definition: map[string]any{"max-length": 9}}))
	must(t, client.PutExchange(ctx, broker.Exchange{VHost: vhost, Name: "x", Type: "direct", Durable: true}))
	must(t, client.PutQueue(ctx, broker.Queue{VHost: vhost, Name: "q", Durable: true}))
	must(t, client.PutBinding(ctx, broker.Binding{VHost: vhost, Source: "x", Destination: "q", RoutingKey: "k"}))
	connection, err := amqp.DialConfig(strings.TrimSuffix(at.AMQP, "/")+"/"+url.PathEscape(vhost),
		amqp.Config{Properties: amqp.Table{"connection_name": "surveyed"}})
	must(t, err)
	defer connection.Close()
	channel, err := connection.Channel()
	must(t, err)
	must(t, channel.Confirm(false))
	must(t, channel.Qos(5, 0, false))
	_, err = channel.Consume("q", "", false, false, false, false, nil)
	must(t, err)
	must(t, channel.PublishWithContext(ctx, "x", "k", false, false, amqp.Publishing{Body: []byte("m")}))
	_, _, err = channel.Get("q", true)
	must(t, err)

	within(t, time.Minute, func() (bool, string) {
		totals, err := client.Totals(ctx)
		must(t, err)
		nodes, err := client.NodeStatistics(ctx)
		must(t, err)
		consumers, err := client.Subscriptions(ctx)
		must(t, err)
		history, err := client.PublishHistory(ctx, vhost, "q")
		must(t, err)
		var missing []string
		for _, list := range []any{
			[]broker.Totals{totals}, nodes,
			where(t, client.QueueStatistics(ctx), func(q broker.QueueStatistics) bool { return q.VHost == vhost }),
			where(t, client.ExchangeStatistics(ctx), func(e broker.ExchangeStatistics) bool { return e.VHost == vhost && e.Name == "x" }),
			connectionsOf(t, client, vhost),
			where(t, client.ChannelStatistics(ctx), func(c broker.Channel) bool { return c.VHost == vhost }),
			only(consumers, func(c broker.Subscription) bool { return c.Queue.VHost == vhost }),
			only(history, func(p broker.Point) bool { return p.Count == broker.Known(1) }),
		} {
			if objects := reflect.ValueOf(list); objects.Len() == 0 {
				missing = append(missing, objects.Type().String())
			} else {
				missing = append(missing, unreported(objects.Type().Elem().Name(), objects.Index(0))...)
			}
		}
		missing = slices.DeleteFunc(missing, func(field string) bool { // the queue has no replicas; test/advise covers these fields
			return field == "QueueStatistics.Members" || field == "QueueStatistics.Online" || strings.HasSuffix(field, "Mirrors")
		})
		// Only the delayed-message plugin reports this field; TestRemedyForDelayedMessages covers it.
		missing = slices.DeleteFunc(missing, func(field string) bool { return field == "ExchangeStatistics.Delayed" })
		if s.version.Major >= 4 { // 4.3 denies global QoS by default, and omits its field
			missing = slices.DeleteFunc(missing, func(field string) bool { return field == "Channel.GlobalPrefetch" })
		}
		if s.version.Major == 3 && s.version.Minor == 10 { // 3.10.8 has neither field
			missing = slices.DeleteFunc(missing, func(field string) bool {
				return field == "Totals.Overview.OperatorPoliciesWritable" || field == "NodeStatistics.BeingDrained"
			})
		}
		return len(missing) == 0, fmt.Sprint("not reported: ", missing)
	})
}
