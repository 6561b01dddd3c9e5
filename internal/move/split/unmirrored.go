package split

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// UnmirroredHome blocks a plan whose links could lose messages when a node stops.
const UnmirroredHome Code = "UnmirroredHome"

func init() {
	meanings[UnmirroredHome] = meaning{queues, Blocks, "These queues are not mirrored, and RabbitMQ before 3.11.28 can confirm and " +
		"drop the messages that a link delivers just as their node stops. Mirror the queues with a policy, upgrade RabbitMQ, or set " +
		"allowUnmirrored."}
}

// Unmirrored reports whether a queue is a durable classic one that none of these policies mirrors. Any ha-mode keeps the queue's record
// while its node is down, even one that selects no other node.
func Unmirrored(q *broker.Queue, user, operator map[string]any) bool {
	return q.Durable && typeOf(q) == broker.Classic && user["ha-mode"] == nil && operator["ha-mode"] == nil
}

// judgeHomes checks both homes of a queue with links. Once a split is under way, its status has a warning instead.
func (v *vhost) judgeHomes(q *Queue, has *broker.Queue) {
	if q.Relay == "" || q.Relay == LocalCopies || v.in.Options.AllowUnmirrored || !v.relaysAhead() {
		return
	}
	if source := &v.in.Source; source.Capabilities.HidesBindings && len(source.Nodes) > 1 && Unmirrored(has, has.EffectiveDefinition, nil) {
		v.find(UnmirroredHome, v.named(q.Name)+" on "+v.plan.Source)
		return
	}
	target := v.in.Targets[q.Target]
	if q.TargetType != broker.Classic || !target.Capabilities.HidesBindings || target.Nodes == nil || *target.Nodes < 2 {
		return
	}
	then := *has
	then.Type = q.TargetType
	user, _ := v.rankings[q.target][0].OnQueue(&then)
	if operator, _ := v.rankings[q.target][1].OnQueue(&then); Unmirrored(&then, definitionOf(user), definitionOf(operator)) {
		v.find(UnmirroredHome, v.named(q.Name)+" on "+v.plan.Targets[q.target].Name)
	}
}
