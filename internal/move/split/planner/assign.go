package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func (v *vhost) patterns(all []string) split.Patterns {
	var out split.Patterns
	for _, pattern := range all {
		out = append(out, v.matchers.Matcher(pattern))
	}
	return out
}

// keepsHome reports whether an edit leaves a queue where it is.
func (v *vhost) keepsHome(q *split.Queue) bool { return v.from != nil && v.in.Begun[q.Object()] }

// assign gives each queue its class: the first that matches, so that the last one may have all that is left.
func (v *vhost) assign() {
	classes := make([]split.Patterns, len(v.in.Classes))
	for i, class := range v.in.Classes {
		if len(class.VHosts) == 0 || slices.Contains(class.VHosts, v.has.Name) {
			classes[i] = v.patterns(class.Patterns)
		}
	}
	shared := v.patterns(v.in.Options.SharedQueues)
	for i := range v.has.Queues {
		has := &v.has.Queues[i]
		q := &split.Queue{
			VHost: v.has.Name, Name: has.Name, Type: split.TypeOf(has), Fate: split.Moves, TargetIndex: -1,
			Messages: has.Messages, Bytes: has.MessageBytes, Consumers: has.Consumers, PublishRate: has.PublishRate,
		}
		q.Unchanged = v.keepsHome(q)
		if has.Policy != nil {
			q.Policy = *has.Policy
		}
		if has.OperatorPolicy != nil {
			q.OperatorPolicy = *has.OperatorPolicy
		}
		v.queues, v.at[has.Name] = append(v.queues, q), i
		class, code := v.classOf(classes, has.Name)
		if class != nil {
			q.Class, q.Target, q.TargetIndex = class.Name, class.Target, v.bits[class.Target]
		}
		q.Shared, _ = shared.Match(has.Name)
		switch own := definitions.Nature(has); {
		case own != "":
			v.stay(q, split.Code(own))
		case code != "":
			v.block(q, code, "")
		case class == nil && v.in.Options.LeaveUnassigned:
			v.stay(q, split.NotAssigned)
		case class == nil:
			v.block(q, split.Unassigned, "")
		case q.Type == broker.Stream:
			v.stay(q, split.IsStream)
		default:
			v.retype(q, has, class.QueueType)
		}
		v.transient(q, has)
	}
}

// classOf a queue; nil with a code when nobody can tell.
func (v *vhost) classOf(classes []split.Patterns, name string) (*split.Class, split.Code) {
	for c, of := range classes {
		matches, known := of.Match(name)
		switch {
		case !known:
			return nil, split.Ambiguous
		case matches:
			return &v.in.Classes[c], ""
		}
	}
	return nil, ""
}

func (v *vhost) stay(q *split.Queue, code split.Code) {
	q.Fate = split.Stays
	v.note(q, code, "")
}

func (v *vhost) block(q *split.Queue, code split.Code, detail string) {
	if v.in.Begun[q.Object()] {
		return
	}
	q.Fate = split.Blocked
	v.note(q, code, detail)
}

func (v *vhost) note(q *split.Queue, code split.Code, detail string) {
	if q.Reasons = append(q.Reasons, split.Reason{Code: code, Detail: detail}); q.Unchanged {
		return
	}
	example := v.named(q.Name)
	if detail != "" {
		example += " (" + detail + ")"
	}
	v.find(code, example)
}

// named is the name of a queue or an exchange in the examples of a finding.
func (v *vhost) named(name string) string {
	if v.has.Name == "/" {
		return name
	}
	return v.has.Name + ": " + name
}

// retype says which type a queue gets, and with what arguments.
func (v *vhost) retype(q *split.Queue, has *broker.Queue, wanted broker.QueueType) {
	becomes := definitions.Retype(*has, wanted)
	hindrances := hindrancesTo(becomes, has)
	if len(hindrances) == 0 && becomes.Queue.Type != q.Type {
		hindrances = v.expiryHindrance(q, has)
	}
	if len(hindrances) > 0 {
		for _, one := range hindrances {
			v.note(q, split.Code(one.Hindrance), one.Detail)
		}
		q.Changes = append(q.Changes, "stays a classic queue")
		becomes = definitions.Retype(*has, broker.Classic)
	}
	q.TargetType, q.Arguments = becomes.Queue.Type, becomes.Queue.Arguments
	if q.TargetType == q.Type {
		v.keepType(q, has)
		return
	}
	q.Changes = append(q.Changes, "becomes a quorum queue")
	v.note(q, split.BecomesQuorum, "")
	for _, name := range becomes.Dropped {
		q.Changes = append(q.Changes, fmt.Sprintf("without %s, which quorum queues do not need", name))
	}
}

// hindrancesTo the new type of a queue, by its arguments or its policy.
func hindrancesTo(becomes definitions.Retyped, has *broker.Queue) []definitions.HindranceTo {
	const overflow = "reject-publish-dlx"
	byPolicy := has.EffectiveDefinition["overflow"] == overflow && has.Arguments["x-overflow"] == nil
	if byPolicy && becomes.Queue.Type != split.TypeOf(has) {
		return append(becomes.Hindrances, definitions.HindranceTo{Hindrance: definitions.UnsupportedArgument, Detail: "overflow: " + overflow})
	}
	return becomes.Hindrances
}

// keepType says what a queue loses although it stays of its type.
func (v *vhost) keepType(q *split.Queue, has *broker.Queue) {
	to := v.in.Targets[q.Target].Capabilities
	mirrored := len(has.Mirrors) > 0 || has.EffectiveDefinition["ha-mode"] != nil
	if q.Type == broker.Classic && mirrored && !to.MirroredQueues {
		v.note(q, split.LosesMirrors, "")
	}
}
