// Package findings names what costs a running split capacity or leaves its messages waiting. It decides no write.
package findings

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
)

// Result is what one decision has found, and the memory for the next.
type Result struct {
	// Crossings are the heaviest ones. Unless they are Measured, an empty list means nothing.
	Crossings []v1alpha1.SplitCrossing
	Measured  bool
	// Unconsumed describes the queues that have a backlog and no consumer at their home.
	Unconsumed []string

	// readAt is the time of the latest reading in the crossings, and generation that of the spec in their remedies.
	readAt     time.Time
	generation int64
	waiting    map[snapshot.Place]backlog
}

// Find returns the findings of a snapshot.
func Find(snap *snapshot.Snapshot, previous Result, polls *traffic.Result) Result {
	r := Result{generation: snap.Split.Generation, waiting: map[snapshot.Place]backlog{}}
	for _, v := range snap.VHosts {
		r.watchBacklogs(snap, v, previous.waiting, polls)
	}

	// Clients are on their way during a cutover, so a remedy would be out of date at once.
	if snap.InCutover() {
		return r
	}

	for _, c := range snap.Clusters {
		if c.Traffic != nil && c.Traffic.ReadAt.After(r.readAt) {
			r.readAt = c.Traffic.ReadAt
		}
	}
	if r.readAt.Equal(previous.readAt) && r.generation == previous.generation {
		r.Crossings = previous.Crossings
		r.Measured = previous.Measured
		return r
	}

	r.Crossings, r.Measured = heaviestCrossings(snap, previous.Crossings)
	return r
}
