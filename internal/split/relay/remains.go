package relay

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/status"
)

// NamesUse reports whether the status names the connections and messages that are left on a cluster that the classes have left. If
// it keeps queues with relays they come and go, so they are named only if sourceRetention asks for its end.
func NamesUse(s *v1alpha1.ClusterSplit, plan *split.Plan, key string) bool {
	return s.Spec.SourceRetention != nil || Vacated(s, plan, key)
}

// remain counts a relay or an outbox that is yet to be removed.
func (p *pass) remain(s *site) {
	p.out.Left++
	p.out.LeftOn[s.Key]++
}

// reportClusters lists the members other than the source, and what keeps those that are no targets from being deleted.
func (p *pass) reportClusters() {
	for _, c := range p.in.Clusters[1:] {
		switch {
		case p.in.Plan.Relays.IsTarget(c.Key):
			p.out.Clusters = append(p.out.Clusters, v1alpha1.SplitClusterStatus{Name: c.Key})
		case !c.Gone:
			waits := status.Cut(p.needed(c), status.MessageMost)
			p.out.Clusters = append(p.out.Clusters, v1alpha1.SplitClusterStatus{Name: c.Key, Deletable: waits == "", WaitsFor: waits})
		}
	}
}

// needed returns what the deletion of a cluster that is no target waits for.
func (p *pass) needed(c *Cluster) string {
	switch remains := p.remains(c); {
	case !Vacated(p.in.Split, p.in.Plan, c.Key):
		return "its queues to move"
	case c.Unreadable != "":
		return "it to respond"
	case len(remains) > 0:
		return "the end of its use: it still has " + strings.Join(remains[:min(len(remains), mostNamed)], "; ")
	case p.in.Split.Spec.SourceRetention == nil && !p.retires(c):
		return "spec.sourceRetention to be set; until then the cluster keeps its relays for a rollback"
	case !p.retires(c):
		return "spec.sourceRetention to pass"
	case p.out.LeftOn[c.Key] > 0:
		return "its relays to be empty and unused"
	}
	return ""
}

// remains names what is left on a cluster once the classes have left it.
func (p *pass) remains(c *Cluster) []string {
	if _, left := Left(p.in.Split, p.in.Plan, c.Key); c.Unreadable != "" || !left {
		return nil
	}
	var queues []broker.Queue
	var unread []string
	for _, v := range p.vhosts {
		if s := v.at(c.Key); s.readable() {
			queues = append(queues, s.Queues...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(c.Others)) {
		if v := c.Others[name]; v != nil {
			queues = append(queues, v.Queues...)
		} else {
			unread = append(unread, "vhost "+name+", which Warren cannot read")
		}
	}
	if !NamesUse(p.in.Split, p.in.Plan, c.Key) {
		for i := range queues {
			queues[i].Messages = nil
		}
	}
	return append(split.Remains(clientsOf(c.Connections), queues, func(q *broker.Queue) bool {
		v := p.vhost(q.VHost)
		return v != nil && v.byName[q.Name] != nil && v.byName[q.Name].class != nil
	}), unread...)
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
