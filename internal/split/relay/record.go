package relay

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
)

const recordVersion = 1

// MostRecorded is how many exchanges, queues and bindings fit into a stored Record.
const MostRecorded = 50_000

// recordLimits bound what a stored Record unpacks to: any user of the namespace may edit it.
var recordLimits = broker.JSONLimits{Bytes: 64 << 20, Elements: 100 * MostRecorded}

// Record is what applications want, and what each cluster had at its last reading. A change by an application is a difference between
// that reading and the next one, so Warren's own copies never count as one. The Record is stored before the writes that it announces.
// Without it, Warren keeps whatever any cluster has.
type Record struct {
	Version int `json:"version"`
	// Booted is when each node of each cluster started.
	Booted map[string]map[string]time.Time `json:"booted"`
	// VHosts have an entry for each exchange, queue and binding, under a hash of its name.
	VHosts map[string]map[string]*Entry `json:"vhosts"`
	// Census of each class that is changing its home.
	Census map[string]*Census `json:"census,omitempty"`
	// Budgets are the default budgets in bytes, by cluster key.
	Budgets map[string]int64 `json:"budgets,omitempty"`
}

// Entry is one exchange, queue or binding.
type Entry struct {
	// Want is the shape that an application declared last. It is empty once the object was removed.
	Want shape `json:"want,omitempty"`
	// Transient: a restart can delete it.
	Transient bool `json:"transient,omitempty"`
	// Copies by cluster key.
	Copies map[string]Copy `json:"copies"`
}

// Copy is an object on one cluster.
type Copy struct {
	// Shape is empty if the cluster did not have it.
	Shape shape `json:"shape,omitempty"`
	// Written: Warren has written to it since that reading, so a difference is Warren's own.
	Written bool `json:"written,omitempty"`
	// Missing: an application has removed it here, and the other clusters have not followed yet.
	Missing bool `json:"missing,omitempty"`
}

// missing reports whether an application has removed the object on any cluster.
func (e *Entry) missing() bool {
	for _, c := range e.Copies {
		if c.Missing {
			return true
		}
	}
	return false
}

// wanted reports whether clusters that lack the object are to get it.
func (e *Entry) wanted() bool { return e != nil && e.Want != "" && !e.missing() }

// keep overrules the removal of an object, so that the clusters that lack it get it again.
func (e *Entry) keep() {
	for key, c := range e.Copies {
		if c.Missing {
			delete(e.Copies, key)
		}
	}
}

// remove accepts the removal of an object.
func (e *Entry) remove() {
	e.keep()
	e.Want = ""
}

// Encode returns the Record as compressed JSON. Equal Records give equal bytes.
func (r Record) Encode() ([]byte, error) {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	err := errors.Join(json.NewEncoder(w).Encode(r), w.Close())
	return out.Bytes(), err
}

// Len is the number of entries.
func (r Record) Len() (n int) {
	for _, entries := range r.VHosts {
		n += len(entries)
	}
	return n
}

// DecodeRecord reads what Encode wrote.
func DecodeRecord(packed []byte) (Record, error) {
	var r Record
	text, err := definitions.Gunzip(packed, recordLimits)
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err == nil && r.Version != recordVersion {
		err = fmt.Errorf("its format version is %d, and this operator reads version %d", r.Version, recordVersion)
	}
	if err != nil {
		return Record{}, err
	}
	return r, nil
}
