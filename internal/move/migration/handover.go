package migration

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// With ordering Strict the publishers of a group of queues go to the target at one moment. They learn it from the source, by an exchange
// there, the marker: docs/client-routing.md has the protocol.

const (
	// told is how long the routes must have said so before anybody is asked to hold: a mounted ConfigMap takes up to two minutes.
	told = 2 * time.Minute
	// lowWater is how many messages an old queue may hold when publishers are asked to hold: a shovel needs a moment for them.
	lowWater = 300
	// betweenTries is how long publishers are left in peace after a try that did not end well.
	betweenTries = 2 * time.Minute
)

// HandOver is one try to have the publishers of some queues go to the target.
type HandOver struct {
	Marker string
	// Shovels of the queues, to be deleted at the end.
	Shovels []ShovelOrder
	// Within is how long they may pause for it.
	Within time.Duration
	// Out are users who are kept out of the source from the beginning of the try on. When it does not end well the next pass lets them in.
	Out []string
}

// Tried is how the last try ended that did not end well.
type Tried struct {
	At  time.Time
	Why string
}

// Deed is a step of one try. They follow one another within the time that publishers pause, and are not recorded: when nothing more
// happens, publishers go on at the source. Only the last one cannot be taken back.
type Deed int

// The deeds, in their order.
const (
	// Tell publishers to hold. It is well when none is left that publishes to the source.
	Tell Deed = iota
	// Look whether the old queues hold nothing, not even unacknowledged.
	Look
	// Stop the target's fetching, so that whatever comes from now on stays and is seen.
	Stop
	// Prove that the old queues are empty: each is asked for a message. What their counts say may be some seconds old.
	Prove
	// Close the source: the marker is deleted if no publisher is bound to it.
	Close
	// Done: publishers go to the target.
	Done
)

// Next is the deed after this one, which went well or not.
func (d Deed) Next(well bool) Deed {
	if well {
		return d + 1
	}
	return Tell
}

// Missed says what was in the way when a deed did not go well.
func (d Deed) Missed() string {
	if d == Tell || d == Close {
		return "not all of its publishers paused in time"
	}
	return "it was not drained in time, although its publishers paused: a publisher does not follow the routes, or the shovel is too slow"
}

func (p *pass) strict() bool { return p.in.Object.Spec.Ordering == v1alpha1.OrderingStrict }

// markerOf a group is an exchange, named after the first of its queues.
func (h Helpers) markerOf(m *v1alpha1.QueueMigration, g group) string {
	return h.base(m, m.Spec.Queues[g.queues[0]].Name)
}

// marked tells whether publishers of a group may be on the source.
func (p *pass) marked(g group) bool {
	return p.hasExchange(p.helpers.markerOf(p.in.Object, g))
}

func (p *pass) hasExchange(name string) bool {
	return slices.ContainsFunc(p.in.Source.Exchanges, func(e broker.Exchange) bool { return e.Name == name })
}

// mark makes the marker of a group, before the routes name it.
func (p *pass) mark(g group) {
	if p.strict() && p.ledger[g.queues[0]] == Prepares && !p.marked(g) {
		name := p.helpers.markerOf(p.in.Object, g)
		p.out.Mark = append(p.out.Mark, broker.Action{Verb: broker.DeclareExchange, Absent: true, Why: "its publishers watch this exchange for the handover", Exchange: broker.Exchange{
			VHost: p.in.Object.Spec.VHost, Name: name, Type: "fanout", Durable: true,
			// Its own, so that no policy names one, in which a hold would be heard when no publisher is left.
			Arguments: map[string]any{"alternate-exchange": name},
		}})
	}
}

// Unread is for how long the markers of a migration that is being deleted have to stay: who has not read yet that a queue goes nowhere after all takes a
// marker that is gone for the word to publish to the target.
func Unread(m *v1alpha1.QueueMigration, now time.Time) time.Duration {
	if ledger, err := Ledger(m); err != nil || m.Spec.Ordering != v1alpha1.OrderingStrict || !slices.ContainsFunc(ledger, Step.Returns) {
		return 0
	}
	return max(0, told-now.Sub(m.DeletionTimestamp.Time))
}

// handsOver takes a group on whose publishers go to the target together.
func (p *pass) handsOver(g group) {
	switch {
	case !p.strict(): // any more
		p.together(g, Flipped)
	case !p.marked(g):
		p.together(g, Closes)
	case p.each(g, func(i int) string { return cmp.Or(p.unripe(g, i), p.deserted(g)) }) && p.out.HandOver == nil:
		p.out.HandOver = &HandOver{Marker: p.helpers.markerOf(p.in.Object, g), Within: p.in.Object.Spec.MaxPause.Duration,
			Out: p.in.Object.Spec.FencedUsers}
		for _, i := range g.queues {
			if name := p.name(i); p.source[name] != nil {
				p.out.HandOver.Shovels = append(p.out.HandOver.Shovels, ShovelOrder{Verb: DeleteShovel, Name: p.shovelOf(name), Queue: name, Why: "publishers are paused"})
			}
		}
	}
}

// unshifted says what keeps the target from fetching: one at a time reads the old queue, its consumers there or the target.
func (p *pass) unshifted(i int) string {
	name := p.name(i)
	old, now := p.source[name], p.target[name]
	switch {
	case old == nil:
		return ""
	case old.Consumers == nil || old.Unacknowledged == nil:
		return p.in.SourceName + " to report whether " + name + " has consumers"
	case *old.Consumers > 0:
		return "consumers of " + name + " to move from " + p.in.SourceName + " to the target"
	case *old.Unacknowledged > 0:
		return fmt.Sprintf("%d unacknowledged messages of %s", *old.Unacknowledged, name)
	case (now == nil || now.Consumers == nil || *now.Consumers == 0) && !p.out.Heard[consumersOf(name)].Lasted(told):
		return "consumers of " + name + " on the target"
	}
	return p.subscribers(name)
}

// unripe says why publishers are not asked to hold yet.
func (p *pass) unripe(g group, i int) string {
	name, marker := p.name(i), p.helpers.markerOf(p.in.Object, g)
	old := p.source[name]
	tried := p.in.Tried[marker]
	announced := slices.ContainsFunc(p.in.Source.Bindings, func(b broker.Binding) bool { return b.Source == marker })
	switch shovel := p.in.Shovels[p.shovelOf(name)]; {
	case old == nil:
		return ""
	case p.at(i) < told:
		return "applications to read their routes"
	case !shovel.Runs():
		return cmp.Or(p.forsaken(name), "the shovel of "+name+" to start")
	case old.Consumers != nil && *old.Consumers > 1:
		return "consumers of " + name + " to disconnect from " + p.in.SourceName + ", where the shovel now consumes"
	case old.Ready == nil || *old.Ready > lowWater:
		return p.noise(name, old)
	case !announced && len(p.in.Object.Spec.FencedUsers) == 0 && !p.out.Heard[name].Lasted(p.quiet()):
		return "publishers of " + name + " to follow the routes or to stop"
	case p.in.Now.Sub(tried.At) < betweenTries:
		return "the next handover attempt for publishers of " + name + ": " + tried.Why
	}
	return p.subscribers(name) // they may have gone since
}

// at is how long a queue has been at its step.
func (p *pass) at(i int) time.Duration {
	for _, q := range p.in.Object.Status.InFlight {
		if q.Name == p.name(i) {
			return p.in.Now.Sub(q.Since.Time)
		}
	}
	return 0
}
