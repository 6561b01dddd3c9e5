package record

import "time"

// Closure is how far Warren has come with closing a vhost of the retiring source.
type Closure struct {
	// Previous is the connection limit that the vhost had; nil for none.
	Previous *int `json:"previous,omitempty"`
	// Began is when Warren first set the limit to 0, and Confirmed when a reading first showed that.
	Began     time.Time `json:"began"`
	Confirmed time.Time `json:"confirmed,omitzero"`
	// Done: the relays are gone. The limit is now the user's, unless the source returns to the split.
	Done bool `json:"done,omitempty"`
}
