package snapshot

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Source is the key of the source among the clusters.
const Source = split.SourceKey

// StatisticsLag is how old the statistics of a broker may be.
const StatisticsLag = 10 * time.Second

// Input is what a snapshot is built from.
type Input struct {
	Split *v1alpha1.ClusterSplit
	// Plan that was approved.
	Plan *split.Plan
	// Clusters are the members of the plan. The source is the first.
	Clusters []*Cluster
	// Record is that of the previous decision.
	Record record.Record
	Now    time.Time
}

// Cluster is what was read of one cluster.
type Cluster struct {
	Key, Name string
	// Unreadable is why it could not be read. Gone: its WorkloadCluster or connection Secret does not exist.
	Unreadable string
	Gone       bool
	// SetsNoQueueType: its nodes are known to configure no default queue type.
	SetsNoQueueType bool
	// DefaultDeadLetters are the objects of its spec.defaults.deadLetter, by vhost.
	DefaultDeadLetters map[string]*policy.DefaultDeadLetters
	// Relaxed: it is known to accept the declaration of a quorum queue without a type.
	Relaxed bool
	// Former: it was a target of an earlier plan.
	Former bool
	// Federation, Shovelling and Events: all its nodes have the plugins for that.
	Federation, Shovelling, Events bool
	// Untrusted is why its nodes cannot verify the certificate of another cluster, by that cluster's key.
	Untrusted map[string]string
	VHosts    map[string]*Reading
	// AllVHosts are the names of its vhosts, also of those that have stopped or are not in the split.
	AllVHosts []string
	// Nodes were read at NodesReadAt, after the vhosts.
	Nodes       []broker.Node
	NodesReadAt time.Time
	// Managed: it is a WorkloadCluster. Doomed are its nodes that will not return with their data, and Refilling those with a new volume.
	Managed           bool
	Doomed, Refilling []string
	// Plugins that all its nodes have; nil if they are unknown.
	Plugins []string
	Clients broker.Clients
	// Traffic is nil if it is not measured.
	Traffic *flow.History
	// Offer is what it offers its clients. OfferPending is why that is not known, as at any time except before a switch.
	Offer        *offer.Offer
	OfferPending string
	// Connections and Others are read only on a cluster that the classes have left; Connections only if relay.NamesUse holds. Others are the
	// vhosts without relays, each nil if it cannot be read.
	Connections []broker.Connection
	Others      map[string]*topology.Vhost
}

// Reading is what was read of one vhost of a cluster.
type Reading struct {
	*topology.Vhost
	Consumers map[string][]broker.Consumer
	// Shovels that are declared, by name.
	Shovels map[string]link.Shovel
	// Upstreams as broker.Linker lists them.
	Upstreams map[string]bool
	// GlobalQoS as broker.Fetcher lists it.
	GlobalQoS map[string]broker.Consumer
	// Replacing: a QueueMigration was replacing queues during the reading.
	Replacing bool
}

// OrZero returns a statistic, or 0 if the broker has not reported it. A positive result is a fact, but 0 is not: use IsZero for that.
func OrZero(n *int64) int64 {
	if n == nil {
		return 0
	}
	return *n
}

// IsZero reports whether a statistic is known to be 0.
func IsZero(n *int64) bool { return n != nil && *n == 0 }

// HasMessages reports whether a queue exists, and is known to hold messages.
func HasMessages(q *broker.Queue) bool { return q != nil && OrZero(q.Messages) > 0 }

// LengthUnknown reports whether a queue exists, and may hold messages that it does not report. One without a leader reports 0.
func LengthUnknown(q *broker.Queue) bool {
	if q == nil {
		return false
	}
	return q.Messages == nil || q.Ready == nil || !Available(q)
}

// Available reports whether the process of a queue is running.
func Available(q *broker.Queue) bool {
	return q.State == "running" || q.State == "idle" || q.State == "flow"
}

// Vacant reports whether a queue is known to have neither messages nor consumers.
func Vacant(q *broker.Queue) bool { return link.Empty(q) && IsZero(q.Consumers) }
