package split

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Identity is what the connections of one application have in common. Applications behind one address can have the same.
type Identity struct {
	User string `json:"user"`
	// Address and Name are empty if the broker did not report them, or the client gave no name.
	Address string `json:"address,omitempty"`
	Name    string `json:"name,omitempty"`
}

func (i Identity) String() string {
	out := "user " + cmp.Or(i.User, "unknown")
	if i.Address != "" {
		out += " at " + i.Address
	}
	if i.Name != "" {
		out = i.Name + " (" + out + ")"
	}
	return out
}

// Use is what one connection does in a vhost.
type Use struct {
	broker.ClientConnection
	// Consumes are its queues that outlast it, and Temporary the others. Replies are those of the latter that have no binding, and
	// so get messages only through the default exchange.
	Consumes, Temporary, Replies []*broker.Queue
	// helped: a connection of its application without consumers publishes, as a framework's pool does.
	helped bool
	// FindReplyPaths sets the rest. replyQueue gets messages through replyExchange, which only this instance has.
	replyQueue    *broker.Queue
	ReplyExchange string
	// repliesByExchange: it is known to have published to such an exchange.
	repliesByExchange bool
	// MayHideReplies: its vhost has direct replies, and its counters do not show whether it gets some.
	MayHideReplies bool
}

// Identity of its application.
func (u *Use) Identity() Identity { return Identity{u.User, u.Host, u.ClientName} }

// Describe names the connection and its application.
func (u *Use) Describe() string {
	return "connection " + u.Name + " of " + Identity{User: u.User, Name: u.ClientName}.String()
}

// CallsDirectly reports whether it is known to use direct reply-to.
func (u *Use) CallsDirectly() bool { return u.DirectReplies != nil && *u.DirectReplies }

// MayCallDirectly reports whether it only publishes, and its traffic does not rule out direct reply-to.
func (u *Use) MayCallDirectly() bool {
	return u.CallsDirectly() || (u.DirectReplies == nil && u.Published > 0 && u.Polls+u.Delivered == 0 && u.ConsumesNothing())
}

// ConsumesNothing reports whether the connection has no consumer.
func (u *Use) ConsumesNothing() bool { return len(u.Consumes)+len(u.Temporary) == 0 }

// Publishes reports whether it, or its application on its behalf, is known to have published.
func (u *Use) Publishes() bool { return u.Published > 0 || u.helped }

// Calls reports whether it has made requests whose replies cannot cross clusters.
func (u *Use) Calls() bool {
	return u.CallsDirectly() || u.AnsweredByExchange() || (len(u.Replies) > 0 && u.Publishes())
}

// Answered reports whether it is known to have received a reply.
func (u *Use) Answered() bool {
	return u.CallsDirectly() || u.AnsweredByExchange() ||
		slices.ContainsFunc(u.Replies, func(q *broker.Queue) bool { return *cmp.Or(q.Published, new(int64)) > 0 })
}

// Serves reports whether it behaves like an RPC server: it has consumed and published. Only details show that it sent no reply.
func (u *Use) Serves() bool {
	replies := u.Published > 0 && (!u.Detailed || u.repliesByExchange || slices.Contains(u.Exchanges, ""))
	return len(u.Consumes) > 0 && u.Delivered > 0 && (replies || u.helped)
}

// MayServe reports whether it consumes, and nothing rules out that it replies.
func (u *Use) MayServe() bool { return u.Serves() || (len(u.Consumes) > 0 && u.Delivered == 0) }

// Uses joins the connections of a vhost with its consumers, sorted by name. A connection that only the consumers name has no counters.
func Uses(v *topology.Vhost, connections []broker.ClientConnection, consumers func(queue string) []broker.Consumer) []*Use {
	all, bound := map[string]*Use{}, map[string]bool{}
	for _, c := range connections {
		all[c.Name] = &Use{ClientConnection: c}
	}
	for _, b := range v.Bindings {
		if b.Source != "" && !b.ToExchange {
			bound[b.Destination] = true
		}
	}
	for i := range v.Queues {
		q := &v.Queues[i]
		for _, c := range consumers(q.Name) {
			if c.Relay || c.Connection == "" || Internal(q.Name) || (broker.Connection{User: c.User}).Internal() {
				continue
			}
			if all[c.Connection] == nil {
				all[c.Connection] = &Use{ClientConnection: broker.ClientConnection{Name: c.Connection, User: c.User}}
			}
			all[c.Connection].add(q, bound[q.Name])
		}
	}
	out := slices.SortedFunc(maps.Values(all), func(a, b *Use) int { return cmp.Compare(a.Name, b.Name) })
	noteHelpers(out)
	return out
}

func (u *Use) add(q *broker.Queue, bound bool) {
	once := func(list []*broker.Queue) []*broker.Queue {
		if len(list) > 0 && list[len(list)-1] == q {
			return list
		}
		return append(list, q)
	}
	// oslo.messaging declares an ordinary queue that expires for its replies.
	if expiring := !bound && q.Arguments["x-expires"] != nil && strings.HasPrefix(q.Name, "reply"); definitions.Nature(q) == "" && !expiring {
		u.Consumes = once(u.Consumes)
	} else if u.Temporary = once(u.Temporary); !bound {
		u.Replies = once(u.Replies)
	}
}

func noteHelpers(all []*Use) {
	helpers := map[Identity]bool{}
	for _, u := range all {
		if u.Published > 0 && u.ConsumesNothing() && !u.CallsDirectly() {
			helpers[u.Identity()] = true
		}
	}
	for _, u := range all {
		u.helped = helpers[u.Identity()]
	}
}
