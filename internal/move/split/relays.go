package split

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// RelayMode specifies when a plan uses relays.
type RelayMode int

// The relay modes.
const (
	RelaysNever RelayMode = iota
	// RelaysByDefault: only a plan that was approved without them has none.
	RelaysByDefault
	RelaysAlways
)

// Reach specifies which clusters have a copy of a queue, and which copies are relays.
type Reach string

// The reaches.
const (
	// Everywhere: every cluster but its home has a relay, whose link always runs.
	Everywhere Reach = "Everywhere"
	// SourceAndTarget: the same, but only the link between the source and its target always runs. The others start on demand.
	SourceAndTarget Reach = "SourceAndTarget"
	// SharedCopies: every cluster has a real queue. The one on the source moves to its target.
	SharedCopies Reach = "Shared"
	// LocalCopies: every cluster has a real delay queue, which empties itself by dead-lettering.
	LocalCopies Reach = "Local"
)

// HasOneHome reports whether all copies of a queue but one are relays.
func (r Reach) HasOneHome() bool { return r == Everywhere || r == SourceAndTarget }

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
	// Links is the number of relays whose link always runs. Each has one shovel and one connection.
	Links int `json:"links"`
	// OnDemand: there would be too many of them, so the links of bound queues and those between a queue's homes start on demand too.
	OnDemand bool `json:"onDemand,omitempty"`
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
	Name      string           `json:"name"`
	Target    string           `json:"target"`
	VHosts    []string         `json:"vhosts,omitempty"`
	Patterns  []string         `json:"queues"`
	QueueType broker.QueueType `json:"queueType"`
	Service   bool             `json:"service,omitempty"`
}

// Rules returns what the relays need to know of a class.
func (c Class) Rules() RelayClass {
	return RelayClass{Name: c.Name, Target: c.Target, VHosts: c.VHosts, Patterns: c.Patterns, QueueType: c.QueueType, Service: c.Service}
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
	compile := func(all []string) (out Patterns) {
		for _, pattern := range all {
			out = append(out, topology.NewMatcher(pattern))
		}
		return out
	}
	type rule struct {
		class *RelayClass
		Patterns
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
		isShared, _ := shared.Match(q.Name)
		for _, one := range rules {
			if matches, _ := one.Match(q.Name); matches && (len(one.class.VHosts) == 0 || slices.Contains(one.class.VHosts, q.VHost)) {
				return one.class, isShared
			}
		}
		return nil, isShared
	}
}

// ExpectedEverywhere returns a function that reports whether messages for a queue are to be expected on every cluster: it is bound to
// an exchange, it can get dead letters through the default exchange, or a Service takes publishers along.
func (r RelayRules) ExpectedEverywhere(queues []broker.Queue, bindings []broker.Binding) func(queue string) bool {
	all, named := slices.ContainsFunc(r.Classes, func(c RelayClass) bool { return c.Service }), map[string]bool{}
	for _, b := range bindings {
		named[b.Destination] = named[b.Destination] || (!b.ToExchange && b.Source != "")
	}
	for i := range queues {
		switch exchange, key, given := DeadLetterRoute(&queues[i]); {
		case !given || exchange != "":
		case key == nil:
			all = true
		default:
			named[*key] = true
		}
	}
	return func(queue string) bool { return all || named[queue] }
}

// ManyQueues is the number of planned queues in a vhost above which its idle relays get no policies.
const ManyQueues = 1000

// CannotWait reports whether the arguments of a relay would act on the messages that wait for its link, or on its consumers.
func CannotWait(relay *broker.Queue) bool {
	hasTimers := relay.Arguments["x-message-ttl"] != nil || relay.Arguments["x-expires"] != nil
	return hasTimers || LimitsLength(relay) || definitions.SingleActive(relay)
}

// SharedReach is the reach of a queue in sharedQueues.
func SharedReach(q *broker.Queue) Reach {
	if _, _, delays := DeadLetterRoute(q); delays {
		return LocalCopies
	}
	return SharedCopies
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

// RelayPlugins are those that a target needs for links, events and temporary subscribers.
func RelayPlugins() []string {
	return slices.Concat(ShovelPlugins, []string{broker.EventPlugin}, FederationPlugins)
}

// AddPlugins adds the plugins that the relays of a plan need to a cluster that is about to be created from a template.
func (p *Plan) AddPlugins(c *v1alpha1.WorkloadCluster) {
	if p.Relays == nil {
		return
	}
	for _, name := range RelayPlugins() {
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

// LimitKeys are the policy keys with which a relay would drop messages, or be deleted, while its link is down.
var LimitKeys = []string{"message-ttl", "max-length", "max-length-bytes", "expires", "delivery-limit"}

// Limit returns the first of LimitKeys that a definition sets to a limit; "" for none.
func Limit(definition map[string]any) string {
	for _, key := range LimitKeys {
		if value := definition[key]; value != nil && !broker.EqualValues(value, -1) {
			return key
		}
	}
	return ""
}

// DurableMarker ends the name of an exchange that a split has in each vhost with relays.
const DurableMarker = "durable"

// ShovelPlugins move messages, and report the state of shovels.
var ShovelPlugins = []string{broker.ShovelPlugin, "rabbitmq_shovel_management"}
