package relay

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/cutover"
	"github.com/warren-mq/warren/internal/move/split/relay/links"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
)

// This file has what the controller needs of the parts, so that it imports only this package.

const (
	// Source is the key of the source among the clusters.
	Source = snapshot.Source
	// MostRecorded is how many exchanges, queues and bindings fit into a stored Record.
	MostRecorded = record.MostEntries
	// IdleAfter is how long a relay has to be unused to be reported as idle.
	IdleAfter = traffic.IdleAfter
)

type (
	// Cluster is what was read of one cluster.
	Cluster = snapshot.Cluster
	// VHost is what was read of one of its vhosts.
	VHost = snapshot.Reading
	// Shovel is a declared shovel.
	Shovel = link.Shovel
	// Link is a shovel or a federation upstream of the split.
	Link = snapshot.Link
	// LinkState is what is known of the link of a relay.
	LinkState = links.State
	// Callers is what is known of RPC callers whose replies cannot cross clusters.
	Callers = cutover.Callers
	// Record is the stored state of the relays.
	Record = record.Record
)

// DecodeRecord reads what Record.Encode wrote.
func DecodeRecord(packed []byte) (Record, error) { return record.Decode(packed) }

// Owner begins the names of all that a split creates for its relays.
func Owner(s *v1alpha1.ClusterSplit) string { return snapshot.Owner(s) }

// NamesIn gives the names of what a split creates in a vhost.
func NamesIn(s *v1alpha1.ClusterSplit, vhost string) snapshot.Names {
	return snapshot.Names{Owner: Owner(s), VHost: vhost}
}

// Scratch is the prefix of the objects with which a split rehearses.
func Scratch(s *v1alpha1.ClusterSplit) rehearsal.Prefix { return cutover.Scratch(s) }

// EventQueue names the queue from which a split takes the events of a cluster.
func EventQueue(s *v1alpha1.ClusterSplit, cluster string) string {
	return snapshot.Names{Owner: Owner(s)}.Fixture("-events", cluster)
}

// LeavesCluster reports whether a name is that of a link between two clusters of a split, or of its user.
func LeavesCluster(s *v1alpha1.ClusterSplit, name string) bool {
	from, to, isLink := snapshot.Names{Owner: Owner(s)}.LinkEnds(name)
	return isLink && from != to
}

// Current returns a split with the status that its classes have under a plan.
func Current(s *v1alpha1.ClusterSplit, plan *split.Plan) *v1alpha1.ClusterSplit {
	return snapshot.Current(s, plan)
}

// Recorded returns the status of a class; nil for none.
func Recorded(s *v1alpha1.ClusterSplit, class string) *v1alpha1.SplitClassStatus {
	return snapshot.Recorded(s, class)
}

// Wanted is the home that the spec asks for.
func Wanted(s *v1alpha1.ClusterSplit, c v1alpha1.SplitClassStatus) v1alpha1.SplitHome {
	if snapshot.RollsBack(s, c.Name) {
		return split.Move{From: c.Previous}.Home()
	}
	return v1alpha1.HomeTarget
}

// Announced is the cluster that applications are sent to.
func Announced(c v1alpha1.SplitClassStatus) v1alpha1.SplitHome { return snapshot.Announced(c) }

// Arrived reports whether a class has settled on its target, and is to stay there.
func Arrived(s *v1alpha1.ClusterSplit, plan *split.Plan, class string) bool {
	return snapshot.Arrived(s, plan, class)
}

// Left reports whether a cluster is no target and all classes that come from it have arrived, and since when.
func Left(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) (since time.Time, left bool) {
	return snapshot.Left(s, plan, key)
}

// Vacated reports whether the classes have left a cluster, and no queue with relays stays there.
func Vacated(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) bool {
	return snapshot.Vacated(s, plan, key)
}

// Retiring returns the clusters that are to leave the split, by key.
func Retiring(s *v1alpha1.ClusterSplit, plan *split.Plan, now time.Time) map[string]bool {
	return snapshot.Retiring(s, plan, now)
}
