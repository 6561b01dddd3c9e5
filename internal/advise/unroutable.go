package advise

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/symptoms"
)

// maxCounterLag is how many seconds the two counters of an exchange can be apart: RabbitMQ collects them separately.
const maxCounterLag = 10

func (ch channel) unrouted() float64 {
	return increase(ch.before.Stats.Dropped, ch.Stats.Dropped) + increase(ch.before.Stats.Returned, ch.Stats.Returned)
}

// mayReply reports whether the messages that a vhost's default exchange routed to no queue can all be direct replies, which were
// delivered. A server sends those on the channel that it consumes from.
func (c *check) mayReply(vhost string, unrouted float64) bool {
	replies := 0.0
	for _, ch := range c.channels {
		if ch.VHost != vhost {
			continue
		}
		sent := ch.unrouted()
		if !c.Capabilities.RepliesCountAsUnroutable {
			sent = increase(ch.before.Stats.Published, ch.Stats.Published) - sent
		}
		replies += min(sent, increase(ch.before.Stats.Delivered, ch.Stats.Delivered))
	}
	return !c.Inputs[Channels].Read || 2*replies >= unrouted
}

// dropsDelayed reports whether an exchange of the delayed-message plugin routed no message, and is known to have no binding.
func (c *check) dropsDelayed(e Exchange, routed float64) bool {
	return e.Type == broker.DelayedType && routed == 0 && c.Inputs[Bindings].Read &&
		!slices.ContainsFunc(c.Bindings, func(b broker.Binding) bool { return b.VHost == e.VHost && b.Source == e.Name })
}

// shortfall is what the counters of the exchanges show about unroutable messages. The broker does not count those by exchange, so an
// exchange that also routes messages to several queues can hide them.
type shortfall struct {
	// subjects are the exchanges that routed fewer messages than they received.
	subjects []Subject
	// harmless is how many unroutable messages can be direct replies, delayed messages, or events without a subscriber.
	harmless float64
	// other is the number of the other messages that subjects did not route, and severity that of dropping them.
	other    float64
	severity Severity
	// undeliverable is how many of the other messages are delayed, and will be dropped when they are due. The broker returns every delayed
	// message that is mandatory, so a publisher cannot tell from a return that the message is lost.
	undeliverable float64
}

func (c *check) shortfall() shortfall {
	first := byKey(c.Before.Exchanges, func(e *Exchange) key { return key{e.VHost, e.Name} })
	s := shortfall{severity: Notice}
	for _, e := range c.After.Exchanges {
		before := valueOf(first[key{e.VHost, e.Name}])
		in, out := increase(before.Stats.In, e.Stats.In), increase(before.Stats.Out, e.Stats.Out)
		lag := maxCounterLag * rate(before.Stats.In, e.Stats.In, before.At, e.At)
		level, detail := Notice, "had no subscriber for some messages"
		switch {
		case symptoms.HasOptionalSubscribers(e.Name):
			s.harmless, detail = s.harmless+in, detail+", which is usual for this exchange"
		case c.dropsDelayed(e, out):
			s.undeliverable += in
			s.other, level, detail = s.other+in, Critical, "has no binding, so it drops each delayed message when it is due"
		case e.Type == broker.DelayedType:
			s.harmless, detail = s.harmless+max(in-out, 0), "delays messages, which the broker counts as unroutable"
		case e.Name == "" && in > out && c.mayReply(e.VHost, in-out):
			detail = "probably carried direct replies, which look like unroutable messages"
			if c.Capabilities.RepliesCountAsUnroutable {
				s.harmless += in - out
			}
		case in <= out || (out > 0 && e.Stats.In.Value-e.Stats.Out.Value <= lag):
			continue
		case e.Type == "direct":
			s.other, level, detail = s.other+in-out, Critical, "routed fewer messages than it received"
		default:
			s.other, level = s.other+in-out, Warning
		}
		if in > out {
			s.subjects = append(s.subjects, Subject{Kind: "exchange", VHost: e.VHost, Name: cmp.Or(e.Name, "amq.default"), Detail: detail,
				weight: float64(len(Severities) - level.rank())})
			s.severity = Severities[min(s.severity.rank(), level.rank())]
		}
	}
	return s
}

func unroutable(c *check) {
	before, after := c.Before.Totals.Stats, c.After.Totals.Stats
	dropped, returned := increase(before.Dropped, after.Dropped), increase(before.Returned, after.Returned)
	if dropped+returned == 0 {
		return
	}
	// The counters of the cluster and of the exchanges cover slightly different times, so they are compared with a factor of 2.
	s := c.shortfall()
	if (dropped == 0 || 2*returned >= s.other) && s.undeliverable == 0 {
		s.other, s.severity = 0, Notice
	}
	if exchanges := c.Inputs[Exchanges]; dropped > 2*(s.harmless+s.other) && exchanges.Read && exchanges.Gap == "" {
		s.severity = Critical
	}
	subjects, severity := s.subjects, s.severity
	for _, client := range c.perConnection(func(ch channel) float64 {
		if ch.isNew && c.Inputs[Channels].Gap != "" {
			return 0
		}
		return ch.unrouted()
	}, 1, func(float64) string { return "published some of them" }) {
		client.weight = -1 / client.weight // after the exchanges, the busiest first
		subjects = append(subjects, client)
	}
	c.report(Finding{
		Severity: severity, Title: "Published messages reach no queue", Subjects: c.orCluster(subjects),
		Evidence: fmt.Sprintf("During the sample the broker dropped about %s and returned %.0f to their publishers.",
			count(int(dropped), "unroutable message"), returned),
		Effect: "No message is dropped unnoticed: the broker confirms an unroutable message too.",
		Remedy: Remedy{Text: "Correct the routing key or add the missing binding. Publish with mandatory=true and handle basic.return, " +
			"or give the exchange an alternate-exchange. Events that need no subscriber need no change."},
	})
}
