package links

import (
	"fmt"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// observation is what one reading shows of a link.
type observation struct {
	link.Sample
	vhost   *snapshot.VHost
	subject snapshot.Link
	// title names the link in a message.
	title string
	// intact: all its parts exist. creatable: both its ends are ready for it.
	intact, creatable bool
	// obstacle is why its destination accepts no messages.
	obstacle string
	// downAfter is how long it may take to be seen running, and stalledAfter how long its backlog may stay unacknowledged.
	downAfter, stalledAfter time.Duration
}

// observe begins the observation of a link.
func observe(v *snapshot.VHost, l snapshot.Link, kind string) observation {
	_, peer := l.Ends()
	return observation{
		Sample:       link.Sample{Patience: link.StuckAfter, Peer: v.Site(peer).Address},
		vhost:        v,
		subject:      l,
		title:        "the " + kind + " from " + v.Site(l.From).Name + " to " + v.Site(l.To).Name,
		creatable:    true,
		downAfter:    snapshot.LinkStartsWithin,
		stalledAfter: link.StalledAfter,
	}
}

// MaintainReplies keeps a shovel that forwards replies.
func (r *Result) MaintainReplies(v *snapshot.VHost, l snapshot.Link, out *effects.List) {
	r.Keep(v, l.Name)
	if !v.Runner(l).Readable() {
		return
	}

	o := observe(v, l, "link for replies")
	o.Shovel, o.intact = v.Runner(l).Shovels[l.Name]
	o.creatable = v.Site(l.From).Readable() && v.Site(l.To).Readable()
	r.mend(o, out)
}

// MaintainFederation maintains a federation link between readable sites. It runs if the statistics of its upstream cluster show it.
func (r *Result) MaintainFederation(v *snapshot.VHost, l snapshot.Link, runs bool, out *effects.List) {
	o := observe(v, l, "federation link of exchange "+v.Describe(l.Exchange))
	o.Shovel = link.Shovel{State: broker.ShovelStarting}
	o.Shovel.Remote, o.intact = v.Site(l.To).Upstreams[l.Name]
	if runs {
		o.Shovel.State = broker.ShovelRunning
	}
	o.downAfter = link.Patience(v.Site(l.From).Vhost, o.downAfter)
	r.mend(o, out)
}

// mend creates a link that is incomplete or needs a restart, if that is possible, and reports one that does not deliver.
func (r *Result) mend(o observation, out *effects.List) {
	now := r.snap.Now
	o.Blocked = o.obstacle != ""
	if !o.intact {
		out.NeedLink(o.subject.Ends())
	}
	health := r.previous.Health[o.subject.Name].Observe(o.Sample, now)

	create := o.possible() && !o.intact
	starting := !o.Shovel.Runs() && health.Down(now) < o.downAfter
	if o.possible() && o.intact && !starting {
		create = health.Restart(now) // this also counts the restart
	}
	if create {
		r.Create = append(r.Create, o.subject)
		health.Created(now)
	} else if o.intact {
		r.noteOutdated(o)
		r.reportDisclosure(o, out)
	}
	r.Memory.Health[o.subject.Name] = health

	o.report(health, now, out)
}

// refusal is why the runner of a link must not get it now; "" if it may.
func (o observation) refusal() string {
	runner, peer := o.subject.Ends()
	return o.vhost.Site(runner).RefusesLinkTo(peer)
}

func (o observation) possible() bool { return o.creatable && o.refusal() == "" }

func (o observation) report(health link.Health, now time.Time, out *effects.List) {
	symptom := o.symptom(health, now)
	beingCompleted := !o.intact && o.possible()

	switch {
	case symptom != "" && !beingCompleted:
		report := out.Fail
		if o.subject.Queue == "" {
			report = out.Problem // no class waits for the links of subscribers and replies
		}
		report("%s %s: %s", o.title, symptom, o.cause(health, now))
	case !o.Shovel.Runs() && health.Reason != "":
		out.Wait("%s, which terminated: %s", o.title, health.Reason)
	case !o.Shovel.Runs():
		out.Wait("%s", o.title)
	}
}

// symptom is how a link fails; "" if it delivers, or may be about to.
func (o observation) symptom(health link.Health, now time.Time) string {
	hasStarted := o.Shovel.Runs() || health.Reason != ""
	switch {
	case health.Down(now) >= o.downAfter:
		return "is down"
	case hasStarted && health.Stalled(now) >= o.stalledAfter:
		return "has a backlog and delivers nothing"
	case health.Flapping(now):
		return "keeps restarting"
	}
	return ""
}

// cause is the most exact explanation of a symptom.
func (o observation) cause(health link.Health, now time.Time) string {
	if why := o.refusal(); why != "" && !o.Shovel.Runs() {
		return why
	}
	if o.obstacle != "" && o.Shovel.Runs() && !health.Flapping(now) {
		return o.obstacle
	}

	runner, peer := o.subject.Ends()
	advice := "check the log of " + o.vhost.Site(runner).Name

	// A shovel that cannot connect is still reported, so the network is not the cause.
	unreported := o.intact && o.Shovel.State == ""
	if unreported {
		return "no node reports its shovel; " + advice + ", and whether its nodes run " + broker.ShovelPlugin
	}

	mayBeUnreachable := health.Reason == "" || strings.Contains(health.Reason, "connect")
	if mayBeUnreachable && !o.Shovel.Runs() {
		advice += ", and that its nodes can connect to " + o.vhost.Site(peer).Name
	}

	if health.Reason == "" {
		return advice
	}
	return fmt.Sprintf("its shovel terminated with %q; %s", status.Cut(health.Reason, status.ExampleMost), advice)
}
