package gate

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// EventsVerb is what a cluster needs so that only its administrator reads its events.
type EventsVerb int

// The verbs.
const (
	// EventsPrivate: it needs nothing.
	EventsPrivate EventsVerb = iota
	// EventsWait: no node reports the plugin yet.
	EventsWait
	// EventsMove: nodes have to change the vhost of their events.
	EventsMove
	// EventsPermit: the administrator needs access to the private vhost.
	EventsPermit
)

// EventsDecision has the Nodes of EventsMove.
type EventsDecision struct {
	Verb  EventsVerb
	Nodes []string
}

// NextEvents decides for a cluster whose events belong in broker.PrivateEventVHost. permissions are those of its administrator.
func NextEvents(nodes []broker.Node, outlets []broker.EventOutlet, permissions []broker.Permission) EventsDecision {
	// A node that is down reads the vhost from its configuration when it starts.
	var publishing []string
	for _, node := range nodes {
		if node.Running && slices.Contains(node.Applications, broker.EventPlugin) {
			publishing = append(publishing, node.Name)
		}
	}
	slices.Sort(publishing)

	private := len(outlets) == 1 && outlets[0].VHost == broker.PrivateEventVHost
	permitted := slices.ContainsFunc(permissions, func(p broker.Permission) bool { return p.VHost == broker.PrivateEventVHost })

	switch {
	case private && permitted:
		return EventsDecision{Verb: EventsPrivate}
	case private:
		return EventsDecision{Verb: EventsPermit}
	case len(publishing) == 0:
		return EventsDecision{Verb: EventsWait}
	}
	return EventsDecision{Verb: EventsMove, Nodes: publishing}
}
