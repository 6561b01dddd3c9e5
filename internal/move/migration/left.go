package migration

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Left is what queues hold that run empty.
type Left struct {
	Messages int64
	// Bytes of their bodies; nil when the source does not say.
	Bytes *int64
	// Rate by which the messages become fewer in a second, of the queues that were looked at for long enough; nil when there are none.
	Rate *float64
}

// emptying is the queue that runs empty for one of the migration: the old one, or the one that keeps its messages while it is replaced. It is nil when it is
// deleted. runs is false while there is none.
func (p *pass) emptying(i int) (q *broker.Queue, runs bool) {
	step := p.ledger[i]
	if p.in.Object.Spec.InPlace() {
		q = p.transit(i)
		return q, q != nil && step != Prepares
	}
	return p.source[p.name(i)], !step.Returns() && step != Moved
}

// rest is what is left in the queues that run empty; nil when there are none, or the source does not say it of all.
func (p *pass) rest() *Left {
	some, bytes := false, int64(0)
	out := &Left{Bytes: &bytes}
	for i := range p.ledger {
		q, runs := p.emptying(i)
		some = some || runs
		if !runs || q == nil {
			continue
		}
		messages, known := holding(q)
		if !known {
			return nil
		}
		out.Messages += messages
		if q.MessageBytes == nil {
			out.Bytes = nil
		} else {
			bytes += *q.MessageBytes
		}
		if rate := p.out.Heard[q.Name].ebb.rate; rate != nil {
			if out.Rate == nil {
				out.Rate = new(float64)
			}
			*out.Rate += *rate
		}
	}
	if !some {
		return nil
	}
	return out
}

// count what a queue held at most since it runs empty, and what is left of that. Brokers have no such number: their counters begin anew when a node restarts, and
// count what consumers of the old queue took as well. What the source does not say stays as it was.
func (p *pass) count(i int, q *v1alpha1.MovingQueue) {
	from, runs := p.emptying(i)
	switch {
	case p.ledger[i].Returns():
	case !runs || from == nil:
		q.Left = 0
	default:
		if messages, known := holding(from); known {
			q.Held, q.Left = max(q.Held, messages), messages
		}
	}
}

// holding is how many messages a queue says that it holds. One without a leader says 0 of everything.
func holding(q *broker.Queue) (messages int64, known bool) {
	if q.Messages == nil || *q.Messages == 0 && q.State != "running" {
		return 0, false
	}
	return *q.Messages, true
}

// ebbing is how far apart two looks are that a rate is made from: what brokers say is up to five seconds late.
const ebbing = 10 * time.Second

// ebb is how fast a queue runs empty.
type ebb struct {
	at    time.Time // of the look with which the next is compared
	holds int64
	rate  *float64 // nil until there were two looks
}

// look at the queue again.
func (e ebb) look(q *broker.Queue, at time.Time) ebb {
	holds, known := holding(q)
	switch apart := at.Sub(e.at); {
	case !known:
		return ebb{}
	case e.at.IsZero():
		return ebb{at: at, holds: holds}
	case apart < ebbing:
		return e
	default:
		rate := float64(e.holds-holds) / apart.Seconds()
		return ebb{at: at, holds: holds, rate: &rate}
	}
}
