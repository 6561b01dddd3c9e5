package planner

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// send says what the target number i gets, as its version takes it, and how that differs from what it has.
func (p *planner) send(i int) {
	sent := &p.plan.Targets[i]
	sent.FromSeries = p.in.Source.Capabilities.Version.Line()
	target := p.in.Targets[sent.Key]
	var want definitions.Document
	for _, v := range p.vhosts {
		if v.all&(1<<i) != 0 {
			v.collect(i, &want)
			v.bindingKeys(i, want.Bindings)
		}
	}
	mapped, said := definitions.Map(want, target.Capabilities)
	changes, emptied := map[definitions.Object][]string{}, map[definitions.Object]bool{}
	for _, finding := range said {
		changes[finding.Object] = append(changes[finding.Object], finding.What)
		emptied[finding.Object] = emptied[finding.Object] || finding.Code == definitions.NothingSupported
	}
	sent.Policies = append(policiesOf(want.Policies, mapped.Policies, changes, definitions.KindPolicy),
		policiesOf(want.OperatorPolicies, mapped.OperatorPolicies, changes, definitions.KindOperatorPolicy)...)
	p.refused(sent, target.Plugins, emptied)
	sent.Needs = mapped
	for _, name := range p.plan.WithoutQueues {
		if p.byName[name].all&(1<<i) != 0 {
			sent.Needs.VHosts = append(sent.Needs.VHosts, definitions.VHost{Name: name})
		}
	}
	toReview := p.exchangesToReview()
	for _, e := range mapped.Exchanges {
		sent.Exchanges = append(sent.Exchanges, split.Exchange{Object: split.Object{VHost: e.VHost, Name: e.Name}, Type: e.Type, Durable: e.Durable, AutoDelete: e.AutoDelete,
			Internal: e.Internal, DeadLetters: p.byName[e.VHost].deadOnly(e.Name), Arguments: e.Arguments,
			NeedsReview: toReview[split.Object{VHost: e.VHost, Name: e.Name}]})
		p.byName[e.VHost].exchangeType(i, e)
	}
	for _, b := range mapped.Bindings {
		sent.Bindings = append(sent.Bindings, split.Binding(b))
	}
	for _, q := range mapped.Queues {
		p.declared(i, q, changes[definitions.ObjectOfQueue(q)])
	}
	if !p.from.is(sent.Key) {
		p.compare(i, mapped, target.Has)
	}
	p.rank(i, mapped, target)
	p.judgeResidents(i, target)
}

// collect what the target number i needs of a vhost.
func (v *vhost) collect(i int, into *definitions.Document) {
	bit, has := uint64(1)<<i, map[string]bool{}
	for at, q := range v.queues {
		if made, needed := queueOn(q, i, v.has.Queues[at]); needed {
			has[q.Name], into.Queues = true, append(into.Queues, made)
		}
	}
	for _, e := range v.has.Exchanges {
		if v.needed[e.Name]&bit != 0 {
			into.Exchanges = append(into.Exchanges, e)
		}
	}
	for _, b := range v.has.Bindings {
		to := has[b.Destination]
		if b.ToExchange {
			to = v.needed[b.Destination]&bit != 0
		}
		if to && b.Source != "" {
			into.Bindings = append(into.Bindings, b)
		}
	}
	into.Policies = append(into.Policies, v.policiesFor(i, v.has.Policies)...)
	into.OperatorPolicies = append(into.OperatorPolicies, v.policiesFor(i, v.has.OperatorPolicies)...)
}

// policiesFor the target number i are those that match a queue or an exchange there, and those that match nothing yet: they are
// for what applications make themselves.
func (v *vhost) policiesFor(i int, all []broker.Policy) []broker.Policy {
	bit := uint64(1) << i
	var out []broker.Policy
	for _, p := range all {
		onlyElsewhere := v.plan.Relays == nil && v.reach(p) != 0 && v.reach(p)&bit == 0
		if onlyElsewhere || v.withheld(i, p) {
			continue
		}
		out = append(out, v.withoutIdle(i, p))
	}
	return out
}

// reach of a policy in targets.
func (v *vhost) reach(p broker.Policy) uint64 {
	if v.reached != nil {
		return v.reached[p.Pattern]
	}

	var patterns []string
	for _, one := range slices.Concat(v.has.Policies, v.has.OperatorPolicies) {
		patterns = append(patterns, one.Pattern)
	}
	index := v.matchers.Index(patterns)

	v.reached = map[string]uint64{}
	add := func(name string, targets uint64) {
		for i := range index.Matching(name) {
			v.reached[patterns[i]] |= targets
		}
	}
	for _, q := range v.queues {
		add(q.Name, bitOf(q))
	}
	for name, needed := range v.needed {
		add(name, needed)
	}
	return v.reached[p.Pattern]
}

// withoutIdle takes out of a policy what would keep it off quorum queues and says nothing of them, if all queues of the target that
// have it today become such.
func (v *vhost) withoutIdle(i int, p broker.Policy) broker.Policy {
	if v.classic[p.Name]&(1<<i) != 0 {
		return p
	}
	definition := maps.Clone(p.Definition)
	for _, key := range definitions.StoredBy {
		delete(definition, key)
	}
	if len(definition) > 0 {
		p.Definition = definition
	}
	return p
}

func policiesOf(want, mapped []broker.Policy, changes map[definitions.Object][]string, kind definitions.Kind) []split.Policy {
	kept := map[split.Object]broker.Policy{}
	for _, p := range mapped {
		kept[split.Object{VHost: p.VHost, Name: p.Name}] = p
	}
	var out []split.Policy
	for _, p := range want {
		object := split.Object{VHost: p.VHost, Name: p.Name}
		out = append(out, split.Policy{
			Object: object, Operator: kind == definitions.KindOperatorPolicy, Pattern: p.Pattern, ApplyTo: p.ApplyTo, Priority: p.Priority,
			Definition: kept[object].Definition, Changes: changes[definitions.Object{Kind: kind, VHost: p.VHost, Name: p.Name}],
		})
	}
	return out
}

// refused policies are those that are left out for more than that nothing is left of them, and those whose keys come with a plugin that
// the target does not have.
func (p *planner) refused(sent *split.Sent, plugins []string, emptied map[definitions.Object]bool) {
	for _, one := range sent.Policies {
		if one.Definition == nil && !emptied[objectOfPolicy(one)] {
			p.find(split.PolicyRefused, one.Name+" ("+strings.Join(one.Changes, "; ")+")")
		}
		plugin := split.PluginOfPolicy(one.Definition)
		if plugin != "" && plugins != nil && !slices.Contains(plugins, plugin) {
			p.find(split.PolicyRefused, one.Name+" (needs "+plugin+" on "+sent.Name+")")
		}
	}
}

// declared says how a queue is made on the target number i.
func (p *planner) declared(i int, made broker.Queue, changes []string) {
	_, q := p.queue(made.VHost, made.Name)
	if relayOn(q, i) {
		p.plan.Targets[i].Relays++
		return
	}
	if q.TargetIndex != i {
		p.plan.Targets[i].Shared = append(p.plan.Targets[i].Shared, split.Object{VHost: made.VHost, Name: made.Name})
		return
	}
	if !q.Unchanged {
		p.plan.Targets[i].Queues++
	}
	q.Arguments = made.Arguments
	q.Changes = append(q.Changes, changes...)
}

// compare with what the target has. Its queues and exchanges never change, and its policies are its own.
func (p *planner) compare(i int, want definitions.Document, has *definitions.Document) {
	if has == nil {
		return
	}
	if p.plan.Relays != nil {
		p.existing(i, has.Queues)
	}
	differs := definitions.Compare(want, *has)
	p.allFixed(i, differs.Fixed, has.Queues)
	for _, finding := range differs.Why {
		isPolicy := finding.Kind == definitions.KindPolicy || finding.Kind == definitions.KindOperatorPolicy
		if isPolicy && !finding.Missing() {
			p.find(split.PolicyDiffers, finding.Name+" ("+finding.What+")")
		}
	}
	for _, there := range has.Queues {
		if there.Messages == nil || *there.Messages == 0 {
			continue
		}
		if v, q := p.queue(there.VHost, there.Name); q != nil && q.TargetIndex == i && q.Fate != split.Stays && !p.in.Relayed {
			v.note(q, split.HoldsMessages, "")
		}
	}
}

// fixed is what a target has otherwise and cannot change.
func (p *planner) fixed(i int, finding definitions.Finding) {
	switch finding.Kind {
	case definitions.KindQueue:
		if v, q := p.queue(finding.VHost, finding.Name); q != nil && (q.TargetIndex == i || q.Relay != "") {
			v.block(q, split.DiffersOnTarget, finding.What)
			return
		}
		p.find(split.DiffersOnTarget, finding.Name+" ("+finding.What+")")
	case definitions.KindExchange:
		p.find(split.ExchangeDiffers, finding.Name+" ("+finding.What+")")
		p.byName[finding.VHost].blockBehind(finding.Name, 1<<i, split.Reason{Code: split.ExchangeDiffers, Detail: "exchange " + finding.Name})
	}
}

func (p *planner) queue(vhost, name string) (*vhost, *split.Queue) {
	v := p.byName[vhost]
	if v == nil {
		return nil, nil
	}
	at, there := v.at[name]
	if !there {
		return nil, nil
	}
	return v, v.queues[at]
}

// rank ranks, in each vhost, the policies that the target number i will have: its own, and those that it has not.
func (p *planner) rank(i int, mapped definitions.Document, target split.Target) {
	has := cmp.Or(target.Has, &definitions.Document{})
	both := func(ours, theirs []broker.Policy) map[string][]broker.Policy {
		out, there := map[string][]broker.Policy{}, map[split.Object]bool{}
		for _, one := range slices.Concat(theirs, ours) {
			if at := (split.Object{VHost: one.VHost, Name: one.Name}); !there[at] && ownership.OfName(one.Name) != ownership.Split {
				out[one.VHost], there[at] = append(out[one.VHost], one), true
			}
		}
		return out
	}
	users, operators := both(mapped.Policies, has.Policies), both(mapped.OperatorPolicies, has.OperatorPolicies)
	for _, v := range p.vhosts {
		v.rankings = append(v.rankings, [2]*topology.Ranking{})
		if v.all&(1<<i) != 0 {
			v.rankings[i] = [2]*topology.Ranking{
				p.matchers.Rank(users[v.has.Name], target.Capabilities), p.matchers.Rank(operators[v.has.Name], target.Capabilities)}
		}
	}
}

func objectOfPolicy(p split.Policy) definitions.Object {
	out := definitions.Object{Kind: definitions.KindPolicy, VHost: p.VHost, Name: p.Name}
	if p.Operator {
		out.Kind = definitions.KindOperatorPolicy
	}
	return out
}
