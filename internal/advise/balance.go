package advise

import (
	"math"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/symptoms"
)

// The balance of a queue over the sample is: published = consumed + growth + missing. RabbitMQ counts for each queue only what AMQP 0-9-1
// channels publish and consume, and it collects the queue's length at other times than those counters. A difference therefore proves
// a loss only together with a cause, such as a full queue, or with a counter of the nodes.

const noLength = "the broker did not report the length of some queues in both readings"

// held is the number of unacknowledged messages in both readings.
func (q *queue) held() (before, after float64) {
	return max(q.before.Messages.Value-q.before.Ready.Value, 0), max(q.Messages.Value-q.Ready.Value, 0)
}

func (q *queue) published() float64 { return increase(q.before.Stats.Published, q.Stats.Published) }

// handedOut is the number of deliveries during the sample that need an acknowledgement.
func (q *queue) handedOut() float64 {
	return increase(q.before.Stats.Delivered, q.Stats.Delivered) + increase(q.before.Stats.Got, q.Stats.Got)
}

func (q *queue) acknowledged() float64 {
	return increase(q.before.Stats.Acknowledged, q.Stats.Acknowledged)
}

func (q *queue) consumed() float64 {
	return q.acknowledged() + increase(q.before.Stats.DeliveredAutoAck, q.Stats.DeliveredAutoAck) +
		increase(q.before.Stats.GotAutoAck, q.Stats.GotAutoAck)
}

// wasConsumed reports whether a queue has delivered a message to a subscriber since it started.
func (q *queue) wasConsumed() bool { return q.Stats.Delivered.Value+q.Stats.DeliveredAutoAck.Value > 0 }

func (q *queue) deliveries() symptoms.Deliveries {
	before, after := q.held()
	return symptoms.Deliveries{
		HandedOut: q.handedOut(), Acknowledged: q.acknowledged(), Redelivered: increase(q.before.Stats.Redelivered, q.Stats.Redelivered),
		HeldBefore: before, Held: after, Prefetched: min(q.prefetch, max(q.before.Messages.Value, q.Messages.Value)),
	}
}

func (q *queue) requeued() float64 { return q.deliveries().Requeued() }

func (q *queue) failed() float64 { return q.deliveries().Failed() }

func (q *queue) growth() float64 { return q.Messages.Value - q.before.Messages.Value }

// missing is the number of published messages that were neither consumed nor left over.
func (q *queue) missing() float64 { return q.published() - q.consumed() - q.growth() }

// undelivered is the part of missing that no consumer has rejected.
func (q *queue) undelivered() float64 { return q.missing() - q.failed() }

// slack is the difference that late statistics explain, unless the queue had a burst.
func (q *queue) slack() float64 {
	before, after := q.held()
	return max(before, after) + maxCounterLag*q.rate(Number{}, broker.Known(math.Abs(q.growth())))
}

// uncounted reports whether a queue has consumers whose deliveries the broker does not count.
func (q *queue) uncounted() bool {
	_, held := q.held()
	return q.Stats.Delivered.Value+q.Stats.Got.Value < held ||
		(q.Consumers.Value > 0 && !q.wasConsumed() && q.missing() > 0 && q.Ready.Value == 0)
}

func (q *queue) restarted() bool {
	before, after := q.before.Stats, q.Stats
	return after.Published.Value < before.Published.Value || after.Delivered.Value < before.Delivered.Value ||
		after.Acknowledged.Value < before.Acknowledged.Value
}

// balanced visits the queues that include selects and that have a balance, and reports those without one as a gap. A stream keeps what
// was consumed, and splits and migrations account for their own queues.
func (c *check) balanced(include func(*queue) bool, visit func(*queue)) {
	for _, q := range c.queues {
		switch {
		case q.Type == broker.Stream || q.ofWarren() || (q.Definition != nil && !include(q)):
		case !q.Messages.Known || !q.before.Messages.Known || q.Definition == nil:
			c.skip(noLength)
		case q.restarted():
			c.skip("some queues restarted during the sample")
		case q.uncounted():
			c.skip("the broker counts the deliveries of a queue only for AMQP 0-9-1 consumers, and some seconds late")
		default:
			visit(q)
		}
	}
}

// counted adds up the increase of one of the nodes' own counters. It is a lower bound unless it is complete.
func (c *cluster) counted(counter func(broker.Losses) Number) (sum float64, complete bool) {
	complete = len(c.nodes) > 0
	for _, n := range c.nodes {
		before, after := counter(n.before.Metrics.Losses), counter(n.Metrics.Losses)
		if before.Known && after.Known && n.Metrics.WallTime.Value >= n.before.Metrics.WallTime.Value {
			sum += increase(before, after)
		} else {
			complete = false
		}
	}
	return sum, complete
}
