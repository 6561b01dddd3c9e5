package policy

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// firstVHost is there from the first start.
const firstVHost = "/"

// DefaultsSeen is what the broker said of what spec.defaults is about.
type DefaultsSeen struct {
	// Absent: there is no such vhost.
	Absent bool
	// QueueType that the vhost has by default; "" if it has none, as a new vhost before RabbitMQ 4.0.
	QueueType broker.QueueType
	// Queues of the vhost; nil unless the default type is quorum, or is to change.
	Queues []broker.Queue
	// Vhost with the dead-letter queue, if it exists, and with all exchanges and bindings; from RabbitMQ 4.0 also with all policies.
	Vhost topology.Vhost
	// Complete: all nodes run in one cluster.
	Complete bool
}

// DefaultsPlan is what has to happen so that the broker has spec.defaults.
type DefaultsPlan struct {
	DeadPlan
	// Waits says what the rest waits for; "" for nothing.
	Waits string
}

// DefaultDeadLetters are the objects of spec.defaults.deadLetter.
type DefaultDeadLetters struct {
	// Exchange, and Rest: its alternate exchange, which gets what no binding of Exchange takes.
	Exchange, Rest broker.Exchange
	Queue          broker.Queue
}

// Add takes in the plan for another vhost. What is refused there holds up nothing elsewhere.
func (p *DefaultsPlan) Add(other DefaultsPlan) {
	// A default type can wait for a migration for months, and dead letters need their queue meanwhile.
	blocks := func(r status.Problem) bool { return r.Reason != v1alpha1.ReasonNeedsMigration }
	if !slices.ContainsFunc(other.Refusals, blocks) {
		p.Actions = append(p.Actions, other.Actions...)
	}
	p.Refusals, p.Warnings = append(p.Refusals, other.Refusals...), append(p.Warnings, other.Warnings...)
	p.Waits = cmp.Or(p.Waits, other.Waits)
}

// DefaultVHosts are the vhosts that spec.defaults is about.
func DefaultVHosts(c *v1alpha1.WorkloadCluster) []string {
	switch d := c.Spec.Defaults; {
	case d == nil:
		return nil
	case len(d.VHosts) > 0:
		return d.VHosts
	}
	return []string{firstVHost}
}

// DefaultDeadLettersOf are what a cluster's spec asks for in a vhost; nil for nothing.
func DefaultDeadLettersOf(c *v1alpha1.WorkloadCluster, vhost string) *DefaultDeadLetters {
	if !slices.Contains(DefaultVHosts(c), vhost) || c.Spec.Defaults.DeadLetter == nil {
		return nil
	}
	dead := c.Spec.Defaults.DeadLetter
	name := cmp.Or(dead.Exchange, "dlx") // the schema's default
	rest := name + RestSuffix
	return &DefaultDeadLetters{
		Exchange: broker.Exchange{VHost: vhost, Name: name, Type: "direct", Durable: true, Arguments: map[string]any{topology.AlternateExchange: rest}},
		Rest:     broker.Exchange{VHost: vhost, Name: rest, Type: "fanout", Durable: true},
		Queue: broker.Queue{
			VHost: vhost, Name: cmp.Or(dead.Queue, c.Spec.WorkloadClass+".dead-letters"), Type: broker.Quorum, Durable: true,
		},
	}
}

// Names tells whether one of them is what a QueuePolicy would take away.
func (d *DefaultDeadLetters) Names(o v1alpha1.OwnedDeadLetter) bool {
	return d != nil && (o.Exchange == d.Exchange.Name || o.Exchange == d.Rest.Name || o.Queue == d.Queue.Name)
}

// PlanDefaults decides what is made so that a vhost has spec.defaults. Nothing is ever deleted.
func PlanDefaults(c *v1alpha1.WorkloadCluster, seen DefaultsSeen) DefaultsPlan {
	var out DefaultsPlan
	vhost := seen.Vhost.Name
	if seen.Absent {
		out.refuse(v1alpha1.ReasonNotFound, "vhost %q does not exist: spec.defaults does not create vhosts, and is applied once it exists", vhost)
		return out
	}
	if kind := DefaultTypeOf(c); kind != "" && kind != seen.QueueType {
		switch rejected := rejectedBy(kind, c, seen); {
		case rejected != "":
			out.refuse(v1alpha1.ReasonNeedsMigration, "with the default queue type %s, RabbitMQ would reject the applications that declare %s of "+
				"vhost %q without a type: %s", kind, rejected, vhost, beforeDefault[kind])
		case seen.QueueType != "" || seen.Vhost.Capabilities.DefaultQueueType:
			out.Actions = append(out.Actions, broker.Action{
				Verb: broker.SetDefaultQueueType, Queue: broker.Queue{VHost: vhost, Type: kind},
				Why: fmt.Sprintf("the default queue type must be %s, not %s", kind, cmp.Or(seen.QueueType, "unset")),
			})
		case kind != broker.Classic: // which is what they are where there is nothing to set
			out.refuse(v1alpha1.ReasonUnsupportedByServer, "the broker does not support a default queue type; defaults.queueType Quorum needs RabbitMQ "+
				"3.11.12 or later: until then, clients must set x-queue-type")
		}
	}
	var others []string
	if WantsQuorum(c) && seen.QueueType == broker.Quorum {
		others = othersThan(broker.Quorum, seen.Queues)
	}
	for _, warning := range others {
		if vhost != firstVHost {
			warning = fmt.Sprintf("in vhost %q %s", vhost, warning)
		}
		out.Warnings = append(out.Warnings, warning)
	}
	dead := DefaultDeadLettersOf(c, vhost)
	if dead == nil {
		return out
	}
	if !seen.Complete {
		out.Waits = fmt.Sprintf("the dead-letter queue %q is created once all nodes are running, because a quorum queue gets its members at declaration", dead.Queue.Name)
		return out
	}
	planDefaultDeadLetters(*dead, seen.Vhost, &out.DeadPlan)
	return out
}

// WantsQuorum tells whether queues that are declared without a type are to be quorum queues.
func WantsQuorum(c *v1alpha1.WorkloadCluster) bool { return DefaultTypeOf(c) == broker.Quorum }

// othersThan names the classic queues that the default type of the vhost does not reach. Exclusive ones go with their connection.
func othersThan(wanted broker.QueueType, queues []broker.Queue) []string {
	n, examples, passing := 0, []string(nil), false
	for i := range queues {
		switch q := &queues[i]; {
		case q.Type != broker.Classic || q.Exclusive || ofSplit(q):
		case q.AutoDelete || !q.Durable:
			passing = true
		default:
			n++
			examples = addExample(examples, q.Name)
		}
	}
	var out []string
	if n > 0 {
		out = append(out, fmt.Sprintf("classic although the default is %s: %s; they existed before or their clients request that type, and a queue's "+
			"type is immutable: recreate or migrate them",
			wanted, queuesOf(n, examples)))
	}
	if passing {
		out = append(out, "auto-delete and transient queues are classic regardless of the default")
	}
	return out
}

// DefaultTypeOf is the queue type of spec.defaults; "" for none.
func DefaultTypeOf(c *v1alpha1.WorkloadCluster) broker.QueueType {
	if c.Spec.Defaults == nil {
		return ""
	}
	return map[v1alpha1.DefaultQueueType]broker.QueueType{
		v1alpha1.DefaultQuorum: broker.Quorum, v1alpha1.DefaultClassic: broker.Classic,
	}[c.Spec.Defaults.QueueType]
}

// planDefaultDeadLetters has the exchange made last: as soon as a message can get there, it gets to the queue.
func planDefaultDeadLetters(want DefaultDeadLetters, v topology.Vhost, plan *DeadPlan) {
	present, rest := topology.FindExchange(v.Exchanges, want.Exchange.Name), topology.FindExchange(v.Exchanges, want.Rest.Name)
	via := &DeadLetter{Exchange: want.Rest, Queue: &want.Queue, Binding: &broker.Binding{VHost: want.Rest.VHost, Source: want.Rest.Name, Destination: want.Queue.Name}}
	if present != nil && present.Arguments[topology.AlternateExchange] != want.Rest.Name {
		via.Exchange, rest = *present, present
		via.Binding.Source, via.Binding.RoutingKey = present.Name, catchAllKey(present.Type, want.Queue.Name)
		if present.Type == "direct" {
			plan.warn("the exchange %q was not created by Warren and has no alternate exchange %q: only dead-lettered messages with the routing key %q "+
				"reach the queue, and RabbitMQ drops those that match no other binding; choose another name for the exchange, which Warren then creates",
				present.Name, want.Rest.Name, want.Queue.Name)
		}
	}
	d := deadPlanner{p: &v1alpha1.QueuePolicy{Spec: v1alpha1.QueuePolicySpec{DeadLetter: &v1alpha1.DeadLetterSpec{QueueType: v1alpha1.DeadLetterQuorum}}},
		want: Rendered{DeadLetter: via}, v: v, plan: plan}
	d.exchange(rest)
	d.queue()
	d.bind(rest)
	d.planKeeper()
	if present == nil {
		d.want.DeadLetter = &DeadLetter{Exchange: want.Exchange}
	}
	d.exchange(present)
}

// catchAllKey binds to all messages where the type of the exchange can, or else to those that name the queue.
func catchAllKey(kind, queue string) string {
	if kind == "topic" {
		return "#"
	}
	return queue
}
