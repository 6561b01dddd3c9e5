package split

import "github.com/warren-mq/warren/internal/broker"

// UnmirroredHome blocks a plan whose links could lose messages when a node stops.
const UnmirroredHome Code = "UnmirroredHome"

func init() {
	meanings[UnmirroredHome] = meaning{queues, Blocks, "they are not mirrored, and RabbitMQ before 3.11.28 can confirm and drop the " +
		"messages that a link delivers just as their node stops: mirror them with a policy, upgrade RabbitMQ, or set allowUnmirrored"}
}

// Unmirrored reports whether a queue is durable and has no replicas, if this definition is in force on it.
func Unmirrored(q *broker.Queue, definition map[string]any) bool {
	return q.Durable && typeOf(q) == broker.Classic && definition["ha-mode"] == nil
}

// judgeHomes checks both homes of a queue with links. Once a split is under way, its status has a warning instead.
func (v *vhost) judgeHomes(q *Queue, has *broker.Queue) {
	if q.Relay == "" || q.Relay == LocalCopies || v.in.Options.AllowUnmirrored || !v.relaysAhead() {
		return
	}
	if source := &v.in.Source; source.Capabilities.HidesBindings && len(source.Nodes) > 1 && Unmirrored(has, has.EffectiveDefinition) {
		v.find(UnmirroredHome, v.named(q.Name)+" on "+v.plan.Source)
		return
	}
	target := v.in.Targets[q.Target]
	if q.TargetType != broker.Classic || !target.Capabilities.HidesBindings || target.Nodes == nil || *target.Nodes < 2 {
		return
	}
	then := *has
	then.Type = q.TargetType
	if user, _ := v.rankings[q.target][0].OnQueue(&then); Unmirrored(&then, definitionOf(user)) {
		v.find(UnmirroredHome, v.named(q.Name)+" on "+v.plan.Targets[q.target].Name)
	}
}
