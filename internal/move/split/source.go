// Package split has the plan of a split, what it is made from, and the rules that planning and execution share. The package planner
// makes and judges plans. Both are pure: nothing here asks a broker or writes to one.
package split

import (
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Input is all that a plan is made of.
type Input struct {
	// Namespace and Name of the ClusterSplit.
	Namespace, Name string
	Source          Source
	// Classes in their order: a queue belongs to the first that matches.
	Classes []Class
	// Targets that the classes name, by key.
	Targets map[string]Target
	// Begun are queues that are on their way or have moved: nothing is in their way any more.
	Begun map[Object]bool
	// Accepted are the queues of a plan that was approved while it was executable. The clients that connect afterwards do not block it.
	Accepted map[Object]bool
	// Reviewed is the stored plan that waits for its approval; nil for none.
	Reviewed *Plan
	// Converted are the queues with x-expires that the last approved plan makes quorum queues.
	Converted map[Object]bool
	// Relayed: the split has created relays.
	Relayed bool
	// Layout is nil unless the classes of a split with relays were edited, or its source is gone.
	Layout *Layout
	// Owner begins the names of the split's own objects; "" on the command line. Splits has the names of other splits by theirs.
	Owner  string
	Splits map[string]string
	// Migrated are the targets of the queues that have moved without relays.
	Migrated map[Object]string
	Options  Options
}

// Source is the RabbitMQ that is to be split.
type Source struct {
	// Identity tells it from every other one; "" for an export.
	Identity string
	// Name for people.
	Name string
	// Capabilities of its version; those of the oldest line when it does not say its version.
	Capabilities broker.Capabilities
	// Live: a running broker was asked. An export has no exclusive queues, no counts and no consumers.
	Live bool
	// Has all that is in it. What it does not say of the policies in force is found out from the policies.
	Has definitions.Document
	// Shovels besides those among its parameters.
	Shovels []broker.Shovel
	// Reader is the user who reads it and may not read all that is needed to carry the plan out; "" when the user may.
	Reader string
	// Ungranted: a connection Secret leads to a WorkloadCluster that does not grant the namespace of the split.
	Ungranted bool
	// Permissions of the user who reads it; nil if they are unknown.
	Permissions []broker.Permission
	// Access has the permissions of all users; nil if they were not read.
	Access map[string]broker.Login
	// Unqueued counts, by vhost, the messages to the default exchange that reached no queue. Direct replies are among them.
	Unqueued map[string]int64
	// StatisticsOff: it collects no statistics.
	StatisticsOff bool
	// Unreadable vhosts, with the reason.
	Unreadable map[string]string
	// MessageSize is its max_message_size, if the spec of its WorkloadCluster sets one.
	MessageSize int64
	// Limits of a running source. Those of an export are among its parameters.
	Limits Limits
	// Export is set by the command line.
	Export Export
	// Plugins that all its nodes have; nil if unknown.
	Plugins []string
	// Nodes as they report themselves; nil for an export.
	Nodes []broker.Node
	// Consumers by queue, and Clients; nil if they were not read.
	Consumers map[Object][]broker.Consumer
	Clients   *broker.Clients
	// Offer is nil for an export.
	Offer *offer.Offer
	// Events are those of a cluster without the plugin if they were not read.
	Events link.Events
	// Traffic is nil if it was not sampled.
	Traffic *flow.Model
}

// Class is one class of work.
type Class struct {
	Name string
	// VHosts that it has queues in; none means all.
	VHosts []string
	// Patterns on queue names, as those of policies.
	Patterns []string
	// Target is the key of a cluster.
	Target string
	// QueueType that classic queues get: Classic or Quorum.
	QueueType broker.QueueType
	// Strict: the order of messages is kept over the move.
	Strict bool
	// Fenced: users who publish to it are kept out of the source when it moves, so that all of its queues go together.
	Fenced bool
	// DeclaresQuorum: its applications do not declare their queues without a type or as classic.
	DeclaresQuorum bool
	// Service: its applications connect through its Service. ServiceFault is why they could not.
	Service      bool
	ServiceFault string
	// HasLogin: it has a loginSecretRef.
	HasLogin bool
	// SeparatesCallers and SeparatesStreams lift the blockers CallersSeparated and StreamStaysBehind.
	SeparatesCallers, SeparatesStreams bool
	// SeparatesPublishers: a cutover does not close the connections that only publish.
	SeparatesPublishers bool
	// PeakRate is how many messages a second are published to it at its peak; nil when nobody said.
	PeakRate *float64
	// SeenRate is the highest that was seen earlier; nil for none.
	SeenRate *float64
}

// Target is a cluster that queues go to. What is nil is not known, and never zero.
type Target struct {
	// Identity tells it from every other one; "" when it is not known.
	Identity string
	Name     string
	// Capabilities of its version.
	Capabilities broker.Capabilities
	// Assumed says what was assumed of it, in words; "" for nothing.
	Assumed string
	// Made for the split, from a template: it may not be there yet.
	Made bool
	// Templated: a class describes it with a template. Unlike Made, it is also set in a plan from an export.
	Templated bool
	// Unusable says why nothing can go there; "" when it can.
	Unusable string
	Nodes    *int
	// Disk and Memory are the bytes that the fullest node has left until its alarm.
	Disk, Memory *int64
	// MemoryLimit is the lowest memory alarm of its nodes, in bytes.
	MemoryLimit *int64
	// Rate is how many messages a second it can take.
	Rate *float64
	// Plugins that all its nodes have.
	Plugins []string
	// StatisticsOff: it collects no statistics.
	StatisticsOff bool
	// Declarations that it accepts; nil if its spec is unknown.
	Declarations *Declarations
	// Denied are the deprecated features that clients can need, and that its spec shows it to reject.
	Denied []string
	// Offer is nil if its spec is unknown.
	Offer *offer.Offer
	// Events is nil unless it was read from the running cluster.
	Events *link.Events
	// MessageLimit is nil if its spec is unknown.
	MessageLimit *MessageLimit
	// Limits by its spec, and as it reports them.
	Limits Limits
	// Has is what is in it already; nil when it is not known.
	Has *definitions.Document
}

// Options of a split.
type Options struct {
	// ApprovedPlan is the hash that the spec approves; "" for none.
	ApprovedPlan string
	// SharedQueues are patterns of queues that every target gets one of.
	SharedQueues []string
	// LeaveUnassigned: queues of no class stay where they are.
	LeaveUnassigned bool
	// Shovel: the targets fetch messages by one.
	Shovel bool
	// MaxInFlight is how many queues move at once without relays.
	MaxInFlight int
	// Throttled: the move has a rate limit.
	Throttled bool
	Relays    RelayMode
	// AllowUnmirrored lifts the blocker UnmirroredHome.
	AllowUnmirrored bool
	// MessageSize is the size of the largest message in bytes; 0 for the limit of the source.
	MessageSize int64
	// AcceptedDifferences are those of the spec.
	AcceptedDifferences []string
	// Budgets are those of OwnBudgets.
	Budgets map[string]int64
	// MessagesPerSecond and BytesPerSecond are what a move is assumed to reach.
	MessagesPerSecond, BytesPerSecond float64
}

// Export is what limits a plan that the command line makes. The operator's sources have the zero value.
type Export struct {
	// Unsupported is the version of the source if Warren does not support it. Source.Capabilities are then the nearest supported ones.
	Unsupported string
	// VHost is set if the export covers only that vhost; VHostAssumed if its name is not known.
	VHost        string
	VHostAssumed bool
}
