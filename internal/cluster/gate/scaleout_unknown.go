package gate

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// unreported names the quorum queues on which no decision is possible; "" if there are none. Spreading does not end while there is one.
func (f Spreading) unreported() string {
	var withoutMembers, withoutPolicy []string
	for i := range f.Queues {
		q := &f.Queues[i]
		switch {
		case !f.reportsMembers(q):
		case len(q.Members) == 0 || q.Online == nil:
			withoutMembers = append(withoutMembers, Name(q))
		case q.EffectiveDefinition == nil && f.mayGetMember(q):
			withoutPolicy = append(withoutPolicy, Name(q))
		}
	}

	switch {
	case len(withoutMembers) > 0:
		return "the broker does not report the members of these queues, so they may have too few: " + List(withoutMembers) +
			". Check them with rabbitmq-queues quorum_status"
	case len(withoutPolicy) > 0:
		return "these queues get no further members, because the broker does not report their policies: " + List(withoutPolicy) +
			". If that lasts, enable its statistics, or give the operator policies distinct priorities and patterns in RE2 syntax"
	}
	return ""
}

// reportsMembers reports whether the broker is expected to list the members of a queue.
func (f Spreading) reportsMembers(q *broker.Queue) bool {
	return q.Type == broker.Quorum || (q.Type == broker.Stream && f.StreamMembers)
}

// mayGetMember reports whether a queue would grow or could move, unless its policy says otherwise.
func (f Spreading) mayGetMember(q *broker.Queue) bool {
	if len(q.Members) >= f.Wanted {
		return false
	}

	rebalancing := f.Recorded && !f.GrowOnly
	return len(q.Members) < f.usualSize(q) || (rebalancing && len(q.Members) >= smallest)
}

// Replication says whether the broker has reported enough to give every quorum queue its members. It is "" if it was not asked.
type Replication string

// The results of a check.
const (
	ReplicationKnown   Replication = "known"
	ReplicationUnknown Replication = "unknown"
)

// replication ignores unreported queues that already have enough members: only their balance is in doubt.
func (f Spreading) replication() Replication {
	switch {
	case f.Wanted < 2:
		return ReplicationKnown
	case f.QueuesSilent != "":
		return ReplicationUnknown
	case !f.QueuesRead:
		return ""
	}

	for i := range f.Queues {
		q := &f.Queues[i]
		unreported := len(q.Members) == 0 || q.Online == nil || q.EffectiveDefinition == nil
		if f.reportsMembers(q) && unreported && len(q.Members) < min(f.usualSize(q), f.Wanted) {
			return ReplicationUnknown
		}
	}
	return ReplicationKnown
}
