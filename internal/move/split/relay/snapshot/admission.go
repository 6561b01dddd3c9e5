package snapshot

import "github.com/warren-mq/warren/internal/move/closure"

// Admission is how many connections the vhosts of a cluster take.
type Admission struct {
	// Limits by vhost. The map is nil if they were not read, or if the broker does not show them to Warren.
	Limits map[string]*int
	// Failure is why they could not be read this time.
	Failure string
	// Pinned are the vhosts whose limit the spec of a WorkloadCluster maintains.
	Pinned map[string]bool
}

// Refuses reports whether a vhost is known to take no new connection.
func (a Admission) Refuses(vhost string) bool { return closure.Refuses(a.Limits[vhost]) }

// MayClose reports whether a limit of 0 would last, and could be undone.
func (a Admission) MayClose(vhost string) bool { return a.Limits != nil && !a.Pinned[vhost] }
