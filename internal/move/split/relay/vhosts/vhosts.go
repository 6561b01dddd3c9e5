// Package vhosts decides which vhosts a split has once its source has retired. Until then, they follow from the plan of the source,
// and this package only tells a deletion there from a loss.
//
// A new vhost spreads to all clusters. A deletion never does, since it would take queues and messages with it: a vhost leaves the split
// when users have deleted it on every cluster.
package vhosts

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Result is how the vhosts of a split change.
type Result struct {
	// Listings and DatabaseIDs are those of the next Record.
	Listings    record.Listings
	DatabaseIDs map[string]string
	// Added join the plan once all Members have them, and Deleted leave it.
	Added, Deleted []string
	// Members are the clusters that take part in routing.
	Members            []*snapshot.Cluster
	Problems, Warnings []string
}

// Follow compares the vhosts of each cluster with its previous reading. shared are the keys of the Shared clusters.
func Follow(in snapshot.Input, shared map[string]bool) (r Result) {
	retiring := snapshot.Retiring(in.Split, in.Plan, in.Now)
	running := len(in.Split.Status.Classes) > 0 && in.Split.DeletionTimestamp.IsZero()
	if !running {
		// A split that is applied again still has to tell new vhosts from foreign ones. It may miss a loss meanwhile, so it forgets what
		// would prove a deletion: the IDs of the databases, and the listing of the source.
		r.Listings = maps.Clone(in.Record.Listings)
		delete(r.Listings, snapshot.Source)
		return r
	}
	if !retiring[snapshot.Source] {
		return watchSource(in)
	}

	planned := in.Plan.VHosts()
	r.Listings = record.Listings{}
	r.DatabaseIDs = map[string]string{}
	r.Members = slices.DeleteFunc(slices.Clone(in.Clusters), func(c *snapshot.Cluster) bool { return retiring[c.Key] })
	for _, c := range r.Members {
		r.Listings[c.Key] = nextListing(in, c, planned)
		r.DatabaseIDs[c.Key] = in.Record.DatabaseIDs[c.Key]
		if c.Unreadable == "" {
			r.DatabaseIDs[c.Key] = c.DatabaseID
		}
	}
	if slices.ContainsFunc(r.Members, func(c *snapshot.Cluster) bool { return c.Unreadable != "" }) {
		return r
	}

	for _, name := range r.names(planned) {
		if slices.Contains(planned, name) {
			r.decideDeletion(name)
		} else if ownership.OfVHost(name) == ownership.Application {
			r.decideAddition(name, in.Plan.Relays.Classes, shared)
		}
	}
	return r
}

// names are the vhosts of the plan and of all listings, sorted.
func (r *Result) names(planned []string) []string {
	all := slices.Clone(planned)
	for _, listing := range r.Listings {
		all = slices.AppendSeq(all, maps.Keys(listing))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// where returns the names of the members on which a vhost has a state.
func (r *Result) where(vhost string, state record.Presence) (names []string) {
	for _, c := range r.Members {
		if r.Listings[c.Key][vhost] == state {
			names = append(names, c.Name)
		}
	}
	return names
}

// holders returns the names of the members that have a vhost now.
func (r *Result) holders(vhost string) (names []string) {
	for _, c := range r.Members {
		if slices.Contains(c.AllVHosts, vhost) {
			names = append(names, c.Name)
		}
	}
	return names
}

func (r *Result) decideDeletion(vhost string) {
	deleted := r.where(vhost, record.Deleted)
	present := r.where(vhost, record.Present)

	switch {
	case len(deleted) == len(r.Members):
		r.Deleted = append(r.Deleted, vhost)
	case len(deleted) > 0 && len(present) > 0:
		r.Problems = append(r.Problems, fmt.Sprintf("vhost %q was deleted on %s, but not on %s: delete it there too, or create it again",
			vhost, strings.Join(deleted, ", "), strings.Join(present, ", ")))
	case len(present) == 0:
		r.Problems = append(r.Problems, fmt.Sprintf("no cluster has vhost %q, and it may have been lost: restore it. To remove it from "+
			"the split, create it on all clusters, wait for Ready, and delete it again", vhost))
	}
}

func (r *Result) decideAddition(vhost string, classes []split.RelayClass, shared map[string]bool) {
	listed := slices.ContainsFunc(classes, func(c split.RelayClass) bool { return slices.Contains(c.VHosts, vhost) })
	takesAll := slices.ContainsFunc(classes, func(c split.RelayClass) bool { return len(c.VHosts) == 0 })

	// Relays would take the messages of other applications away from their cluster.
	onOwnCluster := slices.ContainsFunc(r.Members, func(c *snapshot.Cluster) bool {
		return !shared[c.Key] && r.Listings[c.Key][vhost] == record.Present
	})
	isNew := onOwnCluster && len(r.where(vhost, record.Foreign)) == 0

	// Every cluster begins with the default vhost, also after it has lost its data.
	byDefault := takesAll && vhost != "/"
	holders := r.holders(vhost)

	switch {
	case listed && len(holders) > 0, byDefault && isNew:
		r.Added = append(r.Added, vhost)
	case byDefault && len(holders) > 1:
		r.Warnings = append(r.Warnings, fmt.Sprintf("vhost %q on %s has no relays, because it may belong to other applications: "+
			"to route it across the clusters, list it in the vhosts of a class", vhost, strings.Join(holders, ", ")))
	}
}

// Amended returns a plan with more vhosts and without others, under the same hash. It returns the plan itself if there are neither.
func Amended(plan *split.Plan, added, deleted []string) *split.Plan {
	if len(added)+len(deleted) == 0 {
		return plan
	}
	isDeleted := func(vhost string) bool { return slices.Contains(deleted, vhost) }

	next := *plan
	next.Queues = slices.DeleteFunc(slices.Clone(plan.Queues), func(q split.Queue) bool { return isDeleted(q.VHost) })
	next.WithoutQueues = slices.DeleteFunc(slices.Concat(plan.WithoutQueues, added), isDeleted)
	slices.Sort(next.WithoutQueues)
	next.As(plan.Hash)
	return &next
}
