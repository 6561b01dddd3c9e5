package split

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Expiry returns how long a queue with these arguments lives without being used; 0 if it does not expire.
func Expiry(arguments map[string]any) time.Duration {
	switch milliseconds := arguments["x-expires"].(type) {
	case int64:
		return time.Duration(milliseconds) * time.Millisecond
	case float64: // in a plan that was stored
		return time.Duration(milliseconds) * time.Millisecond
	}
	return 0
}

// Delays reports whether a queue passes its messages on after a time.
func Delays(q *broker.Queue) bool {
	_, _, passes := deadLetters(q)
	return passes && q.Arguments["x-message-ttl"] != nil
}

// expiryHindrance keeps a classic queue with x-expires from becoming a quorum queue, which a declaration does not keep alive. A queue
// that the approved plan converts, as those of earlier releases do, keeps that type.
func (v *vhost) expiryHindrance(q *Queue, has *broker.Queue) []definitions.HindranceTo {
	if Expiry(has.Arguments) == 0 || v.classNamed(q.Class).DeclaresQuorum || v.in.Converted[Object{q.VHost, q.Name}] {
		return nil
	}
	return []definitions.HindranceTo{{Hindrance: definitions.UnsupportedArgument, Detail: "x-expires: declaring a quorum queue does not renew it"}}
}

// fleeting reports whether an object comes and goes with its applications, and so does not enter the hash: a queue that expires, or
// anything in a vhost that has no other queue to move.
func (p *planner) fleeting() func(vhost, queue string) bool {
	lasting, expiring := map[string]bool{}, map[Object]bool{}
	for _, v := range p.vhosts {
		for i, q := range v.queues {
			if Expiry(v.has.Queues[i].Arguments) > 0 {
				expiring[Object{q.VHost, q.Name}] = true
			} else if q.bit() != 0 || q.Fate == Blocked {
				lasting[q.VHost] = true
			}
		}
	}
	return func(vhost, queue string) bool { return !lasting[vhost] || expiring[Object{vhost, queue}] }
}

// except returns the items that do not match; nil if there are none.
func except[T any](all []T, matches func(T) bool) []T {
	return append([]T(nil), slices.DeleteFunc(slices.Clone(all), matches)...)
}
