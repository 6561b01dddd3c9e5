// Package advise finds what slows a RabbitMQ cluster down or puts its messages at risk, and proposes remedies. It is pure: package
// sample reads the broker, and package report renders the result.
package advise

import (
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Observation is everything that was read from a cluster.
type Observation struct {
	Cluster, Version string
	Capabilities     broker.Capabilities
	// Inputs reports how much of each input was read. An input without an entry was not read.
	Inputs map[Input]Coverage
	// Before and After are the readings at the start and the end of the sample.
	Before, After Reading
	// Middle is taken halfway, and has only the totals, the nodes, the links and the bindings.
	Middle Reading

	Consumers  []Consumer
	Policies   []broker.Policy
	Bindings   []broker.Binding
	Limits     []broker.Limit
	Deprecated []string
	Histories  []History
}

// Input is a part of an Observation that can be missing on its own.
type Input string

// The inputs.
const (
	Nodes       Input = "nodes"
	VHosts      Input = "vhosts"
	Runtime     Input = "node metrics"
	Queues      Input = "queues"
	Rates       Input = "message rates"
	Connections Input = "connections"
	Channels    Input = "channels"
	Consumers   Input = "consumers"
	Exchanges   Input = "exchanges"
	Bindings    Input = "bindings"
	Policies    Input = "policies"
	Limits      Input = "vhost limits"
	Deprecated  Input = "deprecated features"
	Histories   Input = "queue histories"
	Links       Input = "shovels and federation links"
	Midpoint    Input = "totals in the middle of the sample"
	// EarlierBindings are those of the first two readings.
	EarlierBindings Input = "earlier bindings"
)

// Coverage is how much of an input was read.
type Coverage struct {
	// Read is true if at least a part was read.
	Read bool
	// Gap describes what is missing and why. It is empty for a complete input.
	Gap string
}

// Reading is the state of the cluster's counters at one time.
type Reading struct {
	Totals      Totals
	Nodes       []Node
	Queues      []Queue
	Exchanges   []Exchange
	Connections []Connection
	Channels    []Channel
	Links       []Link
	// Bindings is empty in the last reading: see Observation.Bindings.
	Bindings []broker.Binding
	// StoppedVHosts are by node.
	StoppedVHosts map[string][]string
}

// Link is a shovel or a federation link. Its State is empty if it is declared, and no node reports it.
type Link struct {
	broker.LinkStatus
	Kind string
}

type (
	// Number is a statistic that may be unknown.
	Number = broker.Number
	// Totals are the statistics of a cluster.
	Totals = broker.Totals
	// Queue is a queue with its statistics.
	Queue = broker.QueueStatistics
	// Exchange is an exchange with its statistics.
	Exchange = broker.ExchangeStatistics
	// Connection is a client's connection.
	Connection = broker.Connection
	// Channel is a channel of a connection.
	Channel = broker.Channel
	// Consumer is a subscription to a queue.
	Consumer = broker.Subscription
)

// Node is a RabbitMQ node.
type Node struct {
	broker.Stamp
	broker.NodeStatistics
	Metrics Metrics
	Kernel  Kernel
}

// Metrics come from a node's Prometheus endpoint.
type Metrics struct {
	Schedulers, ProcessorsAvailable Number
	// CPUTime and WallTime have the same unit, which depends on the version.
	CPUTime, WallTime Number
	// Messages counts what the node received, and SmallMessages those of at most 1 MB.
	Messages, SmallMessages Number
	// RaftWritten less RaftSnapshot is the number of entries in the logs of the node's quorum queue members.
	RaftWritten, RaftSnapshot Number
	Losses                    broker.Losses
}

// Kernel holds the counters of a node's cgroup.
type Kernel struct {
	At                                              time.Time
	CPULimit, CPUSeconds, Periods, ThrottledPeriods Number
}

// History is the broker's record of a queue's publish counter.
type History struct {
	VHost, Queue string
	Points       []broker.Point
}

// AllNodes is a key of Target.Bound.
const AllNodes = ""

// Target holds what the broker does not report about itself. Zero values are unknown.
type Target struct {
	// Cluster and Namespace name the WorkloadCluster. Without one, manifests refer to the connection Secret.
	Cluster, Namespace, Secret string
	// CPUs, MemoryBytes, VolumeBytes, WALBytes and MaxConnections are the limits of each node.
	CPUs                                               float64
	MemoryBytes, VolumeBytes, WALBytes, MaxConnections int64
	// Bound reports, by the name of a node, whether its schedulers are bound to CPUs. The name AllNodes stands for each node.
	Bound map[string]bool
	// FromSpec: all this comes from a WorkloadCluster, so the command has no flags that describe the cluster.
	FromSpec bool
}
