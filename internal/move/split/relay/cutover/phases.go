package cutover

import (
	"cmp"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// transition is the next state of a class. It is taken once waitsFor is empty.
type transition struct {
	home     v1alpha1.SplitHome
	phase    v1alpha1.CutoverPhase
	waitsFor string
}

// advance returns the next status of a class.
func (d *decider) advance(c *snapshot.Class, recorded v1alpha1.SplitClassStatus, out *effects.List) v1alpha1.SplitClassStatus {
	if len(c.Move.Origins) == 0 {
		return d.withoutMove(c, recorded)
	}
	if !c.Settled() {
		d.takeCensus(c, snapshot.Announced(recorded), out)
	}

	next := d.workOnPhase(c, out)
	if next.phase == c.Phase {
		recorded.WaitsFor = ""
		return recorded
	}
	if d.snap.Split.Spec.Paused && !d.snap.Deleting() {
		next.waitsFor = "spec.paused to be unset"
	}

	entered := c.Status(next.home, next.phase, d.snap.Now)
	if next.waitsFor == "" {
		d.busy = cutoverOf(c)
		d.takeCensus(c, snapshot.Announced(entered), out)
		return entered
	}

	// DNS caches expire from when the Service changes, so the time of the phase counts from then.
	if c.Service && c.Switching() && d.in.Services[c.Name] != c.Other(c.Home) {
		recorded.Since = entered.Since
	}
	recorded.WaitsFor = next.waitsFor
	return recorded
}

// withoutMove returns the status of a class that has nothing to move, and only waits for its target to be prepared.
func (d *decider) withoutMove(c *snapshot.Class, recorded v1alpha1.SplitClassStatus) v1alpha1.SplitClassStatus {
	switch {
	case c.Home == c.Want && c.Settled():
		recorded.WaitsFor = ""
		return recorded
	case c.Want == v1alpha1.HomeTarget && d.in.Obstacle != "":
		recorded.WaitsFor = d.in.Obstacle
		return recorded
	}
	return c.Status(c.Want, v1alpha1.CutoverSettled, d.snap.Now)
}

// workOnPhase does what the phase of a class needs, and returns where the class goes from there.
func (d *decider) workOnPhase(c *snapshot.Class, out *effects.List) transition {
	wantsToMove := c.Home != c.Want && !d.snap.Deleting()

	switch {
	case c.Switching() && !wantsToMove:
		// The cutover is called off. Clients that have switched come back.
		return transition{home: c.Home, phase: v1alpha1.CutoverDraining}
	case c.Switching():
		waitsFor := d.switchClients(c)
		return transition{home: c.Want, phase: v1alpha1.CutoverDraining, waitsFor: waitsFor}
	case wantsToMove && c.Want != v1alpha1.HomeTarget:
		// A rollback needs only a home to return to, also while the class is draining.
		return transition{home: c.Home, phase: v1alpha1.CutoverSwitching, waitsFor: d.unfitHome(c)}
	case c.Draining():
		waitsFor := d.drain(c, out)
		return transition{home: c.Home, phase: v1alpha1.CutoverSettled, waitsFor: waitsFor}
	case wantsToMove:
		waitsFor := d.prepare(c)
		return transition{home: c.Home, phase: v1alpha1.CutoverSwitching, waitsFor: waitsFor}
	}
	return transition{home: c.Home, phase: c.Phase}
}

// prepare rehearses the move of a class to its target, once nothing else holds it back.
func (d *decider) prepare(c *snapshot.Class) (waitsFor string) {
	if obstacle := cmp.Or(d.in.Obstacle, d.busy, d.obstacleToBegin(c), d.unfitHome(c)); obstacle != "" {
		return obstacle
	}

	// One class rehearses at a time, in their order.
	if d.result.Rehearsal.WaitsFor == "" {
		d.result.Rehearsal = classRehearsal(d.snap, d.in.Copies, d.in.Rehearsal, c, d.out)
	}
	return cmp.Or(d.result.Rehearsal.WaitsFor, d.unmeasured(c))
}

// switchClients closes the consumers that have to leave before the home changes.
func (d *decider) switchClients(c *snapshot.Class) (waitsFor string) {
	unfit := d.unfitHome(c)
	if unswitched := d.unswitchedClients(c); unswitched != "" {
		return cmp.Or(unfit, unswitched)
	}

	// Closing these consumers shows whether they use the Service of their new class.
	if leftBehind := d.consumersOfOtherClass(c); leftBehind != "" {
		d.closeConnections(c)
		return cmp.Or(unfit, leftBehind)
	}
	if unfit != "" {
		return unfit
	}

	waitsFor, connected := activeConsumer(c)
	if connected {
		d.closeConnections(c)
	}
	return waitsFor
}

// drain closes the connections to the previous home of a class, and crosses off the clients that have returned.
func (d *decider) drain(c *snapshot.Class, out *effects.List) (waitsFor string) {
	d.closeConnections(c)
	absent := d.callRoll(c, out)

	return cmp.Or(d.undrained(c), d.callersLeftBehind(c), absent, d.in.Earlier.Pending)
}
