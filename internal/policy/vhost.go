package policy

import (
	"time"

	"github.com/warren-mq/warren/internal/broker"
)

// Vhost is what one pass knows of one vhost of one cluster. It is shared by all QueuePolicies of the vhost and must not be
// changed.
type Vhost struct {
	Name         string
	Capabilities broker.Capabilities
	// RunningNodes is 0 when that is not known.
	RunningNodes int
	// Nodes that run, by name.
	Nodes []string
	// Settled: every node of the cluster runs, and has for a minute.
	Settled bool
	// Alarms in words, as "memory alarm on rabbit@a"; AlarmsKnown is false when a node did not say.
	Alarms      []string
	AlarmsKnown bool

	Policies, OperatorPolicies []broker.Policy
	// Queues of the vhost; their counts are nil unless Counted.
	Queues  []broker.Queue
	Counted bool
	// Match says which of Queues a pattern matches, from what passes share; nil when they share nothing.
	Match func(pattern string) *Matches
	// Exchanges and Bindings are nil when nobody asked for them.
	Exchanges []broker.Exchange
	Bindings  []broker.Binding

	// SlowStatistics is the broker's measured collect_statistics_interval if that is longer than the default, and otherwise 0.
	// StatisticsUnmeasured: it may yet prove to be longer. Both are set only when statistics were read.
	SlowStatistics       time.Duration
	StatisticsUnmeasured bool

	// ReadAt is when the oldest part was asked for.
	ReadAt time.Time
}

// Rendered is all that a QueuePolicy means for one vhost of one version of RabbitMQ.
type Rendered struct {
	// Policy; without a definition there is none, as with hard limits alone.
	Policy broker.Policy
	// Operator policy for hard limits; nil for none.
	Operator *broker.Policy
	// DeadLetter objects that must exist before the policy points at them; nil for none.
	DeadLetter *DeadLetter
	// Warnings about what is accepted and still dangerous.
	Warnings []string
}

// DeadLetter is where dead messages go.
type DeadLetter struct {
	Exchange broker.Exchange
	// Queue and Binding; nil when somebody else binds a queue.
	Queue   *broker.Queue
	Binding *broker.Binding
}
