package advise

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// cluster is an Observation in which each object is paired with its first reading.
type cluster struct {
	*Observation
	target      Target
	nodes       []node // those that run
	queues      []*queue
	queueByName map[key]*queue
	channels    []channel
	connections map[string]*Connection
	policies    map[key]*broker.Policy
	stale       []Subject    // the nodes whose statistics are too old for this sample
	deadLetters *deadLetters // computed on first use
}

// key names an object of a vhost.
type key struct{ vhost, name string }

type node struct {
	*Node
	before Node
}

type queue struct {
	*Queue
	before Queue
	// settings are the policy definition merged with the arguments.
	settings map[string]any
	// subscriptions is the number of its consumers in the list of all consumers, and prefetch how many unacknowledged messages those
	// may hold together, which can be infinite.
	subscriptions, prefetch float64
}

type channel struct {
	*Channel
	before Channel
	// isNew: the first reading did not have it.
	isNew bool
}

func index(o *Observation, target Target) *cluster {
	c := &cluster{
		Observation: o, target: target, queueByName: map[key]*queue{},
		connections: byKey(o.After.Connections, func(c *Connection) string { return c.Name }),
		policies:    byKey(o.Policies, func(p *broker.Policy) key { return key{p.VHost, p.Name} }),
	}
	nodes := byKey(o.Before.Nodes, func(n *Node) string { return n.Name })
	for i := range o.After.Nodes {
		if n := &o.After.Nodes[i]; n.Running {
			c.nodes = append(c.nodes, node{n, valueOf(nodes[n.Name])})
		}
	}
	queues := byKey(o.Before.Queues, func(q *Queue) key { return key{q.VHost, q.Name} })
	for i := range o.After.Queues {
		q := &o.After.Queues[i]
		paired := &queue{Queue: q, before: valueOf(queues[key{q.VHost, q.Name}]),
			settings: broker.WithArguments(q.Type, q.Arguments, q.Definition)}
		c.queues, c.queueByName[key{q.VHost, q.Name}] = append(c.queues, paired), paired
	}
	channels := byKey(o.Before.Channels, func(ch *Channel) string { return ch.Name })
	for i := range o.After.Channels {
		ch := &o.After.Channels[i]
		c.channels = append(c.channels, channel{ch, valueOf(channels[ch.Name]), channels[ch.Name] == nil})
	}
	c.addConsumers()
	c.stale = c.staleNodes()
	return c
}

func (c *cluster) addConsumers() {
	for _, consumer := range c.Consumers {
		if q := c.queueByName[key{consumer.Queue.VHost, consumer.Queue.Name}]; q != nil {
			q.subscriptions++
			q.prefetch += cmp.Or(consumer.Prefetch.Value, math.Inf(1))
		}
	}
}

func byKey[K comparable, T any](list []T, keyOf func(*T) K) map[K]*T {
	out := make(map[K]*T, len(list))
	for i := range list {
		out[keyOf(&list[i])] = &list[i]
	}
	return out
}

func valueOf[T any](pointer *T) (value T) {
	if pointer != nil {
		value = *pointer
	}
	return value
}

// increase of a message counter. RabbitMQ omits such a counter until its first event, and resets it when the object restarts.
func increase(before, after Number) float64 { return max(after.Value-before.Value, 0) }

// rate of a message counter per second. It is 0 for an object that only one reading has, whose counter may be of any age.
func rate(before, after Number, from, to time.Time) float64 {
	if from.IsZero() || !to.After(from) {
		return 0
	}
	return increase(before, after) / to.Sub(from).Seconds()
}

func (q *queue) rate(before, after Number) float64 { return rate(before, after, q.before.At, q.At) }

func (ch channel) rate(before, after Number) float64 { return rate(before, after, ch.before.At, ch.At) }

func (q *queue) has(keys ...string) bool {
	for _, key := range keys {
		if _, set := q.settings[key]; set || q.Arguments["x-"+key] != nil {
			return true
		}
	}
	return false
}

// permanent queues outlive their clients. Relays and transit queues do not count.
func (q *queue) permanent() bool {
	return q.Durable && !q.Exclusive && !q.AutoDelete && !q.ofWarren()
}

func (q *queue) owner() ownership.Owner {
	return ownership.OfQueue(&broker.Queue{Name: q.Name, Arguments: q.Arguments, Policy: &q.Policy})
}

// ofWarren reports whether a queue is a relay, or another one that a split or a migration has created for its own use.
func (q *queue) ofWarren() bool { return q.owner().IsMove() }

// configured returns the queues whose effective policy is known, and reports the others as a gap. It omits the queues whose
// policy a split manages: a remedy would outrank that policy.
func (c *check) configured() (known []*queue) {
	missing := 0
	for _, q := range c.queues {
		switch {
		case q.owner() == ownership.Split:
		case q.Definition == nil:
			missing++
		default:
			known = append(known, q)
		}
	}
	if missing > 0 {
		c.skip("the broker did not report the effective policy of " + count(missing, "queue") +
			" (new, unavailable, or statistics disabled)")
	}
	return known
}

func (n node) subject(weight float64, format string, args ...any) Subject {
	return Subject{Kind: "node", Name: n.Name, Detail: fmt.Sprintf(format, args...), weight: weight}
}

func (q *queue) subject(weight float64, format string, args ...any) Subject {
	return Subject{Kind: "queue", VHost: q.VHost, Name: q.Name, Detail: fmt.Sprintf(format, args...), weight: weight}
}

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func perSecond(rate float64) string { return numbers.Scaled(rate) + "/s" }

func size(bytes float64) string {
	if bytes >= gibi {
		return numbers.Three(bytes/gibi) + " GiB"
	}
	return numbers.Three(bytes/mebi) + " MiB"
}

const (
	mebi = 1 << 20
	gibi = 1 << 30
)
