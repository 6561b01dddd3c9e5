package relay

import (
	"maps"
	"time"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// A cluster also lacks objects that no application has removed. A node that is down hides its queues' bindings, a restart deletes
// transient objects, and a cluster that has lost its data has nothing.
//
// A node's uptime does not show that RabbitMQ stopped within the Erlang VM, or that a vhost was recreated. So each vhost has two marker
// exchanges, a durable and a transient one, which are lost whenever the objects of applications are.

// bootTolerance is how much the estimate of a node's start varies with the age of its statistics.
const bootTolerance = 10 * time.Second

// losses is what has happened to a site since its last reading.
type losses struct {
	// nodeDown: a node is not running. restarted: transient objects may be lost. emptied: any object may be lost.
	nodeDown, restarted, emptied bool
}

// noteBoots records when the nodes of a cluster started, and compares that with the last reading.
func (p *pass) noteBoots(c *Cluster) (out losses) {
	before, now := p.in.Record.Booted[c.Key], map[string]time.Time{}
	if p.out.Record.Booted[c.Key] = now; c.Unreadable != "" {
		maps.Copy(now, before)
		return out
	}
	tolerance := bootTolerance
	for _, v := range c.VHosts {
		tolerance = max(tolerance, bootTolerance+v.SlowStatistics)
	}
	for _, node := range c.Nodes {
		now[node.Name] = before[node.Name]
		if !node.Running || node.Uptime == nil {
			out.nodeDown, out.restarted = out.nodeDown || !node.Running, true
			continue
		}
		booted := c.NodesReadAt.Add(-time.Duration(*node.Uptime) * time.Millisecond).Truncate(time.Second).UTC()
		if later := booted.Sub(before[node.Name]); later > tolerance || later < -tolerance {
			now[node.Name], out.restarted = booted, out.restarted || later > 0
		}
	}
	for name := range before {
		if _, member := now[name]; !member { // its classic queues were deleted with it
			out.emptied = true
		}
	}
	return out
}

// markers returns the durable and the transient marker of a site.
func (v *vhost) markers(s *site) [2]broker.Exchange {
	marker := func(kind string) broker.Exchange {
		return broker.Exchange{VHost: v.name, Name: v.policyName(digest(8, s.Key)) + "-" + kind, Type: "fanout", Internal: true,
			Durable: kind == split.DurableMarker}
	}
	return [2]broker.Exchange{marker(split.DurableMarker), marker("transient")}
}

// checkMarkers adds what the markers of a site show to its losses. A retired site has none, so nothing counts as removed there.
func (v *vhost) checkMarkers(s *site) {
	markers := v.markers(s)
	s.emptied = s.emptied || s.exchanges[markers[0].Name] == nil
	s.restarted = s.restarted || s.emptied || s.exchanges[markers[1].Name] == nil
}

// mark keeps the markers of a site for as long as it takes part in routing.
func (v *vhost) mark(s *site) {
	for _, marker := range v.markers(s) {
		switch has, wanted := s.exchanges[marker.Name] != nil, !v.leaving && !s.retired; {
		case wanted && !has:
			v.act(s, broker.Action{Verb: broker.DeclareExchange, Exchange: marker, Why: "its loss shows that the cluster has lost objects"})
		case has && !wanted && (v.leaving || len(v.out.Memory.missing) == 0): // a removal there may still need them
			v.act(s, broker.Action{Verb: broker.DeleteExchange, Exchange: marker, Why: "the cluster no longer has relays"})
		}
	}
}
