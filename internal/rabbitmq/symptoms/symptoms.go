// Package symptoms has the rules by which warren advise and a running split recognise trouble in a broker's counters. It is pure.
package symptoms

import "strings"

// The thresholds of the symptoms.
const (
	// BacklogMessages and BacklogBytes are the sizes from which a queue has a backlog.
	BacklogMessages = 1000
	BacklogBytes    = 100 << 20

	// minRequeueRounds is how often the messages that consumers can hold return during a sample. After a restart they return once.
	minRequeueRounds = 2
	// maxRequeueShare and maxFailureShare are how many requeued and rejected deliveries for each acknowledgement can be retries that
	// succeed.
	maxRequeueShare, maxFailureShare = 1, 5
	minFailures                      = 5
)

// Deliveries are those of one queue during a sample.
type Deliveries struct {
	HandedOut, Acknowledged, Redelivered float64
	// HeldBefore and Held are the unacknowledged messages at both ends of the sample.
	HeldBefore, Held float64
	// Prefetched is how many messages the consumers could have held in between.
	Prefetched float64
}

// Requeued is the number of deliveries that ended without an acknowledgement, and were repeated.
func (d Deliveries) Requeued() float64 { return min(d.Redelivered, d.HandedOut-d.Acknowledged) }

// Failed is the number of deliveries after which the message left the queue without an acknowledgement.
func (d Deliveries) Failed() float64 {
	return max(d.HandedOut-d.Acknowledged-d.Redelivered-max(d.Held-d.HeldBefore, 0), 0)
}

// Loop reports whether the same messages are delivered again and again, at any rate.
func (d Deliveries) Loop() bool {
	window := max(d.HeldBefore, d.Held, 1, d.Prefetched)
	return d.Requeued() > max(minRequeueRounds*window, maxRequeueShare*d.Acknowledged)
}

// MostlyFail reports whether nearly all deliveries appear to be rejected.
func (d Deliveries) MostlyFail() bool {
	return d.Failed() >= minFailures && d.Failed() > maxFailureShare*d.Acknowledged
}

// IsBacklog reports whether a queue holds enough to be reported.
func IsBacklog(messages, bytes float64) bool {
	return messages >= BacklogMessages || bytes >= BacklogBytes
}

// OfMQTTSession reports whether the MQTT plugin manages a queue and its consumer. A session may be offline.
func OfMQTTSession(queue string) bool { return strings.HasPrefix(queue, "mqtt-subscription-") }

// NamedToHold reports whether the name of a queue shows that it needs no consumer: an MQTT session, or MassTransit's failed messages.
func NamedToHold(queue string) bool {
	return OfMQTTSession(queue) || strings.HasSuffix(queue, "_error") || strings.HasSuffix(queue, "_skipped")
}

// HasOptionalSubscribers reports whether frameworks and plugins publish to an exchange whether or not a client subscribes: Celery's
// events and control commands, MQTT's and STOMP's topics, and the broker's own events.
func HasOptionalSubscribers(exchange string) bool {
	ofCelery := exchange == "celeryev" || strings.HasSuffix(exchange, ".pidbox")
	return ofCelery || exchange == "amq.topic" || strings.HasPrefix(exchange, "amq.rabbitmq.")
}
