// Package record is the stored state of a split's relays. Later releases read it, so its format and its hashes must not change.
package record

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Version is that of the stored format.
const Version = 1

// MostEntries is how many exchanges, queues and bindings fit into a stored Record.
const MostEntries = 50_000

// limits bound what a stored Record unpacks to: any user of the namespace may edit it.
var limits = broker.JSONLimits{Bytes: 64 << 20, Elements: 100 * MostEntries}

// Record is what applications want, and what each cluster had at its last reading. A change by an application is a difference between
// that reading and the next one, so Warren's own copies never count as one. The Record is stored before the writes that it announces.
// Without it, Warren keeps whatever any cluster has.
type Record struct {
	Version int `json:"version"`
	// Booted is when each node of each cluster started.
	Booted map[string]map[string]time.Time `json:"booted"`
	// Nodes by cluster key and name.
	Nodes map[string]map[string]Node `json:"nodes,omitempty"`
	// Holds by cluster key and vhost.
	Holds map[string]map[string]Hold `json:"holds,omitempty"`
	// Closures by vhost of the source.
	Closures map[string]Closure `json:"closures,omitempty"`
	// VHosts have an entry for each exchange, queue and binding, under a hash of its name.
	VHosts map[string]map[string]*Entry `json:"vhosts"`
	// Listings, and the DatabaseIDs of their clusters, are kept once the source has retired. Until then, only it has a listing.
	Listings    Listings          `json:"listings,omitempty"`
	DatabaseIDs map[string]string `json:"databaseIDs,omitempty"`
	// Census of each class that is changing its home.
	Census map[string]*Census `json:"census,omitempty"`
	// Budgets are the default budgets in bytes, by cluster key.
	Budgets map[string]int64 `json:"budgets,omitempty"`
	// Rejections by cluster key.
	Rejections map[string]Rejections `json:"rejections,omitempty"`
	// Consumed is whether a queue that dead-letters has ever had a consumer, under a hash of its vhost and name.
	Consumed map[string]bool `json:"consumed,omitempty"`
	// Notices are warnings about past events, such as a loss, and Faults such problems.
	Notices Events `json:"notices,omitempty"`
	Faults  Events `json:"faults,omitempty"`
}

// Census lists the clients that a class had before its cutover, and that have not been seen since.
type Census struct {
	// Home is where the class is going.
	Home v1alpha1.SplitHome `json:"home"`
	// LastOpened is the Opened of the newest connection when the closing began. A later connection is that of a client that has returned.
	LastOpened int64 `json:"lastOpened,omitempty"`
	// Closed is when the connections to the previous home had been closed. It is zero until then.
	Closed   time.Time `json:"closed,omitzero"`
	Expected []Client  `json:"expected,omitempty"`
	// Baseline is nil in the census of an earlier release.
	Baseline *Baseline `json:"baseline,omitempty"`
}

// Client is a consumer or poller of a Queue, or else a user that is connected with a Protocol. The User of the former may be unknown.
type Client struct {
	VHost    string `json:"vhost"`
	Queue    string `json:"queue,omitempty"`
	User     string `json:"user,omitempty"`
	Protocol string `json:"protocol,omitempty"`
	// AutoDelete: the Queue has no relays, and is wherever its consumer declares it.
	AutoDelete bool `json:"autoDelete,omitempty"`
	// Silent: the Queue is known to have had no traffic before the cutover.
	Silent bool `json:"silent,omitempty"`
	// Exchange is set instead of the Protocol for a user that has bound a temporary queue to it.
	Exchange string `json:"exchange,omitempty"`
}

// Len is the number of entries.
func (r Record) Len() (n int) {
	for _, entries := range r.VHosts {
		n += len(entries)
	}
	return n
}

// Encode returns the Record as compressed JSON. Equal Records give equal bytes.
func (r Record) Encode() ([]byte, error) {
	text, err := json.Marshal(r)
	if err != nil {
		return nil, err
	}
	return textfile.Gzip(text), nil
}

// Decode reads what Encode wrote.
func Decode(packed []byte) (Record, error) {
	text, err := definitions.Gunzip(packed, limits)
	if err != nil {
		return Record{}, err
	}

	var r Record
	if err := json.Unmarshal(text, &r); err != nil {
		return Record{}, err
	}
	if r.Version != Version {
		return Record{}, fmt.Errorf("its format version is %d, and this operator reads version %d", r.Version, Version)
	}
	return r, nil
}
