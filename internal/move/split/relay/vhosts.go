package relay

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/vhosts"
)

// NextWithVHosts is Next for a complete reading, which also shows the vhosts that users have added and deleted.
func NextWithVHosts(in Input) Decision {
	change := vhosts.Follow(snapshot.Input{Split: in.Split, Plan: in.Plan, Clusters: in.Clusters, Record: in.Record, Now: in.Now}, in.Shared)

	// A new vhost has not been read yet, so it gets its relays from the next decision.
	in.Plan = vhosts.Amended(in.Plan, nil, change.Deleted)
	d := Next(in)
	if len(change.Added) > 0 && d.Pending == "" {
		d.Pending = fmt.Sprintf("the relays of the new vhost %q", change.Added[0])
	}

	d.VHosts = change
	d.Record.Listings = change.Listings
	d.Record.DatabaseIDs = change.DatabaseIDs
	d.Problems = slices.Concat(change.Problems, d.Problems)
	d.Warnings = slices.Concat(d.Warnings, change.Warnings)
	return d
}
