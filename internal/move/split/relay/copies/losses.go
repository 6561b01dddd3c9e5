package copies

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// mayBeLost reports whether an object that a site no longer lists can have gone with a node, an expired queue, or a return to older data.
func (g *graph) mayBeLost(o object, s *snapshot.Site) bool {
	if s.MayHaveLost(record.Replicated) || g.mayHaveLapsed(o.queue, s) || g.mayHaveExpired(o.queue, s) {
		return true
	}
	onAllNodes := o.queue == "" && !o.unlisted
	if onAllNodes || !s.Readable() {
		return false
	}

	// Some versions hide the bindings of a queue until it is back.
	mayBeDown := snapshot.Down(s.Queue(o.queue)) || (o.unlisted && s.Losses.NodeDown)
	if mayBeDown && s.Capabilities.HidesBindings {
		return false
	}

	var host record.Host
	if entry := g.recorded[record.QueueID(o.queue)]; entry != nil {
		host = entry.Copies[s.Key].Host
	}
	return s.MayHaveLost(host)
}

// mayHaveExpired reports whether a user's policy may have deleted an idle relay, before Warren gave that a policy of its own.
func (g *graph) mayHaveExpired(queue string, s *snapshot.Site) bool {
	q := g.vhost.Queue(queue)
	if q == nil || !q.MayLackPolicies() || s == q.Home || !s.Readable() || q.AnyCopy() == nil {
		return false
	}

	expires := func(kind snapshot.PolicyKind) bool {
		return s.BasePolicy(kind, q.AnyCopy()).Definition["expires"] != nil
	}
	return expires(snapshot.Ordinary) || expires(snapshot.Operator)
}

func (g *graph) mayHaveLapsed(queue string, s *snapshot.Site) bool {
	return g.leases.MayHaveLapsed(g.vhost.Queue(queue), s)
}

// reportLapses names the copies whose bindings are restored because they may have expired.
func (g *graph) reportLapses(out *effects.List) {
	for _, s := range g.vhost.Sites {
		for _, queue := range g.lost[s] {
			if g.mayHaveLapsed(queue, s) {
				out.Notice("queue %s may have expired on %s and missed messages, so its bindings there are restored. If a binding was "+
					"removed on purpose, remove it on all clusters at once", g.vhost.Queue(queue), s.Name)
			}
		}
	}
}

// recordHosts notes the node of each listed copy of a queue.
func recordHosts(q *snapshot.Queue, entry *record.Entry) {
	for _, s := range q.VHost.Observed() {
		if c, recorded := entry.Copies[s.Key]; recorded && q.On(s) != nil {
			c.Host = s.HostOf(q.On(s))
			entry.Copies[s.Key] = c
		}
	}
}

// noteLoss remembers the queue of an object that a site had at its last reading, and that no application has removed.
func (g *graph) noteLoss(o object, s *snapshot.Site, previous *record.Entry) {
	had := previous.FitsOn(s.Key) && !previous.Copies[s.Key].Written
	if had && o.queue != "" && !previous.Transient {
		g.lost[s] = append(g.lost[s], o.queue)
	}
}

// Lost names the durable queues that a site has lost since its last reading, or of which it has lost a binding. They are sorted.
func (r *Result) Lost(s *snapshot.Site) []string {
	names := slices.Sorted(slices.Values(r.graphs[s.Parent].lost[s]))
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return r.leases.Expires(s.Parent.Queue(name)) })
}

// RoutesForCertain is Routes for a site that has been without its copies. Only another cluster can show what it lacks.
func (r *Result) RoutesForCertain(s *snapshot.Site) bool {
	return len(s.Parent.Observed()) > 1 && r.Routes(s)
}

// Routes reports whether the reading of a site has all queues and bindings that it is to have.
func (r *Result) Routes(s *snapshot.Site) bool {
	needed := func(q *snapshot.Queue) bool { return r.entry(q).Wanted() && !r.leases.Dormant(q) }
	lacksQueue := slices.ContainsFunc(s.Parent.Queues, func(q *snapshot.Queue) bool { return q.On(s) == nil && needed(q) })

	return !lacksQueue && !slices.ContainsFunc(r.graphs[s.Parent].bindings, func(b *binding) bool {
		if !b.Wanted() || s.HasBinding(b.id) {
			return false
		}
		superseded, _ := r.graphs[s.Parent].supersededOn(s, b)
		return !superseded && (b.ToExchange || needed(s.Parent.Queue(b.Destination)))
	})
}
