package clustersplit

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// writeLinks removes and creates links once another write has ended. It returns one that ends with the last.
func (w *relayWrites) writeLinks(after *writes.Write) *writes.Write {
	unlinked := w.Join().After(after)
	removalsOf := map[split.Object]*writes.Write{}
	for _, l := range w.decision.Unlink {
		runner, _ := l.Ends()
		removal := w.add("the link is no longer needed", func(ctx context.Context) error { return w.members.unlink(ctx, l) })
		removal.To(runner).Within(w.writeFor).After(after)
		unlinked.After(removal)

		queue := split.Object{VHost: l.VHost, Name: l.Queue}
		removalsOf[queue] = w.Join(removalsOf[queue], removal)
	}

	// Restarts go first and one at a time where the start of one shovel must not meet the deletion of another.
	restarts, others := w.racingRestarts()
	lastRestart := map[string]*writes.Write{}

	linked := w.Join().After(unlinked)
	for i, l := range slices.Concat(restarts, others) {
		runner, _ := l.Ends()
		creation := w.add("a link is missing, down or outdated", func(ctx context.Context) error { return w.members.link(ctx, l) })
		creation.To(l.From, l.To).Within(w.writeFor).After(unlinked, lastRestart[runner])
		linked.After(creation)
		if i < len(restarts) {
			lastRestart[runner] = creation
		}

		// Two links in opposite directions would pass messages back and forth.
		creation.Needs(removalsOf[split.Object{VHost: l.VHost, Name: l.Queue}])
	}
	return linked
}

// racingRestarts separates the links whose creation deletes a shovel on a cluster with ShovelDeletionsRace.
func (w *relayWrites) racingRestarts() (restarts, others []relay.Link) {
	for _, l := range w.decision.Link {
		key, _ := l.Ends()
		runner := w.members.at(key)
		vhost := runner.seen.VHosts[l.VHost]

		if runner.can.ShovelDeletionsRace && vhost != nil && vhost.Shovels[l.Name].Declared {
			restarts = append(restarts, l)
		} else {
			others = append(others, l)
		}
	}
	return restarts, others
}

// between returns the clusters of a link by their keys.
func (m members) between(runner, peer string) reconciler.LinkEnds {
	reached := func(key string) reconciler.End {
		if at := slices.IndexFunc(m, func(one *member) bool { return one.seen.Key == key }); at >= 0 && m[at].seen.Unreadable == "" {
			return m[at].End
		}
		return reconciler.End{}
	}
	out := reconciler.LinkEnds{Runner: reached(runner), Peer: reached(peer)}
	if out.Runner.Client != nil {
		out.Can, out.Trust = m.at(runner).can, m.at(runner).trusts[peer]
		out.Discloses = m.at(runner).seen.Discloses
	}
	return out
}

// link creates a link with a user of its own, whose password is not stored.
func (m members) link(ctx context.Context, l relay.Link) error {
	ends := m.between(l.Ends())
	if !l.Federation {
		return ends.Create(ctx, l.Shovel())
	}
	return ends.Federate(ctx, broker.Upstream{VHost: l.VHost, Name: l.Name, Exchange: l.Exchange}, l.Helper)
}

// unlink removes the parts of a link from the clusters that respond.
func (m members) unlink(ctx context.Context, l relay.Link) (err error) {
	ends := m.between(l.Ends())
	if !l.Federation {
		return ends.Remove(ctx, l.Shovel())
	}
	if ends.Runner.Client != nil {
		err = broker.UnlessGone(ends.Runner.DeleteUpstream(ctx, l.VHost, l.Name))
	}
	if err == nil && ends.Peer.Client != nil {
		err = broker.UnlessGone(ends.Peer.DeleteUser(ctx, l.Name))
	}
	return err
}
