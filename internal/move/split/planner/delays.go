package planner

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"k8s.io/utils/ptr"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func init() { maps.Copy(meanings, delayMeanings) }

var delayMeanings = map[split.Code]meaning{
	split.DelaysKept: {split.AboutQueues, split.Notes, "While these delay queues have no consumers, their messages expire on the cluster that has them, and so " +
		"keep their delay. Keep the previous home running for the named time after its last publisher has moved. The longest time comes first. " +
		"If one is a work queue whose consumers are scaled to zero, start a consumer once, so that its backlog moves."},
	split.DelayMayRestart: {split.AboutQueues, split.Notes, "These queues dead-letter and have no consumers, but for the named cause a shovel moves their messages, " +
		"which restarts each TTL. If they are delay queues, use relays, and list those that are still named here in sharedQueues."},
}

// mayDelay reports whether a queue dead-letters, and shows no consumer.
func mayDelay(q *broker.Queue) bool {
	return ptr.Deref(q.Consumers, 0) == 0 && split.DelayOf(q).DeadLetters
}

// keepsDelayed reports whether a queue on target number i can be a previous home, whose messages are left to expire. On a cluster that
// is new to the split, it belongs to another application.
func (p *planner) keepsDelayed(i int, q *broker.Queue) bool {
	layout := p.in.Layout
	member := layout == nil || (layout.Approved != nil && slices.Contains(layout.Approved.Members(), p.plan.Targets[i].Key))
	return p.in.Relayed && member && mayDelay(q)
}

// delayNote is what a plan reports of one delay queue.
type delayNote struct {
	code   split.Code
	detail string
	ttl    time.Duration
}

// delays reports for how long the delay queues that move need their previous home.
func (p *planner) delays() {
	var notes []delayNote
	for _, v := range p.vhosts {
		for i, q := range v.queues {
			has := &v.has.Queues[i]
			if staysPut(q) || !mayDelay(has) || split.WasConsumed(has) {
				continue
			}
			if note := judgeDelay(q, has); note.code != "" {
				note.detail = v.named(q.Name) + " (" + note.detail + ")"
				notes = append(notes, note)
			}
		}
	}

	// A finding has only a few examples.
	slices.SortStableFunc(notes, func(a, b delayNote) int { return cmp.Compare(b.ttl, a.ttl) })
	for _, note := range notes {
		p.find(note.code, note.detail)
	}
}

func judgeDelay(q *split.Queue, has *broker.Queue) delayNote {
	delay := split.DelayOf(has)
	local := q.Relay == split.LocalCopies || (delay.TTL != nil && split.Expiry(has.Arguments) > 0)
	expires := delay.TTL != nil || local || split.HasExpiredMessages(has)

	switch {
	case !expires && ptr.Deref(has.Messages, 0) == 0:
		return delayNote{}
	case !expires:
		return delayNote{code: split.DelayMayRestart, detail: "no known TTL"}
	case q.Relay == "":
		return delayNote{code: split.DelayMayRestart, detail: "no relays"}
	case delay.QueueExpires && !local:
		return delayNote{code: split.DelayMayRestart, detail: "it expires"}
	case delay.TTL == nil:
		return delayNote{code: split.DelaysKept, detail: "per-message TTL", ttl: split.LongestLasts}
	}
	return delayNote{code: split.DelaysKept, detail: delay.TTL.String(), ttl: *delay.TTL}
}
