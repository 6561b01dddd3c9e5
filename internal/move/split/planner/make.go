// Package planner plans how the queues of one RabbitMQ go to several: every queue with its class, its target and what changes, or with
// the reason why it does not move. Each check is in the file that explains its findings.
package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Make plans a split. The same input gives the same plan, in whatever order a broker lists what it has.
func Make(in split.Input) *split.Plan {
	if in.Layout != nil {
		return edited(in)
	}
	if in.Options.Relays == split.RelaysNever {
		return placed(in, false).finish()
	}

	plan := withRelays(in)
	approves := func(p *split.Plan) bool {
		return in.Options.ApprovedPlan == p.Hash || in.Options.ApprovedPlan == p.HashAsReviewed
	}
	if in.Options.Relays == split.RelaysAlways || in.Options.ApprovedPlan == "" || approves(plan) {
		return plan
	}

	// A plan that was approved without relays does not get them unasked, even if only its hash is left.
	if plain := placed(in, false).finish(); approves(plain) {
		return plain
	}
	return plan
}

func withRelays(in split.Input) *split.Plan {
	p := placed(in, true)
	excess := p.excess()
	if excess == "" || in.Relayed {
		return p.finish()
	}

	p = placed(in, false) // so many relays would take too much memory even to plan
	p.find(split.TooManyRelays, excess)
	return p.finish()
}

// placed assigns the queues, and finds what each target needs.
func placed(in split.Input, relayed bool) *planner { return placedFrom(in, relayed, nil) }

func placedFrom(in split.Input, relayed bool, from *origin) *planner {
	if !relayed {
		return placedWith(in, nil, from)
	}

	p := placedWith(in, &split.Relays{}, from)
	if p.plan.Relays.Links > MostLinks {
		return placedWith(in, &split.Relays{OnDemand: true}, from)
	}
	return p
}

// placedWith completes the relays that it is given; nil for none.
func placedWith(in split.Input, relays *split.Relays, from *origin) *planner {
	p := &planner{in: in, from: from, plan: &split.Plan{Source: in.Source.Name, Live: in.Source.Live, Begun: in.Begun}, found: map[split.Code]*split.Finding{}, bits: map[string]int{}, byName: map[string]*vhost{}}
	p.matchers, p.inventories = topology.Patterns{}, inventoriesOf(in.Source)
	if relays != nil {
		p.beginRelays(relays)
	}
	p.targets()
	for _, name := range p.names() {
		v := p.vhost(name)
		p.vhosts, p.byName[name] = append(p.vhosts, v), v
		v.assign()
		v.place()
	}
	return p
}

func (p *planner) finish() *split.Plan {
	for i := range p.plan.Targets {
		p.send(i)
	}
	for _, v := range p.vhosts {
		v.judge()
		for i := 0; i < len(p.plan.Targets) && p.plan.Relays == nil; i++ {
			v.together(i)
		}
	}
	p.fencedInSeveral()
	p.leftOut()
	p.otherSplits()
	p.migrated()
	p.conclude()
	return p.plan
}

type planner struct {
	in split.Input
	// from is nil unless it plans the part of an edit that leaves one cluster.
	from   *origin
	plan   *split.Plan
	vhosts []*vhost
	found  map[split.Code]*split.Finding
	byName map[string]*vhost
	// bits of the targets, by their keys.
	bits map[string]int
	// inventories of the source by vhost, and matchers by pattern.
	inventories map[string]*inventory
	matchers    topology.Patterns
	// links counts those that always run, in each direction.
	links map[split.Direction]int
	// onDemand counts the relays whose link starts with their first message.
	onDemand int
	// dormant are the queues all of whose links do, and awake the classes that have a queue with a running link.
	dormant map[split.Object]bool
	awake   map[string]bool
}

// onSource is the bit of what stays on the source and still wants its messages. There are fewer targets than that.
const onSource = 63

func (p *planner) targets() {
	for _, class := range p.in.Classes {
		if _, known := p.bits[class.Target]; known {
			continue
		}
		p.bits[class.Target] = len(p.plan.Targets)
		t := p.in.Targets[class.Target]
		name := cmp.Or(t.Name, class.Target)
		p.plan.Targets = append(p.plan.Targets, split.Sent{Key: class.Target, Name: name, Version: t.Capabilities.Version.String(), Identity: t.Identity, Assumed: t.Assumed,
			From: []string{split.SourceKey}})
		switch {
		case t.Unusable != "":
			p.find(split.TargetUnusable, name+": "+t.Unusable)
		case t.Identity != "" && t.Identity == p.in.Source.Identity && !p.from.is(class.Target):
			p.find(split.SourceIsTarget, name)
		}
		relayed := p.plan.Relays != nil
		if p.cannotLink(t) {
			p.find(split.ShovelPluginMissing, name+" ("+strings.Join(p.lackingPlugins(t), ", ")+")")
		}
		if p.in.Options.Shovel || relayed {
			p.find(split.ShovelRepublishes, name)
		}
	}
}

// cannotLink reports whether a target is known to lack a plugin without which it would miss messages.
func (p *planner) cannotLink(t split.Target) bool {
	if p.plan.Relays == nil {
		return p.in.Options.Shovel && t.Plugins != nil && !split.HasAll(t.Plugins, split.ShovelPlugins)
	}

	// A temporary subscriber can appear at any time. A split that is under way reports one that misses messages in its status.
	if p.executing() {
		return lacksPlugins(t, split.ShovelPlugins)
	}
	return lacksPlugins(t, split.LinkPlugins())
}

// lackingPlugins returns all that a target needs for the links of this plan, so that one edit is enough.
func (p *planner) lackingPlugins(t split.Target) []string {
	needed := split.ShovelPlugins
	if p.plan.Relays != nil {
		needed = split.RelayPlugins()
	}
	return except(needed, func(name string) bool { return slices.Contains(t.Plugins, name) })
}

// mostExamples of a finding.
const mostExamples = 3

// find counts one more thing that a code is about.
func (p *planner) find(code split.Code, example string) {
	f := p.found[code]
	if f == nil {
		m := meanings[code]
		f = &split.Finding{Code: code, Weight: m.weight, About: m.about, Message: m.text}
		p.found[code] = f
	}
	f.Count++
	if len(f.Examples) < mostExamples {
		f.Examples = append(f.Examples, example)
	}
}

// names of all vhosts, sorted.
func (p *planner) names() []string {
	d, all := p.in.Source.Has, map[string]bool{}
	for i := range d.Queues {
		all[d.Queues[i].VHost] = true
	}
	for i := range d.Exchanges {
		all[d.Exchanges[i].VHost] = true
	}
	for _, v := range d.VHosts {
		all[v.Name] = true
	}
	if user := p.in.Source.Reader; user != "" {
		p.find(split.NotAdministrator, p.in.Source.Name+" (user "+user+")")
	}
	for name, why := range p.in.Source.Unreadable {
		p.find(split.VHostUnreadable, name+": "+why)
	}
	return slices.Sorted(maps.Keys(all))
}

// vhost is one vhost of the source.
type vhost struct {
	*planner
	// visiting are the queues that are relays on the cluster that is planned from.
	visiting map[string]bool
	has      topology.Vhost
	router   *topology.Router
	// queues of the plan, in the order of has.Queues; at is their place by name.
	queues []*split.Queue
	at     map[string]int
	// needed are the exchanges that targets need, and feeds those whose publishers reach queues there, by name, as bits of targets.
	needed, feeds map[string]uint64
	// dead are exchanges that are named for dead letters or for what nobody takes.
	dead map[string]bool
	// reached are the targets that patterns of policies reach, and classic those where classic queues have a policy today, by its name.
	reached, classic map[string]uint64
	// rankings of the policies and operator policies of each target.
	rankings [][2]*topology.Ranking
	// policiesToday and operators rank the policies and the operator policies of the source.
	policiesToday, operators *topology.Ranking
	shovels                  map[string]string // by queue
	// keys of bindings by which messages come to queues, and the queues to which they come by any.
	keys   map[string][]string
	anyKey map[string]bool
	// linked counts the exchanges that are federated or carry replies.
	linked int
	// pattern is one topic pattern with wildcards that a queue is bound by.
	pattern map[string]string
	joins   []broker.Binding
	// all are the targets that get a queue of the vhost.
	all uint64
	routing
	// blockedLater are queues that a blocker of an exchange applies to, and blockedBehind the exchanges that were searched for them.
	blockedLater  map[*split.Queue][]split.Reason
	blockedBehind map[blockedKey]bool
	// limitCheckers are found on first use.
	limitCheckers map[string]bool
}

func (p *planner) vhost(name string) *vhost {
	d := cmp.Or(p.inventories[name], &inventory{})
	v := &vhost{planner: p, at: map[string]int{}, needed: map[string]uint64{}, feeds: map[string]uint64{}, dead: map[string]bool{},
		classic: map[string]uint64{},
		keys:    map[string][]string{}, anyKey: map[string]bool{}, pattern: map[string]string{},
		blockedLater: map[*split.Queue][]split.Reason{}, blockedBehind: map[blockedKey]bool{}}
	v.has = topology.Vhost{Name: name, Capabilities: p.in.Source.Capabilities}
	// What migrations have there for a while is nobody's plan.
	plans := func(object string) bool { return !ownership.OfName(object).IsMove() }
	v.has.Queues = of(d.queues, func(q *broker.Queue) bool { return plans(q.Name) },
		func(a, b *broker.Queue) int { return strings.Compare(a.Name, b.Name) })
	v.has.Exchanges = of(d.exchanges, func(e *broker.Exchange) bool { return plans(e.Name) },
		func(a, b *broker.Exchange) int { return strings.Compare(a.Name, b.Name) })
	v.has.Bindings = of(d.bindings, func(b *broker.Binding) bool { return plans(b.Source) && plans(b.Destination) }, compareBindings)
	every, byName := func(p *broker.Policy) bool { return ownership.OfName(p.Name) != ownership.Split }, func(a, b *broker.Policy) int { return strings.Compare(a.Name, b.Name) }
	v.has.Policies, v.has.OperatorPolicies = of(d.policies, every, byName), of(d.operatorPolicies, every, byName)
	v.ownExchanges()
	v.withoutRelays()
	v.complete()
	v.router = topology.NewRouter(v.has)
	v.routing = v.newRouting()
	v.shovels = v.shovelled(d.shovels)
	return v
}

// inventory is what the source has in one vhost.
type inventory struct {
	queues                     []*broker.Queue
	exchanges                  []*broker.Exchange
	bindings                   []*broker.Binding
	policies, operatorPolicies []*broker.Policy
	shovels                    []broker.Shovel
}

// inventoriesOf groups the source by vhost in one scan.
func inventoriesOf(s split.Source) map[string]*inventory {
	out := map[string]*inventory{}
	in := func(vhost string) *inventory {
		if out[vhost] == nil {
			out[vhost] = &inventory{}
		}
		return out[vhost]
	}
	each(s.Has.Queues, func(q *broker.Queue) *[]*broker.Queue { return &in(q.VHost).queues })
	each(s.Has.Exchanges, func(e *broker.Exchange) *[]*broker.Exchange { return &in(e.VHost).exchanges })
	each(s.Has.Bindings, func(b *broker.Binding) *[]*broker.Binding { return &in(b.VHost).bindings })
	each(s.Has.Policies, func(p *broker.Policy) *[]*broker.Policy { return &in(p.VHost).policies })
	each(s.Has.OperatorPolicies, func(p *broker.Policy) *[]*broker.Policy { return &in(p.VHost).operatorPolicies })
	addShovel := func(shovel broker.Shovel) {
		for _, vhost := range shovel.VHosts() {
			in(vhost).shovels = append(in(vhost).shovels, shovel)
		}
	}
	for _, shovel := range s.Shovels {
		addShovel(shovel)
	}
	for _, p := range s.Has.Parameters {
		if value, is := p.Value.(map[string]any); is && p.Component == "shovel" {
			addShovel(broker.ShovelOf(p.VHost, p.Name, value))
		}
	}
	return out
}

// each appends every item to the list that into returns for it.
func each[T any](all []T, into func(*T) *[]*T) {
	for i := range all {
		list := into(&all[i])
		*list = append(*list, &all[i])
	}
}

// of all things those that are in, sorted.
func of[T any](all []*T, in func(*T) bool, compare func(a, b *T) int) []T {
	found := slices.DeleteFunc(all, func(one *T) bool { return !in(one) }) // what is sorted is copied once and not with each comparison
	slices.SortFunc(found, compare)
	out := make([]T, len(found))
	for i, one := range found {
		out[i] = *one
	}
	return out
}

// compareBindings by all that they are: several may have the same ends and key.
func compareBindings(a, b *broker.Binding) int {
	if order := cmp.Or(strings.Compare(a.Source, b.Source), strings.Compare(a.Destination, b.Destination), strings.Compare(a.RoutingKey, b.RoutingKey)); order != 0 {
		return order
	}
	return strings.Compare(fmt.Sprint(a.ToExchange, a.Arguments), fmt.Sprint(b.ToExchange, b.Arguments))
}

// shovelled are the queues that shovels take from or bring to, by themselves or by an exchange, with the shovel. Which end is in this broker only addresses
// would tell.
func (v *vhost) shovelled(all []broker.Shovel) map[string]string {
	out := map[string]string{}
	visited := topology.Visited{}
	name := func(queue, shovel string) {
		if _, named := out[queue]; !named {
			out[queue] = shovel
		}
	}

	// Of several shovels, the last one is named.
	for _, s := range slices.Backward(all) {
		if ownership.OfName(s.Name) == ownership.Split {
			continue
		}
		shovel := s.NameIn(v.has.Name)
		for _, end := range s.EndsIn(v.has.Name) {
			if end.Exchange == "" {
				name(end.Queue, shovel)
				continue
			}
			key := &end.Key
			if end.Key == "" || end == s.Source { // who takes from an exchange has its publishers in common with all queues behind it
				key = nil
			}
			for queue := range visited.Queues(v.router.Possible(end.Exchange, key)) {
				name(queue, shovel+" by exchange "+end.Exchange)
			}
		}
	}
	return out
}

// ownExchanges are those that every vhost has; exports leave them out.
func (v *vhost) ownExchanges() {
	for _, e := range []broker.Exchange{
		{Name: "amq.direct", Type: "direct"}, {Name: "amq.fanout", Type: "fanout"}, {Name: "amq.headers", Type: "headers"},
		{Name: "amq.match", Type: "headers"}, {Name: "amq.topic", Type: "topic"},
	} {
		if !slices.ContainsFunc(v.has.Exchanges, func(there broker.Exchange) bool { return there.Name == e.Name }) {
			e.VHost, e.Durable = v.has.Name, true
			v.has.Exchanges = append(v.has.Exchanges, e)
		}
	}
}

// complete says of each queue and exchange which policies are in force, where the broker did not.
func (v *vhost) complete() {
	users, operators := v.matchers.Rank(v.has.Policies, v.has.Capabilities), v.matchers.Rank(v.has.OperatorPolicies, v.has.Capabilities)
	v.policiesToday, v.operators = users, operators
	merged := map[[2]*broker.Policy]map[string]any{}
	for i := range v.has.Queues {
		q := &v.has.Queues[i]
		if q.EffectiveDefinition != nil {
			continue
		}
		user, known := users.Named(q.Policy), true
		if q.Policy == nil {
			user, known = users.OnQueue(q)
		}
		operator, sure := operators.Named(q.OperatorPolicy), true
		if q.OperatorPolicy == nil {
			operator, sure = operators.OnQueue(q)
		}
		if !known || !sure {
			continue
		}
		q.Policy = nameOf(user)
		q.OperatorPolicy = nameOf(operator)
		both := [2]*broker.Policy{user, operator}
		if merged[both] == nil {
			merged[both] = broker.MergeOperator(split.DefinitionOf(user), split.DefinitionOf(operator))
		}
		q.EffectiveDefinition = merged[both]
	}
	for i := range v.has.Exchanges {
		e := &v.has.Exchanges[i]
		if e.Policy != nil {
			continue
		}
		if in, known := users.OnExchange(e.Name); known {
			e.Policy = nameOf(in)
		}
	}
}

func nameOf(p *broker.Policy) *string {
	if p == nil {
		return new(string)
	}
	return &p.Name
}
