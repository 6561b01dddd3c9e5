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
	op := fmt.Sprintf("list channels of vhost %q", vhost)
	global, err := c.globalChannels(ctx, call{op: op, path: at("vhosts").named(vhost).and("channels"), list: true})
	if err != nil || len(global) == 0 {
		return nil, err
	}

	replies, err := c.listConsumers(ctx, vhost)
	if err != nil {
		return nil, err
	}
	return consumersOn(global, replies), nil
}

// globalChannels names the channels of a listing that have a global prefetch limit.
func (c *client) globalChannels(ctx context.Context, listing call) (map[string]bool, error) {
	listing.query = columns("name,global_prefetch_count")
	channels, err := unpaged[broker.Channel](ctx, c, listing)

	global := map[string]bool{}
	for _, channel := range channels {
		if channel.GlobalPrefetch.Value > 0 {
			global[channel.Name] = true
		}
	}
	return global, err
}

// consumersOn returns a consumer for each queue that has any on these channels.
func consumersOn(channels map[string]bool, replies []consumerReply) map[string]broker.Consumer {
	if len(channels) == 0 {
		return nil
	}

	out := map[string]broker.Consumer{}
	for _, reply := range replies {
		if consumer, channel := reply.consumer(); channels[channel] {
			out[reply.Queue.Name] = consumer
		}
	}
	return out
}

// Consumers implements broker.ConsumerReader.
func (c *client) Consumers(ctx context.Context, vhost string) (map[string][]broker.Consumer, error) {
	replies, err := c.listConsumers(ctx, vhost)
	if err != nil {
		return nil, err
	}
	return consumersFrom(replies), nil
}

func consumersFrom(replies []consumerReply) map[string][]broker.Consumer {
	out := map[string][]broker.Consumer{}
	for _, reply := range replies {
		consumer, _ := reply.consumer()
		out[reply.Queue.Name] = append(out[reply.Queue.Name], consumer)
	}
	return out
}

func (c *client) listConsumers(ctx context.Context, vhost string) (replies []consumerReply, err error) {
	err = c.list(ctx, fmt.Sprintf("list consumers of vhost %q", vhost), at("consumers").named(vhost), nil, &replies)
	return replies, err
}

type consumerReply struct {
	Tag   string `json:"consumer_tag"`
	Queue struct {
		VHost string `json:"vhost"`
		Name  string `json:"name"`
	} `json:"queue"`
	Channel   json.RawMessage `json:"channel_details"`
	Arguments json.RawMessage `json:"arguments"`
	Exclusive json.RawMessage `json:"exclusive"`
	Timeout   json.RawMessage `json:"consumer_timeout"`
}

func (r consumerReply) consumer() (consumer broker.Consumer, channelName string) {
	var channel struct {
		Name       string `json:"name"`
		User       string `json:"user"`
		Connection string `json:"connection_name"`
	}
	_ = json.Unmarshal(r.Channel, &channel) // an empty list when the channel is gone

	return broker.Consumer{Tag: r.Tag, User: channel.User, Connection: channel.Connection,
		Relay: ofRelay(optionalTable(r.Arguments)), Exclusive: isTrue(r.Exclusive), Timeout: consumerTimeout(r.Timeout)}, channel.Name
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
