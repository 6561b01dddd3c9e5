package vhosts

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// nextListing returns what to record of the vhosts of a cluster. The broker also lists a vhost that has stopped.
func nextListing(in snapshot.Input, c *snapshot.Cluster, planned []string) map[string]record.Presence {
	previous := in.Record.Listings[c.Key]
	if c.Unreadable != "" {
		return previous
	}

	// A foreign vhost stays so through a loss of data, after which its applications create it again.
	intact := keptItsData(in, c)
	next := map[string]record.Presence{}
	for name, before := range previous {
		switch {
		case !slices.Contains(planned, name):
			if before == record.Foreign {
				next[name] = record.Foreign
			}
		case before == record.Deleted, intact:
			next[name] = record.Deleted // unless it is listed below
		}
	}

	for _, name := range c.AllVHosts {
		switch {
		case previous == nil && !slices.Contains(planned, name):
			next[name] = record.Foreign
		case next[name] != record.Foreign:
			next[name] = record.Present
		}
	}
	return next
}

// keptItsData reports whether only a user can have removed a vhost from a cluster since its previous reading.
// A reset keeps the uptime of a node and changes the ID; an older volume does the opposite.
func keptItsData(in snapshot.Input, c *snapshot.Cluster) bool {
	sameDatabase := c.DatabaseID != "" && c.DatabaseID == in.Record.DatabaseIDs[c.Key]
	return sameDatabase && snapshot.KeptRunning(c, in.Record.Booted[c.Key])
}
