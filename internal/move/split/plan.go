package split

import (
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Plan is what becomes of every queue. It holds no secrets.
type Plan struct {
	// Hash of all that matters: it stays when queues only get messages, consumers, or clients' own queues come and go.
	Hash string `json:"hash"`
	// Revision is another one when something is in the way that was not, or is not any more.
	Revision string `json:"revision"`
	Source   string `json:"source"`
	// Live is false when the plan was made from an export, which has no counts, consumers and exclusive queues.
	Live bool `json:"live"`
	// Executable: nothing is in the way.
	Executable bool      `json:"executable"`
	Totals     Totals    `json:"totals"`
	Classes    []Totals  `json:"classes"`
	Findings   []Finding `json:"findings"`
	Targets    []Sent    `json:"targets"`
	Queues     []Queue   `json:"queues"`
	// WithoutQueues are the vhosts that targets get although they have no lasting queue. They do not enter the hash.
	WithoutQueues []string `json:"vhostsWithoutQueues,omitempty"`
	// LeftOut are objects of the source, other than queues, that no target gets: the first 1000.
	LeftOut []string `json:"leftOut,omitempty"`
	// Differences between what the source and the targets offer their clients: the first 1000.
	Differences []*Difference `json:"differences,omitempty"`
	// Relays is nil for a plan without them.
	Relays *Relays `json:"relays,omitempty"`
	// Applications is nil for a plan from an export.
	Applications *Applications `json:"applications,omitempty"`
	// Load is nil for a plan from an export, and for the operator's.
	Load *Load `json:"load,omitempty"`
	// MessageSize is what the targets have to accept, in bytes. A plan that was stored has none.
	MessageSize int64 `json:"-"`
	// Protocols of the source, and the deprecated Features that its clients need. A plan that was stored has none.
	Protocols []string `json:"-"`
	Features  []string `json:"-"`
	// Extends: it only adds patterns to the approved plan of a split without a source, and moves nothing. A plan that was stored does not.
	Extends bool `json:"-"`
	// Begun is that of the input. A plan that was stored has none.
	Begun map[Object]bool `json:"-"`

	// HashAsReviewed is its hash without the routine additions to the reviewed plan. A plan that was stored has none.
	HashAsReviewed string `json:"-"`
}

// Totals sum up the queues of a class, or all.
type Totals struct {
	Class  string `json:"class,omitempty"`
	Target string `json:"target,omitempty"`
	Queues int    `json:"queues"`
	// Move, Stay and Blocked add up to Queues.
	Move    int `json:"move"`
	Stay    int `json:"stay"`
	Blocked int `json:"blocked"`
	// Retyped are classic queues that become quorum queues.
	Retyped int `json:"retyped,omitempty"`
	// Messages and Bytes in queues that move or are blocked; nil when the broker did not say it of each.
	Messages *int64 `json:"messages,omitempty"`
	Bytes    *int64 `json:"bytes,omitempty"`
	// Consumed are queues with consumers, and Published those that messages came to lately; nil when not known.
	Consumed  *int `json:"consumed,omitempty"`
	Published *int `json:"published,omitempty"`
	// Rate of publishing in messages a second: as the class says, or what was seen.
	Rate *float64 `json:"rate,omitempty"`
	// Seconds that moving the messages is estimated to take.
	Seconds *float64 `json:"estimatedSeconds,omitempty"`
}

// Fate of a queue.
type Fate string

// The fates.
const (
	// Moves to its target.
	Moves Fate = "Moves"
	// Stays where it is, or its application makes it anew. That is in nobody's way.
	Stays Fate = "Stays"
	// Blocked until a person decides.
	Blocked Fate = "Blocked"
)

// Queue is what becomes of one queue.
type Queue struct {
	VHost   string   `json:"vhost"`
	Name    string   `json:"name"`
	Class   string   `json:"class,omitempty"`
	Target  string   `json:"target,omitempty"`
	Fate    Fate     `json:"fate"`
	Reasons []Reason `json:"reasons,omitempty"`

	Type broker.QueueType `json:"type"`
	// TargetType, and Arguments that it is declared with there.
	TargetType broker.QueueType `json:"targetType,omitempty"`
	Arguments  map[string]any   `json:"arguments,omitempty"`
	// Changes in words.
	Changes []string `json:"changes,omitempty"`
	// Policy and OperatorPolicy in force on the source; "" for none, or when it is not known.
	Policy         string `json:"policy,omitempty"`
	OperatorPolicy string `json:"operatorPolicy,omitempty"`
	// Together: queues of a vhost and a target with the same number have publishers in common, and move together; 0 moves alone.
	Together int `json:"together,omitempty"`
	// TakesDead: dead letters of other queues come to it.
	TakesDead bool `json:"takesDeadLetters,omitempty"`
	// Relay is its reach in a plan with relays.
	Relay Reach `json:"relay,omitempty"`
	// From is the key of the cluster that it comes from; "" for the source. Reclassified: it also comes from another class.
	From         string `json:"from,omitempty"`
	Reclassified bool   `json:"reclassified,omitempty"`
	// Unchanged: it has moved before, and the edit that this plan is for leaves it on its cluster.
	Unchanged bool `json:"unchanged,omitempty"`
	// Added: it was declared after the plan got its hash, and needs no review of its own.
	Added bool `json:"added,omitempty"`

	Messages    *int64   `json:"messages,omitempty"`
	Bytes       *int64   `json:"bytes,omitempty"`
	Consumers   *int64   `json:"consumers,omitempty"`
	PublishRate *float64 `json:"publishRate,omitempty"`

	// The rest is set only while the plan is made. TargetIndex is the place of its target in Targets; -1 for none.
	TargetIndex int `json:"-"`
	// Shared: every target gets a queue of this name.
	Shared bool `json:"-"`
	// Replicas on its target; 0 if they are unknown.
	Replicas int `json:"-"`
}

// Object returns its vhost and name.
func (q *Queue) Object() Object { return Object{VHost: q.VHost, Name: q.Name} }

// Reason why a queue does not move, or what is to be known of it.
type Reason struct {
	Code Code `json:"reason"`
	// Detail of this queue; "" when the reason says all.
	Detail string `json:"detail,omitempty"`
}

// Weight of a finding.
type Weight string

// The weights.
const (
	// Blocks the plan.
	Blocks Weight = "Blocks"
	// Notes need no decision.
	Notes Weight = "Notes"
)

// Finding is what several queues, exchanges or targets have in common.
type Finding struct {
	Code   Code   `json:"reason"`
	Weight Weight `json:"weight"`
	// About says what Count counts: queues, exchanges, policies or clusters.
	About string `json:"about"`
	Count int    `json:"count"`
	// Examples, at most three.
	Examples []string `json:"examples,omitempty"`
	// Message says what it means and what to do.
	Message string `json:"message"`
}

// Sent is what one target gets, besides queues.
type Sent struct {
	Key     string `json:"key"`
	Name    string `json:"name"`
	Version string `json:"version"`
	// FromSeries is the release series of the cluster that its queues leave.
	FromSeries string `json:"fromSeries,omitempty"`
	// Identity tells the cluster from another one of this name; "" when it is not known.
	Identity string `json:"identity,omitempty"`
	Assumed  string `json:"assumed,omitempty"`
	// Queues that move there, Shared that are made there too.
	Queues    int        `json:"queues"`
	Shared    []Object   `json:"sharedQueues,omitempty"`
	Exchanges []Exchange `json:"exchanges,omitempty"`
	Bindings  []Binding  `json:"bindings,omitempty"`
	Policies  []Policy   `json:"policies,omitempty"`
	Capacity  []Check    `json:"capacity"`
	// Relays is the number of relays that it keeps for queues of other clusters.
	Relays int `json:"relays,omitempty"`
	// Limits of vhosts that it gets. A plan that was stored has none.
	Limits []broker.Limit `json:"-"`
	// Settings of the source that it gets when it is created. A plan that was stored has none.
	Settings []broker.ConfigLine `json:"-"`
	// From are the keys of the clusters whose users it gets. A plan that was stored has none.
	From []string `json:"-"`
	// Needs is all of that as definitions. A plan that was stored has none.
	Needs definitions.Document `json:"-"`
}

// Object of a vhost.
type Object struct {
	VHost string `json:"vhost"`
	Name  string `json:"name"`
}

// Exchange that a target needs.
type Exchange struct {
	Object
	Type       string `json:"type"`
	Durable    bool   `json:"durable"`
	AutoDelete bool   `json:"autoDelete,omitempty"`
	Internal   bool   `json:"internal,omitempty"`
	// DeadLetters only come to it, from brokers.
	DeadLetters bool           `json:"deadLettersOnly,omitempty"`
	Arguments   map[string]any `json:"arguments,omitempty"`
	// Added: it was declared after the plan got its hash, and needs no review of its own.
	Added bool `json:"added,omitempty"`

	// NeedsReview: it is never a routine addition. A plan that was stored does not say.
	NeedsReview bool `json:"-"`
}

// Binding that a target needs.
type Binding struct {
	VHost       string         `json:"vhost"`
	Source      string         `json:"source"`
	Destination string         `json:"destination"`
	ToExchange  bool           `json:"toExchange,omitempty"`
	RoutingKey  string         `json:"routingKey"`
	Arguments   map[string]any `json:"arguments,omitempty"`
}

// Policy that a target needs, as its version takes it.
type Policy struct {
	Object
	Operator   bool           `json:"operator,omitempty"`
	Pattern    string         `json:"pattern"`
	ApplyTo    broker.ApplyTo `json:"applyTo"`
	Priority   int            `json:"priority"`
	Definition map[string]any `json:"definition,omitempty"`
	// Changes in words. A policy of which nothing is left has no definition, and is not made.
	Changes []string `json:"changes,omitempty"`
}

// Verdict of a capacity check.
type Verdict string

// The verdicts.
const (
	Enough    Verdict = "Enough"
	TooLittle Verdict = "TooLittle"
	Unknown   Verdict = "Unknown"
)

// Check compares what a target needs with what it has.
type Check struct {
	// Of is Rate, Disk or Memory.
	Of      string  `json:"of"`
	Verdict Verdict `json:"verdict"`
	// Needs and Has in messages a second or bytes on each node; nil when not known.
	Needs *float64 `json:"needs,omitempty"`
	Has   *float64 `json:"has,omitempty"`
	// Why it is not known, or what was assumed.
	Note string `json:"note,omitempty"`
}
