package split

import (
	"fmt"
	"math"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/limits"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Limits are the limits of a cluster, and what counts towards them.
type Limits struct {
	// VHosts are the limits of its vhosts. Those of users do not apply to links, which have users of their own.
	VHosts []broker.Limit
	// NodeConnections, NodeChannels and ClusterQueues are set by its spec; 0 if they are not.
	NodeConnections, NodeChannels, ClusterQueues int64
	Nodes                                        []broker.Node
	// Connections are read only if CountsConnections, and AllQueues only if ClusterQueues is set.
	Connections []broker.Connection
	AllQueues   int
}

// LimitsOf returns the limits that the spec of a cluster sets. c may be nil.
func LimitsOf(c *v1alpha1.WorkloadCluster) Limits {
	if c == nil {
		return Limits{}
	}
	out := Limits{
		VHosts:          slices.DeleteFunc(limits.WantedLimits(c), func(l broker.Limit) bool { return l.OfUser }),
		NodeConnections: configured(c, "connection_max", "max_connections", "ranch_connection_max"),
		NodeChannels:    configured(c, "channel_max_per_node"),
		ClusterQueues:   configured(c, "cluster_queue_limit"),
	}
	if spec := c.Spec.Connections; spec != nil && spec.MaxPerNode != nil {
		out.NodeConnections = int64(*spec.MaxPerNode)
	}
	if spec := c.Spec.Connections; spec != nil && spec.MaxChannelsPerNode != nil {
		out.NodeChannels = int64(*spec.MaxChannelsPerNode)
	}
	return out
}

// Add adds the limits that a broker reports. One of the spec prevails, since the operator is about to set it.
func (l *Limits) Add(reported []broker.Limit) {
	for _, one := range reported {
		if !l.Has(one) {
			l.VHosts = append(l.VHosts, one)
		}
	}
}

// Has reports whether a limit is set, to any value.
func (l *Limits) Has(limit broker.Limit) bool {
	return slices.ContainsFunc(l.VHosts, func(one broker.Limit) bool { return one.Of == limit.Of && one.Name == limit.Name })
}

// CountsConnections reports whether a limit applies to connections or their channels.
func (l *Limits) CountsConnections() bool {
	return l.NodeConnections+l.NodeChannels > 0 ||
		slices.ContainsFunc(l.VHosts, func(one broker.Limit) bool { return one.Name == broker.MaxConnections && one.Value >= 0 })
}

// Unit is what a limit counts.
type Unit int

// The units.
const (
	VHostConnections Unit = iota
	VHostQueues
	ClusterQueues
	NodeConnections
	NodeChannels
	NodeFiles
	NodeProcesses
)

// Gauge is one limit with its use.
type Gauge struct {
	Unit
	// Name describes it, and VHost is that of a vhost's limit.
	Name, VHost string
	// Ours is the part of Used that links and relays have. It is not known for files and processes.
	Limit, Used, Ours int
}

// OfLink reports whether a connection is that of a link.
func OfLink(c broker.Connection) bool { return c.Internal() || ownership.OfName(c.User).IsMove() }

func ofSplit(q *broker.Queue) bool {
	return ownership.OfName(q.Name).IsMove() || definitions.Nature(q) == definitions.OfFederation
}

// Gauges are all limits of a cluster that has these queues.
func (l *Limits) Gauges(queues []broker.Queue, target bool) (out []Gauge) {
	countQueues := func(g Gauge) Gauge {
		for i := range queues {
			if q := &queues[i]; q.VHost == g.VHost || g.Unit == ClusterQueues {
				g.add(1, ofSplit(q) || (target && ownership.IsRelay(q))) // on the source, a relay takes the place of its queue
			}
		}
		return g
	}
	for _, one := range l.VHosts {
		g := Gauge{Name: fmt.Sprintf("%s of vhost %q", one.Name, one.Of), VHost: one.Of, Limit: one.Value}
		switch {
		case one.Value < 0:
		case one.Name == broker.MaxQueues:
			g.Unit = VHostQueues
			out = append(out, countQueues(g))
		case one.Name == broker.MaxConnections:
			out = append(out, l.CountConnections(g, func(c broker.Connection) bool { return c.VHost == one.Of }))
		}
	}
	if l.ClusterQueues > 0 {
		g := countQueues(Gauge{Unit: ClusterQueues, Name: "cluster_queue_limit", Limit: int(l.ClusterQueues)})
		g.Used = max(g.Used, l.AllQueues)
		out = append(out, g)
	}
	return append(out, l.nodeGauges()...)
}

func (g *Gauge) add(n int, ours bool) {
	if g.Used += n; ours {
		g.Ours += n
	}
}

// CountConnections adds the connections that count, or their channels, to the use of a gauge.
func (l *Limits) CountConnections(g Gauge, counts func(broker.Connection) bool) Gauge {
	for _, c := range l.Connections {
		switch {
		case !counts(c):
		case g.Unit == NodeChannels && c.Channels.Known:
			g.add(int(c.Channels.Value), OfLink(c))
		default:
			g.add(1, OfLink(c))
		}
	}
	return g
}

// nodeGauges has the fullest node for each limit of nodes.
func (l *Limits) nodeGauges() (out []Gauge) {
	keep := func(g Gauge) {
		at := slices.IndexFunc(out, func(other Gauge) bool { return other.Name == g.Name })
		switch {
		case g.Limit <= 0:
		case at < 0:
			out = append(out, g)
		case g.Limit-g.Used < out[at].Limit-out[at].Used:
			out[at] = g
		}
	}
	nodes := l.Nodes
	if nodes == nil { // the cluster does not run yet
		nodes = []broker.Node{{}}
	}
	for _, n := range nodes {
		keep(l.CountConnections(Gauge{Unit: NodeConnections, Name: "connection_max", Limit: int(l.NodeConnections)},
			func(c broker.Connection) bool { return c.Node == n.Name && !c.Direct() }))
		keep(l.CountConnections(Gauge{Unit: NodeChannels, Name: "channel_max_per_node", Limit: int(l.NodeChannels)},
			func(c broker.Connection) bool { return c.Node == n.Name }))
		keep(Gauge{Unit: NodeFiles, Name: "the limit of open files", Limit: n.Files.Limit, Used: n.Files.Used})
		keep(Gauge{Unit: NodeFiles, Name: "the limit of sockets", Limit: n.Sockets.Limit, Used: n.Sockets.Used})
		keep(Gauge{Unit: NodeProcesses, Name: "the limit of Erlang processes", Limit: n.Processes.Limit, Used: n.Processes.Used})
	}
	return out
}

// nearlyFull is the share of its files or processes from which a node counts as exhausted: it needs some for every request.
const nearlyFull = 0.95

// Exhausted describes the limits of a cluster that refuse applications while links or relays use a part of them.
func (l *Limits) Exhausted(cluster string, queues []broker.Queue, target bool) (out []string) {
	for _, g := range l.Gauges(queues, target) {
		switch {
		case g.Unit >= NodeFiles && g.Used >= int(math.Ceil(nearlyFull*float64(g.Limit))):
			out = append(out, fmt.Sprintf("a node of %s has nearly reached %s (%d), which links count towards, and will refuse "+
				"applications: raise it, or add nodes", cluster, g.Name, g.Limit))
		case g.Ours > 0 && g.Used >= g.Limit:
			out = append(out, fmt.Sprintf("%s has reached %s (%d) and refuses applications, while links and relays use %d: raise it",
				cluster, g.Name, g.Limit, g.Ours))
		}
	}
	return out
}
