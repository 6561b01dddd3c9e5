package policy

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// deadLetterGrace is how long nothing may have named what was made for dead messages before it goes: a queue's process comes to
// a changed policy a moment after the broker shows it.
const deadLetterGrace = 15 * time.Second

// RecordDeadLetters adds to what is recorded what a pass is about to make, and keeps what was made before: it may still be there.
func RecordDeadLetters(recorded []v1alpha1.OwnedDeadLetter, dead *DeadLetter, actions []broker.Action) []v1alpha1.OwnedDeadLetter {
	out := slices.Clone(recorded)
	if dead == nil {
		return out
	}
	var key *string
	for _, a := range actions {
		if a.Verb == broker.Bind && a.Binding.Source == dead.Exchange.Name {
			key = &a.Binding.RoutingKey
		}
	}
	for i := range out {
		if !isPresent(out[i], dead) {
			continue
		}
		out[i].UnusedSince, out[i].Stays = nil, ""
		if key != nil {
			out[i].BindingKey = key
		}
		return out
	}
	now := v1alpha1.OwnedDeadLetter{Exchange: dead.Exchange.Name, BindingKey: key}
	if dead.Queue != nil {
		now.Queue = dead.Queue.Name
	}
	return append(out, now)
}

// isPresent tells whether a record is of what the spec says now. The binding of a fanout or headers exchange has no key.
func isPresent(o v1alpha1.OwnedDeadLetter, dead *DeadLetter) bool {
	if dead == nil || o.Exchange != dead.Exchange.Name {
		return false
	}
	if dead.Queue == nil {
		return o.Queue == ""
	}
	return o.Queue == dead.Queue.Name && (o.BindingKey == nil || *o.BindingKey == "" || *o.BindingKey == dead.Binding.RoutingKey)
}

// FormerDeadLetters are those of the record that the spec does not name any more; what is wanted now is nil for nothing.
func FormerDeadLetters(recorded []v1alpha1.OwnedDeadLetter, dead *DeadLetter) []v1alpha1.OwnedDeadLetter {
	return slices.DeleteFunc(slices.Clone(recorded), func(o v1alpha1.OwnedDeadLetter) bool { return isPresent(o, dead) })
}

// DeadDeparture is what becomes of something that was made for dead messages.
type DeadDeparture struct {
	// Actions in order. What they cannot do yet is decided again when they are carried out.
	Actions []broker.Action
	// Kept says why something of Warren's stays.
	Kept []string
}

// Gone tells whether nothing that Warren made is there any more.
func (d DeadDeparture) Gone() bool { return len(d.Actions)+len(d.Kept) == 0 }

// DepartDeadLetters decides what of a record may go once the policy does not send messages there any more: what Warren made,
// nobody else uses, and holds nothing. v is read after the policy has changed. living: the policy is still there, and its queues
// must have taken that it changed. shared: another record is about the exchange.
func DepartDeadLetters(o v1alpha1.OwnedDeadLetter, v topology.Vhost, living, shared bool) DeadDeparture {
	d := leaver{o: o, v: v, router: topology.NewRouter(v)}
	d.exchange = topology.FindExchange(v.Exchanges, o.Exchange)
	if o.Queue != "" {
		if i := slices.IndexFunc(v.Queues, func(q broker.Queue) bool { return q.Name == o.Queue }); i >= 0 {
			d.queue = &v.Queues[i]
		}
	}
	if d.sharedWithSplit() {
		d.keep("the dead-letter queue %q is kept with its exchanges, because the clusters of a split share it: delete it when none needs it", o.Queue)
		return d.out
	}
	d.senders = sendersOf(v, living)
	unreported := slices.IndexFunc(v.Queues, func(q broker.Queue) bool { return q.EffectiveDefinition == nil && q.Name != o.Queue })
	if living && unreported >= 0 && d.exchange != nil {
		d.keep("the dead-letter exchange %q is kept, because the broker does not report whether queue %q still uses it", o.Exchange, v.Queues[unreported].Name)
		return d.out
	}
	if !d.leaveCollector() {
		return d.out
	}
	goes := d.leaveQueue()
	unbound := goes || d.unbind()
	if len(d.out.Kept) == 0 && d.sendsTo(o.Queue) == "" {
		d.leaveKeeper()
	}
	if !shared {
		d.leaveExchange(unbound)
	}
	return d.out
}

type leaver struct {
	router   *topology.Router
	o        v1alpha1.OwnedDeadLetter
	v        topology.Vhost
	exchange *broker.Exchange // nil: gone
	queue    *broker.Queue    // nil: gone, or there never was one
	senders  []sender
	out      DeadDeparture
}

func (d *leaver) keep(format string, args ...any) {
	d.out.Kept = append(d.out.Kept, fmt.Sprintf(format, args...))
}

// leaveQueue decides about the queue, whose bindings go with it; true if it goes.
func (d *leaver) leaveQueue() bool {
	q := d.queue
	if q == nil || !made(q.Arguments) {
		return false
	}
	if by := d.sendsTo(q.Name); by != "" {
		d.keep("the dead-letter queue %q is kept, because %s sends to it", q.Name, by)
		return false
	}
	for _, b := range d.v.Bindings {
		if b.Destination == q.Name && !b.ToExchange && b.Source != d.o.Exchange {
			d.keep("the dead-letter queue %q is kept, because exchange %q also routes to it", q.Name, b.Source)
			return false
		}
	}
	switch {
	case q.Messages == nil:
		d.keep("the dead-letter queue %q is kept, because the broker does not report its message count", q.Name)
		return false
	case *q.Messages > 0:
		d.keep("the dead-letter queue %q is kept, because it holds messages", q.Name)
		return false
	}
	d.out.Actions = append(d.out.Actions, broker.Action{Verb: broker.DeleteQueue, Queue: *q, Why: "no policy dead-letters to it any longer, and it is empty"})
	return true
}

// unbind decides about the binding, when its queue stays; true if it goes. While the queue keeps messages it stays as well: late
// ones still arrive.
func (d *leaver) unbind() bool {
	if d.o.BindingKey == nil || d.exchange == nil || d.queue == nil || len(d.out.Kept) > 0 {
		return false
	}
	b := broker.Binding{VHost: d.v.Name, Source: d.o.Exchange, Destination: d.o.Queue, RoutingKey: *d.o.BindingKey}
	there := slices.ContainsFunc(d.v.Bindings, func(other broker.Binding) bool { return sameBinding(b, other) })
	if !there {
		return false
	}
	for _, s := range d.senders {
		if s.exchange == d.o.Exchange && !topology.Never(d.exchange.Type, b, s.key) {
			d.keep("the binding of %q to exchange %q is kept, because %s uses it", b.Destination, b.Source, s.who)
			return false
		}
	}
	d.out.Actions = append(d.out.Actions, broker.Action{Verb: broker.Unbind, Binding: b, Why: "no policy dead-letters through it any longer"})
	return true
}

func sameBinding(a, b broker.Binding) bool {
	return a.Source == b.Source && a.Destination == b.Destination && a.ToExchange == b.ToExchange && a.RoutingKey == b.RoutingKey &&
		len(a.Arguments) == 0 && len(b.Arguments) == 0
}

// leaveExchange decides about the exchange. unbound: its binding to the queue goes.
func (d *leaver) leaveExchange(unbound bool) {
	if d.exchange == nil || !made(d.exchange.Arguments) {
		return
	}
	name := d.exchange.Name
	for _, s := range d.senders {
		if s.exchange == name {
			d.keep("the dead-letter exchange %q is kept, because %s uses it", name, s.who)
			return
		}
	}
	for _, b := range d.v.Bindings {
		goes := unbound && !b.ToExchange && b.Destination == d.o.Queue
		if b.Source == name && !goes {
			d.keep("the dead-letter exchange %q is kept, because %q is bound to it", name, b.Destination)
			return
		}
		if b.ToExchange && b.Destination == name {
			d.keep("the dead-letter exchange %q is kept, because exchange %q routes to it", name, b.Source)
			return
		}
	}
	d.out.Actions = append(d.out.Actions, broker.Action{Verb: broker.DeleteExchange, Exchange: *d.exchange, Why: "no policy dead-letters to it any longer"})
}

func made(arguments map[string]any) bool {
	_, ours := arguments[MadeFor]
	return ours
}

// sender is what sends messages to an exchange that no publisher named; key nil: with whatever routing key.
type sender struct {
	exchange string
	key      *string
	who      string
}

// sendersOf are the policies, queues and exchanges of a vhost that name an exchange.
func sendersOf(v topology.Vhost, living bool) []sender {
	var out []sender
	from := func(settings map[string]any, prefix, who string) {
		exchange, dead := settings[prefix+"dead-letter-exchange"].(string)
		if dead {
			s := sender{exchange: exchange, who: who}
			if key, given := settings[prefix+"dead-letter-routing-key"].(string); given {
				s.key = &key
			}
			out = append(out, s)
		}
		if rest, given := settings[topology.AlternateExchange].(string); given {
			out = append(out, sender{exchange: rest, who: who})
		}
	}
	for _, p := range v.Policies {
		from(p.Definition, "", fmt.Sprintf("policy %q", p.Name))
	}
	for _, e := range v.Exchanges {
		from(e.Arguments, "x-", fmt.Sprintf("exchange %q", e.Name))
	}
	for i := range v.Queues {
		q := &v.Queues[i]
		from(q.Arguments, "x-", fmt.Sprintf("queue %q", q.Name))
		if living { // it may still do what the policy said before
			from(q.EffectiveDefinition, "", fmt.Sprintf("queue %q still", q.Name))
		}
	}
	return out
}

// sendsTo names what sends messages to a queue, or may.
func (d *leaver) sendsTo(queue string) string {
	hasQueue := topology.Any(func(name string) bool { return name == queue })
	for _, s := range d.senders {
		if hasQueue(d.router.Possible(s.exchange, s.key)) {
			return s.who
		}
	}
	return ""
}

// SharesExchange tells whether another record than the one at i is about its exchange: one of the present, or a later one.
func SharesExchange(records []v1alpha1.OwnedDeadLetter, i int, dead *DeadLetter) bool {
	for j, other := range records {
		if j != i && other.Exchange == records[i].Exchange && (j > i || isPresent(other, dead)) {
			return true
		}
	}
	return false
}

// TidyDeadLetters is what a pass does about one record of before, once the policy is in force: the record to keep, or nil when
// nothing is left of it, and the actions. rollBack: a definition that rollout.rollBack may bring back; nil for none.
func TidyDeadLetters(o v1alpha1.OwnedDeadLetter, v topology.Vhost, shared bool, rollBack map[string]any, now time.Time) (*v1alpha1.OwnedDeadLetter, []broker.Action) {
	if o.UnusedSince == nil {
		since := metav1.NewTime(now.Truncate(time.Second))
		o.UnusedSince = &since
	}
	departure := DepartDeadLetters(o, v, true, shared)
	o.Stays = strings.Join(departure.Kept, "; ")
	switch {
	case departure.Gone():
		return nil, nil
	case rollBack["dead-letter-exchange"] == o.Exchange, rollBack["dead-letter-exchange"] == CollectorName(o.Exchange, o.Queue):
		o.Stays = "it is kept for rollout.rollBack, and is deleted after the next rollout or when spec.rollout is removed"
		return &o, nil
	case now.Sub(o.UnusedSince.Time) < deadLetterGrace:
		o.Stays = "" // what it waits for is time
		return &o, nil
	}
	return &o, departure.Actions
}
