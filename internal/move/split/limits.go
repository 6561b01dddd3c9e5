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

// unit is what a limit counts.
type unit int

const (
	vhostConnections unit = iota
	vhostQueues
	clusterQueues
	nodeConnections
	nodeChannels
	nodeFiles
	nodeProcesses
)

// gauge is one limit with its use.
type gauge struct {
	unit
	// name describes it, and vhost is that of a vhost's limit.
	name, vhost string
	// ours is the part of used that links and relays have. It is not known for files and processes.
	limit, used, ours int
}

func ofLink(c broker.Connection) bool { return c.Internal() || ownership.OfName(c.User).IsMove() }

func ofSplit(q *broker.Queue) bool {
	return ownership.OfName(q.Name).IsMove() || definitions.Nature(q) == definitions.OfFederation
}

// gauges are all limits of a cluster that has these queues.
func (l *Limits) gauges(queues []broker.Queue, target bool) (out []gauge) {
	countQueues := func(g gauge) gauge {
		for i := range queues {
			if q := &queues[i]; q.VHost == g.vhost || g.unit == clusterQueues {
				g.add(1, ofSplit(q) || (target && ownership.IsRelay(q))) // on the source, a relay takes the place of its queue
			}
		}
		return g
	}
	for _, one := range l.VHosts {
		g := gauge{name: fmt.Sprintf("%s of vhost %q", one.Name, one.Of), vhost: one.Of, limit: one.Value}
		switch {
		case one.Value < 0:
		case one.Name == broker.MaxQueues:
			g.unit = vhostQueues
			out = append(out, countQueues(g))
		case one.Name == broker.MaxConnections:
			out = append(out, l.countConnections(g, func(c broker.Connection) bool { return c.VHost == one.Of }))
		}
	}
	if l.ClusterQueues > 0 {
		g := countQueues(gauge{unit: clusterQueues, name: "cluster_queue_limit", limit: int(l.ClusterQueues)})
		g.used = max(g.used, l.AllQueues)
		out = append(out, g)
	}
	return append(out, l.nodeGauges()...)
}

func (g *gauge) add(n int, ours bool) {
	if g.used += n; ours {
		g.ours += n
	}
}

func (l *Limits) countConnections(g gauge, counts func(broker.Connection) bool) gauge {
	for _, c := range l.Connections {
		switch {
		case !counts(c):
		case g.unit == nodeChannels && c.Channels.Known:
			g.add(int(c.Channels.Value), ofLink(c))
		default:
			g.add(1, ofLink(c))
		}
	}
	return g
}

// nodeGauges has the fullest node for each limit of nodes.
func (l *Limits) nodeGauges() (out []gauge) {
	keep := func(g gauge) {
		at := slices.IndexFunc(out, func(other gauge) bool { return other.name == g.name })
		switch {
		case g.limit <= 0:
		case at < 0:
			out = append(out, g)
		case g.limit-g.used < out[at].limit-out[at].used:
			out[at] = g
		}
	}
	nodes := l.Nodes
	if nodes == nil { // the cluster does not run yet
		nodes = []broker.Node{{}}
	}
	for _, n := range nodes {
		keep(l.countConnections(gauge{unit: nodeConnections, name: "connection_max", limit: int(l.NodeConnections)},
			func(c broker.Connection) bool { return c.Node == n.Name && !c.Direct() }))
		keep(l.countConnections(gauge{unit: nodeChannels, name: "channel_max_per_node", limit: int(l.NodeChannels)},
			func(c broker.Connection) bool { return c.Node == n.Name }))
		keep(gauge{unit: nodeFiles, name: "the limit of open files", limit: n.Files.Limit, used: n.Files.Used})
		keep(gauge{unit: nodeFiles, name: "the limit of sockets", limit: n.Sockets.Limit, used: n.Sockets.Used})
		keep(gauge{unit: nodeProcesses, name: "the limit of Erlang processes", limit: n.Processes.Limit, used: n.Processes.Used})
	}
	return out
}

// nearlyFull is the share of its files or processes from which a node counts as exhausted: it needs some for every request.
const nearlyFull = 0.95

// Exhausted describes the limits of a cluster that refuse applications while links or relays use a part of them.
func (l *Limits) Exhausted(cluster string, queues []broker.Queue, target bool) (out []string) {
	for _, g := range l.gauges(queues, target) {
		switch {
		case g.unit >= nodeFiles && g.used >= int(math.Ceil(nearlyFull*float64(g.limit))):
			out = append(out, fmt.Sprintf("a node of %s has nearly reached %s (%d), which links count towards, and will refuse "+
				"applications: raise it, or add nodes", cluster, g.name, g.limit))
		case g.ours > 0 && g.used >= g.limit:
			out = append(out, fmt.Sprintf("%s has reached %s (%d) and refuses applications, while links and relays use %d: raise it",
				cluster, g.name, g.limit, g.ours))
		}
	}
	return out
}
