package relay

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link/rehearsal"
	"github.com/warren-mq/warren/internal/split"
)

// Scratch is the prefix of the objects with which a split rehearses.
func Scratch(s *v1alpha1.ClusterSplit) rehearsal.Prefix {
	return rehearsal.PrefixOf("ClusterSplit", s.Namespace, s.Name)
}

// rehearsePlan keeps the first state of the classes from being recorded, and so the first relays from being created, until all links
// of the plan have been tried. A split that is applied again has links already, which must not wait.
func (p *pass) rehearsePlan() {
	linked := slices.ContainsFunc(p.vhosts, func(v *vhost) bool { return len(v.links) > 0 })
	if p.out.Classes == nil || len(p.in.Split.Status.Classes) > 0 || linked || p.in.Rehearsal == nil {
		return
	}
	for _, v := range p.vhosts {
		v.find()
	}
	if waits := p.rehearse("plan "+p.in.Plan.Hash, func(*queue) bool { return true }); waits != "" {
		p.out.Classes, p.out.Pending = nil, waits
	}
}

// unrehearsed returns what the cutover of a class waits for until its links and those of its rollback have been tried. One class
// rehearses at a time, in their order.
func (p *pass) unrehearsed(c *class) string {
	if p.rehearsing == "" {
		subject := "the cutover of class " + c.Name
		if c.move.Number > 0 { // an earlier rehearsal has tried other links
			subject += fmt.Sprintf(" (move %d)", c.move.Number)
		}
		p.rehearsing = p.rehearse(subject, func(q *queue) bool { return q.class == c && q.moves() })
	}
	return p.rehearsing
}

// rehearse returns what the move of some queues waits for, and begins its rehearsal when that is due.
func (p *pass) rehearse(subject string, moves func(*queue) bool) (waits string) {
	verdict := p.in.Rehearsal.Judge(subject, p.in.Now)
	if p.out.RehearsalFailure = verdict.Failure; !verdict.Due || p.in.Split.Spec.Paused || !p.in.Split.DeletionTimestamp.IsZero() {
		return verdict.WaitsFor
	}
	script := &rehearsal.Script{Subject: subject}
	for _, v := range p.vhosts {
		if at := slices.IndexFunc(v.members(), func(s *site) bool { return !s.readable() }); at >= 0 {
			return v.members()[at].Cluster.Name + " to respond, and to have vhost " + v.name
		}
		v.script(script, moves)
	}
	for _, t := range script.Trials {
		runner, peer := t.Ends()
		if why := p.vhosts[0].at(runner.Cluster).Untrusted[peer.Cluster]; why != "" {
			return "a fix: " + why
		}
	}
	p.out.Rehearse = script
	return verdict.WaitsFor
}

// script adds the links that some queues have with either of their homes, and the federation links of their classes.
func (v *vhost) script(script *rehearsal.Script, moves func(*queue) bool) {
	var classes []*class
	for _, q := range v.queues {
		if !moves(q) || v.original(q) == nil || q.reach == split.LocalCopies {
			continue
		}
		if q.class != nil && !slices.Contains(classes, q.class) {
			classes = append(classes, q.class)
		}
		for _, home := range v.homesOf(q) {
			then := *q
			then.home = home
			for _, s := range slices.DeleteFunc(v.members(), func(s *site) bool { return !then.relayed(s) }) {
				v.scriptRelay(script, q, s, home)
			}
		}
	}
	for _, c := range classes {
		v.scriptFederation(script, c)
	}
}

// scriptFederation adds the links to both homes of a class if either has subscribers, which may move with the class.
func (v *vhost) scriptFederation(script *rehearsal.Script, c *class) {
	homes := []*site{v.at(c.Target)}
	for _, key := range c.move.Origins {
		homes = append(homes, v.at(key))
	}
	if !slices.ContainsFunc(homes, v.hasSubscribers) {
		return
	}
	if allows(v.in.Split, c.Name, v1alpha1.SeparateSubscribers) {
		homes = homes[:1]
	}
	for _, home := range homes {
		for _, s := range v.members() {
			if s != home && home.Federation {
				t := v.trial(v.plain(s, broker.Classic), v.plain(home, broker.Classic), Link{Federation: true})
				if home.Key == Source {
					t.Waiver = "if the source cannot connect to the targets, set allowSeparating: [Subscribers] on class " + c.Name
				}
				script.Add(t)
			}
		}
	}
}

// homesOf returns the cluster that a queue comes from, and the target of one that moves.
func (v *vhost) homesOf(q *queue) []*site {
	if !q.moves() {
		return []*site{q.home}
	}
	return []*site{v.at(q.class.Target), v.at(q.from)}
}

// hasSubscribers reports whether a site has a queue that federation serves.
func (v *vhost) hasSubscribers(s *site) bool {
	return s.readable() && slices.ContainsFunc(s.subscriptions(), func(sub subscription) bool {
		return s.unfederable(sub) == "" && !slices.ContainsFunc(v.queues, func(q *queue) bool { return q.name == sub.Destination })
	})
}

// scriptRelay adds the link of one relay to a home, and the intake of its outbox.
func (v *vhost) scriptRelay(script *rehearsal.Script, q *queue, s, home *site) {
	end := func(one *broker.Queue) rehearsal.End {
		out := v.plain(s, one.Type)
		if out.Policy = v.unlimited(0, q, one, s); !s.Capabilities.OperatorPoliciesLocked {
			out.Operator = v.unlimited(1, q, one, s)
		}
		delete(out.Operator, overflowKey)
		out.Policy[overflowKey], out.Policy[maxLength] = rejectPublish, int64(math.MaxInt32) // a relay has these for its budget
		return out
	}
	from := v.copyOn(q, s)
	if v.usesOutboxTo(q, s, home) {
		box := v.outboxOn(q, s, home)
		script.Add(v.trial(end(from), v.plain(s, box.Type), Link{Queue: q.name}.reading(from, s)))
		from = box
	}
	into := split.RelayOf(*v.copyOn(q, home)).Type // a stream cannot be polled for the message
	script.Add(v.trial(end(from), v.plain(home, into), Link{Queue: q.name}.reading(from, s)))
}

func (v *vhost) plain(s *site, kind broker.QueueType) rehearsal.End {
	return rehearsal.Plain(s.Key, s.Cluster.Name, cmp.Or(kind, broker.Classic), s.Capabilities)
}

func (v *vhost) trial(from, to rehearsal.End, l Link) rehearsal.Trial {
	l.VHost, l.From, l.To = v.name, from.Cluster, to.Cluster
	t := Scratch(v.in.Split).Trial(from, to, l.Shovel(), l.Federation)
	t.Blocked = len(v.at(l.From).Alarms)+len(v.at(l.To).Alarms) > 0
	return t
}
