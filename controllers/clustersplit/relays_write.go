package clustersplit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
)

const (
	// writeFor is how long one reconcile writes to brokers. The next one continues from what they have then.
	writeFor = 20 * time.Second
	// linksAtOnce is how many links are written concurrently. Each takes up to six requests.
	linksAtOnce = 8
)

// writes executes a decision. An object that a broker rejects does not delay the others; a broker that fails gets no further write.
type writes struct {
	now   func() time.Time
	until time.Time

	mu      sync.Mutex
	failed  map[string]bool
	failure error
}

func (w *writes) do(write func() error, clusters ...string) bool {
	w.mu.Lock()
	skip := w.now().After(w.until) || slices.ContainsFunc(clusters, func(key string) bool { return w.failed[key] })
	w.mu.Unlock()
	if skip {
		return false
	}
	err := write()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failure = cmp.Or(w.failure, err)
	for _, key := range clusters {
		w.failed[key] = w.failed[key] || (err != nil && !broker.IsInvalid(err) && !broker.IsNotFound(err))
	}
	return err == nil
}

// send writes actions in their order. Only queues that follow each other are declared concurrently: each waits for the broker's disk.
// It returns those that the broker has executed.
func (w *writes) send(ctx context.Context, m *member, actions []broker.Action) (done []broker.Action) {
	for len(actions) > 0 {
		n := 1
		for actions[0].Verb == broker.DeclareQueue && n < len(actions) && actions[n].Verb == broker.DeclareQueue {
			n++
		}

		executed := make([]bool, n)
		workqueue.ParallelizeUntil(ctx, linksAtOnce, n, func(i int) {
			write := func() error { return broker.Send(writelog.WithReason(ctx, actions[i].Why), m.Client, actions[i]) }
			executed[i] = w.do(write, m.seen.Key)
		})

		for i, a := range actions[:n] {
			if executed[i] {
				done = append(done, a)
			}
		}
		actions = actions[n:]
	}
	return done
}

// applyRelays returns the first failure.
func (r *Reconciler) applyRelays(ctx context.Context, s *v1alpha1.ClusterSplit, all members, d relay.Decision) error {
	// The source closes before it loses relays. It opens after they are declared again, and before their links connect.
	source := all.at(relay.Source).Client
	retireErr := closeSource(ctx, source, d.Retirement)
	w := r.newWrites()
	w.sendTopology(ctx, all, d)
	reopenErr := reopenSource(ctx, source, d.Retirement)

	stillLinked := w.removeLinks(ctx, all, d.Unlink)
	w.createLinks(ctx, all, d.Link, stillLinked)
	closeErr := r.closeConnections(ctx, s, all, d.Close, w.failed)

	return cmp.Or(retireErr, reopenErr, w.failure, closeErr)
}

func (r *Reconciler) newWrites() *writes {
	return &writes{now: r.Now, until: r.Now().Add(writeFor), failed: map[string]bool{}}
}

// sendTopology also notes the outcomes in the record of the decision, whose entries the next decision reads.
func (w *writes) sendTopology(ctx context.Context, all members, d relay.Decision) {
	for _, m := range all {
		done := w.send(ctx, m, d.Actions[m.seen.Key])
		for _, a := range done {
			d.Record.NoteDone(m.seen.Key, a)
		}

		w.sendSubscriptions(ctx, m, d.Subscriptions[m.seen.Key])
	}
}

func (w *writes) sendSubscriptions(ctx context.Context, m *member, actions []broker.Action) {
	for _, a := range actions {
		w.do(func() error { return unlessRejected(broker.Send(writelog.WithReason(ctx, a.Why), m.Client, a)) }, m.seen.Key)
	}
}

// removeLinks returns the queues of which a link could not be removed.
func (w *writes) removeLinks(ctx context.Context, all members, links []relay.Link) (stillLinked map[split.Object]bool) {
	ctx = writelog.WithReason(ctx, "the link is no longer needed")
	removed := make([]bool, len(links))
	workqueue.ParallelizeUntil(ctx, linksAtOnce, len(links), func(i int) {
		runner, _ := links[i].Ends()
		removed[i] = w.do(func() error { return all.unlink(ctx, links[i]) }, runner)
	})

	stillLinked = map[split.Object]bool{}
	for i, l := range links {
		if !removed[i] {
			stillLinked[split.Object{VHost: l.VHost, Name: l.Queue}] = true
		}
	}
	return stillLinked
}

// createLinks skips the queues that still have an unwanted link: two in opposite directions would pass messages back and forth.
func (w *writes) createLinks(ctx context.Context, all members, links []relay.Link, stillLinked map[split.Object]bool) {
	ctx = writelog.WithReason(ctx, "a link is missing, down or outdated")
	workqueue.ParallelizeUntil(ctx, linksAtOnce, len(links), func(i int) {
		l := links[i]
		if !stillLinked[split.Object{VHost: l.VHost, Name: l.Queue}] {
			w.do(func() error { return all.link(ctx, l) }, l.From, l.To)
		}
	})
}

// unlessRejected ignores the answer to a write about a subscriber that has left since the reading.
func unlessRejected(err error) error {
	if broker.IsInvalid(err) {
		return nil
	}
	return broker.UnlessGone(err)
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

// revoke removes the links and users of a split from all its clusters if one of them no longer grants the split's namespace. They
// would keep taking messages without the operator. Messages stay in their relays.
func (r *Reconciler) revoke(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan) (revoked string, failures error) {
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil || !r.hasLinks(s) {
		return "", err
	}
	keys, retiring := plan.Members(), relay.Retiring(s, plan, r.Now())
	all, denied := make([]target.Target, len(keys)), make([]bool, len(keys))
	for i, key := range keys {
		end := execution.EndOf(s, key)
		if all[i] = target.From(s.Namespace, end, clusters); all[i].Reason != v1alpha1.ReasonClusterNotFound {
			continue
		}
		own := target.From(split.RefOfKey(all[i].Key).Namespace, end, clusters)
		if own.Cluster != nil && !retiring[key] { // the others do without one that retires
			revoked = all[i].Message
		}
		all[i], denied[i] = own, true
	}
	for i, at := range all {
		if at.Reason == "" && (revoked != "" || denied[i]) {
			failures = errors.Join(failures, r.removeAccess(writelog.WithReason(ctx, "the grant was revoked"), s, plan, at))
		}
	}
	return revoked, failures
}

// hasLinks reports whether a split has relays, or a running rehearsal.
func (r *Reconciler) hasLinks(s *v1alpha1.ClusterSplit) bool {
	return len(s.Status.Classes) > 0 || r.relays.Get(s.UID).rehearsing()
}

func (r *Reconciler) removeAccess(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, at target.Target) error {
	b, err := r.Reader.Open(ctx, s.Namespace, at, false)
	if err != nil {
		return err
	}
	ours := func(_, name string) bool { return relay.LeavesCluster(s, name) } // a relay still needs its outbox
	end := reconciler.End{Broker: b}
	if err := errors.Join(reconciler.RevokeLinks(ctx, end, ours), reconciler.SweepOne(ctx, end, relay.Scratch(s), plan.VHosts()...)); err != nil {
		return fmt.Errorf("the cleanup is not complete: %w", err)
	}
	if err := openAll(ctx, b.Client, relay.Owner(s)); err != nil {
		return err
	}
	return revokeRetries(ctx, b.Client, relay.Owner(s))
}
