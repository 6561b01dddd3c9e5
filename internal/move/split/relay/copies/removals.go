package copies

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// removedAfter is how long an object stays missing on one cluster before the others follow. The listings of a cluster are not of one
// instant, and applications delete objects in order to declare them again.
const removedAfter = 10 * time.Second

// judge decides which missing objects of a vhost the other clusters lose too, and which are restored.
type judge struct {
	*graph
	result   *Result
	previous Memory
}

func (j judge) decideRemovals(out *effects.List) {
	for _, q := range j.vhost.Queues {
		j.decideQueue(q, out)
	}
	j.restoreExchanges()
	for _, x := range j.exchanges {
		j.decideExchange(x)
	}
	for _, b := range j.bindings {
		j.decideBinding(b)
	}

	// An object that no cluster has in the wanted shape cannot be copied. Its entry goes with its last copy.
	for id, entry := range j.entries {
		if !entry.MayExist() {
			entry.Remove()
		}
		if len(entry.Copies) == 0 {
			delete(j.entries, id)
		}
	}
}

// noteMissing remembers since when an object is missing on each cluster.
func (j judge) noteMissing(id string) {
	for _, s := range j.vhost.Sites {
		if j.entries[id].Copies[s.Key].Missing {
			place := s.Place(id)
			j.result.Memory.missing[place] = cmp.Or(j.previous.missing[place], j.result.snap.Now)
		}
	}
}

// overdue reports whether an object has been missing on a cluster for long enough.
func (j judge) overdue(id string) bool {
	return j.vhost.AnySite(func(s *snapshot.Site) bool {
		since, missing := j.result.Memory.missing[s.Place(id)]
		mayBeRestarting := !s.Readable() && !s.Retired
		return missing && !mayBeRestarting && j.result.snap.ReadAfter(s, since) >= removedAfter
	})
}

// restore overrules the removal of a queue or an exchange, and of those of the bindings that went with it.
func restore(entry *record.Entry, bindings []*binding) {
	for _, b := range bindings {
		maps.DeleteFunc(b.Copies, func(cluster string, c record.Copy) bool { return c.Missing && entry.Copies[cluster].Missing })
	}
	entry.Keep()
}

func (j judge) decideQueue(q *snapshot.Queue, out *effects.List) {
	entry := j.queues[q]
	j.keepBindingsOfReplaced(q, out)
	if !entry.Missing() {
		return
	}
	if j.mayHaveExpired(q) {
		restore(entry, j.attached[entry])
		return
	}

	if entry.Copies[q.Home.Key].Missing && q.Reach != split.LocalCopies {
		j.decideDeletionAtHome(q, out)
	} else {
		j.decideDeletionElsewhere(q, out)
	}
}

// decideDeletionAtHome follows the deletion of a queue, unless it has consumers on another cluster.
func (j judge) decideDeletionAtHome(q *snapshot.Queue, out *effects.List) {
	entry := j.queues[q]
	for _, s := range j.vhost.Observed() {
		if q.On(s) != nil && s.Consumed(q.Name) {
			out.Notice("queue %s was deleted on one cluster, and is restored there because it is in use on %s", q, s.Name)
			restore(entry, j.attached[entry])
			return
		}
	}

	id := record.QueueID(q.Name)
	j.noteMissing(id)
	if j.overdue(id) {
		entry.Remove()
	}
}

// mayHaveExpired reports whether one copy of a queue can expire while another is used.
func (j judge) mayHaveExpired(q *snapshot.Queue) bool {
	if j.result.leases.Expires(q) {
		return true
	}

	model := j.result.model(q)
	ordinaryCopies := q.Reach == split.SharedCopies || q.Reach == split.LocalCopies
	if model == nil || !ordinaryCopies {
		return false
	}

	site := j.vhost.SitesWhere(func(s *snapshot.Site) bool { return q.On(s) == model })[0]
	return broker.WithArguments(model.Type, model.Arguments, site.WithDefinition(model).EffectiveDefinition)["expires"] != nil
}

// restoreExchanges restores the missing exchanges that would still exist on one broker.
func (g *graph) restoreExchanges() {
	subscribed := g.subscribedExchanges()

	// A restored exchange keeps the auto-delete exchanges that lead to it, so this repeats until nothing changes.
	for changed := true; changed; {
		changed = false
		for _, x := range g.exchanges {
			if !x.Missing() || !g.stays(x, subscribed[x.name]) {
				continue
			}

			bindings := slices.Clone(g.attached[x.Entry])
			if g.modelOf(x).AutoDelete {
				// The removal of its own bindings was the cause, so that stands.
				bindings = slices.DeleteFunc(bindings, func(b *binding) bool { return b.Source == x.name })
			}
			restore(x.Entry, bindings)
			changed = true
		}
	}
}

// subscribedExchanges are those that have a binding to a queue without relays, on any cluster.
func (g *graph) subscribedExchanges() map[string]bool {
	subscribed := map[string]bool{}
	for _, s := range g.vhost.Observed() {
		for id, b := range s.BindingsByID() {
			if g.entries[id] == nil && !split.Internal(b.Destination) {
				subscribed[b.Source] = true
			}
		}
	}
	return subscribed
}

// stays reports whether a missing exchange would still exist on one broker.
func (g *graph) stays(x *exchange, subscribed bool) bool {
	// A QueuePolicy deletes its dead-letter exchange only from the clusters that it selects.
	model := g.modelOf(x)
	if model.Arguments[policy.MadeFor] != nil {
		return true
	}

	// An auto-delete exchange goes with the last binding on its own cluster.
	return model.AutoDelete && (subscribed || slices.ContainsFunc(x.bindings, (*binding).Wanted))
}

func (j judge) decideExchange(x *exchange) {
	if !x.Missing() {
		return
	}

	id := record.ExchangeID(x.name)
	j.noteMissing(id)
	mayBeBoundElsewhere := j.modelOf(x).AutoDelete && !j.vhost.Complete()
	if j.overdue(id) && !mayBeBoundElsewhere {
		x.Remove()
	}
}

// decideBinding lets a binding share the fate of its ends.
func (j judge) decideBinding(b *binding) {
	j.noteMissing(b.id)

	endUndecided := slices.ContainsFunc(b.ends, (*record.Entry).Missing)
	endRemoved := slices.ContainsFunc(b.ends, (*record.Entry).Removed)
	if endRemoved || (j.overdue(b.id) && !endUndecided) {
		b.Remove()
	}
}
