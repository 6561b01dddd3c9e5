package relay

import (
	"cmp"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/split"
)

const (
	// statisticsLag is how old the statistics of a broker may be.
	statisticsLag = 10 * time.Second
	// IdleAfter is how long a relay has to be unused to be reported as idle.
	IdleAfter = time.Hour
)

// place is a queue on a cluster.
type place struct{ cluster, vhost, queue string }

// traffic is what has passed through the copy of a queue.
type traffic struct {
	idle link.Idle
	// drained is when it last had no ready message.
	drained time.Time
	// delivered at measured is the base of the next rate.
	delivered int64
	measured  time.Time
	rate      *float64
	polls     polls
}

func count(n *int64) int64 { return *cmp.Or(n, new(int64)) }

// watch records the traffic of every copy that Warren may delete, and reports its consumers and pollers.
func (v *vhost) watch() {
	for _, q := range v.queues {
		v.watchHome(q)
		for _, s := range v.sites {
			has, at := s.queues[q.name], place{s.Key, v.name, q.name}
			if has == nil || has.Consumers == nil || (s == q.home && !q.outdated(s)) { // without consumers it has no statistics
				continue
			}
			others := s.applications(q.name)
			v.out.Memory.traffic[at] = v.in.Memory.traffic[at].after(has, len(others) > 0, v.in.Now)
			if q.relayed(s) && q.settled() {
				v.reportUsers(q, s, others)
			}
		}
		if has, at := q.home.queues[q.name], (place{q.home.Key, v.name, q.name}); has != nil && has.Polled != nil {
			v.out.Memory.homePolls[at] = v.in.Memory.homePolls[at].after(has, v.in.Now)
		}
		if q.reach == split.LocalCopies && len(q.home.applications(q.name)) > 0 {
			v.warn("delay queue %s has consumers, which get only messages of their own cluster", v.named(q.name))
		}
	}
}

// reportUsers reports the applications that take messages from a relay.
func (v *vhost) reportUsers(q *queue, s *site, consumers []broker.Consumer) {
	if len(consumers) > 0 {
		report := v.warn
		if q.home.readable() && len(q.home.applications(q.name)) == 0 { // nobody gets the others
			report = v.problem
		}
		report("user %s consumes from the relay of %s on %s, and gets only messages that are published there",
			consumers[0].User, v.named(q.name), s.Cluster.Name)
	}
	if v.isPolled(q, s) {
		v.problem("the relay of %s on %s is polled by %s, but its link takes the messages to %s: connect the application there",
			v.named(q.name), s.Cluster.Name, s.poller(q.name), q.home.Cluster.Name)
	}
}

func (t traffic) after(q *broker.Queue, consumed bool, now time.Time) traffic {
	t.polls = t.polls.after(q, now)
	delivered := count(q.Delivered)
	if t.idle = t.idle.Observe(q, now); consumed {
		t.idle = link.Idle{}
	}
	if q.State == "running" && q.Ready != nil && *q.Ready == 0 {
		t.drained = now
	}
	switch apart := now.Sub(t.measured); {
	case t.measured.IsZero() || delivered < t.delivered: // counters restart with their node
		t.delivered, t.measured, t.rate = delivered, now, nil
	case apart >= statisticsLag:
		t.rate = new(float64(delivered-t.delivered) / apart.Seconds())
		t.delivered, t.measured = delivered, now
	}
	return t
}

func (v *vhost) traffic(q *queue, s *site) traffic {
	return v.out.Memory.traffic[place{s.Key, v.name, q.name}]
}

// unused reports whether the copy of a queue has been idle for long enough to be removed.
func (v *vhost) unused(q *queue, s *site) bool {
	return v.traffic(q, s).idle.Lasted(link.Patience(s.Vhost, max(v.in.Split.Spec.Migration.Quiet.Duration, statisticsLag)))
}

// idle reports whether the relays and delay queues of a cluster are all unused. One that is in use can dead-letter to any other.
func (p *pass) idle(key string) bool {
	for _, v := range p.vhosts {
		s := v.at(key)
		if !s.readable() {
			return false
		}
		for _, q := range v.queues {
			if s != q.home && s.queues[q.name] != nil && (q.relayed(s) || q.reach == split.LocalCopies) && !v.unused(q, s) {
				return false
			}
		}
	}
	return true
}
