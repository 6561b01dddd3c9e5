package planner

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// expiryHindrance keeps a classic queue with x-expires from becoming a quorum queue, which a declaration does not keep alive. A queue
// that the approved plan converts, as those of earlier releases do, keeps that type.
func (v *vhost) expiryHindrance(q *split.Queue, has *broker.Queue) []definitions.HindranceTo {
	if split.Expiry(has.Arguments) == 0 || v.classNamed(q.Class).DeclaresQuorum || v.in.Converted[q.Object()] {
		return nil
	}
	return []definitions.HindranceTo{{Hindrance: definitions.UnsupportedArgument, Detail: "x-expires: declaring a quorum queue does not renew it"}}
}

// fleeting reports whether an object comes and goes with its applications, and so does not enter the hash: a queue that expires, or
// anything in a vhost that has no other queue to move.
func (p *planner) fleeting() func(vhost, queue string) bool {
	lasting, expiring := map[string]bool{}, map[split.Object]bool{}
	for _, v := range p.vhosts {
		for i, q := range v.queues {
			if split.Expiry(v.has.Queues[i].Arguments) > 0 {
				expiring[q.Object()] = true
			} else if bitOf(q) != 0 || q.Fate == split.Blocked {
				lasting[q.VHost] = true
			}
		}
	}
	return func(vhost, queue string) bool {
		return !lasting[vhost] || expiring[split.Object{VHost: vhost, Name: queue}]
	}
}

// except returns the items that do not match; nil if there are none.
func except[T any](all []T, matches func(T) bool) []T {
	return append([]T(nil), slices.DeleteFunc(slices.Clone(all), matches)...)
}
