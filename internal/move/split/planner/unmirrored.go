package planner

import (
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func init() {
	meanings[split.UnmirroredHome] = meaning{split.AboutQueues, split.Blocks, "These queues are not mirrored, and RabbitMQ before 3.11.28 can confirm and " +
		"drop the messages that a link delivers just as their node stops. Mirror the queues with a policy, upgrade RabbitMQ, or set " +
		"allowUnmirrored."}
}

// judgeHomes checks both homes of a queue with links. Once a split is under way, its status has a warning instead.
func (v *vhost) judgeHomes(q *split.Queue, has *broker.Queue) {
	hasLinks := q.Relay != "" && q.Relay != split.LocalCopies
	if !hasLinks || !has.Durable || v.in.Options.AllowUnmirrored || !v.relaysAhead() {
		return
	}

	source := &v.in.Source
	effective := &broker.Policy{Definition: has.EffectiveDefinition}
	home := movable.Home{Queue: has, Capabilities: source.Capabilities, Nodes: len(source.Nodes), Policy: effective}
	if home.DropsWhileDown() {
		v.find(split.UnmirroredHome, v.named(q.Name)+" on "+v.plan.Source)
		return
	}

	if q.TargetType == "" {
		return
	}
	if next, _ := v.nextHome(q, has); next.DropsWhileDown() {
		v.find(split.UnmirroredHome, v.named(q.Name)+" on "+v.plan.Targets[q.TargetIndex].Name)
	}
}
