package vhosts

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// MayLeave reports whether a vhost that the source lacks may leave the split: a user has deleted it, or it has never had relays.
func MayLeave(s *v1alpha1.ClusterSplit, r record.Record, vhost string) bool {
	_, recorded := r.VHosts[vhost]
	relayed := recorded || len(s.Status.Classes) > 0
	return !relayed || r.Listings[snapshot.Source][vhost] == record.Deleted
}

// watchSource is Follow for a source that has not retired.
func watchSource(in snapshot.Input) Result {
	source := in.Clusters[0]
	return Result{Listings: sourceListings(in, source), Warnings: leftBehind(in.Plan, source)}
}

// leftBehind names the vhosts outside the plan in which a class matches a queue. They are read once the classes have left the source.
func leftBehind(plan *split.Plan, source *snapshot.Cluster) (warnings []string) {
	classify := plan.Relays.Classifier()
	matched := func(q broker.Queue) bool {
		class, _ := classify(split.Object{VHost: q.VHost, Name: q.Name})
		return class != nil && definitions.Nature(&q) == "" && ownership.OfQueue(&q) == ownership.Application
	}

	for name, vhost := range source.Others {
		if vhost != nil && ownership.OfVHost(name) == ownership.Application && slices.ContainsFunc(vhost.Queues, matched) {
			warnings = append(warnings, fmt.Sprintf("vhost %q has no relays and its queues stay on %s, because the approved plan lacks it: "+
				"connect its applications to that cluster, not to the Service of a class", name, source.Name))
		}
	}
	slices.Sort(warnings)
	return warnings
}

// sourceListings returns what to record of the source. Only a vhost without planned queues can leave the split before that retires.
func sourceListings(in snapshot.Input, source *snapshot.Cluster) record.Listings {
	if len(in.Plan.WithoutQueues) == 0 {
		return nil
	}

	previous := in.Record.Listings[snapshot.Source]
	if source.Unreadable != "" {
		return record.Listings{snapshot.Source: previous}
	}

	// A reset keeps the uptime of a node, and deletes every marker. They stand in for the ID of the database, which a hosted source may hide.
	intact := snapshot.KeptRunning(source, in.Record.Booted[snapshot.Source]) && hasMarker(in.Split, source)

	next := map[string]record.Presence{}
	for _, name := range in.Plan.WithoutQueues {
		switch {
		case slices.Contains(source.AllVHosts, name):
			next[name] = record.Present
		case previous[name] == record.Deleted, previous[name] == record.Present && intact:
			next[name] = record.Deleted
		}
	}
	return record.Listings{snapshot.Source: next}
}

// hasMarker reports whether any vhost of a cluster has its durable marker.
func hasMarker(s *v1alpha1.ClusterSplit, c *snapshot.Cluster) bool {
	for name, reading := range c.VHosts {
		durable, _ := snapshot.Names{Owner: snapshot.Owner(s), VHost: name}.Markers(c.Key)
		if topology.FindExchange(reading.Exchanges, durable.Name) != nil {
			return true
		}
	}
	return false
}
