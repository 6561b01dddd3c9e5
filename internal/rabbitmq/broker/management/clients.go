package management

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// GlobalQoS implements broker.Fetcher.
func (c *client) GlobalQoS(ctx context.Context, vhost string) (map[string]broker.Consumer, error) {
	global := map[string]bool{}
	op := fmt.Sprintf("list channels of vhost %q", vhost)
	channels, err := unpaged[broker.Channel](ctx, c, call{
		op: op, path: at("vhosts").named(vhost).and("channels"), query: columns("name,global_prefetch_count"),
	})
	for _, channel := range channels {
		if channel.GlobalPrefetch.Value > 0 {
			global[channel.Name] = true
		}
	}
	if err != nil || len(global) == 0 {
		return nil, err
	}
	out := map[string]broker.Consumer{}
	err = c.eachConsumer(ctx, vhost, func(queue, channel string, consumer broker.Consumer) {
		if global[channel] {
			out[queue] = consumer
		}
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

// Consumers implements broker.ConsumerReader.
func (c *client) Consumers(ctx context.Context, vhost string) (map[string][]broker.Consumer, error) {
	out := map[string][]broker.Consumer{}
	err := c.eachConsumer(ctx, vhost, func(queue, _ string, consumer broker.Consumer) { out[queue] = append(out[queue], consumer) })
	if err != nil {
		return nil, err
	}
	return out, nil
}

func (c *client) eachConsumer(ctx context.Context, vhost string, visit func(queue, channel string, consumer broker.Consumer)) error {
	var consumers []struct {
		Tag   string `json:"consumer_tag"`
		Queue struct {
			Name string `json:"name"`
		} `json:"queue"`
		Channel   json.RawMessage `json:"channel_details"`
		Arguments json.RawMessage `json:"arguments"`
		Exclusive json.RawMessage `json:"exclusive"`
		Timeout   json.RawMessage `json:"consumer_timeout"`
	}
	op := fmt.Sprintf("list consumers of vhost %q", vhost)
	if err := c.list(ctx, op, at("consumers").named(vhost), nil, &consumers); err != nil {
		return err
	}
	for _, consumer := range consumers {
		var channel struct {
			Name       string `json:"name"`
			User       string `json:"user"`
			Connection string `json:"connection_name"`
		}
		_ = json.Unmarshal(consumer.Channel, &channel) // an empty list when the channel is gone
		visit(consumer.Queue.Name, channel.Name, broker.Consumer{Tag: consumer.Tag, User: channel.User, Connection: channel.Connection,
			Relay: ofRelay(optionalTable(consumer.Arguments)), Exclusive: isTrue(consumer.Exclusive), Timeout: consumerTimeout(consumer.Timeout)})
	}
	return nil
}

// Redeclaration implements broker.Fetcher. The management API checks a declaration as an AMQP channel does.
func (c *client) Redeclaration(ctx context.Context, vhost, probe string) (out broker.Redeclaration, err error) {
	queue := broker.Queue{VHost: vhost, Name: probe, Type: broker.Quorum, Durable: true}
	if err := c.PutQueue(ctx, queue); err != nil {
		return out, err
	}
	accepts := func(kind broker.QueueType) bool {
		queue.Type = kind
		failure := c.PutQueue(ctx, queue)
		if !broker.IsInvalid(failure) {
			err = errors.Join(err, failure)
		}
		return failure == nil
	}
	out = broker.Redeclaration{Untyped: accepts(""), Classic: accepts(broker.Classic)}
	return out, errors.Join(err, c.DeleteQueue(ctx, vhost, probe))
}
