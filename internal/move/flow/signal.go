package flow

import (
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Signal is something that a History follows over time. Unlike a counter, it outlasts connections and is the same on every cluster.
type Signal struct {
	Kind SignalKind
	// Name is that of a queue, a user or an exchange, as the Kind determines.
	VHost, Name string
}

// SignalKind is what a Signal counts. A census stores these names.
type SignalKind string

// The messages of a queue, of a user, and of an exchange.
const (
	Received     SignalKind = "received"
	Delivered    SignalKind = "delivered"
	Acknowledged SignalKind = "acknowledged"
	Redelivered  SignalKind = "redelivered"

	Published  SignalKind = "published"
	Consumed   SignalKind = "consumed"
	Unroutable SignalKind = "unroutable"

	Entered SignalKind = "entered"
	Routed  SignalKind = "routed"
)

// These kinds count one for each interval at whose end they hold.
const (
	// Connected is about a user, Subscriber about a user with a consumer, and Subscribed about a queue with one.
	Subscriber SignalKind = "subscriber"
	Connected  SignalKind = "connected"
	Subscribed SignalKind = "subscribed"
	// OtherProtocol is about a user that is connected with another protocol than AMQP 0-9-1, or without a Name about any such user.
	// Whether the broker counts its messages depends on the version.
	OtherProtocol SignalKind = "otherProtocol"
)

// FailedLogins are those of a whole cluster.
const FailedLogins SignalKind = "failedLogins"

var (
	queueSignals = map[broker.CounterKind]SignalKind{
		broker.QueuePublished: Received, broker.QueueDelivered: Delivered,
		broker.QueueAcknowledged: Acknowledged, broker.QueueRedelivered: Redelivered,
	}
	userSignals = map[broker.CounterKind]SignalKind{
		broker.ChannelPublished: Published, broker.ChannelDelivered: Consumed, broker.ChannelUnroutable: Unroutable,
	}
	exchangeSignals = map[broker.CounterKind]SignalKind{broker.ExchangeIn: Entered, broker.ExchangeOut: Routed}
)

func signalOf(counter broker.Counter, application Application) (_ Signal, named bool) {
	if kind, ofQueue := queueSignals[counter.Kind]; ofQueue {
		return Signal{kind, counter.VHost, counter.Queue}, true
	}
	if kind, ofExchange := exchangeSignals[counter.Kind]; ofExchange {
		return Signal{kind, counter.VHost, counter.Exchange}, true
	}
	kind, ofUser := userSignals[counter.Kind]
	return Signal{kind, counter.VHost, application.User}, ofUser && application.Known()
}

func presentIn(reading broker.TrafficReading) map[Signal]bool {
	present := map[Signal]bool{}
	for _, c := range reading.Connections {
		if !c.OfApplication() {
			continue
		}

		present[Signal{Connected, c.VHost, c.User}] = true
		if ofOtherProtocol(c) {
			present[Signal{OtherProtocol, c.VHost, c.User}] = true
			present[Signal{Kind: OtherProtocol, VHost: c.VHost}] = true
		}
	}

	for _, s := range reading.Subscriptions {
		if !(broker.Connection{User: s.Channel.User}).Internal() {
			present[Signal{Subscribed, s.Queue.VHost, s.Queue.Name}] = true
			present[Signal{Subscriber, s.Queue.VHost, s.Channel.User}] = true
		}
	}
	return present
}

func ofOtherProtocol(c broker.Connection) bool {
	return c.Protocol != "" && !strings.HasPrefix(c.Protocol, "AMQP 0-")
}

// reports is false for the messages of a queue that has no statistics in the last reading.
func (h *History) reports(s Signal) bool {
	switch s.Kind {
	case Received, Delivered, Acknowledged, Redelivered:
		return h.latest.counters[broker.Counter{Kind: broker.QueuePublished, VHost: s.VHost, Queue: s.Name}] != nil
	default:
		return true
	}
}

// SeriesOf returns a signal within a window, on some clusters together.
func SeriesOf(s Signal, w Window, clusters ...*History) Series {
	series := make(Series, len(clusters))
	for c, h := range clusters {
		for _, group := range h.grains(h.within(w)) {
			series[c] = append(series[c], h.spanOf(s, group))
		}
	}
	return series
}

func (h *History) spanOf(s Signal, intervals []interval) span {
	unknown := span{from: intervals[0].from, to: intervals[len(intervals)-1].to}
	sum := span{from: unknown.from, to: unknown.to, known: true}

	for _, i := range intervals {
		if i.unknown[s] || !h.reports(s) {
			return unknown
		}
		sum.count += i.counts[s]
		if i.present[s] {
			sum.count++
		}
	}
	return sum
}
