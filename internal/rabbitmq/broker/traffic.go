package broker

import (
	"context"
	"math"
)

// MostTrafficObjects is how many queues and exchanges a cluster may have together for its traffic to be read.
const MostTrafficObjects = 100_000

// TrafficReader reads the message counters of a cluster.
type TrafficReader interface {
	// Traffic reads the counters of all vhosts, up to 5 s late. If the broker's rates_mode is detailed, it also reads up to
	// MostChannelDetails channels, and as many exchanges, one by one.
	Traffic(ctx context.Context) (TrafficReading, error)
	// PollTraffic is Traffic without the requests for single objects. It takes one request if the cluster still has the Mark of an
	// earlier reading.
	PollTraffic(ctx context.Context, mark string) (TrafficReading, error)
	// FailedLogins counts the logins of all protocols that the running nodes have rejected since they started, with a request for each.
	FailedLogins(ctx context.Context) (Number, error)
}

// TrafficReading is the state of a cluster's counters at one time.
type TrafficReading struct {
	// Unknown is why there are no counters; "" if there are.
	Unknown string
	// Counters lacks those that the broker did not report.
	Counters      map[Counter]float64
	Connections   []Connection
	Subscriptions []Subscription

	// Mark stands for the cluster's totals of messages, connections, consumers and queues. If they are Unchanged, nothing else is set.
	Mark      string
	Unchanged bool
}

// Counter identifies a number that only grows until it is reset. Its kind determines which of the names are set.
type Counter struct {
	Kind                                        CounterKind
	VHost, Connection, Channel, Exchange, Queue string
}

// CounterKind is what a Counter counts.
type CounterKind int

// The counters of the management API in every rates_mode but none.
const (
	QueuePublished CounterKind = iota
	QueueDelivered
	QueueAcknowledged
	QueueRedelivered
	// ExchangeIn counts publishes, and ExchangeOut their copies in queues.
	ExchangeIn
	ExchangeOut
	ChannelPublished
	ChannelDelivered
	ChannelUnroutable
	// ConnectionBytes counts what the client has sent, including frames and acknowledgements.
	ConnectionBytes

	// ChannelToExchange and ExchangeToQueue need the rates_mode detailed.
	ChannelToExchange
	ExchangeToQueue

	// ProcessToExchange and ProcessToQueue come from the Prometheus endpoint, which names a channel by its Erlang process.
	ProcessToExchange
	ProcessToQueue

	// ChannelReductions and ProcessReductions are the same count of a channel's work, from the management API and from the Prometheus
	// endpoint. Equal values show which process a channel is. ProcessReductions has no vhost.
	ChannelReductions
	ProcessReductions
)

// ProcessFamilies is the query of /metrics/detailed for the page that ProcessCounters reads.
const ProcessFamilies = "family=channel_exchange_metrics&family=channel_queue_exchange_metrics&family=channel_process_metrics"

// ProcessCounters returns what each channel of a node has published. Process ids are unique only on one node, so each gets the prefix.
func (m Metrics) ProcessCounters(prefix string) map[Counter]float64 {
	counters := map[Counter]float64{}
	read := func(kind CounterKind, series, vhostLabel string) {
		for _, p := range m.points(series + `{channel="*"}`) {
			if math.IsNaN(p.value) {
				continue
			}
			counters[Counter{
				Kind: kind, VHost: p.labels[vhostLabel], Channel: prefix + p.labels["channel"],
				Exchange: p.labels["exchange"], Queue: p.labels["queue"],
			}] = p.value
		}
	}

	read(ProcessToExchange, "rabbitmq_channel_messages_published_total", "vhost")
	read(ProcessToQueue, "rabbitmq_queue_messages_published_total", "queue_vhost")
	read(ProcessReductions, "rabbitmq_channel_process_reductions_total", "")
	return counters
}
