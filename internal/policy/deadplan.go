package policy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// DeadPlan is what has to happen so that dead messages arrive.
type DeadPlan struct {
	// Actions come before the policy, in order: exchange, queue, binding.
	Actions []broker.Action
	// Refusals say why the policy must not be sent.
	Refusals []status.Problem
	Warnings []string
	// Ongoing is the refusal that costs messages if the broker has the policy already; nil for none.
	Ongoing *status.Problem
}

func (d *DeadPlan) refuse(reason, format string, args ...any) {
	d.Refusals = append(d.Refusals, status.Problem{Reason: reason, Message: fmt.Sprintf(format, args...)})
}

func (d *DeadPlan) warn(format string, args ...any) {
	d.Warnings = append(d.Warnings, fmt.Sprintf(format, args...))
}

// PlanDeadLetters decides what is made before a policy that dead-letters is sent, and whether it may be.
func PlanDeadLetters(p *v1alpha1.QueuePolicy, want Rendered, v topology.Vhost) DeadPlan {
	var out DeadPlan
	exchange, points := want.Policy.Definition["dead-letter-exchange"].(string)
	if !points {
		return out
	}
	if v.Exchanges == nil {
		out.refuse(v1alpha1.ReasonUnknown, "the broker has not reported its exchanges, so Warren cannot check where dead-lettered messages would go")
		return out
	}
	d := deadPlanner{p: p, want: want, v: v, router: topology.NewRouter(v), plan: &out}
	if key, given := want.Policy.Definition["dead-letter-routing-key"].(string); given {
		d.key = &key
	}
	if want.collects() {
		// The collector routes as deadLetter.exchange does with this key.
		exchange = want.DeadLetter.Exchange.Name
		d.key = &want.DeadLetter.Binding.RoutingKey
	}
	present := topology.FindExchange(v.Exchanges, exchange)
	switch {
	case want.DeadLetter != nil:
		d.typed(present)
	case exchange == "":
		d.defaultExchange()
	case present == nil:
		d.missing("exchange %q of dead-letter-exchange does not exist, so RabbitMQ would silently drop "+
			"dead-lettered messages: create it, or use deadLetter instead of the definition", exchange)
	default:
		d.unbound(exchange)
		d.loops(exchange)
	}
	if len(out.Refusals) > 0 {
		out.Actions = nil
	}
	return out
}

type deadPlanner struct {
	router *topology.Router
	p      *v1alpha1.QueuePolicy
	want   Rendered
	v      topology.Vhost
	plan   *DeadPlan
	key    *string // routing key of dead messages; nil: each keeps its own
}

// typed plans spec.deadLetter.
func (d deadPlanner) typed(present *broker.Exchange) {
	dead := d.want.DeadLetter
	if !d.exchange(present) {
		return
	}
	if dead.Queue == nil {
		d.unbound(dead.Exchange.Name)
		d.loops(dead.Exchange.Name)
		return
	}
	d.self()
	d.queue()
	d.bind(present)
	d.loops(dead.Exchange.Name)
	if dead.Collector != nil {
		d.planCollector()
	}
	d.planKeeper()
}

// exchange plans the dead-letter exchange; false says that there can be none.
func (d deadPlanner) exchange(present *broker.Exchange) bool {
	dead := d.want.DeadLetter
	switch {
	case present != nil:
		d.existing(*present)
	case strings.HasPrefix(dead.Exchange.Name, "amq."):
		d.plan.refuse(v1alpha1.ReasonDeadLetterUnusable, "deadLetter.exchange %q does not exist, and RabbitMQ reserves the names amq.*: choose another name", dead.Exchange.Name)
		return false
	default:
		d.plan.Actions = append(d.plan.Actions, broker.Action{Verb: broker.DeclareExchange, Exchange: dead.Exchange, Why: "the dead-letter exchange " +
			"must exist before a policy references it", Absent: true})
	}
	return true
}

// existing looks at an exchange that somebody else may have made; it is used as it is.
func (d deadPlanner) existing(e broker.Exchange) {
	if !e.Durable {
		d.plan.warn("the dead-letter exchange %q is not durable: after a cluster restart, dead-lettered messages are dropped until a client redeclares it", e.Name)
	}
	if e.AutoDelete {
		d.plan.warn("the dead-letter exchange %q is auto-delete: once its last binding is removed, dead-lettered messages are dropped", e.Name)
	}
}

// queue plans the dead-letter queue.
func (d deadPlanner) queue() {
	wanted := *d.want.DeadLetter.Queue
	i := slices.IndexFunc(d.v.Queues, func(q broker.Queue) bool { return q.Name == wanted.Name })
	if i < 0 {
		d.plan.Actions = append(d.plan.Actions, broker.Action{Verb: broker.DeclareQueue, Queue: wanted, Why: "the dead-letter queue must exist before " +
			"a policy routes to it", Absent: true})
		return
	}
	q := d.v.Queues[i]
	switch {
	case q.Exclusive:
		d.plan.refuse(v1alpha1.ReasonDeadLetterUnusable, "the dead-letter queue %q exists and is exclusive to one connection: choose another name", q.Name)
	case q.AutoDelete:
		d.plan.warn("the dead-letter queue %q is auto-delete: it is deleted, with its messages, when its last consumer disconnects", q.Name)
	}
	if d.p.Spec.DeadLetter.QueueType != "" && q.Type != "" && q.Type != wanted.Type {
		d.plan.warn("the dead-letter queue %q exists with the type %s, not %s, and a queue's type cannot change", q.Name, q.Type, wanted.Type)
	}
	for _, key := range []string{"x-max-length", "x-max-length-bytes", "x-message-ttl"} {
		if !same(q.Arguments, wanted.Arguments, key) && wanted.Arguments[key] != nil {
			d.plan.warn("the dead-letter queue %q exists without the limits of deadLetter.limits, and a queue's arguments cannot change", q.Name)
			break
		}
	}
}

// bind plans the binding, as the type of the exchange wants it.
func (d deadPlanner) bind(present *broker.Exchange) {
	binding := *d.want.DeadLetter.Binding
	if present != nil {
		switch present.Type {
		case "direct", "topic":
		case "fanout", "headers": // headers: a binding that asks for nothing gets everything
			binding.RoutingKey = ""
		default:
			d.plan.refuse(v1alpha1.ReasonDeadLetterUnusable, "exchange %q has the type %s, for which Warren cannot create a binding that reliably "+
				"routes dead-lettered messages to %q: bind a queue yourself and omit deadLetter.queue, or choose another exchange",
				present.Name, present.Type, binding.Destination)
			return
		}
	}
	for _, b := range d.v.Bindings {
		if b.Source == binding.Source && b.Destination == binding.Destination && !b.ToExchange && present != nil && topology.Surely(present.Type, b, &binding.RoutingKey) {
			return
		}
	}
	d.plan.Actions = append(d.plan.Actions, broker.Action{Verb: broker.Bind, Binding: binding, Why: "the dead-letter queue must be bound to its exchange", Absent: true})
}

// self refuses a dead-letter queue that the policy may be in force on. Where it surely would be, the pattern leaves it out.
func (d deadPlanner) self() {
	name := d.want.DeadLetter.Queue.Name
	const out = "give it a name that the pattern does not match, narrow the pattern, or give the queue its own policy with a higher priority"
	if _, maybe := d.reaches(name); maybe && !d.p.Spec.AcceptDataLoss {
		d.plan.refuse(v1alpha1.ReasonNeedsAcceptDataLoss, "only the broker can evaluate whether the pattern matches the dead-letter queue %q itself, "+
			"whose messages would then be dead-lettered again: %s, or set acceptDataLoss: true", name, out)
	}
}

// reaches tells whether the policy or the operator policy would be in force on a queue, one that does not exist yet included.
func (d deadPlanner) reaches(name string) (sure, maybe bool) {
	v := topology.Vhost{Name: d.v.Name, Capabilities: d.v.Capabilities}
	if i := slices.IndexFunc(d.v.Queues, func(q broker.Queue) bool { return q.Name == name }); i >= 0 {
		v.Queues = d.v.Queues[i : i+1]
	} else if d.want.DeadLetter != nil && d.want.DeadLetter.Queue != nil && d.want.DeadLetter.Queue.Name == name {
		q := *d.want.DeadLetter.Queue
		q.Policy, q.OperatorPolicy = d.highest(d.v.Policies, &q), d.highest(d.v.OperatorPolicies, &q)
		v.Queues = []broker.Queue{q}
	}
	reach := ReachOf(d.want.Policy, v, d.v.Policies, policyInForce)
	sure, maybe = len(reach.Queues) > 0, len(reach.Unknown) > 0 && !brokerSaysNo(d.want.Policy, d.v.Policies, v.Queues, policyInForce)
	if d.want.Operator != nil {
		hard := ReachOf(*d.want.Operator, v, d.v.OperatorPolicies, operatorInForce)
		sure = sure || len(hard.Queues) > 0
		maybe = maybe || len(hard.Unknown) > 0 && !brokerSaysNo(*d.want.Operator, d.v.OperatorPolicies, v.Queues, operatorInForce)
	}
	return sure, maybe
}

// brokerSaysNo: the broker has a policy of this name, pattern and priority, and it is not in force on the queue, nor is one
// that stands above it: so the pattern does not match.
func brokerSaysNo(want broker.Policy, have []broker.Policy, queues []broker.Queue, inForce func(*broker.Queue) *string) bool {
	there := topology.Find(have, want.Name)
	if there == nil || there.Pattern != want.Pattern || there.ApplyTo != want.ApplyTo || len(queues) == 0 {
		return false
	}
	name := inForce(&queues[0])
	if name == nil || *name == want.Name {
		return false
	}
	other := topology.Find(have, *name)
	return other == nil || other.Priority <= want.Priority
}

// highest names the policy that would be in force on a queue that is to be made, as far as patterns can be evaluated.
func (d deadPlanner) highest(policies []broker.Policy, q *broker.Queue) *string {
	none := ""
	best := &none
	priority := 0
	for i := range policies {
		p := &policies[i]
		if p.Name == d.want.Policy.Name || !topology.TakesPart(*p, d.v.Capabilities, q) {
			continue
		}
		if matches, known := topology.NewMatcher(p.Pattern).Match(q.Name); matches && known && (*best == "" || p.Priority > priority) {
			best, priority = &p.Name, p.Priority
		}
	}
	return best
}

// defaultExchange checks a raw definition that dead-letters to the default exchange, which knows queues by their names.
func (d deadPlanner) defaultExchange() {
	if d.key == nil {
		d.plan.refuse(v1alpha1.ReasonDeadLetterLoop, "dead-letter-exchange \"\" without dead-letter-routing-key routes dead-lettered messages back to "+
			"their original queue: set dead-letter-routing-key to another queue")
		return
	}
	if !slices.ContainsFunc(d.v.Queues, func(q broker.Queue) bool { return q.Name == *d.key }) {
		d.missing("dead-lettered messages would go to the queue %q, which does not exist, so RabbitMQ would "+
			"silently drop them: create it, or use deadLetter instead of the definition", *d.key)
		return
	}
	d.loops("")
}

// discardsUnasked reports whether the policy itself expires or evicts messages, and the user has not accepted their loss.
func (d deadPlanner) discardsUnasked() bool {
	return costs(broker.MergeOperator(d.want.Policy.Definition, d.want.operator())) && !d.p.Spec.AcceptDataLoss
}

// missing reports a destination that does not exist. On a new cluster the policy comes first, and applications declare the rest.
func (d deadPlanner) missing(format string, args ...any) {
	reach := ReachOf(d.want.Policy, d.v, d.v.Policies, policyInForce)
	if len(reach.Queues)+len(reach.Unknown) == 0 && !d.discardsUnasked() {
		d.plan.warn(format, args...)
		return
	}

	d.plan.refuse(v1alpha1.ReasonDeadLetterMissing, format, args...)
	if len(reach.Queues) > 0 {
		d.plan.Ongoing = &d.plan.Refusals[len(d.plan.Refusals)-1]
	}
}

// looping reports an exchange that routes back to a queue of the policy. A raw definition may match the dead-letter queue of its other
// queues, because RabbitMQ keeps a message that is rejected there. It drops one that expires or overflows in a loop.
func (d deadPlanner) looping(destinations []string, format string, args ...any) {
	reach := ReachOf(d.want.Policy, d.v, d.v.Policies, policyInForce)
	servesOthers := slices.ContainsFunc(reach.Queues, func(q *broker.Queue) bool { return !slices.Contains(destinations, q.Name) })
	if d.want.DeadLetter == nil && servesOthers && !d.discardsUnasked() {
		d.plan.warn(format, args...)
		return
	}
	d.plan.refuse(v1alpha1.ReasonDeadLetterLoop, format, args...)
}

// unbound warns of an exchange that leads nowhere.
func (d deadPlanner) unbound(exchange string) {
	if sure, maybe := d.router.Routes(exchange, d.key); len(sure)+len(maybe) == 0 {
		d.plan.warn("nothing is bound to the dead-letter exchange %q for these messages, so RabbitMQ silently drops them: bind a queue, or set deadLetter.queue", exchange)
	}
}

// loops refuses dead letters that surely come back to a queue of the policy, and warns of those that may.
func (d deadPlanner) loops(exchange string) {
	sure, maybe := d.router.Routes(exchange, d.key)
	for _, name := range sure {
		if d.want.DeadLetter != nil && d.want.DeadLetter.Queue != nil && d.want.DeadLetter.Queue.Name == name {
			continue // self
		}
		if reached, _ := d.reaches(name); reached {
			d.looping(sure, "exchange %q routes back to queue %q, which the policy matches, so dead-lettered messages "+
				"would loop: unbind it, or choose another exchange", exchange, name)
			return
		}
	}
	for _, name := range maybe {
		if reached, _ := d.reaches(name); reached {
			d.plan.warn("exchange %q may route back to queue %q, which the policy matches, depending on the routing key of the message", exchange, name)
			return
		}
	}
	d.circles(append(sure, maybe...))
}

// circles warns of dead letters that come back by way of another queue, which dead-letters them in its turn. With a time between it is a
// way to try again, so it is not refused.
func (d deadPlanner) circles(from []string) {
	seen := map[string]bool{}
	for ; len(from) > 0; from = from[1:] {
		i := slices.IndexFunc(d.v.Queues, func(q broker.Queue) bool { return q.Name == from[0] })
		if i < 0 || seen[from[0]] {
			continue
		}
		seen[from[0]] = true
		q := &d.v.Queues[i]
		settings := broker.WithArguments(q.Type, q.Arguments, definitionOn(q, &d.v))
		exchange, dead := settings["dead-letter-exchange"].(string)
		if !dead {
			continue
		}
		key := d.key
		if other, given := settings["dead-letter-routing-key"].(string); given {
			key = &other
		}
		sure, maybe := d.router.Routes(exchange, key)
		for _, name := range append(sure, maybe...) {
			if reached, _ := d.reaches(name); reached {
				d.plan.warn("dead-lettered messages return to queue %q through queue %q: a message that is rejected each time loops forever, and "+
					"RabbitMQ drops one that completes the cycle without a rejection", name, q.Name)
				return
			}
			from = append(from, name)
		}
	}
}
