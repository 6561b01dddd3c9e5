package migration

import (
	"cmp"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// hindrances in words, about one queue.
var hindrances = map[definitions.Hindrance]string{
	definitions.Exclusive:    "it is exclusive to one connection: its application redeclares it on the target",
	definitions.ServerNamed:  "it is server-named: its application declares a new one on the target",
	definitions.OfFederation: "it was created by federation from another cluster: point that cluster's upstream to the target",
	definitions.AutoDelete:   "it is an auto-delete queue: its applications redeclare it on the target",
	definitions.Transient:    "it is not durable, and quorum queues always are: have its applications declare it as durable first",

	definitions.UnsupportedArgument: "quorum queues do not support its argument ",
}

// onTarget is the queue as the target is to have it; why says what keeps it from there.
func onTarget(has *broker.Queue, wanted v1alpha1.SplitQueueType, target *topology.Vhost) (queue broker.Queue, why string) {
	kind := has.Type
	if wanted == v1alpha1.SplitToQuorum {
		kind = broker.Quorum
	}
	becomes := definitions.Retype(broker.Queue{VHost: has.VHost, Name: has.Name, Type: has.Type, Durable: has.Durable, Arguments: has.Arguments}, kind)
	queue = becomes.Queue
	switch nature := definitions.Nature(has); {
	case nature != "":
		return queue, hindrances[nature]
	case has.Type == broker.Stream:
		return queue, "it is a stream: consuming does not drain it, and its offsets are not valid on the target"
	case wanted == v1alpha1.SplitToClassic && has.Type != broker.Classic:
		return queue, "it is a quorum queue and would become a classic queue, which can lose messages"
	case len(becomes.Hindrances) > 0:
		return queue, hindrances[becomes.Hindrances[0].Hindrance] + becomes.Hindrances[0].Detail
	}
	if mapped, _ := definitions.Map(definitions.Document{Queues: []broker.Queue{queue}}, target.Capabilities); len(mapped.Queues) == 1 {
		queue.Arguments = mapped.Queues[0].Arguments // a queue with one that is obsolete is refused, or passed over without a word
	}
	if queue.Arguments == nil {
		queue.Arguments = map[string]any{}
	}
	queue.Arguments["x-queue-type"] = string(queue.Type)
	return queue, broker.UndeclarableQueue(queue.Name)
}

// obstacle to the begin of one queue; "" for none.
func (p *pass) obstacle(i int) string {
	spec := p.in.Object.Spec.Queues[i]
	has := p.source[spec.Name]
	if has == nil {
		return "the queue does not exist on the source"
	}
	if why := cmp.Or(p.in.Taken[spec.Name], p.unfenced(), p.relayed(spec.Name)); why != "" {
		return why
	}
	want, why := onTarget(has, spec.Type, p.in.Target)
	if why != "" {
		return why
	}
	if there := p.target[spec.Name]; there != nil {
		if p.before(there, i) {
			want, _ = onTarget(there, v1alpha1.SplitToQuorum, p.in.Source)
			there = has
		}
		if why := definitions.QueueDiffers(want, *there); why != "" {
			return "the queue with this name on the target " + why
		}
	}
	if !p.strict() && definitions.SingleActive(has) {
		return "it has a single active consumer, and during the move each cluster would have one: set ordering to Strict"
	}
	if remedy, limited := movable.LimitsShovel(has, p.in.Source); limited && p.shovels() {
		return "it is a quorum queue with a delivery limit: each broken shovel connection counts as a delivery attempt, and a message over the limit " +
			"is dropped. Set strategy Drain in the ClusterSplit, or in a new QueueMigration. With Shovel, " + remedy
	}
	return cmp.Or(p.changes(i), p.unguarded(&want), p.oversized(has), p.rejectedBinding(spec.Name))
}

// oversized reports a queue that is known to hold a message which the target rejects.
func (p *pass) oversized(has *broker.Queue) string {
	if p.in.MessageSize == 0 || has.AverageSize() <= p.in.MessageSize {
		return ""
	}
	return fmt.Sprintf("it holds messages above the target's max_message_size of %d bytes, which would stop its shovel: raise that in "+
		"the target's spec.config, or use strategy Drain", p.in.MessageSize)
}

// unguarded reports a target queue whose inlet would confirm and drop messages while the queue's node is down.
func (p *pass) unguarded(want *broker.Queue) string {
	if !p.shovels() {
		return ""
	}

	target := p.in.Target
	policies, _ := p.ranked()[1].on(want)
	if !policies.home(want, target).DropsWhileDown() {
		return ""
	}
	return "it would be an unmirrored classic queue on RabbitMQ " + target.Capabilities.Version.Line() + ", which confirms and drops the " +
		"shovel's messages while the queue's node is down: mirror it on the target, make it a quorum queue, or use strategy Drain"
}

// changes reports what a move would change for the messages or applications of a queue; "" for nothing.
func (p *pass) changes(i int) string {
	d := p.downstream(i)
	if _, own := p.behaviour(i); own != "" || d.blocker != "" {
		return cmp.Or(own, d.blocker)
	}
	for _, j := range d.queues[1:] {
		if _, why := p.behaviour(j); why != "" {
			return "its messages can end up in queue " + p.name(j) + ", which is blocked: " + why
		}
	}
	return cmp.Or(p.lostAlternate(i), p.incompatible(i))
}

// before tells whether a queue of the target may be what one of the source was before a split that is undone: a classic queue that became a quorum queue.
func (p *pass) before(there *broker.Queue, i int) bool {
	spec := p.in.Object.Spec
	return spec.UndoneSplit != "" && spec.Queues[i].Type == "" && there.Type == broker.Classic && p.source[there.Name].Type == broker.Quorum
}
