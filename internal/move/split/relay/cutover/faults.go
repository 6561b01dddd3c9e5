package cutover

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/symptoms"
)

// riseFactor is how many times its earlier rate a fault needs to count as risen.
const riseFactor = 2

// faults returns the redeliveries without progress, the unroutable messages and the failed logins that have risen.
func (c comparison) faults() []lack {
	all := slices.Concat(c.loops(), c.unroutable(), c.rejectedLogins())
	return slices.DeleteFunc(all, func(l lack) bool { return c.accepts(l.name) })
}

// hasRisen ignores a single interval: the cutover itself requeues messages, and interrupts subscribers and logins.
func hasRisen(after flow.Series, usualRate float64) bool {
	return after.Times() > 1 && after.Rate().Value > riseFactor*usualRate
}

func deliveries(q *snapshot.Queue, w flow.Window) symptoms.Deliveries {
	d := symptoms.Deliveries{
		HandedOut:    q.Series(flow.Delivered, w).Count(),
		Acknowledged: q.Series(flow.Acknowledged, w).Count(),
		Redelivered:  q.Series(flow.Redelivered, w).Count(),
	}
	if home := q.AtHome(); home != nil {
		d.Held = float64(snapshot.OrZero(home.Unacknowledged))
	}
	return d
}

func (c comparison) loops() (lacks []lack) {
	for _, v := range c.snap.VHosts {
		for _, name := range c.baseline.Sound[v.Name] {
			q := v.Queue(name)
			if q == nil || !hasRisen(q.Series(flow.Redelivered, c.window), 0) || !deliveries(q, c.window).Loop() {
				continue
			}

			consumer := "its consumer"
			if uses := consumersByQueue(q.Home)[name]; len(uses) > 0 {
				consumer = uses[0].Identity().String()
			}
			lacks = append(lacks, lack{
				name:    name,
				awaited: "the redeliveries of " + q.String() + " to end",
				problem: "the messages of " + q.String() + " are redelivered without progress: check the log of " + consumer,
			})
		}
	}
	return lacks
}

func (c comparison) unroutable() (lacks []lack) {
	// The class has accepted that subscribers miss messages.
	if c.snap.Allows(c.class.Name, v1alpha1.SeparateSubscribers) {
		return nil
	}

	for _, p := range c.baseline.Publishers {
		if v := c.snap.VHost(p.VHost); v != nil && c.dropsMore(v, p) {
			lacks = append(lacks, lack{
				name:    p.User,
				awaited: "the messages of " + v.Describe(p.Application) + " to be routed",
				problem: "more messages of " + v.Describe(p.Application) + " are unroutable than before: check the bindings of its exchanges",
			})
		}
	}
	return lacks
}

func (c comparison) dropsMore(v *snapshot.VHost, p record.Publisher) bool {
	dropped := v.Series(flow.Unroutable, p.User, c.window)
	usual := p.Unroutable * v.Series(flow.Published, p.User, c.window).Rate().Value
	return hasRisen(dropped, usual) && hasRisen(dropped, usual+c.harmlessDrops(v, p.User))
}

// harmlessDrops is the rate of a user's unroutable messages that can be replies, delayed messages, or events that need no subscriber.
// Lost replies are the subject of the condition CallersColocated.
func (c comparison) harmlessDrops(v *snapshot.VHost, user string) (rate float64) {
	mayReply := v.Series(flow.Consumed, user, c.window).Count() > 0

	for _, s := range v.Readable() {
		entered := func(exchange string) float64 { return s.Series(flow.Entered, exchange, c.window).Rate().Value }
		if mayReply {
			rate += max(0, entered("")-s.Series(flow.Routed, "", c.window).Rate().Value)
		}
		for name, e := range s.ExchangesByName() {
			if symptoms.HasOptionalSubscribers(name) || e.Type == broker.DelayedType {
				rate += entered(name)
			}
		}
	}
	return rate
}

func (c comparison) rejectedLogins() []lack {
	// Clients reach the new home from when its Service changes, so this window begins before the class has drained.
	homes := c.class.ClustersAt(c.class.Home)
	after := c.failedLogins(homes, flow.Window{Last: comparedLength})
	if c.baseline.FailedLogins == nil || !hasRisen(after, *c.baseline.FailedLogins) {
		return nil
	}

	home := c.snap.Cluster(homes[0]).Name
	return []lack{{
		name:    v1alpha1.AcceptFailedLogins,
		awaited: "the failed logins on " + home + " to end",
		problem: "more logins fail on " + home + " than before the cutover: check its log for their users",
	}}
}
