package clustersplit

import (
	"context"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// prerequisites are the writes that those of the topology depend on. One that the decision does not have is nil.
type prerequisites struct {
	// recorded stores the record of copies, and lossesRecorded that of users and policies.
	recorded, lossesRecorded *writes.Write
	// closed makes a vhost refuse clients.
	closed bySite
	// accounts ends with the users and policies of a cluster, by its key.
	accounts map[string]*writes.Write
}

// topologyWrites are those of policies, exchanges, queues and bindings.
type topologyWrites struct {
	// ended ends with the last of them.
	ended *writes.Write
	// routes are those without which a site would drop messages.
	routes map[site][]*writes.Write
}

func (w *relayWrites) writeTopology(needs prerequisites) topologyWrites {
	out := topologyWrites{ended: w.Join(), routes: map[site][]*writes.Write{}}
	for _, m := range w.members {
		last := w.writeActions(m, needs, out.routes)
		for _, a := range w.decision.Subscriptions[m.seen.Key] {
			send := func(ctx context.Context) error { return unlessRejected(broker.Send(ctx, m.Client, a)) }
			last = w.add(a.Why, send).To(m.seen.Key).Within(w.writeFor).After(last)
		}
		out.ended.After(last)
	}
	return out
}

// writeActions keeps the order of a member's actions, except that queues which follow each other are declared concurrently: each waits for
// the broker's disk. An object that the broker rejects does not delay the others. It returns a write that ends with the last.
func (w *relayWrites) writeActions(m *member, needs prerequisites, routes map[site][]*writes.Write) *writes.Write {
	key := m.seen.Key

	// The user's policies come before the queues that they apply to.
	previous := w.Join().After(needs.recorded, needs.accounts[key])
	var batch []*writes.Write

	actions := w.decision.Actions[key]
	for i, a := range actions {
		concurrent := i > 0 && a.Verb == broker.DeclareQueue && actions[i-1].Verb == broker.DeclareQueue
		if !concurrent {
			previous = w.Join(batch...).After(previous)
			batch = nil
		}

		at := site{key, a.VHost()}
		write := w.add(a.Why, func(ctx context.Context) error { return broker.Send(ctx, m.Client, a) })
		write.To(key).Within(w.writeFor).After(previous, needs.closed[at])

		switch {
		case relay.DeclaresMarker(w.split, key, a):
			// A missing marker is the only sign of a loss. Once it is back, what is missing counts as deleted, and users may log in.
			write.Needs(needs.recorded, needs.lossesRecorded, needs.closed[at])
		case a.RemovesRoute():
			// A restarted operator would take an unrecorded removal for an application's, and repeat it on the other clusters.
			write.Needs(needs.recorded, needs.closed[at])
		case a.AddsRoute(), a.Verb == broker.PutPolicy:
			routes[at] = append(routes[at], write)
		}

		batch = append(batch, write)
		w.actions = append(w.actions, actionWrite{Write: write, cluster: key, action: a})
	}
	return w.Join(batch...).After(previous)
}

// unlessRejected ignores the answer to a write about a subscriber that has left since the reading.
func unlessRejected(err error) error {
	if broker.IsInvalid(err) {
		return nil
	}
	return broker.UnlessGone(err)
}
