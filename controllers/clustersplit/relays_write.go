package clustersplit

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// A reconcile writes topology and links for a limited time. The next one continues from what the brokers have then.
const shortestWriting, longestWriting = 20 * time.Second, 2 * time.Minute

// writingAfter returns that time. It grows with the time of the reading, or a large split would do little but read.
func writingAfter(reading time.Duration) time.Duration {
	return min(max(3*reading, shortestWriting), longestWriting)
}

// site is one vhost of a member.
type site struct{ cluster, vhost string }

// bySite has at most one write for each site.
type bySite map[site]*writes.Write

// relayWrites lists the writes of one decision. docs/design/relays.md has a table of what each depends on.
type relayWrites struct {
	writes.List
	split    *v1alpha1.ClusterSplit
	members  members
	decision *relay.Decision
	// writeFor is the result of writingAfter.
	writeFor time.Duration
	// actions are the writes of the decision's Actions.
	actions []actionWrite
}

type actionWrite struct {
	*writes.Write
	cluster string
	action  broker.Action
}

// add adds a write with the reason that the log gives for it.
func (w *relayWrites) add(reason string, send func(context.Context) error) *writes.Write {
	return w.Add(func(ctx context.Context) error { return send(writelog.WithReason(ctx, reason)) })
}

// run also notes the outcomes in the record of the decision, whose entries the next decision reads.
func (w *relayWrites) run(ctx context.Context, now func() time.Time) error {
	failure := w.Run(ctx, now)
	for _, a := range w.actions {
		if a.Succeeded() {
			w.decision.Record.NoteDone(a.cluster, a.action)
		}
	}
	return failure
}

// writeRelays executes a decision on relays and the one on users and policies that builds on it. It returns the first failure.
func (r *Reconciler) writeRelays(ctx context.Context, s *v1alpha1.ClusterSplit, approved *execution.Course, all members,
	followed followingDecision, reading time.Duration, out *Relayed,
) error {
	w := &relayWrites{split: s, members: all, decision: &out.Decision, writeFor: writingAfter(reading)}

	// Messages are dropped until a vhost is held, so that waits for nothing. The limit of a retiring one is kept only in the record.
	closed := w.beginHolds()
	recorded := r.storeRecord(w)
	maps.Copy(closed, w.closeSource(recorded))

	lossesRecorded := r.storeFollowing(w, followed)
	accounts := w.writeFollowed(followed, lossesRecorded)
	topology := w.writeTopology(prerequisites{recorded: recorded, lossesRecorded: lossesRecorded, closed: closed, accounts: accounts})

	// A link cannot connect to a closed vhost, and the reading does not show which users the new links have.
	opened := w.Join(slices.Concat(w.endHolds(topology.routes), w.reopenSource(topology.routes))...)
	usersChecked := r.deleteOrphanedUsers(w).After(recorded)
	linked := w.writeLinks(w.Join(topology.ended, opened, usersChecked))

	// Clients that reconnect should find their links, and a rehearsal must not delay either.
	disconnected := r.closeConnections(w).After(linked)
	rehearsed := w.Add(func(ctx context.Context) error { return r.rehearse(ctx, s, all, out) }).After(disconnected)

	// While a link is created, its user has no permission, like one whose vhost was deleted. And a lost vhost looks like a deleted one
	// until the decision on users and policies has told them apart.
	r.amendVHosts(w, approved, rehearsed).Needs(lossesRecorded)

	failure := w.run(ctx, r.Now)
	if !recorded.Succeeded() {
		out.Postpone(s)
	}

	// A link that is half created or half removed can leave a user, which no reading shows.
	if failure != nil {
		r.recheckUsers(s)
	}
	out.Unswept = out.Unswept || !usersChecked.Succeeded()
	return failure
}
