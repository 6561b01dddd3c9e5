package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// declarations blocks a queue that becomes a quorum queue on a target that would reject its applications.
func (v *vhost) declarations(q *split.Queue) {
	t := v.in.Targets[q.Target]
	exempt := slices.ContainsFunc(v.in.Classes, func(c split.Class) bool { return c.Name == q.Class && c.DeclaresQuorum })
	if q.Type == q.TargetType || exempt || v.in.Accepted[q.Object()] || t.Declarations == nil || t.Declarations.MaybeRelaxed {
		return
	}
	advice := "set " + broker.RelaxedRedeclarationKey + " = true" // the split gives each vhost a DefaultQueueType
	if !t.Capabilities.RelaxedDeclarations {
		advice = t.Capabilities.RedeclarationAdvice()
	}
	if !t.Declarations.Relaxed {
		v.block(q, split.RedeclarationRejected, "on "+t.Name+", "+advice)
	}
}

// transient checks that the target of a non-durable, non-exclusive queue accepts it, whether Warren or an application declares it there.
func (v *vhost) transient(q *split.Queue, has *broker.Queue) {
	if has.Durable || has.Exclusive || q.TargetIndex < 0 || q.TargetType == broker.Quorum {
		return
	}
	t := v.in.Targets[q.Target]
	denied := deniesTransient(t)
	at := q.Object()
	switch {
	case q.Fate == split.Stays:
		// Such queues come and go, so the queue itself is not blocked: that would change the hash.
		if denied && v.in.Accepted == nil {
			v.find(split.TransientDenied, v.named(q.Name)+" (on "+t.Name+")")
		}
	case denied && !v.in.Accepted[at] && !v.in.Begun[at]:
		v.block(q, split.TransientDenied, "on "+t.Name)
	case t.Capabilities.DeprecatedFeatures:
		v.note(q, split.TransientKept, "")
	}
}

func deniesTransient(t split.Target) bool {
	denied, _ := t.Capabilities.Denies(split.FeatureTransient)
	return denied && (t.Declarations == nil || !t.Declarations.Transient)
}
