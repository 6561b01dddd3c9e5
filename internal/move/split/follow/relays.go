package follow

import (
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var building = []broker.ActionVerb{broker.DeclareExchange, broker.DeclareQueue, broker.Bind, broker.PutPolicy, broker.PutOperatorPolicy}

// ClusterOf takes the vhosts of a cluster from the reading of the relays, and from the actions that they have decided for it. It returns
// nil for a cluster that has left the split: a retiring one stays for as long as it has markers.
func ClusterOf(s *v1alpha1.ClusterSplit, seen *snapshot.Cluster, actions []broker.Action, retiring bool) *Cluster {
	unfinished := map[string]bool{}
	for _, a := range actions {
		if slices.Contains(building, a.Verb) {
			for _, vhost := range []string{a.Exchange.VHost, a.Queue.VHost, a.Binding.VHost, a.Policy.VHost} {
				unfinished[vhost] = true
			}
		}
	}

	c := &Cluster{Key: seen.Key, Name: seen.Name}
	if seen.Unreadable != "" {
		if retiring {
			return nil
		}
		return c
	}

	c.Started = nodeStarts(seen)
	c.VHosts = map[string]*VHost{}
	stays := !retiring
	for name, v := range seen.VHosts {
		marker, _ := snapshot.Names{Owner: snapshot.Owner(s), VHost: name}.Markers(seen.Key)
		marked := slices.ContainsFunc(v.Exchanges, func(e broker.Exchange) bool { return e.Name == marker.Name })
		c.VHosts[name] = &VHost{Vhost: v.Vhost, Marked: marked, Unfinished: unfinished[name], Links: len(v.Shovels) + len(v.Upstreams)}
		stays = stays || marked
	}

	if !stays {
		return nil
	}
	return c
}

func nodeStarts(seen *snapshot.Cluster) (starts []time.Time) {
	for _, node := range seen.Nodes {
		if node.Running && node.Uptime != nil {
			starts = append(starts, seen.NodesReadAt.Add(-time.Duration(*node.Uptime)*time.Millisecond))
		}
	}
	return starts
}
