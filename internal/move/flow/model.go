// Package flow models which application sends how many messages to which queues, and who consumes them. It is pure.
//
// A Tally turns readings of a broker's counters into a Model, and a Model gives a Forecast for a Layout of queues on clusters.
// A History keeps the latest readings, and gives a Model or the Series of one Signal for a part of them.
// The package sample takes the readings. docs/design/traffic.md explains the method.
package flow

import (
	"cmp"
	"strconv"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Model is the traffic of a cluster during a sample. All rates are per second.
type Model struct {
	// Unknown is why there is no sample; "" if there is one.
	Unknown string
	Seconds float64
	// Gaps are sentences on what the sample has missed.
	Gaps []string
	// Queues lacks those that reported no counters.
	Queues       map[Queue]QueueRates
	Applications map[Application]Activity
	Flows        []Flow
}

// Queue names a queue.
type Queue struct{ VHost, Name string }

// QueueRates are the messages of one queue. A delivery that needs no acknowledgement counts as acknowledged.
type QueueRates struct{ Published, Delivered, Acknowledged, Redelivered broker.Number }

// Application is what the connections of one application have in common. The zero value is an unknown application.
type Application struct{ VHost, User, Address, Name string }

// Known reports whether the application is identified.
func (a Application) Known() bool { return a != Application{} }

func compareApplications(a, b Application) int {
	return cmp.Or(cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.User, b.User), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Address, b.Address))
}

// Activity is what an application did. The broker counts messages only for AMQP 0-9-1 channels.
type Activity struct {
	Published, Delivered, Unroutable broker.Number
	// Bytes is all that it sent, including frames and acknowledgements.
	Bytes broker.Number
	// Consumes are the queues that it subscribed to at any reading.
	Consumes []Queue
}

// Flow is messages that one publisher sends through one exchange.
type Flow struct {
	// Publisher is unknown if its connections were too short to be counted, or if the counters fit several applications.
	Publisher Application
	Messages  float64
	// Bytes is always an estimate: the publisher's bytes, divided evenly among its messages.
	Bytes broker.Number
	// Copies are what the queues receive. They add up to more than Messages if the exchange fans out.
	Copies []Copy
	// Estimated is false if the counters allow no other publisher and no other queues.
	Estimated bool
	// DeadLetters come from another queue, and have no publisher.
	DeadLetters bool
}

// Copy is the part of a flow that reaches one queue.
type Copy struct {
	Queue    Queue
	Messages float64
}

// Rate is the number of messages that reach queues.
func (m *Model) Rate() (rate float64) {
	for _, f := range m.Flows {
		rate += sumOf(f.Copies)
	}
	return rate
}

// Rounded keeps three digits of a rate, which is more than a sample is accurate to.
func Rounded(rate float64) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(rate, 'g', 3, 64), 64) // it parses what it has formatted
	return rounded
}

func sumOf(copies []Copy) (rate float64) {
	for _, c := range copies {
		rate += c.Messages
	}
	return rate
}

// part returns the flow scaled to a number of messages.
func (f Flow) part(messages float64) Flow {
	part := Flow{Publisher: f.Publisher, Messages: messages, Estimated: f.Estimated}
	for _, c := range f.Copies {
		part.Copies = append(part.Copies, Copy{c.Queue, c.Messages * messages / f.Messages})
	}
	return part
}

// Uncertainty returns the shares of the messages whose publisher is estimated, and whose publisher is unknown.
func (m *Model) Uncertainty() (inferred, unattributed float64) {
	rate := m.Rate()
	for _, f := range m.Flows {
		switch copies := sumOf(f.Copies); {
		case copies == 0, f.DeadLetters:
		case !f.Publisher.Known():
			unattributed += copies / rate
		case f.Estimated:
			inferred += copies / rate
		}
	}
	return inferred, unattributed
}
