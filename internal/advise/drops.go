package advise

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// drop is one cause for which RabbitMQ drops the messages of a queue that has no dead-letter exchange.
type drop struct {
	title   string
	counter func(broker.Losses) Number
	// estimate is how many messages the balance of a queue attributes to this cause. sure: no late statistics can explain them.
	estimate func(*check, *queue) (n float64, sure bool)
	// severity is that of a queue's drops. The queue is nil if none could be identified.
	severity func(*queue) Severity
	// ofFullQueues: only a full queue has this cause.
	ofFullQueues bool
	// remedy is empty if it is a dead-letter exchange.
	remedy string
}

var drops = []drop{
	{
		title: "Queues drop messages at their delivery limit", counter: func(l broker.Losses) Number { return l.AtDeliveryLimit },
		estimate: (*check).overDeliveryLimit, severity: func(*queue) Severity { return Critical },
	},
	{
		title: "Full queues drop their oldest messages", counter: func(l broker.Losses) Number { return l.AtLengthLimit },
		estimate: (*check).overLengthLimit, ofFullQueues: true,
		severity: func(q *queue) Severity {
			switch {
			case q == nil:
				return Warning
			case q.meantToDrop():
				return Notice
			}
			return Critical
		},
		remedy: "Start or add consumers, or speed up their handlers, until the queues are below their limits. " +
			"A queue that is meant to keep only its newest messages needs no consumer: add overflow: drop-head to its policy, " +
			"and this finding is a notice.",
	},
	{
		title: "Rejected messages are dropped", counter: func(l broker.Losses) Number { return l.Rejected },
		estimate: func(c *check, q *queue) (float64, bool) {
			if n, _ := c.overDeliveryLimit(q); n > 0 {
				return 0, false
			}
			return q.failed(), q.surelyFailed() && 2*q.missing() >= q.failed()
		},
		severity: func(q *queue) Severity {
			if q != nil && !q.permanent() {
				return Notice
			}
			return Warning
		},
	},
	{
		title: "Expired messages are dropped", counter: func(l broker.Losses) Number { return l.Expired },
		estimate: func(_ *check, q *queue) (float64, bool) {
			if q.undelivered() <= q.slack() || q.overflowed() > 0 {
				return 0, false
			}
			return q.undelivered(), q.has("message-ttl") && q.unread()
		},
		severity: func(*queue) Severity { return Notice }, // an application set the TTL, and ttlDrops warns of a queue's
		remedy: "Messages that are worthless when they are late need no change. " +
			"Otherwise add consumers, and give the queues a dead-letter exchange that leads to a queue.",
	},
}

// overDeliveryLimit counts failed deliveries only as far as the queue has repeated enough deliveries for them.
func (c *check) overDeliveryLimit(q *queue) (float64, bool) {
	limit := float64(c.deliveryLimit(q))
	if limit < 0 || q.requeued() < limit {
		return 0, false
	}
	n := min(q.failed(), q.requeued()/max(limit, 1))
	return n, limit > 0 && min(n, q.missing()) > q.slack()
}

func (*check) overLengthLimit(q *queue) (float64, bool) {
	switch {
	case !q.keepsNewest():
	case q.overflowed() > 0:
		return q.overflowed(), true
	case q.undelivered() > q.slack() && q.couldFill():
		return q.undelivered(), false
	}
	return 0, false
}

func droppedMessages(c *check) {
	var queues []*queue
	if c.Inputs[Rates].Read {
		c.balanced(c.discards, func(q *queue) { queues = append(queues, q) })
		c.reportLostDeadLetters()
	}
	for _, d := range drops {
		counted, complete := c.counted(d.counter)
		if !complete {
			c.skip(c.flagged("only the nodes count every dropped message", "set --prometheus for each node"))
		} else if counted == 0 {
			continue
		}
		found := d.attribute(c, queues, counted)
		for _, severity := range Severities {
			d.report(c, severity, found[severity], counted)
		}
	}
}

// attribute names the queues that dropped messages for this cause, or else the cluster if its nodes counted some.
func (d drop) attribute(c *check, queues []*queue, counted float64) map[Severity][]Subject {
	var sure, likely []*queue
	explained := 0.0
	for _, q := range queues {
		if n, proven := d.estimate(c, q); n > 0 && proven {
			sure, explained = append(sure, q), explained+n
		} else if n > 0 {
			likely = append(likely, q)
		}
	}
	if counted > 2*explained { // the counters of the nodes and of the queues cover slightly different times
		sure = append(sure, likely...)
	}
	found := map[Severity][]Subject{}
	for _, q := range sure {
		n, _ := d.estimate(c, q)
		found[d.severity(q)] = append(found[d.severity(q)], q.lost(n, "dropped"))
	}
	if len(found) == 0 && counted > 0 {
		return d.unattributed(c)
	}
	return found
}

// unattributed covers the queues that do not count what they receive, such as dead-letter queues.
func (d drop) unattributed(c *check) map[Severity][]Subject {
	found := map[Severity][]Subject{}
	for _, q := range c.queues {
		if share, detail := q.fill(q.Queue); d.ofFullQueues && share >= fullClassic && q.keepsNewest() && c.discards(q) {
			found[d.severity(q)] = append(found[d.severity(q)], q.subject(share, "is full, with %s, and may have dropped them", detail))
		}
	}
	if len(found) == 0 {
		found[d.severity(nil)] = []Subject{{Kind: "cluster", Name: c.Cluster, Detail: "the broker's statistics do not identify the queues"}}
	}
	return found
}

func (d drop) report(c *check, severity Severity, subjects []Subject, counted float64) {
	if len(subjects) == 0 {
		return
	}
	f := Finding{
		Severity: severity, Title: d.title, Subjects: subjects, Effect: "No confirmed message is dropped unnoticed.",
		Evidence: "During the sample, messages left their queue without an acknowledgement, and reached no dead-letter queue.",
		Remedy:   Remedy{Text: cmp.Or(d.remedy, giveDeadLetters)},
	}
	if counted > 0 {
		f.Evidence += fmt.Sprintf(" The nodes counted %.0f with this cause, in all queues.", counted)
	}
	if d.remedy == "" && c.Inputs[Bindings].Read && c.Inputs[Policies].Read {
		named := map[key]bool{}
		for _, s := range subjects {
			named[key{s.VHost, s.Name}] = true
		}
		f.Remedy = c.withoutDeadLetters(func(q *queue) bool { return named[key{q.VHost, q.Name}] })
	}
	c.report(f)
}

// reportLostDeadLetters continues the balance in the dead-letter queues. The nodes count a dead letter as delivered even if its routing
// key matches no binding.
func (c *check) reportLostDeadLetters() {
	rejected, _ := c.counted(func(l broker.Losses) Number { return l.AllRejected })
	var subjects []Subject
	for _, q := range c.queues {
		r, _ := q.deadLetterRoute()
		held, _ := q.held()
		was := q.before.Stats
		// Rejections before the first reading are old enough for the statistics of every queue.
		earlier := was.Delivered.Value + was.Got.Value - was.Acknowledged.Value - was.Redelivered.Value - held
		if c.discards(q) || earlier <= 0 || q.failed() == 0 || 2*q.missing() < q.failed() ||
			(!q.surelyFailed() && 2*rejected < q.failed()) {
			continue
		}
		dead := c.followDeadLetters()
		receivers := dead.first(dead.possible[r])
		used := func(name string) bool { return !c.queueByName[key{r.vhost, name}].unused() }
		allKnown := len(receivers) < maxDownstream
		if len(receivers) > 0 && allKnown && !slices.ContainsFunc(receivers, used) {
			subjects = append(subjects, q.lost(q.failed(), fmt.Sprintf("dead-lettered to exchange %q, and lost", r.exchange)))
		}
	}
	c.report(Finding{
		Severity: Critical, Title: "Dead letters match no binding", Subjects: subjects,
		Evidence: "Consumers rejected messages of " + count(len(subjects), "queue") + ", and every queue of the dead-letter exchange " +
			"stayed empty. A dead letter keeps its routing key, unless its queue sets dead-letter-routing-key.",
		Effect: "Dead-lettered messages are kept, and can be inspected and replayed.",
		Remedy: Remedy{Text: "Bind the dead-letter queue with each routing key that the publishers use, " +
			"or set dead-letter-routing-key to the key of an existing binding."},
	})
}

// unused reports whether a queue is known to be empty in both readings, and has neither delivered a message nor a TTL.
func (q *queue) unused() bool {
	return q != nil && q.before.Messages == broker.Known(0) && q.Messages == broker.Known(0) && !q.wasConsumed() && q.unread() &&
		q.Stats.Got.Value+q.Stats.GotAutoAck.Value == 0 && !q.has("message-ttl", deadLetterExchange)
}
