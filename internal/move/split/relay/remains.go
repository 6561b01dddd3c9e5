package relay

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostRemains is how many of the things that are left on a cluster its status names.
const mostRemains = 20

// NamesUse reports whether the status names the connections and messages that are left on a cluster that the classes have left. If
// it keeps queues with relays they come and go, so they are named only if sourceRetention asks for its end.
func NamesUse(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) bool {
	return s.Spec.SourceRetention != nil || Vacated(s, plan, key)
}

// clusterStatuses lists the members other than the source, and what keeps those that are no targets from being deleted.
func clusterStatuses(snap *snapshot.Snapshot, relaysLeft map[string]int) (all []v1alpha1.SplitClusterStatus) {
	for _, c := range snap.Clusters[1:] {
		switch {
		case snap.Plan.Relays.IsTarget(c.Key):
			all = append(all, v1alpha1.SplitClusterStatus{Name: c.Key})
		case !c.Gone:
			waitsFor := status.Cut(deletionWaitsFor(snap, c, relaysLeft[c.Key]), status.MessageMost)
			all = append(all, v1alpha1.SplitClusterStatus{Name: c.Key, Deletable: waitsFor == "", WaitsFor: waitsFor})
		}
	}
	return all
}

func deletionWaitsFor(snap *snapshot.Snapshot, c *Cluster, relaysLeft int) string {
	inUse := remains(snap, c)
	switch {
	case !Vacated(snap.Split, snap.Plan, c.Key):
		return "its queues to move"
	case c.Unreadable != "":
		return "it to respond"
	case len(inUse) > 0:
		return "the end of its use: it still has " + strings.Join(inUse[:min(len(inUse), mostRemains)], "; ")
	case !snap.Retires(c) && snap.Split.Spec.SourceRetention == nil:
		return "spec.sourceRetention to be set; until then the cluster keeps its relays for a rollback"
	case !snap.Retires(c):
		return "spec.sourceRetention to pass"
	case relaysLeft > 0:
		return "its relays to be empty and unused"
	}
	return ""
}

// remains names what is left on a cluster once the classes have left it.
func remains(snap *snapshot.Snapshot, c *Cluster) []string {
	if _, left := Left(snap.Split, snap.Plan, c.Key); !left || c.Unreadable != "" {
		return nil
	}

	var queues []broker.Queue
	var unread, feeders []string
	for _, v := range snap.VHosts {
		if reading := c.VHosts[v.Name]; reading != nil {
			queues = append(queues, reading.Queues...)
		}
		feeders = append(feeders, v.Site(c.Key).Feeders()...)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Others)) {
		if v := c.Others[name]; v != nil {
			queues = append(queues, v.Queues...)
		} else {
			unread = append(unread, "vhost "+name+", which Warren cannot read")
		}
	}

	if !NamesUse(snap.Split, snap.Plan, c.Key) {
		for i := range queues {
			queues[i].Messages = nil
		}
	}

	moved := func(q *broker.Queue) bool {
		v := snap.VHost(q.VHost)
		return v != nil && v.Queue(q.Name) != nil && v.Queue(q.Name).Class != nil && v.Queue(q.Name).Home.Cluster != c
	}
	return slices.Concat(split.Remains(clientsOf(c.Connections), queues, moved), feeders, unread)
}

func clientsOf(connections []broker.Connection) broker.Clients {
	out := broker.Clients{ByVHost: map[string][]broker.ClientConnection{}}
	for _, c := range connections {
		if c.OfApplication() {
			out.ByVHost[c.VHost] = append(out.ByVHost[c.VHost], broker.ClientConnection{User: c.User, Wire: broker.Wire{Protocol: c.Protocol}})
		}
	}
	return out
}
