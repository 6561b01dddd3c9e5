package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func init() {
	meanings[split.DeclarationRejected] = meaning{"declarations", split.Blocks, "Applications declare these queues again when they reconnect, and the " +
		"named target would reject that. Apply the named fix, or give the target the release series of the source."}
}

// judgeDeclarations checks the temporary queues of a vhost, and the classic queues that move, against the targets on which
// applications will declare them. It blocks no single queue, since that would put a temporary one into the hash.
func (v *vhost) judgeDeclarations(uses []*split.Use) {
	owners := map[*broker.Queue][]*split.Use{}
	for _, u := range uses {
		for _, q := range slices.Concat(u.Temporary, u.Consumes) {
			owners[q] = append(owners[q], u)
		}
	}

	for i, q := range v.queues {
		declared := &v.has.Queues[i]
		nature := definitions.Nature(declared)
		inUse := len(owners[declared]) > 0 || !declared.Durable

		switch {
		case nature != "" && nature != definitions.OfFederation:
			v.judgeTemporary(q, declared, owners[declared])
		case q.TargetType == broker.Classic && inUse && v.yetToBeApproved(q):
			v.rejectDeclaration(q, owners[declared], q.Target, v.argumentFix(declared, v.in.Targets[q.Target]))
		}
	}
}

func (v *vhost) judgeTemporary(q *split.Queue, declared *broker.Queue, owners []*split.Use) {
	hasLocator := declared.Arguments["x-queue-master-locator"] != nil
	if hasLocator { // a target from a template then permits it
		v.plan.Features = append(v.plan.Features, split.FeatureOldLocator)
	}

	// An approval stands whatever connects afterwards.
	if v.in.Accepted != nil {
		return
	}

	transient := !declared.Durable && !declared.Exclusive
	for _, key := range v.declaredOn(q, owners) {
		target := v.in.Targets[key]
		v.rejectDeclaration(q, owners, key, v.argumentFix(declared, target))

		if hasLocator && !yetToBeCreated(target) && slices.Contains(target.Denied, split.FeatureOldLocator) {
			v.rejectDeclaration(q, owners, key, permitFix(split.FeatureOldLocator))
		}
		// TransientDenied covers the target of the class that matches its name.
		if transient && key != q.Target && deniesTransient(target) {
			v.rejectDeclaration(q, owners, key, permitFix(split.FeatureTransient))
		}
	}
}

// declaredOn returns the keys of the targets on which a temporary queue may be declared. Its connection decides that, and not its name.
func (v *vhost) declaredOn(q *split.Queue, owners []*split.Use) (keys []string) {
	for i, sent := range v.plan.Targets {
		movesThere := func(lasting *broker.Queue) bool {
			class := v.classOfQueue(lasting.Name)
			return class != nil && class.Target == sent.Key
		}
		mayConnect := func(u *split.Use) bool {
			if len(u.Consumes) == 0 { // only its address decides
				return v.all&(1<<i) != 0
			}
			return slices.ContainsFunc(u.Consumes, movesThere)
		}

		if slices.ContainsFunc(owners, mayConnect) || (len(owners) == 0 && q.Target == sent.Key) {
			keys = append(keys, sent.Key)
		}
	}
	return keys
}

// argumentFix returns the fix for a classic queue with an argument that no setting makes its target accept; "" if it has none.
func (v *vhost) argumentFix(declared *broker.Queue, target split.Target) string {
	argument := broker.RejectedOnClassic(declared.Arguments, v.has.Capabilities.Version, target.Capabilities.Version)
	if argument == "" {
		return ""
	}
	return "declare it without " + argument
}

func permitFix(feature string) string {
	return "set " + broker.PermitKey(feature) + " to true in spec.config"
}

// rejectDeclaration reports a queue, unless fix is empty.
func (v *vhost) rejectDeclaration(q *split.Queue, owners []*split.Use, target, fix string) {
	if fix == "" {
		return
	}

	subject := v.named(q.Name)
	if len(owners) > 0 {
		subject += " of " + owners[0].Identity().String()
	}
	v.find(split.DeclarationRejected, fmt.Sprintf("%s on %s (%s)", subject, v.plan.Targets[v.bits[target]].Name, fix))
}
