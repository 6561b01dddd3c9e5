package retirement

import (
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// unpolled has the verb that does the same without a poll.
var unpolled = map[broker.ActionVerb]broker.ActionVerb{
	broker.DeleteQueue:   broker.DropQueue,
	broker.DisplaceQueue: broker.OverwriteQueue,
}

// AdaptDeletions follows all writes of a decision. A quorum queue is normally polled for a message before its deletion, because its
// statistics are late. A closed vhost refuses that poll, but once its statistics are newer than the closure, they are proof enough.
func (r *Result) AdaptDeletions(snap *snapshot.Snapshot, out *effects.List) {
	actions := out.Actions[snapshot.Source]
	for i, action := range actions {
		withoutPoll, polls := unpolled[action.Verb]
		if !polls || action.Queue.Type == broker.Classic {
			continue
		}

		vhost := action.Queue.VHost
		if r.Closures[vhost].Confirmed.IsZero() {
			continue
		}

		s := snap.VHost(vhost).Site(snapshot.Source)
		withoutClients := s.Retired && s.Admission.Refuses(vhost) && !r.KeepsRelays(s)
		if withoutClients && snapshot.Vacant(&action.Queue) {
			actions[i].Verb = withoutPoll
		}
	}
}
