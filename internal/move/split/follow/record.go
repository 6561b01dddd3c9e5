package follow

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

const recordVersion = 1

// recordLimits bound what a stored record unpacks to.
var recordLimits = broker.JSONLimits{Bytes: 64 << 20, Elements: 2_000_000}

// errDamaged replaces the errors of decoders, which may quote a password hash.
var errDamaged = errors.New("it is damaged, or of a later release")

// Record is what the clusters had at their last reading. It holds password hashes, so it is stored in a Secret.
type Record struct {
	members map[string]member
	entries map[Key]*entry
	// tombstones begin with the oldest.
	tombstones []tombstone
}

// member is what shows that a cluster has lost data.
type member struct {
	Identity string `json:"identity,omitempty"`
	// Marked are the vhosts that had their marker. Emptied are those that lost it while the users could not be read.
	Marked  map[string]bool `json:"marked,omitempty"`
	Emptied map[string]bool `json:"emptied,omitempty"`
	// Wiped: it has lost all its data, and does not have all vhosts again.
	Wiped bool `json:"wiped,omitempty"`
	// Started is the last start of one of its nodes. Only the source has it.
	Started time.Time `json:"started,omitzero"`
}

// entry is the state of one object.
type entry struct {
	Key
	// Original is its value on the source, and Changed when Warren last saw that change.
	Original Value     `json:"original,omitempty"`
	Changed  time.Time `json:"changed,omitzero"`
	// Copies are by the key of their target.
	Copies map[string]copyState `json:"copies,omitempty"`
}

// copyState is the state of an object on one target.
type copyState struct {
	// Had is its value at the last reading. Lost: it went with the target's data, and is to be restored.
	Had  Value `json:"had,omitempty"`
	Lost bool  `json:"lost,omitempty"`
	// Copied are the values that count as unchanged: the last one that matched the original, and one that Warren is about to write.
	Copied []Value `json:"copied,omitempty"`
	// Due: the original has changed since the copy matched it.
	Due bool `json:"due,omitempty"`
	// Missed replaces Copied if the source retires while a change is due.
	Missed []Value `json:"missed,omitempty"`
	// Detached: it is older than its original, or the source has lost that. It follows only after it has matched again.
	Detached bool `json:"detached,omitempty"`
	// Room is what the limit of a vhost has beyond its original.
	Room int `json:"room,omitempty"`
}

func (c copyState) unchanged() bool { return slices.Contains(c.Copied, c.Had) }

func (c copyState) follows() bool { return c.Due && c.unchanged() && !c.Detached }

func (e *entry) hasCopy() bool {
	for _, state := range e.Copies {
		if state.Had != Absent && state.unchanged() {
			return true
		}
	}
	return false
}

// Keeps reports whether a target has an object, or will get it back after a loss.
func (r Record) Keeps(target string, key Key) bool {
	e := r.entries[key]
	return e != nil && e.Copies[target].Had != Absent
}

// Decides reports whether Next decides if a target gets an object of the source, so that nothing else may copy it.
func (r Record) Decides(target string, key Key) bool {
	if !r.members[target].Marked[key.VHost] || !r.members[split.SourceKey].Marked[key.VHost] {
		return false
	}

	e := r.entries[key]
	return e == nil || e.Copies[target].follows()
}

func (r Record) entry(key Key) *entry {
	if r.entries[key] == nil {
		r.entries[key] = &entry{Key: key, Copies: map[string]copyState{}}
	}
	return r.entries[key]
}

func (r Record) sorted() []*entry {
	return slices.SortedFunc(maps.Values(r.entries), func(a, b *entry) int { return compareKeys(a.Key, b.Key) })
}

// within returns a copy of the record without the clusters and vhosts that have left the split.
func (r Record) within(clusters []*Cluster, vhosts map[string]bool) Record {
	next := Record{members: map[string]member{}, entries: map[Key]*entry{}}
	for _, c := range clusters {
		next.members[c.Key] = r.members[c.Key]
	}
	_, hasSource := next.members[split.SourceKey]
	if hasSource {
		next.tombstones = slices.DeleteFunc(slices.Clone(r.tombstones), func(t tombstone) bool { return t.VHost != "" && !vhosts[t.VHost] })
	}

	for key, previous := range r.entries {
		if key.VHost != "" && !vhosts[key.VHost] {
			continue
		}

		e := next.entry(key)
		if hasSource {
			e.Original = previous.Original
			e.Changed = previous.Changed
		}
		for target, state := range previous.Copies {
			if _, stays := next.members[target]; stays {
				if state.Due && !hasSource { // it has missed a change for good
					state = copyState{Had: state.Had, Lost: state.Lost, Missed: state.Copied}
				}
				e.Copies[target] = state
			}
		}
	}
	return next
}

// prune forgets the objects that no cluster has.
func (r Record) prune() {
	for key, e := range r.entries {
		exists := e.Original != Absent
		for _, state := range e.Copies {
			// A target that cannot be read may have got the last write.
			exists = exists || state.Had != Absent || state.Due
		}
		if !exists {
			delete(r.entries, key)
		}
	}
}

// stored is the format of a record.
type stored struct {
	Version int               `json:"version"`
	Members map[string]member `json:"members"`
	Entries []*entry          `json:"entries"`

	Tombstones []tombstone `json:"tombstones,omitempty"`
}

// Encode returns the same bytes for the same record.
func (r Record) Encode() []byte {
	text, _ := json.Marshal(stored{Version: recordVersion, Members: r.members, Entries: r.sorted(), Tombstones: r.tombstones}) // no field can fail
	return textfile.Gzip(text)
}

// Decode reads what Encode wrote.
func Decode(packed []byte) (Record, error) {
	var s stored
	text, err := definitions.Gunzip(packed, recordLimits)
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err != nil || s.Version != recordVersion {
		return Record{}, errDamaged
	}

	r := Record{members: s.Members, entries: map[Key]*entry{}, tombstones: s.Tombstones}
	for _, e := range s.Entries {
		if e == nil || !e.valid() {
			return Record{}, errDamaged
		}
		r.entries[e.Key] = e
	}
	return r, nil
}

func (e *entry) valid() bool {
	for _, state := range e.Copies {
		if state.Had != Absent && state.Had.Content().Value() != state.Had {
			return false
		}
	}
	return slices.Contains(writeOrder, e.Kind)
}
