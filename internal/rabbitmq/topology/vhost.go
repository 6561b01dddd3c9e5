// Package topology is the shared model of a vhost: its objects, the policies that apply to them, and where its messages go. It is pure.
package topology

import (
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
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
	// MayHaveNodesBefore4 is true if a node of the cluster runs a release before 4.0, or does not report its release.
	MayHaveNodesBefore4 bool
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
	// Placeholders are the bindings of each broker.Placeholder, by its name. Neither are among Queues and Bindings.
	Placeholders map[string][]broker.Binding
	// PlaceholderOwners has the owner of each, by its name.
	PlaceholderOwners map[string]string

	// SlowStatistics is the broker's measured collect_statistics_interval if that is longer than the default, and otherwise 0.
	// StatisticsUnmeasured: it may yet prove to be longer. Both are set only when statistics were read.
	SlowStatistics       time.Duration
	StatisticsUnmeasured bool

	// ReadAt is when the oldest part was asked for.
	ReadAt time.Time
}

// Needs is what a Vhost must hold for DangersOf and the plan of dead letters to decide.
type Needs struct {
	// Counts of messages, and Bytes: what comes with the broker's statistics, as the size of their bodies and what the queues'
	// processes have taken of policies.
	Counts, Bytes bool
	// Topology: exchanges and bindings.
	Topology bool
}
