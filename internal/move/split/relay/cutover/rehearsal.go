package cutover

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/policies"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/subscribers"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Rehearsal is what a move needs until its links, and those of its rollback, have been tried.
type Rehearsal struct {
	// WaitsFor is "" once the rehearsal has passed.
	WaitsFor string
	// Begin is a rehearsal to begin now, and Failure why the last one holds the split back.
	Begin   *rehearsal.Script
	Failure string
}

// Scratch is the prefix of the objects with which a split rehearses.
func Scratch(s *v1alpha1.ClusterSplit) rehearsal.Prefix {
	return rehearsal.PrefixOf("ClusterSplit", s.Namespace, s.Name)
}

// PlanRehearsal returns the rehearsal of all links of the plan.
func PlanRehearsal(snap *snapshot.Snapshot, wanted *copies.Result, last *rehearsal.State, out *effects.List) Rehearsal {
	w := scriptWriter{snap: snap, wanted: wanted, out: out, script: &rehearsal.Script{Subject: "plan " + snap.Plan.Hash}}
	return w.rehearse(last, func(*snapshot.Queue) bool { return true })
}

func classRehearsal(snap *snapshot.Snapshot, wanted *copies.Result, last *rehearsal.State, c *snapshot.Class, out *effects.List) Rehearsal {
	subject := cutoverOf(c)
	if c.Move.Number > 0 { // an earlier rehearsal has tried other links
		subject += fmt.Sprintf(" (move %d)", c.Move.Number)
	}

	w := scriptWriter{snap: snap, wanted: wanted, out: out, script: &rehearsal.Script{Subject: subject}}
	return w.rehearse(last, func(q *snapshot.Queue) bool { return q.Class == c && q.Moves() })
}

// scriptWriter adds the trials to a script.
type scriptWriter struct {
	snap   *snapshot.Snapshot
	wanted *copies.Result
	script *rehearsal.Script
	out    *effects.List
}

// rehearse judges the last rehearsal, and scripts the next one for some queues if that is due.
func (w scriptWriter) rehearse(last *rehearsal.State, included func(*snapshot.Queue) bool) Rehearsal {
	verdict := last.Judge(w.script.Subject, w.snap.Now)
	if !verdict.Due || w.snap.Split.Spec.Paused || w.snap.Deleting() {
		return Rehearsal{WaitsFor: verdict.WaitsFor, Failure: verdict.Failure}
	}

	for _, v := range w.snap.VHosts {
		for _, s := range v.Members() {
			if !s.Readable() {
				return Rehearsal{WaitsFor: s.Name + " to respond, and to have vhost " + v.Name, Failure: verdict.Failure}
			}
		}
		w.addVHost(v, included)
	}

	for _, trial := range w.script.Trials {
		runner, peer := trial.Ends()
		if why := w.snap.Cluster(runner.Cluster).RefusesLinkTo(peer.Cluster); why != "" {
			return Rehearsal{WaitsFor: "a fix: " + why, Failure: verdict.Failure}
		}
	}
	return Rehearsal{WaitsFor: verdict.WaitsFor, Failure: verdict.Failure, Begin: w.script}
}

// addVHost adds the links that some queues have with either of their homes, and the federation links of their classes.
func (w scriptWriter) addVHost(v *snapshot.VHost, included func(*snapshot.Queue) bool) {
	var classes []*snapshot.Class
	for _, q := range v.Queues {
		if !included(q) || q.AnyCopy() == nil || q.Reach == split.LocalCopies {
			continue
		}
		if q.Class != nil && !slices.Contains(classes, q.Class) {
			classes = append(classes, q.Class)
		}

		for _, home := range possibleHomes(q) {
			for _, s := range v.Members() {
				if q.RelayedTo(s, home) {
					w.addRelay(q, s, home)
				}
			}
		}
	}

	for _, c := range classes {
		w.addFederation(v, c)
	}
}

func possibleHomes(q *snapshot.Queue) []*snapshot.Site {
	if !q.Moves() {
		return []*snapshot.Site{q.Home}
	}
	return []*snapshot.Site{q.Target(), q.VHost.Site(q.From)}
}

// addRelay adds the link of one relay to a home, and the intake of its outbox.
func (w scriptWriter) addRelay(q *snapshot.Queue, s, home *snapshot.Site) {
	relay := w.wanted.CopyOn(q, s)
	addLink := func(emptied *broker.Queue, into rehearsal.End) {
		l := snapshot.Link{Queue: q.Name}.Consuming(emptied, s)
		w.script.Add(w.trial(q.VHost, relayEnd(s, relay, emptied.Type), into, l))
	}

	emptied := relay
	if w.wanted.UsesOutbox(q, s, home) {
		emptied = w.wanted.OutboxOn(q, s, home)
		addLink(relay, plainEnd(s, emptied.Type))
	}

	// A stream cannot be polled for the message, so the type of its relay stands in.
	addLink(emptied, plainEnd(home, split.RelayOf(*w.wanted.CopyOn(q, home)).Type))
}

// addFederation adds the links to both homes of a class if either has subscribers, which may move with the class.
func (w scriptWriter) addFederation(v *snapshot.VHost, c *snapshot.Class) {
	sites := []*snapshot.Site{v.Site(c.Target)}
	for _, origin := range c.Move.Origins {
		sites = append(sites, v.Site(origin))
	}
	if !slices.ContainsFunc(sites, subscribers.AnyOn) {
		return
	}
	if w.snap.Allows(c.Name, v1alpha1.SeparateSubscribers) {
		sites = sites[:1] // only the target
	}

	for _, to := range sites {
		for _, from := range v.Members() {
			if from == to || !to.Federation {
				continue
			}

			trial := w.trial(v, plainEnd(from, broker.Classic), plainEnd(to, broker.Classic), snapshot.Link{Federation: true})
			if to.Key == snapshot.Source {
				trial.Waiver = "if the source cannot connect to the targets, set allowSeparating: [Subscribers] on class " + c.Name
			}
			w.script.Add(trial)
		}
	}
}

func plainEnd(s *snapshot.Site, queueType broker.QueueType) rehearsal.End {
	return rehearsal.Plain(s.Key, s.Name, cmp.Or(queueType, broker.Classic), s.Capabilities)
}

// relayEnd is a scratch queue with the policies of a relay or of its outbox.
func relayEnd(s *snapshot.Site, relay *broker.Queue, queueType broker.QueueType) rehearsal.End {
	end := plainEnd(s, queueType)
	if !s.Capabilities.OperatorPoliciesLocked {
		end.Operator = policies.Unlimited(snapshot.Operator, relay, queueType, s)
	}

	// A relay has these two for its budget.
	end.Policy = policies.Unlimited(snapshot.Ordinary, relay, queueType, s)
	end.Policy["overflow"] = "reject-publish"
	end.Policy["max-length"] = int64(math.MaxInt32)
	return end
}

func (w scriptWriter) trial(v *snapshot.VHost, from, to rehearsal.End, l snapshot.Link) rehearsal.Trial {
	l.VHost = v.Name
	l.From = from.Cluster
	l.To = to.Cluster
	w.out.NeedLink(l.Ends())

	trial := Scratch(w.snap.Split).Trial(from, to, l.Shovel(), l.Federation)
	trial.Blocked = len(v.Site(l.From).Alarms)+len(v.Site(l.To).Alarms) > 0
	return trial
}
