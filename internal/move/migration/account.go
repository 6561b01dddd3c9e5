package migration

import (
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	// diskCopies of a backlog can exist at once on a node: in the transit queue, whose log shrinks late, and in the new queue.
	diskCopies = 2
	// diskPerMessage is the allowance in bytes for the properties and the log entry of a message.
	diskPerMessage = 512
	// statisticsSettle is how long a delivery may take to show in the statistics of its queue.
	statisticsSettle = 15 * time.Second
)

// diskNeed is the free disk space, in bytes on each node, that converting a queue takes.
func diskNeed(q *broker.Queue) (bytes int64, known bool) {
	switch {
	case q == nil || isZero(q.Messages):
		return 0, true
	case q.Messages == nil || q.MessageBytes == nil:
		return 0, false
	}
	return diskCopies * (*q.MessageBytes + *q.Messages*diskPerMessage), true
}

// tooLarge reports why the disks cannot take the conversion of a queue; "" if they can. A disk alarm would block the shovel that brings
// the messages back, along with every publisher.
func (p *pass) tooLarge(q *broker.Queue) string {
	need, known := diskNeed(q)
	switch free := p.in.FreeDisk; {
	case !known:
		return "the broker does not report its size, so Warren cannot check the free disk space: enable statistics"
	case need == 0:
	case free == nil:
		return "a node does not report its free disk space, which the conversion needs: enable statistics"
	case need > *free:
		return fmt.Sprintf("its conversion needs %d MiB of disk space on each node, and one node has only %d MiB above its disk alarm: expand the "+
			"volumes, or let consumers shorten the queue", (need>>20)+1, *free>>20)
	}
	return ""
}

// fitting returns the queues that fit on the disks together with those in flight. The others start later.
func (p *pass) fitting(ready []group) []group {
	if p.in.FreeDisk == nil {
		return ready // all of them are empty
	}
	free := *p.in.FreeDisk
	for i, step := range p.ledger {
		if step.InFlight() {
			queue, _ := diskNeed(p.source[p.name(i)])
			kept, _ := diskNeed(p.transit(i))
			free -= queue + kept
		}
	}
	return slices.DeleteFunc(ready, func(g group) bool {
		need, _ := diskNeed(p.source[p.name(g.queues[0])])
		if need > max(free, 0) {
			return true
		}
		free -= need
		return false
	})
}

// Shortfall is a number of messages that a converted queue should have and does not.
type Shortfall struct {
	Queue          string
	Kept, Messages int64
}

// tally is the depth of a converted queue at one moment.
type tally struct {
	at       time.Time
	messages int64
}

// account compares a converted queue with what its transit queue held, and reports whether the result is final. A message was either in
// the queue at the first check or had left it by then, so later statistics cannot report a shortfall that does not exist.
func (p *pass) account(i int, q *broker.Queue) (done bool) {
	kept := p.expected(q)
	heard := p.out.Heard[q.Name]
	if heard.tally.at.IsZero() {
		messages, known := holding(q)
		if !known {
			return kept == 0
		}
		heard.tally = tally{p.in.Source.ReadAt, messages}
		p.out.Heard[q.Name] = heard
	}
	missing := kept - max(heard.tally.messages, count(q.Messages)) - count(q.Delivered) - p.deadLettered(q)
	if missing > 0 && p.in.Source.ReadAt.Sub(heard.tally.at) < p.patience(statisticsSettle) {
		return false
	}
	if missing > 0 {
		p.out.Shortfalls = append(p.out.Shortfalls, Shortfall{Queue: p.name(i), Kept: kept, Messages: missing})
	}
	return true
}

// expected is the least number of messages that a converted queue has to account for. Its own TTL and limits may discard any number.
func (p *pass) expected(q *broker.Queue) (kept int64) {
	for _, moving := range p.in.Object.Status.InFlight {
		if moving.Name == q.Name {
			kept = moving.Held
		}
	}
	settings := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	uncounted := q.Published == nil && q.Delivered == nil && !isZero(q.Consumers) // the broker does not count what consumers take
	if uncounted || settings["message-ttl"] != nil || settings["max-length-bytes"] != nil {
		return 0
	}
	if limit, limited := settings["max-length"].(int64); limited {
		return min(kept, limit)
	}
	return kept
}

// deadLettered is the most that a queue can have dead-lettered: all that its dead-letter queues hold or have delivered.
func (p *pass) deadLettered(q *broker.Queue) (most int64) {
	settings := deadLettering(q)
	exchange, given := settings["x-dead-letter-exchange"].(string)
	if !given {
		return 0
	}
	to := outlet{exchange: exchange}
	if key, fixed := settings["x-dead-letter-routing-key"].(string); fixed {
		to.key = &key
	}
	for _, name := range reaches(topology.NewRouter(*p.in.Source), to) {
		if dead := p.source[name]; dead != nil && name != q.Name {
			most += count(dead.Messages) + count(dead.Delivered)
		}
	}
	return most
}

// count reads a counter that the broker omits until its first event.
func count(n *int64) int64 {
	if n == nil {
		return 0
	}
	return *n
}
