package planner

import (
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
	if q.Relay == "" || q.Relay == split.LocalCopies || v.in.Options.AllowUnmirrored || !v.relaysAhead() {
		return
	}
	if source := &v.in.Source; source.Capabilities.HidesBindings && len(source.Nodes) > 1 && split.Unmirrored(has, has.EffectiveDefinition, nil) {
		v.find(split.UnmirroredHome, v.named(q.Name)+" on "+v.plan.Source)
		return
	}
	target := v.in.Targets[q.Target]
	if q.TargetType != broker.Classic || !target.Capabilities.HidesBindings || target.Nodes == nil || *target.Nodes < 2 {
		return
	}
	then := *has
	then.Type = q.TargetType
	user, _ := v.rankings[q.TargetIndex][0].OnQueue(&then)
	if operator, _ := v.rankings[q.TargetIndex][1].OnQueue(&then); split.Unmirrored(&then, split.DefinitionOf(user), split.DefinitionOf(operator)) {
		v.find(split.UnmirroredHome, v.named(q.Name)+" on "+v.plan.Targets[q.TargetIndex].Name)
	}
}
