package follow

import (
	"github.com/warren-mq/warren/internal/move/split"
)

// hasOriginal reports whether this reading shows what the source has of an object, which may be nothing.
func (d *decider) hasOriginal(key Key) bool {
	return d.source != nil && d.source.canHave(key) && !d.source.ignores(key)
}

// confirmed reports whether a later reading has shown the last change of an original again.
func (d *decider) confirmed(e *entry) bool { return d.in.Began.Sub(e.Changed) >= Confirmation }

// noteOriginal records an object of the source, and makes its copies due if a user has changed it.
func (d *decider) noteOriginal(e *entry) {
	source := d.source
	if source == nil || source.closed[e.Key] {
		return
	}

	previous := e.Original
	e.Original = Absent
	if d.hasOriginal(e.Key) && d.concerns(source, e.Key) {
		e.Original = source.has[e.Key]
	}

	noHistory := source.first || source.replaced
	lost := e.Original == Absent && (source.mayHaveLost(e.Key) || source.allEmptied) // an import can bring the old identity back
	switch {
	case noHistory || lost || source.ignores(e.Key):
		e.keepCopies(lost || source.replaced)
	case e.Original != previous:
		d.noteChange(e, previous)
	}
}

// noteChange makes the copies of a changed original due, unless it may have come back from an outdated export.
func (d *decider) noteChange(e *entry, previous Value) {
	record := &d.out.Record
	d.makeDue(e, previous == Absent)
	if previous != Absent {
		record.bury(e.Key, previous)
		return
	}

	if e.Kind == User && !e.hasCopy() {
		record.trustBelongings(e.User)
	}
	if record.returned(e) {
		e.keepCopies(true)
	}
}

// keepCopies cancels their pending changes. After a loss it also detaches them, because the original may come back from an outdated export.
func (e *entry) keepCopies(afterLoss bool) {
	for target, state := range e.Copies {
		state.Due = false
		if afterLoss && state.Had != Absent {
			state.Detached = true
		}
		e.Copies[target] = state
	}
}

// makeDue includes the targets that cannot be read, which follow when they are back.
func (d *decider) makeDue(e *entry, created bool) {
	e.Changed = d.in.Now.UTC()

	for _, c := range d.in.Clusters {
		if c.Key == split.SourceKey {
			continue
		}

		state := e.Copies[c.Key]
		state.Due = true
		if created && state.Copied == nil {
			state.Copied = []Value{Absent}
			state.Detached = state.Had != Absent
		}
		e.Copies[c.Key] = state
	}
}

// noteCopy records an object of a target, and adopts it if it matches its original.
func (d *decider) noteCopy(e *entry, target *reading) {
	if target.ignores(e.Key) {
		delete(e.Copies, target.Key)
		return
	}

	state := e.Copies[target.Key]
	has := target.has[e.Key]
	vanished := has == Absent && state.Had != Absent
	state.Lost = vanished && (state.Lost || target.mayHaveLost(e.Key))

	if !state.Lost && !target.closed[e.Key] {
		state.Had = has
		state = d.adopted(e, state, target)
	}
	if e.Kind == User && target.Foreign && !state.unchanged() {
		state.Had = Absent
		state.Due = false
	}
	e.Copies[target.Key] = state
}

// adopted returns the state of a copy after a comparison with its original.
func (d *decider) adopted(e *entry, state copyState, target *reading) copyState {
	if !d.hasOriginal(e.Key) || !target.canHave(e.Key) || !d.matches(e, state, target) {
		return state
	}

	next := copyState{Had: state.Had, Copied: []Value{state.Had}}
	if e.Kind == VHostLimit {
		next.Room = state.Had.Content().Limit - e.Original.Content().Limit
	}
	return next
}

// matches reports whether a target has what a split makes of the original.
func (d *decider) matches(e *entry, state copyState, target *reading) bool {
	has := target.has[e.Key]
	if e.Original == Absent {
		return has == Absent
	}

	wanted, refusal := d.mapped(e, target)
	if refusal == "" && has == wanted {
		return true
	}
	if has == Absent || state.follows() {
		return false
	}

	// A plan's mapping of these kinds depends on the queues and connections of its day.
	if e.Kind == VHostLimit {
		firstSeen := !state.Detached && (len(state.Copied) == 0 || state.Copied[0] == Absent)
		return (firstSeen || state.unchanged()) && has.Content().Limit >= e.Original.Content().Limit
	}
	return e.IsPolicy() && samePolicy(e.Key, e.Original, has, target)
}
