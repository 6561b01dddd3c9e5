package record

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/flow"
)

// Baseline is the traffic of a class before its cutover. Rates are per second.
type Baseline struct {
	// Unknown is which traffic it lacks, and why.
	Unknown string `json:"unknown,omitempty"`
	// Flows were steady. The heaviest is first.
	Flows []Flow `json:"flows,omitempty"`
	// Publishers are the users that follow the class and have published, steadily or not.
	Publishers []Publisher `json:"publishers,omitempty"`
	// Sound are the queues whose consumers are known to have had no requeue loop, by vhost.
	Sound map[string][]string `json:"sound,omitempty"`
	// Busy: the class had any traffic, steady or not.
	Busy bool `json:"busy,omitempty"`
	// FailedLogins is the rate on all clusters together; nil if it is unknown.
	FailedLogins *float64 `json:"failedLogins,omitempty"`

	// Drained is when the clients and the backlog had left the previous home. Only then can a queue's flow resume.
	Drained time.Time `json:"drained,omitzero"`
	// Faulty: redeliveries, unroutable messages or failed logins had risen at the last comparison.
	Faulty bool `json:"faulty,omitempty"`
}

// Flow is the messages that a user has published, or that a queue has received or had acknowledged.
type Flow struct {
	Kind  flow.SignalKind `json:"kind"`
	VHost string          `json:"vhost"`
	Name  string          `json:"name"`
	// Application names one of the applications behind it, if any is known.
	Application string `json:"application,omitempty"`
	// Consumers and Senders are the users of a queue. Senders is empty unless all of them are known.
	Consumers []string `json:"consumers,omitempty"`
	Senders   []string `json:"senders,omitempty"`
	// Backlog: the consumers were working off a backlog, so the flow ends with it.
	Backlog bool `json:"backlog,omitempty"`

	// Before is the mean rate of the last minute, and Slowest the lowest one.
	Before  float64            `json:"before"`
	Slowest float64            `json:"slowest"`
	State   v1alpha1.FlowState `json:"state"`
	// After is the rate with which it has resumed.
	After float64 `json:"after,omitempty"`
}

// Publisher is a user with the share of its messages that reached no queue.
type Publisher struct {
	VHost       string  `json:"vhost"`
	User        string  `json:"user"`
	Application string  `json:"application"`
	Unroutable  float64 `json:"unroutable,omitempty"`
}

// Clone returns a baseline whose progress can be changed; nil for nil.
func (b *Baseline) Clone() *Baseline {
	if b == nil {
		return nil
	}
	clone := *b
	clone.Flows = slices.Clone(b.Flows)
	return &clone
}
