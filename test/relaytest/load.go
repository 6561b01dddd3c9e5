package relaytest

import (
	"cmp"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Load is what happens on one cluster in each second.
type Load struct {
	Rates        map[broker.Counter]float64
	FailedLogins float64
	// Unknown is why the cluster gives no readings.
	Unknown string

	counters map[broker.Counter]float64
	failed   float64
}

// Load returns the load of a cluster. From its first use, each Step measures all clusters.
func (w *World) Load(key string) *Load {
	if w.loads == nil {
		w.loads = map[string]*Load{}
		for _, c := range w.Clusters {
			w.loads[c.Key] = &Load{Rates: map[broker.Counter]float64{}, counters: map[broker.Counter]float64{}}
		}
	}
	return w.loads[key]
}

// Publish has a connection send each message through an exchange to some queues.
func (l *Load) Publish(connection, exchange string, rate float64, queues ...string) {
	l.Rates[broker.Counter{Kind: broker.ChannelPublished, VHost: "/", Connection: connection}] += rate
	l.Rates[broker.Counter{Kind: broker.ExchangeIn, VHost: "/", Exchange: exchange}] += rate
	l.Rates[broker.Counter{Kind: broker.ExchangeOut, VHost: "/", Exchange: exchange}] += rate * float64(len(queues))
	for _, queue := range queues {
		l.Count(queue, rate, broker.QueuePublished)
	}
	if len(queues) == 0 {
		l.Rates[broker.Counter{Kind: broker.ChannelUnroutable, VHost: "/", Connection: connection}] += rate
	}
}

// Count adds a rate to some counters of a queue.
func (l *Load) Count(queue string, rate float64, kinds ...broker.CounterKind) {
	for _, kind := range kinds {
		l.Rates[broker.Counter{Kind: kind, VHost: "/", Queue: queue}] += rate
	}
}

func (w *World) measure() {
	const seconds = 5
	for key, l := range w.loads {
		c := w.Cluster(key)
		for _, q := range w.On(key).Queues {
			l.Count(q.Name, 0, broker.QueuePublished, broker.QueueDelivered, broker.QueueAcknowledged, broker.QueueRedelivered)
		}
		for counter, rate := range l.Rates {
			l.counters[counter] += seconds * rate
		}
		l.failed += seconds * l.FailedLogins

		reading := clientsOf(c)
		reading.Unknown = l.Unknown
		reading.Counters = maps.Clone(l.counters)
		c.Traffic = cmp.Or(c.Traffic, &flow.History{}).With(reading, broker.Known(l.failed), w.Now)
	}
}

func clientsOf(cluster *relay.Cluster) (reading broker.TrafficReading) {
	for _, c := range cluster.Clients.ByVHost["/"] {
		listed := broker.Connection{Name: c.Name, VHost: "/", User: c.User, Host: c.Host, Protocol: c.Wire.Protocol}
		listed.Properties.Name = c.ClientName
		reading.Connections = append(reading.Connections, listed)
	}

	for queue, consumers := range cluster.VHosts["/"].Consumers {
		for _, c := range slices.DeleteFunc(slices.Clone(consumers), func(c broker.Consumer) bool { return c.Relay }) {
			var s broker.Subscription
			s.Queue.VHost = "/"
			s.Queue.Name = queue
			s.Channel.Connection = c.Connection
			s.Channel.User = c.User
			reading.Subscriptions = append(reading.Subscriptions, s)
		}
	}
	return reading
}
