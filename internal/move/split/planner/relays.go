package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// MostLinks is the number of relays whose link always runs that a split may have, and MostRelays that of all relays.
const (
	MostLinks  = 10_000
	MostRelays = 40_000
)

// usualInFlight is the default of migration.maxInFlight.
const usualInFlight = 10

// excess describes the relays of a plan that has too many; "" if it does not.
func (p *planner) excess() string {
	links := p.plan.Relays.Links
	if links <= MostLinks && links+p.onDemand <= MostRelays {
		return ""
	}
	return fmt.Sprintf("%s (%d relays, %d with a running link)", p.plan.Source, links+p.onDemand, links)
}

// beginRelays adds the rules to the plan, and reports the settings that relays cannot honour.
func (p *planner) beginRelays(r *split.Relays) {
	r.Source = p.in.Source.Identity
	r.RelayRules = p.in.Rules()
	p.plan.Relays = r
	p.links = map[split.Direction]int{}
	p.dormant = map[split.Object]bool{}
	p.awake = map[string]bool{}

	for _, c := range p.in.Classes {
		if c.Strict {
			p.find(split.RelaysUnsupported, "ordering Strict of class "+c.Name)
		}
		if c.Fenced {
			p.find(split.RelaysUnsupported, "fencedUsers of class "+c.Name)
		}
		if c.ServiceFault != "" {
			p.find(split.ServiceUnusable, c.Name+" ("+c.ServiceFault+")")
		}
	}
	if p.in.Options.Throttled {
		p.find(split.RelaysUnsupported, "migration.messagesPerSecond")
	}
	if clients := p.in.Source.Clients; clients == nil || clients.Unknown != "" { // otherwise the plan names each caller
		p.find(split.RepliesDoNotCross, "direct reply-to")
	}
	if n := p.in.Options.MaxInFlight; n != 0 && n != usualInFlight {
		p.find(split.SettingsIgnored, "migration.maxInFlight")
	}
	if p.in.Options.Shovel {
		p.find(split.SettingsIgnored, "migration.strategy")
	}
}

// relays decides the reach of each queue, and gives every target all exchanges.
func (v *vhost) relays() {
	if v.all == 0 {
		return // nothing leaves the source
	}
	v.all = 1<<len(v.plan.Targets) - 1
	for _, e := range v.has.Exchanges {
		v.needed[e.Name] = v.all
	}
	expected := v.plan.Relays.ExpectedEverywhere(v.has.Queues, v.has.Bindings)
	for i, q := range v.queues {
		switch {
		case q.TargetType == "" && bitOf(q) != 1<<onSource: // its application declares it, or it has no class yet
		case q.Shared && q.TargetType != "":
			q.Relay = split.SharedReach(&v.has.Queues[i])
		case expected(q.Name):
			q.Relay = split.Everywhere
		case q.TargetType != "":
			q.Relay = split.SourceAndTarget
		}
		if q.Relay != "" && cmp.Or(q.TargetType, q.Type) == broker.Classic {
			v.classic[q.Policy] |= v.all
		}
	}
	v.cycles()
	for i, q := range v.queues {
		v.judgeRelay(q, &v.has.Queues[i])
	}
}

// judgeRelay counts the links of a queue, and reports what they cannot keep.
func (v *vhost) judgeRelay(q *split.Queue, has *broker.Queue) {
	if nature := definitions.Nature(has); nature != "" && nature != definitions.OfFederation && !v.anyKey[q.Name] && v.keys[q.Name] == nil {
		v.find(split.RepliesDoNotCross, v.named(q.Name))
	}
	if q.Relay == "" || q.Relay == split.LocalCopies {
		return
	}

	// One queue of each class keeps its links, which record the class's home.
	mayWait := v.plan.Relays.OnDemand && q.Relay.HasOneHome() && !split.CannotWait(has) && split.NeedsOutbox(has) == ""
	if mayWait && v.awake[q.Class] {
		v.dormant[q.Object()] = true
	}
	v.awake[q.Class] = true

	v.count(q)
	v.judgeArguments(q, has)
}

// judgeArguments reports the settings of a queue that affect its relays or links.
func (v *vhost) judgeArguments(q *split.Queue, has *broker.Queue) {
	switch argument, plugins := split.NeedsOutbox(has), v.in.Source.Plugins; {
	case argument == "":
	case q.Fate != split.Stays && plugins != nil && !split.HasAll(plugins, split.ShovelPlugins):
		v.block(q, split.RelayDropsMessages, argument)
	default:
		v.note(q, split.UsesOutbox, argument)
	}
	if split.DeadLettersRejected(has) && !v.in.Relayed {
		v.block(q, split.RejectsToDeadLetters, "")
	}
}

// count the links of a queue, as they are when it has moved.
func (v *vhost) count(q *split.Queue) {
	link := split.Direction{To: v.plan.Source}
	if q.Fate != split.Stays {
		link.Class, link.To = q.Class, v.plan.Targets[q.TargetIndex].Name
	}
	add := func(from string, expected bool) {
		if !expected || v.dormant[q.Object()] {
			v.onDemand++
			return
		}
		link.From = from
		v.links[link]++
		v.plan.Relays.Links++
	}

	if q.Fate != split.Stays && !v.fromTarget() {
		add(v.plan.Source, true)
	}
	for i, t := range v.plan.Targets {
		if relayOn(q, i) {
			add(t.Name, q.Relay == split.Everywhere)
		}
	}
}

// relayOn reports whether target number i has a relay of the queue for good.
func relayOn(q *split.Queue, i int) bool {
	return q.Relay.HasOneHome() && (q.TargetIndex != i || q.Fate == split.Stays)
}

// queueOn returns the queue as target number i has it, and whether it does.
func queueOn(q *split.Queue, i int, has broker.Queue) (broker.Queue, bool) {
	if q.TargetType == "" && q.Relay != "" {
		return split.RelayOf(has), true
	}
	has.Type, has.Arguments = q.TargetType, q.Arguments
	return has, (q.Shared && q.TargetType != "") || bitOf(q) == 1<<i || q.Relay.HasOneHome() || q.Relay == split.LocalCopies
}

// elsewhere checks that the other targets accept the declarations of a queue's applications too.
func (v *vhost) elsewhere(q *split.Queue, has *broker.Queue) {
	own := q.Target
	defer func() { q.Target = own }()
	for _, sent := range v.plan.Targets {
		if q.Relay == "" || q.Fate == split.Blocked || sent.Key == own {
			continue
		}
		q.Target = sent.Key
		v.declarations(q)
		if !has.Durable && deniesTransient(v.in.Targets[sent.Key]) {
			v.block(q, split.TransientDenied, "on "+sent.Name)
		}
	}
}

// isOwnCopy reports whether a queue on a target belongs to this split. An idle relay of a large vhost gets its policy only after its
// first message, and a queue has none on the cluster that it visits.
func (v *vhost) isOwnCopy(there *broker.Queue) bool {
	mayLackPolicy := v.in.Relayed && len(v.queues) > split.ManyQueues
	return ownership.IsRelay(there) || mayLackPolicy || v.visiting[there.Name]
}

// existing checks the queues that target number i has already.
func (p *planner) existing(i int, queues []broker.Queue) {
	for at := range queues {
		there := &queues[at]
		v, q := p.queue(there.VHost, there.Name)
		used := *cmp.Or(there.Messages, new(int64))+*cmp.Or(there.Consumers, new(int64)) > 0
		switch {
		case q == nil && definitions.Nature(there) == "" && !ownership.IsRelay(there) && !p.in.Relayed:
			p.plan.Relays.Foreign = append(p.plan.Relays.Foreign, split.Object{VHost: there.VHost, Name: there.Name})
		case p.keepsDelayed(i, there):
		case q != nil && relayOn(q, i) && used && !v.isOwnCopy(there):
			v.block(q, split.RelayNameTaken, "on "+p.plan.Targets[i].Name)
		}
	}
}

// allFixed reports what target number i cannot change. Its running relays follow the declarations of applications, and block nothing.
func (p *planner) allFixed(i int, findings []definitions.Finding, queues []broker.Queue) {
	relays := map[split.Object]bool{}
	for at := range queues {
		if q := &queues[at]; p.in.Relayed && ownership.IsRelay(q) {
			relays[split.Object{VHost: q.VHost, Name: q.Name}] = true
		}
	}
	for _, finding := range findings {
		if finding.Kind == definitions.KindQueue && relays[split.Object{VHost: finding.VHost, Name: finding.Name}] {
			if _, q := p.queue(finding.VHost, finding.Name); q == nil || !q.Unchanged {
				p.find(split.RelayRedeclared, finding.Name+" on "+p.plan.Targets[i].Name+" ("+finding.What+")")
			}
		} else {
			p.fixed(i, finding)
		}
	}
}

// concludeRelays sums up their cost.
func (p *planner) concludeRelays() {
	r := p.plan.Relays
	for direction, n := range p.links {
		direction.Links = n
		r.Directions = append(r.Directions, direction)
	}
	slices.SortFunc(r.Directions, func(a, b split.Direction) int {
		return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.From, b.From))
	})
	p.budgets()
	cost := split.Counted(r.Links, "relays") + ", each with a shovel and a connection"
	if p.onDemand > 0 {
		cost += fmt.Sprintf(", and %d whose shovel starts on demand", p.onDemand)
	}
	p.find(split.UsesRelays, fmt.Sprintf("%s (%s; %s)", p.plan.Source, cost, p.relayMemory()))
	if excess := p.excess(); excess != "" {
		p.find(split.TooManyRelays, excess)
	}
	p.judgeSharedConnections()
}

// withoutRelays hides the policies that protect relays, so that a plan is the same before and after they exist.
func (v *vhost) withoutRelays() {
	ours := func(name *string) bool { return name != nil && ownership.OfName(*name) == ownership.Split }
	v.visiting = map[string]bool{}
	for i := range v.has.Queues {
		if q := &v.has.Queues[i]; ours(q.Policy) || ours(q.OperatorPolicy) {
			v.visiting[q.Name] = true
			q.Policy, q.OperatorPolicy, q.EffectiveDefinition = nil, nil, nil
		}
	}
	for i := range v.has.Exchanges {
		if e := &v.has.Exchanges[i]; ours(e.Policy) {
			e.Policy = nil
		}
	}
}
