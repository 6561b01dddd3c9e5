package split

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// RelayMode specifies when a plan uses relays.
type RelayMode int

// The relay modes.
const (
	RelaysNever RelayMode = iota
	RelaysIfNeeded
	RelaysAlways
)

// MostLinks is the number of relays that a split may have.
const MostLinks = 10_000

// usualInFlight is the default of migration.maxInFlight.
const usualInFlight = 10

// Reach specifies which clusters have a copy of a queue, and which copies are relays.
type Reach string

// The reaches.
const (
	// Everywhere: every cluster but its home has a relay.
	Everywhere Reach = "Everywhere"
	// SourceAndTarget: only the source and its target have it.
	SourceAndTarget Reach = "SourceAndTarget"
	// SharedCopies: every cluster has a real queue. The one on the source moves to its target.
	SharedCopies Reach = "Shared"
	// LocalCopies: every cluster has a real delay queue, which empties itself by dead-lettering.
	LocalCopies Reach = "Local"
)

// Relays is the part of a plan that the relays are maintained by, also when the source is gone.
type Relays struct {
	RelayRules
	// Source is the identity of the source; "" in a plan from an export.
	Source string `json:"sourceIdentity,omitempty"`
	// SourceRetired: the source has nothing left. A split that is applied again has no status to show that. It does not enter the hash.
	SourceRetired bool `json:"sourceRetired,omitempty"`
	// Former are the keys of targets that earlier approved plans had. Their relays are removed once they are unused.
	Former []string `json:"formerTargets,omitempty"`
	// Moves are those of the classes that do not simply come from the source. Previous are the clusters that were homes and are no
	// longer targets, and Left is when classes had left a cluster before the last edit. None of them enters the hash.
	Moves    map[string]Move      `json:"moves,omitempty"`
	Previous []string             `json:"previousHomes,omitempty"`
	Left     map[string]time.Time `json:"left,omitempty"`
	// Links is the number of relays. Each has one shovel and one connection.
	Links int `json:"links"`
	// MemoryBytes is their estimated memory on all clusters together, for one replica each.
	MemoryBytes int64 `json:"estimatedMemoryBytes"`
	// Directions are the links after all classes have moved.
	Directions []Direction `json:"directions"`
	// Budgets are those of the source and of each target. They do not enter the hash.
	Budgets []Budget `json:"budgets,omitempty"`
	// Federation: an exchange is federated.
	Federation bool `json:"federation,omitempty"`
	// Foreign queues exist on a target and not on the source. They never get relays.
	Foreign []Object `json:"foreignQueues,omitempty"`
}

// RelayRules assign queues to classes, including queues that applications declare later.
type RelayRules struct {
	Classes      []RelayClass `json:"classes"`
	SharedQueues []string     `json:"sharedQueues,omitempty"`
	// Added are the patterns that earlier releases gave to classes after the source had retired. They apply to queues without a class.
	Added []AddedPattern `json:"addedQueues,omitempty"`
}

// AddedPattern is a queue pattern of a class.
type AddedPattern struct {
	Class   string `json:"class"`
	Pattern string `json:"pattern"`
}

// RelayClass is a class as it was approved.
type RelayClass struct {
	Name       string           `json:"name"`
	Target     string           `json:"target"`
	VHosts     []string         `json:"vhosts,omitempty"`
	Patterns   []string         `json:"queues"`
	QueueType  broker.QueueType `json:"queueType"`
	Service    bool             `json:"service,omitempty"`
	Everywhere bool             `json:"relayEverywhere,omitempty"`
}

// Rules returns what the relays need to know of a class.
func (c Class) Rules() RelayClass {
	return RelayClass{Name: c.Name, Target: c.Target, VHosts: c.VHosts, Patterns: c.Patterns, QueueType: c.QueueType, Service: c.Service,
		Everywhere: c.RelayEverywhere}
}

// Direction counts the links from a cluster to the home of a class. Class is "" for queues that stay on the source.
type Direction struct {
	From  string `json:"from"`
	Class string `json:"class,omitempty"`
	To    string `json:"to"`
	Links int    `json:"links"`
}

// Classifier returns a function that finds the class of a queue, or nil, and whether the queue is in sharedQueues.
func (r RelayRules) Classifier() func(Object) (class *RelayClass, shared bool) {
	compile := func(all []string) (out patterns) {
		for _, pattern := range all {
			out = append(out, topology.NewMatcher(pattern))
		}
		return out
	}
	type rule struct {
		class *RelayClass
		patterns
	}
	shared, rules := compile(r.SharedQueues), []rule{}
	for i, class := range r.Classes {
		rules = append(rules, rule{&r.Classes[i], compile(class.Patterns)})
	}
	for _, added := range r.Added {
		if at := slices.IndexFunc(r.Classes, func(c RelayClass) bool { return c.Name == added.Class }); at >= 0 {
			rules = append(rules, rule{&r.Classes[at], compile([]string{added.Pattern})})
		}
	}
	return func(q Object) (*RelayClass, bool) {
		isShared, _ := shared.at(q.Name)
		for _, one := range rules {
			if matches, _ := one.at(q.Name); matches && (len(one.class.VHosts) == 0 || slices.Contains(one.class.VHosts, q.VHost)) {
				return one.class, isShared
			}
		}
		return nil, isShared
	}
}

// Reachable returns a function that reports whether a queue needs a relay on every cluster: it is bound to an exchange, it can get
// dead letters through the default exchange, or the rules ask for it.
func (r RelayRules) Reachable(queues []broker.Queue, bindings []broker.Binding) func(queue string, class *RelayClass) bool {
	all, named := slices.ContainsFunc(r.Classes, func(c RelayClass) bool { return c.Service }), map[string]bool{}
	for _, b := range bindings {
		named[b.Destination] = named[b.Destination] || (!b.ToExchange && b.Source != "")
	}
	for i := range queues {
		switch exchange, key, given := deadLetters(&queues[i]); {
		case !given || exchange != "":
		case key == nil:
			all = true
		default:
			named[*key] = true
		}
	}
	return func(queue string, class *RelayClass) bool {
		return all || named[queue] || (class != nil && class.Everywhere)
	}
}

// SharedReach is the reach of a queue in sharedQueues.
func SharedReach(q *broker.Queue) Reach {
	if _, _, delays := deadLetters(q); delays {
		return LocalCopies
	}
	return SharedCopies
}

// NeedsOutbox returns the argument with which a relay of the queue would drop messages; "" for none. No policy can lift an argument.
func NeedsOutbox(q *broker.Queue) string {
	if limit, given := q.Arguments["x-delivery-limit"].(int64); given && limit >= 0 {
		return "x-delivery-limit"
	}
	if q.Arguments["x-expires"] != nil {
		return "x-expires"
	}
	return ""
}

// DeadLettersRejected reports whether a queue dead-letters the messages that it rejects when it is full.
func DeadLettersRejected(q *broker.Queue) bool {
	settings := broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	return q.Type == broker.Classic && settings["overflow"] == "reject-publish-dlx" && settings["dead-letter-exchange"] != nil &&
		(settings["max-length"] != nil || settings["max-length-bytes"] != nil)
}

// RelayOf returns the declaration of a relay for a queue that keeps its type. A shovel cannot empty a stream.
func RelayOf(q broker.Queue) broker.Queue {
	if q.Type == broker.Stream {
		return broker.Queue{VHost: q.VHost, Name: q.Name, Type: broker.Quorum, Durable: true}
	}
	return definitions.Retype(q, broker.Classic).Queue
}

// AddPlugins adds the plugins that the relays of a plan need to a cluster that is about to be created from a template.
func (p *Plan) AddPlugins(c *v1alpha1.WorkloadCluster) {
	if p.Relays == nil {
		return
	}
	for _, name := range slices.Concat(ShovelPlugins, []string{broker.EventPlugin}, FederationPlugins) {
		if !slices.Contains(c.Spec.AllPlugins(), name) {
			c.Spec.Plugins = append(c.Spec.Plugins, name)
		}
	}
}

// Succeed carries over what a plan with relays has to remember of the approved plan that it replaces.
func (p *Plan) Succeed(previous *Plan) {
	p.Relays.SourceRetired = previous.Relays.SourceRetired
	p.Relays.Former = slices.Clone(previous.Relays.Former)
	if p.Relays.Left == nil { // the plan of an edit has its own
		p.Relays.Foreign = append(p.Relays.Foreign, previous.Relays.Foreign...)
	}
	for _, t := range previous.Targets {
		p.Relays.Former = append(p.Relays.Former, t.Key)
	}
	p.Relays.Former = slices.DeleteFunc(p.Relays.Former, func(key string) bool {
		return p.Relays.IsTarget(key) || slices.Contains(p.Relays.Previous, key)
	})
}

// crosses reports whether messages would have to cross clusters.
func (p *Plan) crosses() bool {
	return slices.ContainsFunc(p.Findings, func(f Finding) bool {
		return f.Code == SharedExchange || f.Code == DeadLettersLeave || f.Code == AlternateLeaves
	})
}

// beginRelays adds the rules to the plan, and reports the settings that relays cannot honour.
func (p *planner) beginRelays() {
	r := &Relays{Source: p.in.Source.Identity, RelayRules: p.in.Rules()}
	p.plan.Relays, p.links = r, map[Direction]int{}
	for _, c := range p.in.Classes {
		if c.Strict {
			p.find(RelaysUnsupported, "ordering Strict of class "+c.Name)
		}
		if c.Fenced {
			p.find(RelaysUnsupported, "fencedUsers of class "+c.Name)
		}
		if c.ServiceFault != "" {
			p.find(ServiceUnusable, c.Name+" ("+c.ServiceFault+")")
		}
	}
	if p.in.Options.Throttled {
		p.find(RelaysUnsupported, "migration.messagesPerSecond")
	}
	if clients := p.in.Source.Clients; clients == nil || clients.Unknown != "" { // otherwise the plan names each caller
		p.find(RepliesDoNotCross, "direct reply-to")
	}
	if n := p.in.Options.MaxInFlight; n != 0 && n != usualInFlight {
		p.find(SettingsIgnored, "migration.maxInFlight")
	}
	if p.in.Options.Shovel {
		p.find(SettingsIgnored, "migration.strategy")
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
	reachable := v.plan.Relays.Reachable(v.has.Queues, v.has.Bindings)
	for i, q := range v.queues {
		switch {
		case q.TargetType == "" && q.bit() != 1<<onSource: // its application declares it, or it has no class yet
		case q.shared && q.TargetType != "":
			q.Relay = SharedReach(&v.has.Queues[i])
		case reachable(q.Name, v.plan.Relays.Class(q.Class)):
			q.Relay = Everywhere
		case q.TargetType != "":
			q.Relay = SourceAndTarget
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
func (v *vhost) judgeRelay(q *Queue, has *broker.Queue) {
	if nature := definitions.Nature(has); nature != "" && nature != definitions.OfFederation && !v.anyKey[q.Name] && v.keys[q.Name] == nil {
		v.find(RepliesDoNotCross, v.named(q.Name))
	}
	if q.Relay == "" || q.Relay == LocalCopies {
		return
	}
	v.count(q)
	v.judgeArguments(q, has)
	if q.Relay == SourceAndTarget {
		v.note(q, NotRelayedEverywhere, "")
	}
}

// judgeArguments reports the settings of a queue that affect its relays or links.
func (v *vhost) judgeArguments(q *Queue, has *broker.Queue) {
	switch argument, plugins := NeedsOutbox(has), v.in.Source.Plugins; {
	case argument == "":
	case q.Fate != Stays && plugins != nil && !HasAll(plugins, ShovelPlugins):
		v.block(q, RelayDropsMessages, argument)
	default:
		v.note(q, UsesOutbox, argument)
	}
	if DeadLettersRejected(has) && !v.in.Relayed {
		v.block(q, RejectsToDeadLetters, "")
	}
	for _, argument := range []string{"x-message-ttl", "x-max-length", "x-max-length-bytes"} {
		if has.Arguments[argument] != nil {
			v.note(q, RelayLimited, argument)
			break
		}
	}
}

// count the links of a queue, as they are when it has moved.
func (v *vhost) count(q *Queue) {
	link := Direction{To: v.plan.Source}
	if q.Fate != Stays {
		link.Class, link.To = q.Class, v.plan.Targets[q.target].Name
	}
	if q.Fate != Stays && !v.fromTarget() {
		v.links[Direction{From: v.plan.Source, Class: link.Class, To: link.To}]++
		v.plan.Relays.Links++
	}
	for i, t := range v.plan.Targets {
		if link.From = t.Name; q.relayOn(i) {
			v.links[link]++
			v.plan.Relays.Links++
		}
	}
}

// relayOn reports whether target number i has a relay of the queue for good.
func (q *Queue) relayOn(i int) bool {
	return q.Relay == Everywhere && (q.target != i || q.Fate == Stays)
}

// on returns the queue as target number i has it, and whether it does.
func (q *Queue) on(i int, has broker.Queue) (broker.Queue, bool) {
	if q.TargetType == "" && q.Relay != "" {
		return RelayOf(has), true
	}
	has.Type, has.Arguments = q.TargetType, q.Arguments
	return has, (q.shared && q.TargetType != "") || q.bit() == 1<<i || q.Relay == Everywhere || q.Relay == LocalCopies
}

// elsewhere checks that the other targets accept the declarations of a queue's applications too.
func (v *vhost) elsewhere(q *Queue, has *broker.Queue) {
	own := q.Target
	defer func() { q.Target = own }()
	for _, sent := range v.plan.Targets {
		if q.Relay == "" || q.Relay == SourceAndTarget || q.Fate == Blocked || sent.Key == own {
			continue
		}
		q.Target = sent.Key
		v.declarations(q)
		if !has.Durable && v.in.Targets[sent.Key].deniesTransient() {
			v.block(q, TransientDenied, "on "+sent.Name)
		}
	}
}

// existing checks the queues that target number i has already.
func (p *planner) existing(i int, queues []broker.Queue) {
	for at := range queues {
		there := &queues[at]
		v, q := p.queue(there.VHost, there.Name)
		used := *cmp.Or(there.Messages, new(int64))+*cmp.Or(there.Consumers, new(int64)) > 0
		switch {
		case q == nil && definitions.Nature(there) == "" && !ownership.IsRelay(there) && !p.in.Relayed:
			p.plan.Relays.Foreign = append(p.plan.Relays.Foreign, Object{there.VHost, there.Name})
		case p.keepsDelayed(i, there):
		case q != nil && q.relayOn(i) && used && !ownership.IsRelay(there):
			v.block(q, RelayNameTaken, "on "+p.plan.Targets[i].Name)
		}
	}
}

// allFixed reports what target number i cannot change. Its running relays follow the declarations of applications, and block nothing.
func (p *planner) allFixed(i int, findings []definitions.Finding, queues []broker.Queue) {
	relays := map[Object]bool{}
	for at := range queues {
		if q := &queues[at]; p.in.Relayed && ownership.IsRelay(q) {
			relays[Object{q.VHost, q.Name}] = true
		}
	}
	for _, finding := range findings {
		if finding.Kind == definitions.KindQueue && relays[Object{finding.VHost, finding.Name}] {
			if _, q := p.queue(finding.VHost, finding.Name); q == nil || !q.Unchanged {
				p.find(RelayRedeclared, finding.Name+" on "+p.plan.Targets[i].Name+" ("+finding.What+")")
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
	slices.SortFunc(r.Directions, func(a, b Direction) int { return cmp.Or(cmp.Compare(a.Class, b.Class), cmp.Compare(a.From, b.From)) })
	p.budgets()
	cost := fmt.Sprintf("%s, each with a shovel and a connection; %s", Counted(r.Links, "relays"), p.relayMemory())
	if p.find(UsesRelays, p.plan.Source+" ("+cost+")"); r.Links > MostLinks {
		p.find(TooManyRelays, fmt.Sprintf("%s (%d relays)", p.plan.Source, r.Links))
	}
	classes, moving := map[Object]string{}, map[string]bool{}
	for i := range p.plan.Queues {
		if q := &p.plan.Queues[i]; q.Relay != "" && q.Fate != Stays && !p.from.reclassifies(q) {
			classes[Object{q.VHost, q.Name}], moving[q.Class] = q.Class, moving[q.Class] || !q.Unchanged
		}
	}
	for _, shared := range r.SharedConnections(p.in.Source.Consumers, classes) {
		if slices.ContainsFunc(shared.Classes, func(class string) bool { return moving[class] }) {
			p.find(SharedConnection, shared.String())
		}
	}
}

// withoutRelays hides the policies that protect relays, so that a plan is the same before and after they exist.
func (v *vhost) withoutRelays() {
	ours := func(name *string) bool { return name != nil && ownership.OfName(*name) == ownership.Split }
	for i := range v.has.Queues {
		if q := &v.has.Queues[i]; ours(q.Policy) || ours(q.OperatorPolicy) {
			q.Policy, q.OperatorPolicy, q.EffectiveDefinition = nil, nil, nil
		}
	}
	for i := range v.has.Exchanges {
		if e := &v.has.Exchanges[i]; ours(e.Policy) {
			e.Policy = nil
		}
	}
}
