package relay

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/status"
)

// downAfter is how long a link may take to start, or to reconnect by itself.
const downAfter = 30 * time.Second

// sample is one observation of a link.
type sample struct {
	link.Sample
	// obstacle is why its home accepts no messages, and stalledAfter how long its backlog may stay unacknowledged.
	obstacle     string
	stalledAfter time.Duration
	// shownAfter is how long it may run before a broker reports that.
	shownAfter time.Duration
}

func (s sample) down(h link.Health, now time.Time) bool {
	return h.Down(now) >= max(downAfter, s.shownAfter)
}

func (v *vhost) sample(l Link, q *queue, intact bool) sample {
	out, from := sample{Sample: link.Sample{Patience: link.StuckAfter}, stalledAfter: link.StalledAfter}, v.at(l.From)
	if runner, _ := l.Ends(); intact {
		out.Shovel = v.at(runner).Shovels[l.Name]
	}
	if there := from.queues[cmp.Or(l.Out, q.name)]; there != nil {
		out.Queue = new(*there)
		out.Patience, out.stalledAfter = link.Patience(from.Vhost, out.Patience), link.Patience(from.Vhost, out.stalledAfter)
		if len(from.applications(there.Name)) > 0 { // what applications have not acknowledged is no backlog of the link
			out.Queue.Messages = there.Ready
		}
	}
	if home := q.home.queues[q.name]; home != nil {
		out.obstacle = link.Obstacle(q.home.Cluster.Name, q.home.Vhost, home)
	}
	out.Blocked = out.obstacle != ""
	return out
}

// maintain mends the link of a relay, and reports whether it is doubtful.
func (v *vhost) maintain(l Link, q *queue, intact bool) bool {
	from := v.at(l.From)
	there := from.queues[cmp.Or(l.Out, q.name)]
	v.mend(l.reading(there, from), "link of "+v.named(q.name), v.sample(l, q, intact), intact, v.protected(there, from) && q.home.readable())
	return v.out.Memory.health[l.Name].Doubtful(v.in.Now)
}

// repair maintains a federation link that the statistics of its upstream cluster do not show.
func (v *vhost) repair(l Link, what string, intact bool) {
	s := unmeasured(Shovel{State: broker.ShovelStarting})
	s.shownAfter = link.Patience(v.at(l.From).Vhost, 0)
	v.mend(l, what, s, intact, true)
}

// unmeasured is the sample of a link of which only the state is known.
func unmeasured(shovel Shovel) sample {
	return sample{Sample: link.Sample{Shovel: shovel, Patience: link.StuckAfter}, stalledAfter: link.StalledAfter}
}

// mend creates a link that is incomplete or needs a restart, if that is possible, and reports one that does not deliver.
func (v *vhost) mend(l Link, what string, s sample, intact, possible bool) {
	runner, peer := l.Ends()
	health := v.in.Memory.health[l.Name].Observe(s.Sample, v.in.Now)
	starting := !s.Shovel.Runs() && !s.down(health, v.in.Now)
	possible = possible && v.at(runner).Untrusted[peer] == ""
	if possible && (!intact || (!starting && health.Restart(v.in.Now))) {
		v.out.Link = append(v.out.Link, l)
		health.Created(v.in.Now)
	}
	v.out.Memory.health[l.Name] = health
	report := v.fail
	if l.Queue == "" {
		report = v.problem
	}
	what = fmt.Sprintf("the %s from %s to %s", what, v.at(l.From).Cluster.Name, v.at(l.To).Cluster.Name)
	switch symptom := s.symptom(health, v.in.Now); {
	case symptom != "" && (intact || !possible):
		report("%s %s: %s", what, symptom, v.cause(l, s, health))
	case !s.Shovel.Runs() && health.Reason != "":
		v.wait("%s, which terminated: %s", what, health.Reason)
	case !s.Shovel.Runs():
		v.wait("%s", what)
	}
}

// symptom is how a link fails; "" if it delivers, or may be about to.
func (s sample) symptom(h link.Health, now time.Time) string {
	switch {
	case s.down(h, now):
		return "is down"
	case h.Stalled(now) >= s.stalledAfter && (s.Shovel.Runs() || h.Reason != ""):
		return "has a backlog and delivers nothing"
	case h.Flapping(now):
		return "keeps restarting"
	}
	return ""
}

// cause is the most exact explanation of a symptom.
func (v *vhost) cause(l Link, s sample, h link.Health) string {
	runner, peer := l.Ends()
	advice := "check the log of " + v.at(runner).Cluster.Name
	if !s.Shovel.Runs() && (h.Reason == "" || strings.Contains(h.Reason, "connect")) {
		advice += ", and that its nodes can connect to " + v.at(peer).Cluster.Name
	}
	switch {
	case v.at(runner).Untrusted[peer] != "":
		return v.at(runner).Untrusted[peer]
	case s.obstacle != "" && s.Shovel.Runs() && !h.Flapping(v.in.Now):
		return s.obstacle
	case h.Reason != "":
		return fmt.Sprintf("its shovel terminated with %q; %s", status.Cut(h.Reason, status.ExampleMost), advice)
	}
	return advice
}
