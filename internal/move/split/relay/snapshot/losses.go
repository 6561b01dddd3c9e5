package snapshot

import (
	"maps"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A cluster also lacks objects that no application has removed. A node that is down hides its queues' bindings, a restart deletes
// transient objects, and a cluster that has lost its data has nothing.
//
// A node's uptime does not show that RabbitMQ stopped within the Erlang VM, or that a vhost was recreated. So each vhost has two marker
// exchanges, a durable and a transient one, which are lost whenever the objects of applications are.

// bootTolerance is how much the estimate of a node's start varies with the age of its statistics.
const bootTolerance = 10 * time.Second

// Losses is what has happened to a site since its last reading.
type Losses struct {
	// NodeDown: a node is not running.
	NodeDown bool
	// Restarted: transient objects may be lost.
	Restarted bool
	// Emptied: any object may be lost.
	Emptied bool
}

// Markers returns the marker exchanges of a cluster.
func (n Names) Markers(cluster string) (durable, transient broker.Exchange) {
	marker := func(kind string) broker.Exchange {
		return broker.Exchange{VHost: n.VHost, Name: n.Fixture("-"+kind, cluster), Type: "fanout", Internal: true,
			Durable: kind == split.DurableMarker}
	}
	return marker(split.DurableMarker), marker("transient")
}

// compareBoots returns when the nodes of a cluster started, and what that shows beside the previous reading.
func compareBoots(c *Cluster, previous map[string]time.Time) (booted map[string]time.Time, losses Losses) {
	booted = map[string]time.Time{}
	if c.Unreadable != "" {
		maps.Copy(booted, previous)
		return booted, losses
	}

	tolerance := bootTolerance
	for _, v := range c.VHosts {
		tolerance = max(tolerance, bootTolerance+v.SlowStatistics)
	}

	for _, node := range c.Nodes {
		booted[node.Name] = previous[node.Name]
		if !node.Running {
			losses.NodeDown = true
		}
		if !node.Running || node.Uptime == nil {
			losses.Restarted = true
			continue
		}

		estimate := c.NodesReadAt.Add(-time.Duration(*node.Uptime) * time.Millisecond).Truncate(time.Second).UTC()
		shift := estimate.Sub(previous[node.Name])
		if shift.Abs() > tolerance {
			booted[node.Name] = estimate
		}
		if shift > tolerance {
			losses.Restarted = true
		}
	}

	// The classic queues of a node that has left the cluster were deleted with it.
	for name := range previous {
		if _, member := booted[name]; !member {
			losses.Emptied = true
		}
	}
	return booted, losses
}

// checkMarkers adds what the markers of a site show to its losses. A retired site has none, so nothing counts as removed there.
func (s *Site) checkMarkers() {
	durable, transient := s.Parent.Names.Markers(s.Key)
	if s.Exchange(durable.Name) == nil {
		s.Losses.Emptied = true
	}
	if s.Losses.Emptied || s.Exchange(transient.Name) == nil {
		s.Losses.Restarted = true
	}
}
