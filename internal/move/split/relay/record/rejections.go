package record

import "time"

// UnknownGap stands for the gap of a relay that has yet to be measured.
const UnknownGap = -1

// Rejections is what the relays of one cluster have rejected.
type Rejections struct {
	Messages int64 `json:"messages,omitempty"`
	// Queue is that of the last rejection, and At when it was noticed.
	Queue string    `json:"queue,omitempty"`
	At    time.Time `json:"at,omitzero"`
	// Gaps are how many published messages each relay is already known not to have passed on, by vhost and QueueID. In a vhost that is
	// listed, a relay without an entry has a gap of 0.
	Gaps map[string]map[string]int64 `json:"gaps,omitempty"`
}
