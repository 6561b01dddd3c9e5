package broker

// QueueType is a queue's type as the broker names it.
type QueueType string

// The queue types.
const (
	Classic QueueType = "classic"
	Quorum  QueueType = "quorum"
	Stream  QueueType = "stream"
)

// ApplyTo is what a policy applies to, as the broker names it.
type ApplyTo string

// The values of apply-to. The last three exist since 3.12.
const (
	ApplyToAll           ApplyTo = "all"
	ApplyToQueues        ApplyTo = "queues"
	ApplyToExchanges     ApplyTo = "exchanges"
	ApplyToClassicQueues ApplyTo = "classic_queues"
	ApplyToQuorumQueues  ApplyTo = "quorum_queues"
	ApplyToStreams       ApplyTo = "streams"
)

// Policy is a policy of one vhost. In a Definition that was read, whole numbers are int64 and others float64
// (NormalizeDefinition); compare definitions with EqualDefinitions.
type Policy struct {
	VHost, Name string
	Pattern     string
	ApplyTo     ApplyTo
	Priority    int
	Definition  map[string]any
	// Added are the keys of Definition that the broker itself added when this process wrote the policy, as hosted brokers do.
	Added []string
}

// Queue is what the broker said of one queue. A nil pointer, and EffectiveDefinition nil, mean that the broker
// did not say: unknown, never zero or empty.
type Queue struct {
	VHost, Name string
	Type        QueueType
	Durable     bool
	AutoDelete  bool
	Exclusive   bool
	Arguments   map[string]any
	State       string
	// Node hosts the classic queue's master or the quorum queue's leader.
	Node string

	// Policy in force, "" when the broker says that there is none; nil when it did not say.
	Policy, OperatorPolicy *string
	// EffectiveDefinition is the merged definition in force: empty when the broker says none, nil when it did not say.
	EffectiveDefinition map[string]any
	// Exempt lists the keys of its policies from which Warren exempts the queue. It is set by policy.FoldExemptions, not by the broker.
	Exempt []string `json:"-"`

	// Taken is the definition that the queue's own process says it works by, from the broker's statistics and so seconds late; nil
	// when not said. EffectiveDefinition is what the broker stored: a busy process comes to it later, and then to all changes
	// since as one.
	Taken map[string]any

	// Mirrors and SynchronisedMirrors are node names (classic queues up to 3.13); nil when not said.
	Mirrors, SynchronisedMirrors []string
	// Members and Online are node names (quorum queues and streams); nil when not said.
	Members, Online []string

	Messages, Ready, Unacknowledged, Consumers *int64
	// MessageBytes is the size of the bodies of all messages.
	MessageBytes *int64
	// Segments is how many segment files a stream has, by the broker's statistics.
	Segments *int64 `json:"-"`
	// PublishRate is how many messages a second came to it lately; nil also when none ever did.
	PublishRate *float64
	// Published is how many messages came to it since it is there, by the broker's statistics; nil also when none ever did.
	Published *int64
	// Delivered is how many deliveries it has made, by the broker's statistics; nil also before the first one.
	Delivered *int64
	// Acknowledged is how many of them consumers have acknowledged, and AckRate how many per second lately; nil also before the first one.
	Acknowledged *int64
	AckRate      *float64
	// AutoAcknowledged is how many deliveries went to consumers with automatic acknowledgement; nil also before the first delivery.
	AutoAcknowledged *int64 `json:"-"`
	// Polled counts basic.get, also on the empty queue; nil also before the first delivery or poll. PolledLately: its rate is above 0.
	Polled       *int64
	PolledLately bool
}

// Node is what the broker said of one of its nodes. A nil pointer means that it did not say.
type Node struct {
	Name                           string
	Running                        bool
	MemoryUsed, MemoryLimit        *int64 // bytes
	DiskFree, DiskFreeLimit        *int64 // bytes
	MemoryAlarm, DiskAlarm         *bool
	BeingDrained                   *bool
	Uptime                         *int64   // milliseconds
	EnabledPlugins                 []string // as its file says, whether they run or not
	Applications                   []string // that run, plugins among them; nil when not said
	RabbitMQVersion, ErlangVersion string   // "" when not said (before 4.2.4)
	Files, Sockets, Processes      Usage

	// QueuesCreated counts since RabbitMQ started on the node. Unlike the uptime, it begins again after stop_app.
	QueuesCreated *int64 `json:"-"`

	// StoppedVHosts do not run on this node, and VHostsUnknown means that reading them failed. They take a request of their own, so
	// the caller of NodeReader.StoppedVHosts sets them.
	StoppedVHosts []string
	VHostsUnknown bool
}

// Usage is how much a node uses of a limited resource. Limit is 0 if the node has none, or did not report both numbers.
type Usage struct{ Used, Limit int }

// Overview is what a broker says of itself.
type Overview struct {
	ClusterName     string `json:"cluster_name"`
	Node            string `json:"node"`
	RabbitMQVersion string `json:"rabbitmq_version"`
	ErlangVersion   string `json:"erlang_version"`
	// StatisticsOff: nobody collects what nodes, queues and connections say of themselves.
	StatisticsOff bool `json:"disable_stats"`
	// OperatorPoliciesWritable is nil before RabbitMQ 3.11.9, which cannot lock them.
	OperatorPoliciesWritable *bool `json:"is_op_policy_updating_enabled,omitempty"`
	// TLSPort is that of a node's listener for AMQP with TLS, and 0 if the nodes have only plaintext ones. It is nil if no listener
	// for AMQP is reported, as without statistics, without the tag monitoring, and while the only node starts.
	TLSPort *int `json:"-"`
}

// Runtime is what one node's Prometheus endpoint says of it; a nil pointer is a series that was absent. A node says so from its
// start, while its figures in the management API are absent until they were first collected (5 s by default).
type Runtime struct {
	// Node is the name of the RabbitMQ node.
	Node string

	Schedulers, SchedulersOnline           *int
	ProcessorsAvailable                    *int
	MemoryUsed, MemoryLimit, DiskFreeLimit *int64 // bytes
	MemoryAlarm, DiskAlarm                 *bool  // of this node
	// Connections that are open, of all protocols, and the limit of open files.
	Connections, MaxOpenFiles *int64
	// CPUTime that the node has used since it started, and WallTime since then: in one unit, which versions name differently.
	CPUTime, WallTime *int64
	// Published and Delivered count the messages of the node's clients since it started, of all protocols.
	Published, Delivered *int64
	// RunQueue is the number of processes that wait for a scheduler, and Backlog that of the ready messages in the queues that it leads.
	RunQueue, Backlog *int64
	// SizedMessages counts the received messages whose size was measured, and SmallMessages those of at most 1 MB.
	SizedMessages, SmallMessages *int64
	// RaftWritten and RaftSnapshot are sums over the node's quorum queue members of the last log index, and of the index at which
	// the log is truncated. RabbitMQ reports them up to 4.1.
	RaftWritten, RaftSnapshot *int64
	// Losses counts the messages that the node's queues did not keep.
	Losses Losses
	// SentToPeers counts the bytes sent on the current link to each other Erlang node.
	SentToPeers map[string]int64
	// Certificate that the node serves now: its SHA-256 in hexadecimal; "" without TLS.
	Certificate string
}

// Exchange is what the broker said of an exchange, or is to make of one.
type Exchange struct {
	VHost, Name string
	// Type as direct, fanout, topic, headers.
	Type                string
	Durable, AutoDelete bool
	Internal            bool
	Arguments           map[string]any
	// Policy in force; nil when the broker did not say.
	Policy *string
	// Delayed counts the messages that an exchange of DelayedType holds on the node that answered; nil if that is unknown.
	Delayed *int64 `json:"-"`
}

// DelayedType is the type of the delayed-message plugin's exchanges. The broker counts their messages as unroutable.
const DelayedType = "x-delayed-message"

// Binding from an exchange to a queue or an exchange.
type Binding struct {
	VHost, Source string
	// Destination is the name of a queue or, with ToExchange, of an exchange.
	Destination string
	ToExchange  bool
	RoutingKey  string
	Arguments   map[string]any
}
