package management

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// post publishes to an exchange or gets from a queue, after checking that the object exists. RabbitMQ 3.13.2 to 4.0.7 crash such a
// request for a missing object, and log it with the password in its authorization header.
func (c *client) post(ctx context.Context, object path, action string, request call, out any) error {
	if err := c.get(ctx, request.op, object, url.Values{"disable_stats": {"true"}}, &struct{}{}); err != nil {
		return err
	}
	return c.postUnchecked(ctx, object, action, request, out)
}

func (c *client) postUnchecked(ctx context.Context, object path, action string, request call, out any) error {
	request.method, request.path = http.MethodPost, object.and(action)
	body, err := c.do(ctx, request)
	if err != nil {
		return err
	}
	return decode(request.op, body, out)
}

// Tell implements broker.Fetcher.
func (c *client) Tell(ctx context.Context, vhost, exchange, text string) (heard bool, err error) {
	return c.publish(ctx, fmt.Sprintf("publish to exchange %q of vhost %q", exchange, vhost), at("exchanges").named(vhost, exchange), "", text)
}

// Enqueue implements broker.Fetcher.
func (c *client) Enqueue(ctx context.Context, vhost, queue, text string) error {
	op := fmt.Sprintf("publish to queue %q of vhost %q", queue, vhost)
	routed, err := c.publish(ctx, op, at("exchanges").named(vhost, "amq.default"), queue, text)
	if err == nil && !routed {
		return &broker.Error{Kind: broker.NotFound, Op: op, Reason: "the message was not routed"}
	}
	return err
}

func (c *client) publish(ctx context.Context, op string, exchange path, key, text string) (routed bool, err error) {
	var reply struct {
		Routed *bool `json:"routed"`
	}
	message := map[string]any{"properties": struct{}{}, "routing_key": key, "payload": text, "payload_encoding": "string"}
	if err := c.post(ctx, exchange, "publish", call{op: op, body: message}, &reply); err != nil {
		return false, err
	}
	if reply.Routed == nil {
		return false, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: "the response does not report whether the message was routed"}
	}
	return *reply.Routed, nil
}

// HoldsNothing implements broker.Fetcher.
func (c *client) HoldsNothing(ctx context.Context, vhost, queue string) (bool, error) {
	var messages []json.RawMessage
	err := c.post(ctx, at("queues").named(vhost, queue), "get", call{
		op: fmt.Sprintf("poll queue %q of vhost %q for a message", queue, vhost), reads: true,
		body: map[string]any{"count": 1, "ackmode": "ack_requeue_true", "encoding": "auto", "truncate": 1},
	}, &messages)
	return err == nil && len(messages) == 0, err
}

// Declarations implements broker.Linker.
func (c *client) Declarations(ctx context.Context, vhost, queue string) ([]broker.Declaration, error) {
	op := fmt.Sprintf("read the events in queue %q", queue)
	place := at("queues").named(vhost, queue)
	if empty, err := c.knownEmpty(ctx, op, place); err != nil || empty {
		return nil, err
	}

	var events []struct {
		Properties struct {
			Headers struct {
				VHost  string `json:"vhost"`
				Name   string `json:"name"`
				Source string `json:"source_name"`
			} `json:"headers"`
		} `json:"properties"`
	}
	err := c.postUnchecked(ctx, place, "get", call{
		op: op, reads: true,
		body: map[string]any{"count": broker.MostEvents, "ackmode": "ack_requeue_false", "encoding": "auto"},
	}, &events)
	var out []broker.Declaration
	for _, e := range events {
		out = append(out, broker.Declaration{VHost: e.Properties.Headers.VHost, Name: e.Properties.Headers.Name + e.Properties.Headers.Source})
	}
	return out, err
}

// uncountedFor is how long a broker that does not report the length of a single queue is not asked for it again.
const uncountedFor = 10 * time.Second

// knownEmpty reads the length of a classic queue, which is cheaper than getting messages: for that the broker opens a connection.
// It replaces the check of post. A broker that reports no length is older than 3.13.2, and needs no such check.
func (c *client) knownEmpty(ctx context.Context, op string, queue path) (bool, error) {
	if since := c.uncounted.Load(); since != nil && time.Since(*since) < uncountedFor {
		return false, nil
	}

	var reply queueReply
	if err := c.get(ctx, op, queue, withTotals(), &reply); err != nil {
		return false, err
	}

	if reply.Ready == nil && reply.state() == "running" {
		c.uncounted.Store(new(time.Now()))
	}
	ready := optional[int64](reply.Ready)
	return ready != nil && *ready == 0, nil
}
