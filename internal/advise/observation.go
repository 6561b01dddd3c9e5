// Package advise finds what slows a RabbitMQ cluster down or puts its messages at risk, and proposes remedies. It is pure: package
// sample reads the broker, and package report renders the result.
package advise

import (
	"encoding/json"
	"time"

	"github.com/warren-mq/warren/internal/broker"
)

// Observation is everything that was read from a cluster. JSON tags in this file are the field names of the management API.
type Observation struct {
	Cluster, Version string
	Capabilities     broker.Capabilities
	// Inputs reports how much of each input was read. An input without an entry was not read.
	Inputs map[Input]Coverage
	// Before and After are the readings at the start and the end of the sample.
	Before, After Reading

	Consumers  []Consumer
	Policies   []broker.Policy
	Bindings   []broker.Binding
	Limits     []VHostLimits
	Deprecated []string
	Histories  []History
}

// Input is a part of an Observation that can be missing on its own.
type Input string

// The inputs.
const (
	Nodes       Input = "nodes"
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
}

// Number is a value that the broker may not report.
type Number struct {
	Value float64
	Known bool
}

// Known makes a Number.
func Known(value float64) Number { return Number{value, true} }

// UnmarshalJSON leaves the Number unknown for null, and for the strings that RabbitMQ writes in place of a number.
func (n *Number) UnmarshalJSON(text []byte) error {
	*n = Number{}
	n.Known = string(text) != "null" && json.Unmarshal(text, &n.Value) == nil
	return nil
}

func (n Number) or(other Number) Number {
	if n.Known {
		return n
	}
	return other
}

// Table holds arguments or a policy definition. It is nil if the broker did not report it.
type Table map[string]any

// UnmarshalJSON accepts [] and "", which older versions write for an empty table.
func (t *Table) UnmarshalJSON(text []byte) error {
	if s := string(text); s == "[]" || s == `""` {
		*t = Table{}
	} else if table, err := broker.DecodeDefinition(text); err == nil {
		*t = table
	}
	return nil
}

// Stamp is the time at which an object was read. The pages of a long listing are read at different times.
type Stamp struct {
	At time.Time `json:"-"`
}

// ReadAt sets the time.
func (s *Stamp) ReadAt(at time.Time) { s.At = at }

// Totals are the counters of the whole cluster.
type Totals struct {
	Stamp
	Objects struct {
		Connections Number `json:"connections"`
		Consumers   Number `json:"consumers"`
		Queues      Number `json:"queues"`
	} `json:"object_totals"`
	Churn struct {
		ConnectionsOpened Number `json:"connection_created"`
		ConnectionsClosed Number `json:"connection_closed"`
		ChannelsOpened    Number `json:"channel_created"`
		ChannelsClosed    Number `json:"channel_closed"`
	} `json:"churn_rates"`
	Stats Unroutable `json:"message_stats"`
}

// Unroutable counts messages that reached no queue.
type Unroutable struct {
	Dropped  Number `json:"drop_unroutable"`
	Returned Number `json:"return_unroutable"`
}

// Node is a RabbitMQ node.
type Node struct {
	Stamp
	Name          string `json:"name"`
	Running       bool   `json:"running"`
	MemoryUsed    Number `json:"mem_used"`
	MemoryLimit   Number `json:"mem_limit"`
	DiskFree      Number `json:"disk_free"`
	DiskFreeLimit Number `json:"disk_free_limit"`
	FilesUsed     Number `json:"fd_used"`
	FilesLimit    Number `json:"fd_total"`
	SocketsUsed   Number `json:"sockets_used"`
	SocketsLimit  Number `json:"sockets_total"` // 0 from 4.0
	RunQueue      Number `json:"run_queue"`
	Processors    Number `json:"processors"` // of the machine, not of the container

	Metrics Metrics `json:"-"`
	Kernel  Kernel  `json:"-"`
}

// Metrics come from a node's Prometheus endpoint.
type Metrics struct {
	Schedulers, ProcessorsAvailable Number
	// CPUTime and WallTime have the same unit, which depends on the version.
	CPUTime, WallTime Number
	// Messages counts what the node received, and SmallMessages those of at most 1 MB.
	Messages, SmallMessages Number
}

// Kernel holds the counters of a node's cgroup.
type Kernel struct {
	Stamp
	CPULimit, CPUSeconds, Periods, ThrottledPeriods Number
}

// Queue is a queue or a stream.
type Queue struct {
	Stamp
	VHost      string           `json:"vhost"`
	Name       string           `json:"name"`
	Type       broker.QueueType `json:"type"`
	Durable    bool             `json:"durable"`
	AutoDelete bool             `json:"auto_delete"`
	Exclusive  bool             `json:"exclusive"`
	Arguments  Table            `json:"arguments"`
	State      string           `json:"state"`
	Node       string           `json:"node"`
	Policy     string           `json:"policy"`
	Definition Table            `json:"effective_policy_definition"`
	Messages   Number           `json:"messages"`
	Ready      Number           `json:"messages_ready"`
	Bytes      Number           `json:"message_bytes"`
	Consumers  Number           `json:"consumers"`
	Stats      struct {
		Published  Number `json:"publish"`
		Delivered  Number `json:"deliver"`
		Got        Number `json:"get"`
		GotAutoAck Number `json:"get_no_ack"`
		GotEmpty   Number `json:"get_empty"`
	} `json:"message_stats"`
}

// Exchange is an exchange.
type Exchange struct {
	Stamp
	VHost     string `json:"vhost"`
	Name      string `json:"name"`
	Type      string `json:"type"`
	Arguments Table  `json:"arguments"`
	Policy    string `json:"policy"`
	Stats     struct {
		In  Number `json:"publish_in"`
		Out Number `json:"publish_out"`
	} `json:"message_stats"`
}

// Connection is a client connection.
type Connection struct {
	Stamp
	Name       string `json:"name"`
	VHost      string `json:"vhost"`
	User       string `json:"user"`
	Node       string `json:"node"`
	Host       string `json:"peer_host"`
	Properties struct {
		Name string `json:"connection_name"`
	} `json:"client_properties"`
}

// Channel is an AMQP 0-9-1 channel.
type Channel struct {
	Stamp
	Name       string `json:"name"`
	VHost      string `json:"vhost"`
	User       string `json:"user"`
	Connection struct {
		Name string `json:"name"`
	} `json:"connection_details"`
	Confirm        *bool  `json:"confirm"`
	Transactional  bool   `json:"transactional"`
	Consumers      Number `json:"consumer_count"`
	Unconfirmed    Number `json:"messages_unconfirmed"`
	GlobalPrefetch Number `json:"global_prefetch_count"`
	Stats          struct {
		Unroutable
		Published Number `json:"publish"`
		Delivered Number `json:"deliver_get"`
		GotEmpty  Number `json:"get_empty"`
	} `json:"message_stats"`
}

// Consumer is a subscription to a queue.
type Consumer struct {
	Queue struct {
		VHost string `json:"vhost"`
		Name  string `json:"name"`
	} `json:"queue"`
	Channel struct {
		Name       string `json:"name"`
		Connection string `json:"connection_name"`
		User       string `json:"user"`
	} `json:"channel_details"`
	Prefetch    Number `json:"prefetch_count"`
	AckRequired *bool  `json:"ack_required"`
}

// VHostLimits are the limits of a vhost.
type VHostLimits struct {
	VHost string `json:"vhost"`
	Value struct {
		MaxConnections Number `json:"max-connections"`
	} `json:"value"`
}

// History is the broker's record of a queue's publish counter.
type History struct {
	Queue  string
	Points []Point
}

// Point is the value of a counter at a time.
type Point struct {
	Milliseconds int64  `json:"timestamp"`
	Count        Number `json:"sample"`
}

// Target holds what the broker does not report about itself. Zero values are unknown.
type Target struct {
	// Cluster and Namespace name the WorkloadCluster. Without one, manifests refer to the connection Secret.
	Cluster, Namespace, Secret string
	// CPUs, MemoryBytes, VolumeBytes, WALBytes and MaxConnections are the limits of each node.
	CPUs                                               float64
	MemoryBytes, VolumeBytes, WALBytes, MaxConnections int64
}
