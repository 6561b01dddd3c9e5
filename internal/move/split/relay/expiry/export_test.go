package expiry

import (
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

var stageNames = []string{inUse: "inUse", bridged: "bridged", parking: "parking", testingHome: "testingHome", restoring: "restoring", local: "local"}

// Past is what earlier readings have shown of a queue. Its lists are names of clusters, with spaces between them.
type Past struct {
	Stage string
	For   time.Duration
	// Fed copies have just had a message, and Cleared ones have expired once. Lost ones have done so with messages.
	Fed, Cleared, Lost string
	// FedEarlier copies had their last message an hour ago.
	FedEarlier string
	// Survivors were renewed an hour ago, and the other copies 20 seconds ago.
	Survivors string
}

func (p Past) Memory(q *snapshot.Queue, now time.Time) Memory {
	h := &history{stage: stage(slices.Index(stageNames, p.Stage)), since: now.Add(-p.For), read: now,
		renewed: map[string]time.Time{}, trials: map[string]trial{}}

	for _, s := range q.VHost.Sites {
		among := func(names string) bool { return slices.Contains(strings.Fields(names), s.Name) }
		t := trial{cleared: among(p.Cleared), arrivals: 1} // one message in a queue is not a new one
		if among(p.Fed) {
			t.fed = now
		}
		if among(p.FedEarlier) {
			t.fed = now.Add(-time.Hour)
		}
		if among(p.Lost) {
			t.dropped = 2
		}
		h.trials[s.Key] = t

		h.renewed[s.Key] = now.Add(-20 * time.Second)
		if among(p.Survivors) {
			h.renewed[s.Key] = now.Add(-time.Hour)
		}
	}
	return Memory{queues: map[split.Object]*history{q.Object(): h}}
}

func (r *Result) Stage(q *snapshot.Queue) string { return stageNames[r.leases[q].stage] }
