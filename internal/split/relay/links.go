package relay

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
)

// Link moves the messages of a relay to the queue's home, or into or out of an outbox. Without a queue it serves subscribers or replies.
type Link struct {
	// Name of its shovel, and of its user on the peer.
	Name, VHost, Queue string
	// From and To are cluster keys.
	From, To string
	// Out is the queue that the shovel empties and Into the one that it fills, where those are not Queue.
	Out, Into string
	// Federation: it is an upstream, which brings the messages of Exchange to Helper. A link for replies publishes to Exchange.
	Federation       bool
	Exchange, Helper string
	// Mirrored: a mirror may become the leader of the relay.
	Mirrored bool
	// SingleActive: the relay has a single active consumer, which has to be the link.
	SingleActive bool
	// Most is the number of messages after which it ends; 0 for no limit.
	Most int64
}

// reading returns the link with what its consumer needs for a queue of a site.
func (l Link) reading(q *broker.Queue, s *site) Link {
	if q != nil {
		l.Mirrored, l.SingleActive = s.mirrored(q), definitions.SingleActive(q)
	}
	return l
}

// mirrored reports whether a policy mirrors a queue of a site, or will once the queue exists.
func (s *site) mirrored(q *broker.Queue) bool {
	return q != nil && s.Capabilities.MirroredQueues && link.Mirrored(q, s.base(0, q).Definition, s.base(1, q).Definition)
}

// Ends returns the cluster that runs the link, and the one that it connects to. A shovel runs at home, except on the source, which
// needs neither plugins nor a path to the targets.
func (l Link) Ends() (runner, peer string) {
	if l.To == Source && !l.Federation {
		return l.From, l.To
	}
	return l.To, l.From
}

// Shovel returns the parts of a link that is not a federation upstream.
func (l Link) Shovel() link.Link {
	out := link.Link{VHost: l.VHost, Name: l.Name, Queue: cmp.Or(l.Out, l.Queue), Into: cmp.Or(l.Into, l.Queue), Exchange: l.Exchange,
		Relay: l.Queue != "", First: l.SingleActive, Mirrored: l.Mirrored, Most: l.Most}
	if runner, _ := l.Ends(); l.From == l.To {
		out.Direction = link.Local
	} else if runner == l.From {
		out.Direction = link.Push
	}
	return out
}

// Inlet returns the exchange that the link publishes to, and its binding.
func (l Link) Inlet() (broker.Exchange, broker.Binding) { return l.Shovel().Inlet() }

// LinkState is what is known of a link. A nil value is unknown.
type LinkState struct {
	VHost, Queue string
	// From and To are cluster names.
	From, To string
	Running  *bool
	Backlog  *int64
	Rate     *float64
	// Unused is how long the relay has been seen empty and unused.
	Unused time.Duration
	// Doubtful: it may have stalled, or keep restarting.
	Doubtful bool
}

func digest(bytes int, parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:bytes])
}

// Owner begins the names of all that a split creates for its relays. It does not depend on the UID, so a restored split finds them.
func Owner(s *v1alpha1.ClusterSplit) string { return "warren-" + digest(6, s.Namespace, s.Name) + "-" }

// EventQueue names the queue from which a split takes the events of a cluster.
func EventQueue(s *v1alpha1.ClusterSplit, cluster string) string {
	return Owner(s) + digest(8, cluster) + "-relay-events"
}

// linkPrefix begins the names of the links of a queue or a helper.
func (v *vhost) linkPrefix(queue string) string {
	return v.owner + digest(8, v.name, queue) + "-relay-"
}

func (v *vhost) linkName(queue, from, to string) string {
	return v.linkPrefix(queue) + digest(3, from) + "-" + digest(3, to)
}

// LeavesCluster reports whether a name is that of a link between two clusters of a split, or of its user.
func LeavesCluster(s *v1alpha1.ClusterSplit, name string) bool {
	parts := strings.Split(name, "-")
	return strings.HasPrefix(name, Owner(s)) && len(parts) == 6 && parts[4] != parts[5]
}

// parse finds the clusters of a link by its name. A link of another split, or to a cluster that is not in the plan, is not found.
func (v *vhost) parse(name string) (l Link, found bool) {
	parts := strings.Split(name, "-")
	if len(parts) != 6 || !strings.HasPrefix(name, v.owner) {
		return l, false
	}
	end := func(hash string) int {
		return slices.IndexFunc(v.sites, func(s *site) bool { return digest(3, s.Key) == hash })
	}
	from, to := end(parts[4]), end(parts[5])
	if from < 0 || to < 0 {
		return l, false
	}
	return Link{Name: name, VHost: v.name, From: v.sites[from].Key, To: v.sites[to].Key}, true
}

// findLinks adds the links of which a cluster has the shovel, the inlet or the upstream.
func (v *vhost) findLinks(s *site) {
	add := func(name, out, into string, federation bool) {
		if l, found := v.parse(name); found {
			l.Out, l.Into, l.Federation = cmp.Or(out, v.links[name].Out), cmp.Or(into, v.links[name].Into), federation
			l.Queue = cmp.Or(v.queueOf(l.Out), v.queueOf(l.Into))
			v.links[name] = l
		}
	}
	for name, shovel := range s.Shovels {
		add(name, shovel.Queue, "", false)
	}
	for name := range s.exchanges {
		if shovel, inlet := strings.CutSuffix(name, link.InletSuffix); inlet {
			add(shovel, "", s.inlets[name], false)
		}
	}
	for name := range s.Upstreams {
		add(name, "", "", true)
	}
}

func (v *vhost) unlink(l Link) {
	v.out.Unlink = append(v.out.Unlink, l)
	v.wait("the removal of link %s from %s", cmp.Or(l.Queue, l.Name), v.at(l.From).Cluster.Name)
}

// link maintains the link of a relay, or removes the relay.
func (v *vhost) link(q *queue, s *site) {
	switch v.checkOutbox(q, s); {
	case s == q.home && q.is(parking, testingHome):
		v.park(q)
		return
	case !q.relayed(s):
		v.emptyOutbox(q, s)
		return
	}
	l := Link{Name: v.linkName(q.name, s.Key, q.home.Key), VHost: v.name, Queue: q.name, From: s.Key, To: q.home.Key}
	if v.leaving || s.retired {
		if v.retire(q, s, l) {
			return
		}
	} else if q.deleted() || v.droppable(q, s) {
		return
	}
	if !s.readable() {
		l.Out = v.links[l.Name].Out
	} else if v.usesOutbox(q, s) {
		l.Out = v.outboxName(q.name)
		if v.fillOutbox(q, s); v.paused(q) {
			return
		}
	} else if v.slowed(q, s, q.home) {
		v.warn("the links of mirrored queues from %s to %s take one message at a time: enable %s on %[1]s", s.Cluster.Name,
			q.home.Cluster.Name, strings.Join(split.ShovelPlugins, " and "))
	}
	v.out.Links = append(v.out.Links, v.connect(l, q, s))
}

// connect maintains the link of a relay that stays.
func (v *vhost) connect(l Link, q *queue, s *site) LinkState {
	state, intact := v.stateOf(l, q, s)
	if fit, tight := fitting(q.home.queues[q.name], s.queues[q.name]); tight {
		v.portion(l, q, fit)
		state.Doubtful = true
		return state
	}
	if v.suspended(q, s) { // the link is removed for now, and is not down
		state.Running = nil
		return state
	}
	if v.wanted[l.Name] = true; q.home.readable() && q.home.queues[q.name] == nil {
		return state
	}
	if q.class != nil && (state.Running == nil || !*state.Running) {
		q.class.unlinked[s.Key] = true
	}
	if state.Running != nil { // otherwise the cluster that runs it is reported
		state.Doubtful = v.maintain(l, q, intact)
	}
	return state
}

// stateOf a link, and whether it has both its shovel and its inlet.
func (v *vhost) stateOf(l Link, q *queue, s *site) (state LinkState, intact bool) {
	state = LinkState{VHost: v.name, Queue: q.name, From: s.Cluster.Name, To: q.home.Cluster.Name,
		Unused: v.traffic(q, s).idle.For(), Rate: v.traffic(q, s).rate}
	if there := s.queues[q.name]; there != nil && there.State == "running" {
		state.Backlog = there.Messages
	}
	key, _ := l.Ends()
	runner := v.at(key)
	if !runner.readable() {
		return state, false
	}
	inlet, _ := l.Inlet()
	shovel, declared := runner.Shovels[l.Name]
	intact = declared && shovel.Most == 0 && shovel.Queue == cmp.Or(l.Out, l.Queue) && (!q.home.readable() || q.home.inlets[inlet.Name] == q.name) &&
		(shovel.FailoverSafe || !s.mirrored(s.queues[shovel.Queue]))
	state.Running = new(intact && shovel.Runs())
	return state, intact
}

// retire removes a relay that is no longer wanted: first its link, and then the queue if it is still empty. It returns false while
// the relay is in use, or may be.
func (v *vhost) retire(q *queue, s *site, l Link) (done bool) {
	_, linked := v.links[l.Name]
	there := s.queues[q.name]
	switch {
	case !s.readable():
		if done = s.Gone || !linked; !done {
			v.remain(s)
		}
		return done
	case there == nil:
		return true
	}
	v.remain(s)
	unused := v.unused(q, s)
	if q.deleted() { // it is unbound, and has no home to forward to
		done = true
	} else if done = unused && v.idleClusters[s.Key]; !done {
		return false
	}
	if unused && !linked && count(there.Consumers) == 0 {
		v.act(s, broker.Action{Verb: broker.DeleteQueue, Queue: *there, Why: "the relay is empty and unused"})
		v.deleted(s, q.Entry)
	}
	return done
}
