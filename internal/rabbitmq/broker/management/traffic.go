package management

import (
	"cmp"
	"context"
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Traffic implements broker.TrafficReader.
func (c *client) Traffic(ctx context.Context) (broker.TrafficReading, error) {
	totals, err := c.Totals(ctx)
	if err != nil {
		return broker.TrafficReading{}, err
	}
	if why := whyUncounted(totals); why != "" {
		return broker.TrafficReading{Unknown: why}, nil
	}

	steps := c.bulkCounts()
	if totals.RatesMode == "detailed" {
		steps = append(steps, c.countChannelDetails, c.countExchangeDetails)
	}
	return c.count(ctx, broker.TrafficReading{}, steps)
}

// countStep adds some counters to a reading.
type countStep func(context.Context, *broker.TrafficReading) error

func (c *client) bulkCounts() []countStep {
	return []countStep{c.countQueues, c.countExchanges, c.countChannels, c.countConnections}
}

func (c *client) count(ctx context.Context, reading broker.TrafficReading, steps []countStep) (_ broker.TrafficReading, err error) {
	reading.Counters = map[broker.Counter]float64{}
	for _, step := range steps {
		if err := step(ctx, &reading); err != nil {
			return broker.TrafficReading{}, err
		}
	}

	reading.Subscriptions, err = c.Subscriptions(ctx)
	return reading, err
}

func whyUncounted(totals broker.Totals) string {
	objects := totals.Objects
	switch {
	case totals.StatisticsOff:
		return "the broker collects no statistics"
	case totals.RatesMode == "none":
		return "the broker counts no messages, because management.rates_mode is none"
	case objects.Connections.Value > broker.MostConnections || objects.Channels.Value > broker.MostChannels:
		return fmt.Sprintf("the broker has more than %d connections or %d channels", broker.MostConnections, broker.MostChannels)
	case objects.Queues.Value+objects.Exchanges.Value > broker.MostTrafficObjects:
		return fmt.Sprintf("the broker has more than %d queues and exchanges", broker.MostTrafficObjects)
	}
	return ""
}

func (c *client) countQueues(ctx context.Context, into *broker.TrafficReading) error {
	queues, err := collect(c.QueueStatistics(ctx))
	for i := range queues {
		queue := &queues[i]
		stats := queue.Stats

		// RabbitMQ omits the counter of what has never happened. That means zero only if the queue reports anything at all.
		if !queue.Messages.Known && !stats.Published.Known {
			continue
		}

		for kind, count := range map[broker.CounterKind]float64{
			broker.QueuePublished:    stats.Published.Value,
			broker.QueueDelivered:    stats.Delivered.Value + stats.DeliveredAutoAck.Value + stats.Got.Value + stats.GotAutoAck.Value,
			broker.QueueAcknowledged: stats.Acknowledged.Value + stats.DeliveredAutoAck.Value + stats.GotAutoAck.Value,
			broker.QueueRedelivered:  stats.Redelivered.Value,
		} {
			into.Counters[broker.Counter{Kind: kind, VHost: queue.VHost, Queue: queue.Name}] = count
		}
	}
	return err
}

func (c *client) countExchanges(ctx context.Context, into *broker.TrafficReading) error {
	exchanges, err := collect(c.ExchangeStatistics(ctx))
	for _, e := range exchanges {
		into.Counters[broker.Counter{Kind: broker.ExchangeIn, VHost: e.VHost, Exchange: e.Name}] = e.Stats.In.Value
		into.Counters[broker.Counter{Kind: broker.ExchangeOut, VHost: e.VHost, Exchange: e.Name}] = e.Stats.Out.Value
	}
	return err
}

func (c *client) countChannels(ctx context.Context, into *broker.TrafficReading) error {
	type reply struct {
		broker.Channel
		Reductions broker.Number `json:"reductions"`
	}

	channels, err := unpaged[reply](ctx, c, survey("channels", "name,vhost,connection_details.name,reductions",
		"publish", "deliver_get", "drop_unroutable", "return_unroutable"))
	for _, channel := range channels {
		for kind, count := range map[broker.CounterKind]float64{
			broker.ChannelPublished:  channel.Stats.Published.Value,
			broker.ChannelDelivered:  channel.Stats.Delivered.Value,
			broker.ChannelUnroutable: channel.Stats.Dropped.Value + channel.Stats.Returned.Value,
			broker.ChannelReductions: channel.Reductions.Value,
		} {
			counter := broker.Counter{Kind: kind, VHost: channel.VHost, Connection: channel.Connection.Name, Channel: channel.Name}
			into.Counters[counter] = count
		}
	}
	return err
}

func (c *client) countConnections(ctx context.Context, into *broker.TrafficReading) error {
	type reply struct {
		broker.Connection
		Received broker.Number `json:"recv_oct"`
	}

	replies, err := unpaged[reply](ctx, c, survey("connections",
		"name,vhost,user,peer_host,client_properties.connection_name,protocol,recv_oct"))
	for _, r := range replies {
		into.Connections = append(into.Connections, r.Connection)

		// Every client has sent a handshake, so zero means that the connection has not reported yet.
		if r.Received.Value > 0 {
			into.Counters[broker.Counter{Kind: broker.ConnectionBytes, VHost: r.VHost, Connection: r.Name}] = r.Received.Value
		}
	}
	return err
}

// detailReply is the part of a channel or an exchange that the rates_mode detailed adds.
type detailReply struct {
	Publishes, Outgoing []struct {
		Exchange, Queue struct{ Name string }
		Stats           countersReply
	}
}

// worthDetails returns the counters of a kind that have counted something, or none if they are too many to read one by one.
func worthDetails(reading *broker.TrafficReading, kind broker.CounterKind) (used []broker.Counter) {
	for counter, count := range reading.Counters {
		if counter.Kind == kind && count > 0 {
			used = append(used, counter)
		}
	}
	if len(used) > broker.MostChannelDetails {
		return nil
	}
	return used
}

func (c *client) countChannelDetails(ctx context.Context, into *broker.TrafficReading) error {
	for _, counter := range worthDetails(into, broker.ChannelPublished) {
		var reply detailReply
		err := c.get(ctx, fmt.Sprintf("read channel %q", counter.Channel), at("channels").named(counter.Channel), nil, &lenient{&reply})
		if broker.UnlessGone(err) != nil {
			return err
		}

		counter.Kind = broker.ChannelToExchange
		for _, detail := range reply.Publishes {
			counter.Exchange = detail.Exchange.Name
			into.Counters[counter] = float64(detail.Stats.Published)
		}
	}
	return nil
}

func (c *client) countExchangeDetails(ctx context.Context, into *broker.TrafficReading) error {
	for _, counter := range worthDetails(into, broker.ExchangeOut) {
		var reply detailReply
		name := cmp.Or(counter.Exchange, "amq.default")
		err := c.get(ctx, fmt.Sprintf("read exchange %q", name), at("exchanges").named(counter.VHost, name), nil, &lenient{&reply})
		if broker.UnlessGone(err) != nil {
			return err
		}

		counter.Kind = broker.ExchangeToQueue
		for _, detail := range reply.Outgoing {
			counter.Queue = detail.Queue.Name
			into.Counters[counter] = float64(detail.Stats.Published)
		}
	}
	return nil
}
