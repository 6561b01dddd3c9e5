package split

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// enoughReplies tell a caller from a client that has declared some queues.
const enoughReplies = 5

// FindReplyPaths marks the callers that their connection alone does not show. unqueued is that of the Source for this vhost.
func FindReplyPaths(v *topology.Vhost, uses []*Use, unqueued int64) {
	if len(uses) == 0 {
		return
	}

	findReplyExchanges(v, uses)
	findDirectReplies(uses, unqueued)
}

func findReplyExchanges(v *topology.Vhost, uses []*Use) {
	private := privateExchanges(v)
	isPrivate := map[string]bool{}
	for _, exchange := range private {
		isPrivate[exchange] = true
	}

	for _, u := range uses {
		u.repliesByExchange = slices.ContainsFunc(u.Exchanges, func(name string) bool { return isPrivate[name] })
		for _, q := range slices.Concat(u.Temporary, u.Consumes) {
			temporary := definitions.Nature(q) != "" || Expiry(q.Arguments) > 0
			if temporary && private[q.Name] != "" {
				u.replyQueue = q
				u.ReplyExchange = private[q.Name]
			}
		}
	}
}

// findDirectReplies decides for the connections whose deliveries hide the bytes of their replies. It takes two signs: the connection
// gets something for many of its publishes, and about as many messages to the default exchange have reached no queue.
func findDirectReplies(uses []*Use, unqueued int64) {
	unattributed := unqueued
	for _, u := range uses {
		replies := u.UnexplainedWrites
		matchesRequests := replies >= max(enoughReplies, u.requests()/4) && replies <= 2*u.requests()
		if u.undecided() && matchesRequests && unqueued >= replies/2 {
			u.DirectReplies = new(true)
		}
		if u.CallsDirectly() {
			unattributed -= u.requests()
		}
	}

	// The counters are not read at the same moment, so a small remainder means nothing.
	hasOtherCallers := unattributed >= max(enoughReplies, unqueued/10)
	for _, u := range uses {
		u.MayHideReplies = hasOtherCallers && u.undecided()
	}
}

// requests counts the publishes that may be requests. Some versions count the direct replies of a server as dropped.
func (u *Use) requests() int64 { return u.Published - u.Dropped }

// undecided reports whether it both receives and publishes, and is not known to get direct replies.
func (u *Use) undecided() bool {
	receives := !u.ConsumesNothing() || u.Polls > 0
	return u.DirectReplies == nil && receives && u.requests() >= enoughReplies
}

// privateExchanges returns, by queue, the exchanges that belong to one instance of an application. Such an exchange is temporary, has
// the name of its only queue or a generated one, and subscribes to no other exchange.
func privateExchanges(v *topology.Vhost) map[string]string {
	queueOf := map[string]string{}
	shared := map[string]bool{}
	for _, b := range v.Bindings {
		switch other := queueOf[b.Source]; {
		case b.ToExchange:
			shared[b.Source] = true
			shared[b.Destination] = true
		case other != "" && other != b.Destination:
			shared[b.Source] = true
		default:
			queueOf[b.Source] = b.Destination
		}
	}

	private := map[string]string{}
	for _, e := range v.Exchanges {
		queue := queueOf[e.Name]
		temporary := e.AutoDelete || !e.Durable
		ofInstance := e.Name == queue || Generated(e.Name)
		if temporary && ofInstance && !shared[e.Name] {
			private[queue] = e.Name
		}
	}
	return private
}

// AnsweredByExchange reports whether it has published, and has received messages through an exchange of its own.
func (u *Use) AnsweredByExchange() bool {
	answered := u.replyQueue != nil && u.replyQueue.Published != nil && *u.replyQueue.Published > 0
	return answered && u.Publishes()
}

// lasting are the queues that tie it to a class.
func (u *Use) lasting() []*broker.Queue {
	return slices.DeleteFunc(slices.Clone(u.Consumes), func(q *broker.Queue) bool { return q == u.replyQueue })
}
