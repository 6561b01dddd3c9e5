package split

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Departure is a class that leaves one vhost of a cluster. No broker reports which name a client has dialled, so a cutover closes every
// connection that it has no reason to spare: those that use the class's Service arrive, and the others return.
type Departure struct {
	// Uses are the connections to the previous home, and Arrived those to the next.
	Uses, Arrived []*Use
	// Moves reports whether a queue belongs to the class, and Stays whether it is still consumed on the previous home afterwards.
	Moves, Stays func(queue string) bool
	// Polled: a queue of the class has been polled. Shared: the vhost also has queues of another class, or of none.
	Polled, Shared bool
	// KeepsPublishers: the class lets connections stay that only publish.
	KeepsPublishers bool
	// Partial: all its queues come from other classes, whose applications keep their Service and their connections.
	Partial bool
}

// Consumes reports whether a connection consumes from the class.
func (d Departure) Consumes(u *Use) bool {
	return slices.ContainsFunc(slices.Concat(u.Consumes, u.Temporary), func(q *broker.Queue) bool { return d.Moves(q.Name) })
}

// owns reports whether a connection consumes from the class, or may poll it.
func (d Departure) owns(u *Use) bool {
	return d.Consumes(u) || (u.Polls > 0 && d.Polled && (!u.Detailed || slices.ContainsFunc(u.Polled, d.Moves)))
}

// MovingClients are the connections that a cutover does not spare, in the order in which it closes them.
func (d Departure) MovingClients() []*Use {
	moving, serves := map[string]bool{}, false
	for _, u := range slices.Concat(d.Uses, d.Arrived) {
		if d.owns(u) {
			moving[u.Host], serves = true, serves || u.Serves()
		}
	}
	out := slices.DeleteFunc(slices.Clone(d.Uses), func(u *Use) bool {
		onlyPublishes := u.ConsumesNothing() && u.Polls == 0 && !u.CallsDirectly() && (!serves || !u.MayCallDirectly())
		switch {
		case d.Partial:
			return d.spares(u, serves)
		case d.Consumes(u):
			return false
		case u.Wire.Family() == broker.ProtocolStream, slices.ContainsFunc(u.Consumes, func(q *broker.Queue) bool { return d.Stays(q.Name) }):
			return true
		}
		return onlyPublishes && (d.KeepsPublishers || (d.Shared && u.Unconfirmed && !moving[u.Host]))
	})
	slices.SortStableFunc(out, func(a, b *Use) int { return cmp.Compare(a.turn(), b.turn()) })
	return out
}

// spares reports whether a partial departure leaves a connection alone. No Service changes, so it closes only the consumers of its
// queues, and callers if it has a server.
func (d Departure) spares(u *Use, serves bool) bool {
	stays := slices.ContainsFunc(u.Consumes, func(q *broker.Queue) bool { return !d.Moves(q.Name) && d.Stays(q.Name) })
	followsServer := serves && u.Calls()
	return stays || (!d.owns(u) && !followsServer)
}

// turn puts callers before their servers: a request waits for its server in the queue, but the reply to a caller that has not moved is
// lost. Publishers come last, since relays carry their messages.
func (u *Use) turn() int {
	private := func(q *broker.Queue) bool { return definitions.Nature(q) != definitions.AutoDelete }
	switch {
	case len(u.Consumes) == 0 && (u.MayCallDirectly() || slices.ContainsFunc(u.Replies, private)):
		return 0
	case !u.ConsumesNothing() || u.Polls > 0 || !u.Counted:
		return 1
	}
	return 2
}
