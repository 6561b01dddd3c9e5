package split

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Notes on RPC callers.
const (
	CallersUncertain Code = "CallersUncertain"
	NewCallersFail   Code = "NewCallersFail"
)

func init() {
	meanings[CallersUncertain] = meaning{"applications", Notes, "The counters of their vhost suggest direct reply-to, whose replies do " +
		"not cross clusters, and the broker does not report who uses it. These applications publish, and will be on another cluster " +
		"than a possible server. If one of them calls that server, put the queues of both into one class."}
	meanings[NewCallersFail] = meaning{callers, Notes, "While a class is Switching, which with a Service lasts for all of " +
		"migration.quiet, new connections reach the target and its servers are still on the previous cluster. An instance of these " +
		"callers that starts or reconnects in that time gets no replies. Pause their deployments and autoscaling during the cutover, " +
		"and set migration.quiet no longer than their DNS caches need."}
}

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
				u.replyExchange = private[q.Name]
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
		u.mayHideReplies = hasOtherCallers && u.undecided()
	}
}

// requests counts the publishes that may be requests. Some versions count the direct replies of a server as dropped.
func (u *Use) requests() int64 { return u.Published - u.Dropped }

// undecided reports whether it both receives and publishes, and is not known to get direct replies.
func (u *Use) undecided() bool {
	receives := !u.consumesNothing() || u.Polls > 0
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

// answeredByExchange reports whether it has published, and has received messages through an exchange of its own.
func (u *Use) answeredByExchange() bool {
	answered := u.replyQueue != nil && u.replyQueue.Published != nil && *u.replyQueue.Published > 0
	return answered && u.Publishes()
}

// lasting are the queues that tie it to a class.
func (u *Use) lasting() []*broker.Queue {
	return slices.DeleteFunc(slices.Clone(u.Consumes), func(q *broker.Queue) bool { return q == u.replyQueue })
}

// noteNewCallers names the callers whose server has yet to be cut over.
func (v *vhost) noteNewCallers(calls []Call) {
	if v.plan.Relays == nil {
		return
	}

	named := map[Identity]bool{}
	for _, call := range calls {
		caller := call.Caller.Identity()
		call.Servers = slices.DeleteFunc(slices.Clone(call.Servers), func(s Served) bool {
			return v.classOfQueue(s.Queue.Name) == nil || v.in.Begun[Object{v.has.Name, s.Queue.Name}]
		})
		if len(call.Servers) == 0 || named[caller] {
			continue
		}

		named[caller] = true
		v.find(NewCallersFail, fmt.Sprintf("%s, in the cutover of class %s", caller, v.classOfQueue(call.Likeliest().Queue.Name).Name))
	}
}

// noteUncertainCallers names the applications that may get direct replies from a server on another cluster.
func (v *vhost) noteUncertainCallers(uses []*Use) {
	served := servedOf(uses)
	named := map[Identity]bool{}
	for _, u := range uses {
		if !u.mayHideReplies || named[u.Identity()] {
			continue
		}

		homes := v.homesOf(namesOf(u.Consumes))
		at := slices.IndexFunc(served, func(s Served) bool { return s.By.Serves() && !slices.Contains(homes, v.homeOf(s.Queue.Name)) })
		if at >= 0 {
			named[u.Identity()] = true
			v.find(CallersUncertain, fmt.Sprintf("%s may call %s", u.Identity(), v.named(served[at].Queue.Name)))
		}
	}
}
