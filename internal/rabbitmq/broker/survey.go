package broker

import (
	"context"
	"encoding/json"
	"iter"
	"time"
)

// Surveyor reads the statistics and the settings of all vhosts that the user has access to. The monitoring tag is sufficient.
// Its lists are not snapshots: they can miss an object that exists, so no write may depend on them.
// The JSON tags in this file are the field names of the management API.
type Surveyor interface {
	Totals(ctx context.Context) (Totals, error)
	NodeStatistics(ctx context.Context) ([]NodeStatistics, error)
	QueueStatistics(ctx context.Context) Pages[QueueStatistics]
	ExchangeStatistics(ctx context.Context) Pages[ExchangeStatistics]
	// ConnectionStatistics, ChannelStatistics and Subscriptions need the broker's statistics to be enabled.
	ConnectionStatistics(ctx context.Context) Pages[Connection]
	ChannelStatistics(ctx context.Context) Pages[Channel]
	Subscriptions(ctx context.Context) ([]Subscription, error)
	// PublishHistory is a queue's publish counter during the last ten minutes, in steps of 5 s.
	PublishHistory(ctx context.Context, vhost, queue string) ([]Point, error)
	AllPolicies(ctx context.Context) ([]Policy, error)
	AllOperatorPolicies(ctx context.Context) ([]Policy, error)
	// AllBindings omits those of the default exchanges.
	AllBindings(ctx context.Context) ([]Binding, error)
	VHostLimits(ctx context.Context) ([]Limit, error)
	// ShovelLinks and FederationLinks return an error of kind NotFound without their management plugins.
	ShovelLinks(ctx context.Context) ([]LinkStatus, error)
	FederationLinks(ctx context.Context) ([]LinkStatus, error)
	// ParameterNames lists the runtime parameters without their values. It needs the policymaker or administrator tag.
	ParameterNames(ctx context.Context) ([]ParameterName, error)
}

// Pages is a list that costs one request for each page that the caller takes. An error ends it.
type Pages[T any] = iter.Seq2[Page[T], error]

// Page is a part of a list of Total objects. Next is the number of objects before the next page, and 0 on the last one.
type Page[T any] struct {
	Items       []T
	Total, Next int
}

// Number is a value that the broker may not report.
type Number struct {
	Value float64
	Known bool
}

// Known makes a Number.
func Known(value float64) Number { return Number{value, true} }

// NumberOf is unknown for nil.
func NumberOf[T int | int64 | float64](value *T) Number {
	if value == nil {
		return Number{}
	}
	return Known(float64(*value))
}

// UnmarshalJSON leaves the Number unknown for null, and for the strings that RabbitMQ writes in place of a number.
func (n *Number) UnmarshalJSON(text []byte) error {
	*n = Number{}
	n.Known = string(text) != "null" && json.Unmarshal(text, &n.Value) == nil
	return nil
}

// Table holds arguments or a policy definition. It is nil if the broker did not report it.
type Table map[string]any

// UnmarshalJSON accepts [] and "", which older versions write for an empty table.
func (t *Table) UnmarshalJSON(text []byte) error {
	if s := string(text); s == "[]" || s == `""` {
		*t = Table{}
	} else if table, err := DecodeDefinition(text); err == nil {
		*t = table
	}
	return nil
}

// Names is a list of nodes. It is nil if the broker did not report it.
type Names []string

// UnmarshalJSON accepts "", which RabbitMQ writes for a queue that has no such list.
func (n *Names) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, (*[]string)(n)) != nil {
		*n = nil
	}
	return nil
}

// Stamp is the time at which an object was read. The pages of a long listing are read at different times.
type Stamp struct {
	At time.Time `json:"-"`
}

// ReadAt sets the time.
func (s *Stamp) ReadAt(at time.Time) { s.At = at }

// Totals are the counters of the whole cluster. They are unknown if statistics are disabled, or not collected yet.
type Totals struct {
	Stamp
	Overview
	// RatesMode is "none" if the broker does not count messages.
	RatesMode string `json:"rates_mode"`
	// Schedulers is the number that is online on Overview.Node.
	Schedulers Number `json:"-"`

	Queued struct {
		Messages Number `json:"messages"`
	} `json:"queue_totals"`
	Objects struct {
		Connections Number `json:"connections"`
		Channels    Number `json:"channels"`
		Consumers   Number `json:"consumers"`
		Queues      Number `json:"queues"`
		Exchanges   Number `json:"exchanges"`
	} `json:"object_totals"`
	Churn struct {
		ConnectionsOpened Number `json:"connection_created"`
		ConnectionsClosed Number `json:"connection_closed"`
		ChannelsOpened    Number `json:"channel_created"`
		ChannelsClosed    Number `json:"channel_closed"`
		QueuesCreated     Number `json:"queue_created"`
		QueuesDeleted     Number `json:"queue_deleted"`
	} `json:"churn_rates"`
	Stats Unroutable `json:"message_stats"`
}

// Unroutable counts messages that reached no queue.
type Unroutable struct {
	Dropped  Number `json:"drop_unroutable"`
	Returned Number `json:"return_unroutable"`
}

// NodeStatistics are the use and the limits of a RabbitMQ node.
type NodeStatistics struct {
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
	// Uptime is in milliseconds. It advances only when the node renews its statistics.
	Uptime       Number `json:"uptime"`
	BeingDrained *bool  `json:"being_drained"`
	// Partitions are the nodes whose metadata has diverged from this node's. Khepri never reports any.
	Partitions []string `json:"partitions"`
}

// QueueStatistics describe a queue or a stream.
type QueueStatistics struct {
	Stamp
	VHost      string    `json:"vhost"`
	Name       string    `json:"name"`
	Type       QueueType `json:"type"`
	Durable    bool      `json:"durable"`
	AutoDelete bool      `json:"auto_delete"`
	Exclusive  bool      `json:"exclusive"`
	Arguments  Table     `json:"arguments"`
	State      string    `json:"state"`
	Node       string    `json:"node"`
	Policy     string    `json:"policy"`
	Definition Table     `json:"effective_policy_definition"`
	Messages   Number    `json:"messages"`
	Ready      Number    `json:"messages_ready"`
	Bytes      Number    `json:"message_bytes"`
	ReadyBytes Number    `json:"message_bytes_ready"`
	Consumers  Number    `json:"consumers"`
	// Members are those of a quorum queue or a stream, and Mirrors those of a classic queue.
	Members             Names `json:"members"`
	Online              Names `json:"online"`
	Mirrors             Names `json:"slave_nodes"`
	SynchronisedMirrors Names `json:"synchronised_slave_nodes"`

	Stats struct {
		Published  Number `json:"publish"`
		Delivered  Number `json:"deliver"`
		Got        Number `json:"get"`
		GotAutoAck Number `json:"get_no_ack"`
		GotEmpty   Number `json:"get_empty"`

		DeliveredAutoAck Number `json:"deliver_no_ack"`
		Acknowledged     Number `json:"ack"`
		Redelivered      Number `json:"redeliver"`
	} `json:"message_stats"`
}

// ExchangeStatistics describe an exchange.
type ExchangeStatistics struct {
	Stamp
	VHost     string `json:"vhost"`
	Name      string `json:"name"`
	Type      string `json:"type"`
	Arguments Table  `json:"arguments"`
	Policy    string `json:"policy"`
	// Delayed is how many messages the delayed-message plugin holds for the exchange, on the node that answers.
	Delayed Number `json:"messages_delayed"`
	Stats   struct {
		In  Number `json:"publish_in"`
		Out Number `json:"publish_out"`
	} `json:"message_stats"`
}

// Connection is a client connection. The statistics have it up to 5 s late.
type Connection struct {
	Stamp
	Name       string `json:"name"`
	VHost      string `json:"vhost"`
	User       string `json:"user"`
	Node       string `json:"node"`
	Host       string `json:"peer_host"`
	Protocol   string `json:"protocol"`
	Channels   Number `json:"channels"`
	ChannelMax Number `json:"channel_max"`
	FrameMax   Number `json:"frame_max"`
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
	Unacknowledged Number `json:"messages_unacknowledged"`
	GlobalPrefetch Number `json:"global_prefetch_count"`
	Stats          struct {
		Unroutable
		Published Number `json:"publish"`
		Delivered Number `json:"deliver_get"`
		GotEmpty  Number `json:"get_empty"`
	} `json:"message_stats"`
}

// Subscription is a consumer with its queue, its channel and its settings.
type Subscription struct {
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

// LinkStatus is the state of a shovel or a federation link. Reason is the broker's text for a failure, and can quote credentials.
type LinkStatus struct {
	VHost, Name   string
	State, Reason string
}

// ParameterName identifies a runtime parameter.
type ParameterName struct {
	VHost     string `json:"vhost"`
	Component string `json:"component"`
	Name      string `json:"name"`
}

// Point is the value of a counter at a time.
type Point struct {
	Milliseconds int64  `json:"timestamp"`
	Count        Number `json:"sample"`
}

// Convert changes the type of a number that is nil if it is unknown.
func Convert[To, From int | int32 | int64 | float64](n *From) *To {
	if n == nil {
		return nil
	}
	return new(To(*n))
}
