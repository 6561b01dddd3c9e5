package split

import (
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Remains names what would be lost with a source: its clients, streams and messages, and the vhosts with queues that have not moved.
// The entries have no counts of messages, so that they change only when something comes or goes.
func Remains(clients broker.Clients, queues []broker.Queue, moved func(*broker.Queue) bool) []string {
	out := remainingClients(clients)

	var filled []string
	stay := map[string]int{}
	for i := range queues {
		q := &queues[i]
		switch holds := q.Messages != nil && *q.Messages > 0; {
		case Internal(q.Name) || ownership.IsRelay(q):
		case q.Type == broker.Stream:
			filled = append(filled, fmt.Sprintf("stream %s in vhost %s", q.Name, q.VHost))
		case holds:
			filled = append(filled, fmt.Sprintf("messages in queue %s of vhost %s", q.Name, q.VHost))
		case !moved(q) && definitions.Nature(q) == "" && ownership.OfQueue(q) != ownership.QueuePolicy:
			stay[q.VHost]++
		case lengthUnknown(q):
			filled = append(filled, fmt.Sprintf("queue %s of vhost %s, which does not report its length", q.Name, q.VHost))
		}
	}
	for _, vhost := range slices.Sorted(maps.Keys(stay)) {
		out = append(out, fmt.Sprintf("%s of vhost %s that did not move", Counted(stay[vhost], "queues"), vhost))
	}
	slices.Sort(filled)
	return append(out, filled...)
}

func remainingClients(clients broker.Clients) []string {
	var out []string
	if clients.ByVHost == nil {
		out = append(out, "its connections are unknown: "+clients.Unknown)
	}
	for _, vhost := range slices.Sorted(maps.Keys(clients.ByVHost)) {
		counts := map[string]int{}
		for _, c := range clients.ByVHost[vhost] {
			counts[fmt.Sprintf("of user %s to vhost %s (%s)", c.User, vhost, c.Wire.Family())]++
		}
		for _, whose := range slices.Sorted(maps.Keys(counts)) {
			out = append(out, Counted(counts[whose], "connections")+" "+whose)
		}
	}
	return out
}

// lengthUnknown reports whether a queue may hold messages although it shows none. One without a leader can report 0.
func lengthUnknown(q *broker.Queue) bool {
	return broker.UnavailableState(q.State) || (q.Messages == nil && q.Ready == nil)
}
