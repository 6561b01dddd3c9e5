package management

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// withTotals makes the broker ask every queue for its length. It gives up after one second of silence and answers
// 200 with the queues it has so far, so this listing may add counts but never decides which queues exist.
func withTotals() url.Values {
	return url.Values{"disable_stats": {"true"}, "enable_queue_totals": {"true"}}
}

// totalsLimit ends the wait for totals before RabbitMQ ends the request, which it does after a minute by default.
const totalsLimit = 50 * time.Second

// totalsIfInTime returns no totals if the broker takes too long, so that they are unknown like those of queues that it has left out.
// A saturated broker lists its queues in seconds, and can take minutes to ask each of them.
func totalsIfInTime[T any](ctx context.Context, read func(context.Context) (map[string]T, error)) (map[string]T, error) {
	limited, cancel := within(ctx, totalsLimit)
	defer cancel()

	totals, err := read(limited)
	onlyTooLate := limited.Err() != nil && ctx.Err() == nil
	if err != nil && onlyTooLate {
		return nil, nil
	}
	return totals, err
}

// Queues implements broker.QueueReader.
func (c *client) Queues(ctx context.Context, vhost string, options ...broker.ListOption) ([]broker.Queue, error) {
	const lists = 4 // of the queues, their policies, their totals and their statistics
	ctx, cancel := within(ctx, lists*c.options.ListTimeout)
	defer cancel()
	op := listOp(vhost)
	replies, err := c.listing(ctx, op, vhost, url.Values{"disable_stats": {"true"}})
	if err != nil {
		return nil, err
	}
	queues := queuesFrom(replies)
	statistics := statistics{client: c, op: op, vhost: vhost}
	if err := c.explainPolicies(ctx, vhost, queues, &statistics); err != nil {
		return nil, err
	}
	if !slices.Contains(options, broker.WithoutCounts) {
		if err := c.addTotals(ctx, op, vhost, queues); err != nil {
			return nil, err
		}
	}
	if slices.Contains(options, broker.WithStatistics) {
		if err := statistics.addTo(ctx, queues); err != nil {
			return nil, err
		}
	}
	return queues, nil
}

func queuesFrom(replies []queueReply) []broker.Queue {
	queues := make([]broker.Queue, len(replies))
	for i, reply := range replies {
		queues[i] = reply.described()
	}
	slices.SortFunc(queues, func(a, b broker.Queue) int { return strings.Compare(a.Name, b.Name) })
	return queues
}

func (c *client) addTotals(ctx context.Context, op, vhost string, queues []broker.Queue) error {
	if len(queues) == 0 {
		return nil
	}
	totals, err := totalsIfInTime(ctx, func(ctx context.Context) (map[string]queueReply, error) {
		return c.totals(ctx, op, vhost, len(queues))
	})
	if err != nil {
		return err
	}
	countTotals(queues, totals)
	return nil
}

func countTotals(queues []broker.Queue, totals map[string]queueReply) {
	for i := range queues {
		reply, found := totals[queues[i].Name]
		if !found {
			continue
		}
		reply.count(&queues[i])
		if reply.State != "" {
			queues[i].State = reply.state() // asked of the queue itself
		}
	}
}

// Depths implements broker.Fetcher.
func (c *client) Depths(ctx context.Context, vhost string) (map[string]int64, error) {
	totals, err := c.totals(ctx, listOp(vhost), vhost, 0)
	if err != nil {
		return nil, err
	}
	out := map[string]int64{}
	for name, reply := range totals {
		var q broker.Queue
		if reply.count(&q); q.Messages != nil && reply.state() == "running" { // without a leader it says 0
			out[name] = *q.Messages
		}
	}
	return out, nil
}

// statistics is the listing with the broker's statistics, read at most once.
type statistics struct {
	client *client
	op     string
	vhost  string
	read   map[string]queueReply
}

func (s *statistics) get(ctx context.Context) (map[string]queueReply, error) {
	if s.read == nil {
		read, err := s.client.queueStatistics(ctx, s.op, s.vhost)
		if err != nil {
			return nil, err
		}
		s.read = read
	}
	return s.read, nil
}

func (s *statistics) addTo(ctx context.Context, queues []broker.Queue) error {
	if len(queues) == 0 {
		return nil
	}
	read, err := s.get(ctx)
	if err != nil {
		return err
	}
	countStatistics(queues, read)
	return nil
}

func countStatistics(queues []broker.Queue, read map[string]queueReply) {
	for i := range queues {
		if reply, found := read[queues[i].Name]; found {
			reply.count(&queues[i])
			queues[i].Taken = optionalTable(reply.EffectiveDefinition)
		}
	}
}

// Queue implements broker.QueueInspector with three requests: the metadata, the length now (4.x), the statistics.
// Up to 4.1 the broker shows the policy of a single queue only in the statistics, up to 5 s late.
func (c *client) Queue(ctx context.Context, vhost, name string) (broker.Queue, error) {
	op := fmt.Sprintf("read queue %q of vhost %q", name, vhost)
	place := at("queues").named(vhost, name)
	var queue broker.Queue
	for i, query := range []url.Values{{"disable_stats": {"true"}}, withTotals(), nil} {
		var reply queueReply
		if err := c.get(ctx, op, place, query, &reply); err != nil {
			return broker.Queue{}, err
		}
		if reply.VHost != vhost || reply.Name != name {
			return broker.Queue{}, misdirected(op, reply.VHost)
		}
		if i == 0 {
			queue = reply.described()
			continue
		}
		reply.count(&queue)
		if query == nil {
			queue.Taken = optionalTable(reply.EffectiveDefinition)
		}
		if queue.EffectiveDefinition == nil && query == nil {
			queue.EffectiveDefinition = optionalTable(reply.EffectiveDefinition)
			queue.Policy, queue.OperatorPolicy = reply.policyName(reply.Policy), reply.policyName(reply.OperatorPolicy)
		}
	}
	return queue, nil
}

// ConsumersOf implements broker.Fetcher.
func (c *client) ConsumersOf(ctx context.Context, vhost, queue string) ([]broker.Consumer, error) {
	var reply struct {
		VHost     string `json:"vhost"`
		Consumers []struct {
			Tag     string `json:"consumer_tag"`
			Channel any    `json:"channel_details"` // an empty list when it is gone
		} `json:"consumer_details"`
	}
	op := fmt.Sprintf("read the consumers of queue %q of vhost %q", queue, vhost)
	if err := c.get(ctx, op, at("queues").named(vhost, queue), nil, &reply); err != nil {
		return nil, err
	}
	if reply.VHost != vhost {
		return nil, misdirected(op, reply.VHost)
	}
	var out []broker.Consumer
	for _, consumer := range reply.Consumers {
		channel, _ := consumer.Channel.(map[string]any)
		text := func(key string) string { out, _ := channel[key].(string); return out }
		out = append(out, broker.Consumer{Tag: consumer.Tag, User: text("user"), Connection: text("connection_name")})
	}
	return out, nil
}
