package follow

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
)

const (
	// mostTombstones bounds the record. The oldest are forgotten first.
	mostTombstones = 2000
	// startTolerance is how much the estimate of a node's start varies with the age of its statistics.
	startTolerance = 15 * time.Second
)

// tombstone is a value that a user has deleted or replaced on the source.
type tombstone struct {
	Key
	Digest string `json:"digest"`
	// BeforeLoss: the source has lost data since, so the value may return from an outdated export.
	BeforeLoss bool `json:"beforeLoss,omitempty"`
}

func digest(value Value) string {
	sum := sha256.Sum256([]byte(value))
	return hex.EncodeToString(sum[:8])
}

func (t tombstone) is(key Key, value Value) bool { return t.Key == key && t.Digest == digest(value) }

// bury records that a user has deleted or replaced a value.
func (r *Record) bury(key Key, value Value) {
	r.tombstones = slices.DeleteFunc(r.tombstones, func(t tombstone) bool { return t.is(key, value) })
	r.tombstones = append(r.tombstones, tombstone{Key: key, Digest: digest(value)})
	r.tombstones = r.tombstones[max(0, len(r.tombstones)-mostTombstones):]
}

// returned reports whether an original has a value that was removed before the source lost data.
func (r Record) returned(e *entry) bool {
	return slices.ContainsFunc(r.tombstones, func(t tombstone) bool { return t.BeforeLoss && t.is(e.Key, e.Original) })
}

// trustBelongings lets the permissions and limits of a new user follow if the user does. They are usually the same as before its deletion.
func (r *Record) trustBelongings(user string) {
	for i, t := range r.tombstones {
		if t.User == user && t.Kind != User {
			r.tombstones[i].BeforeLoss = false
		}
	}
}

// Deleted reports whether an object or its user was deleted on the source, and Next has not accepted it as created again.
func (r Record) Deleted(key Key) bool {
	return r.staysDeleted(key) || r.staysDeleted(userKey(key.User))
}

func (r Record) staysDeleted(key Key) bool {
	if e := r.entries[key]; e != nil && e.Original != Absent {
		return !e.hasCopy() && r.returned(e)
	}
	return slices.ContainsFunc(r.tombstones, func(t tombstone) bool { return t.Key == key })
}

// noteSourceLoss recognises a rollback of the source, and marks the tombstones that a loss may undo.
func (d *decider) noteSourceLoss() {
	source := d.source
	if source == nil {
		return
	}
	record := &d.out.Record
	record.tombstones = slices.DeleteFunc(record.tombstones, func(t tombstone) bool { return source.ignores(t.Key) })

	// Volumes that are rolled back in place keep the identity and the markers.
	restarted := d.noteSourceStart()
	if restarted && slices.ContainsFunc(record.tombstones, d.reappears) {
		source.replaced = true
	}

	for i, t := range record.tombstones {
		if source.mayHaveLost(t.Key) || source.allEmptied {
			record.tombstones[i].BeforeLoss = true
		}
	}
}

// reappears reports whether the source has a removed value that it did not have at the last reading.
func (d *decider) reappears(t tombstone) bool {
	e := d.out.Record.entries[t.Key]
	has := d.source.has[t.Key]
	return e != nil && has != e.Original && t.is(t.Key, has)
}

// noteSourceStart records the last start of a node of the source, and reports whether all nodes may have restarted since the last reading.
func (d *decider) noteSourceStart() (restarted bool) {
	previous := d.in.Record.members[split.SourceKey].Started
	state := d.out.Record.members[split.SourceKey]
	state.Started = previous

	restarted = !previous.IsZero()
	for _, started := range d.source.Started {
		switch {
		case started.Sub(previous) <= startTolerance:
			restarted = false
		case started.After(state.Started):
			state.Started = started.UTC()
		}
	}

	d.out.Record.members[split.SourceKey] = state
	return restarted
}
