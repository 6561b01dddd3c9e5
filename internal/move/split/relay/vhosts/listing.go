package vhosts

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// nextListing returns what to record of the vhosts of a cluster. The broker also lists a vhost that has stopped.
func nextListing(in snapshot.Input, c *snapshot.Cluster, planned []string) map[string]record.Presence {
	previous := in.Record.Listings[c.Key]
	if c.Unreadable != "" {
		return previous
	}

	// A foreign vhost stays so through a loss of data, after which its applications create it again.
	intact := keptItsData(in, c, planned)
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
func keptItsData(in snapshot.Input, c *snapshot.Cluster, planned []string) bool {
	if !snapshot.KeptRunning(c, in.Record.Booted[c.Key]) {
		return false
	}

	// The uptime of a node continues through rabbitmqctl reset, so the marker of another vhost has to have survived, if there is one.
	for name, reading := range c.VHosts {
		marker, _ := snapshot.Names{Owner: snapshot.Owner(in.Split), VHost: name}.Markers(c.Key)
		if slices.ContainsFunc(reading.Exchanges, func(e broker.Exchange) bool { return e.Name == marker.Name }) {
			return true
		}
	}

	had := 0
	for _, name := range planned {
		if in.Record.Listings[c.Key][name] == record.Present {
			had++
		}
	}
	return had == 1
}
