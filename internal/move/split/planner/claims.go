package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
)

// hasReason reports whether a queue has a reason.
func hasReason(q *split.Queue, code split.Code) bool {
	return slices.ContainsFunc(q.Reasons, func(r split.Reason) bool { return r.Code == code })
}

// claim gives a vhost without lasting queues to the targets of the classes whose applications may use it.
func (v *vhost) claim() {
	for i, q := range v.queues {
		if bitOf(q) != 0 && split.Expiry(v.has.Queues[i].Arguments) == 0 {
			return
		}
	}
	listed := false
	for _, class := range v.in.Classes {
		claims := !listed && class.Rules().Claims(v.has.Name)
		if claims || (class.Service && slices.ContainsFunc(v.queues, func(q *split.Queue) bool { return q.Class == class.Name && hasReason(q, split.AutoDelete) })) {
			v.all, listed = v.all|1<<v.bits[class.Target], listed || claims
		}
	}
	if v.all != 0 {
		v.plan.WithoutQueues = append(v.plan.WithoutQueues, v.has.Name)
	}
}
