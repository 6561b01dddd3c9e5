// Package cutover changes the home of classes, and takes their clients along.
//
// A class goes from Settled to Switching, where its clients are sent to the next home; then to Draining, where the home has changed and
// the previous one is emptied; and back to Settled. phases.go has these steps, and checks.go what each waits for.
package cutover

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/expiry"
	"github.com/warren-mq/warren/internal/move/split/relay/links"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
)

// Memory is what earlier decisions did and saw. Without it, a round of closing begins again.
type Memory struct {
	rounds map[roundKey]round
	// callers by direct reply-to, with the time when they last had a connection.
	callers map[client]time.Time
}

// Input is what the controller knows beside the snapshot, and the results of the earlier parts.
type Input struct {
	// Obstacle is why no class may begin to move to its target; "" if one may.
	Obstacle string
	// Services is where the Service of each class leads.
	Services map[string]v1alpha1.SplitHome
	// Rehearsal is the last one; nil if none is needed.
	Rehearsal *rehearsal.State
	// Recorded is the status of each class of the snapshot.
	Recorded []v1alpha1.SplitClassStatus

	Leases  *expiry.Result
	Copies  *copies.Result
	Traffic *traffic.Result
	Links   *links.Result
	// Earlier is what those parts write and report in this decision.
	Earlier effects.List
}

// Result is the next state of each class, and what to do for it.
type Result struct {
	Memory  Memory
	Classes []v1alpha1.SplitClassStatus
	// Census of each class that is changing its home, for the next Record.
	Census map[string]*record.Census
	// Close are connections by cluster key.
	Close     map[string][]string
	Rehearsal Rehearsal
	// Missing names the clients that have not returned after a cutover.
	Missing string
	// Traffic compares each class that has a Census with its baseline.
	Traffic []v1alpha1.CutoverTraffic
	Callers Callers
}

// decider builds a Result.
type decider struct {
	snap     *snapshot.Snapshot
	previous Memory
	in       Input
	out      *effects.List
	result   Result

	// busy names a cutover that others wait for.
	busy string
	// separated are the callers on each site that get no replies.
	separated map[*snapshot.Site][]separation
}

// Advance takes each class to its next phase, or records what that waits for. One class moves to its target at a time.
func Advance(snap *snapshot.Snapshot, previous Memory, in Input, out *effects.List) Result {
	d := &decider{snap: snap, previous: previous, in: in, out: out, separated: map[*snapshot.Site][]separation{}}
	d.result = Result{
		Memory: Memory{rounds: map[roundKey]round{}, callers: map[client]time.Time{}},
		Census: map[string]*record.Census{},
		Close:  map[string][]string{},
	}

	for _, v := range snap.VHosts {
		d.watchCallers(v)
	}

	if at := slices.IndexFunc(snap.Classes, delaysOthers); at >= 0 {
		d.busy = cutoverOf(snap.Classes[at])
	}
	for i, c := range snap.Classes {
		next := d.advance(c, in.Recorded[i], out)
		d.result.Classes = append(d.result.Classes, next)
	}
	d.result.Traffic = d.reportTraffic()
	return d.result
}

func delaysOthers(c *snapshot.Class) bool {
	return c.Switching() || (c.Draining() && c.Home == v1alpha1.HomeTarget)
}

func cutoverOf(c *snapshot.Class) string { return "the cutover of class " + c.Name }
