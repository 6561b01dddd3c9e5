// Package migration decides how queues get from one RabbitMQ cluster to another: in which order, what must be true before the next
// step of each, and what is to be done for it on the brokers. It is pure. A pass either records steps or carries out the recorded
// ones; everything that it carries out may be carried out again, so a crash at any point repeats it.
package migration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Step of one queue: its letter in the ledger of the status.
type Step byte

// The steps, in their order.
const (
	// Waits for its turn: all is as it was.
	Waits Step = '.'
	// Prepares: the target gets the queue with its exchanges and bindings.
	Prepares Step = 'P'
	// Watches: consumers are told to consume from both sides.
	Watches Step = 'W'
	// HandsOver, with ordering Strict: consumers are on the target, which fetches from the old queue, and publishers are to go there at one
	// moment. There is no way back any more.
	HandsOver Step = 'H'
	// Flipped: publishers are told to publish to the target. From here on there is no way back: the old queue runs empty.
	Flipped Step = 'F'
	// Closes: the old queue is empty, and the target stops to fetch from it.
	Closes Step = 'C'
	// Moved: all that is told applications is the target. An old queue that gets messages after all goes back to Flipped.
	Moved Step = 'M'
)

var steps = []Step{Waits, Prepares, Watches, HandsOver, Flipped, Closes, Moved}

// rank of a step in their order.
func (s Step) rank() int { return slices.Index(steps, s) }

// lowest is the step of the one that is least far of some queues.
func lowest(ledger []Step, queues []int) Step {
	out := Moved
	for _, i := range queues {
		if ledger[i].rank() < out.rank() {
			out = ledger[i]
		}
	}
	return out
}

// InFlight tells whether a queue at the step is on its way.
func (s Step) InFlight() bool { return s != Waits && s != Moved }

// Returns tells whether a queue at the step can still go back: none of its messages has gone to the target.
func (s Step) Returns() bool { return s.rank() < HandsOver.rank() }

// Gone tells whether publishers have left the source of a queue at the step.
func (s Step) Gone() bool { return s.rank() >= Flipped.rank() }

// Ledger of a migration: the step of each queue of its spec, in that order.
func Ledger(m *v1alpha1.QueueMigration) ([]Step, error) {
	if m.Status.Ledger == "" {
		return slices.Repeat([]Step{Waits}, len(m.Spec.Queues)), nil
	}
	out := []Step(nil)
	for _, letter := range []byte(m.Status.Ledger) {
		if Step(letter).rank() < 0 {
			return nil, fmt.Errorf("status.ledger contains %q, which is not a valid step", letter)
		}
		out = append(out, Step(letter))
	}
	if len(out) != len(m.Spec.Queues) {
		return nil, fmt.Errorf("status.ledger has %d letters for %d queues", len(out), len(m.Spec.Queues))
	}
	return out, nil
}

// Keeps tells whether messages are in queues of a migration's own, and a vhost may be closed, which nobody but the migration mends.
func Keeps(m *v1alpha1.QueueMigration) bool {
	return m.Spec.InPlace() && strings.ContainsAny(m.Status.Ledger, string([]byte{byte(HandsOver), byte(Flipped)}))
}

// written is the ledger as the status has it.
func written(ledger []Step) string {
	var out strings.Builder
	for _, step := range ledger {
		out.WriteByte(byte(step))
	}
	return out.String()
}
