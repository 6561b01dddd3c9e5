package simulation

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// cluster is the model of a RabbitMQ cluster with two nodes. No queue is replicated.
type cluster struct {
	Broker
	key, name string
	can       broker.Capabilities
	policies  [2][]broker.Policy
	// shovels are the links that it runs, by name.
	shovels map[string]relay.Link
	// placeholders are the bindings of each, by its name.
	placeholders      map[string][]broker.Binding
	placeholderOwners map[string]string
	booted            [2]time.Time
	down              [2]bool
	// resets counts how often each node has lost its volume.
	resets [2]int

	unreadable, connected bool
	// contents of the queues that have been used, by name, and the time of the cluster.
	contents map[string]*content
	now      time.Time
}

var nodeNames = []string{"rabbit@0", "rabbit@1"}

func nodeOf(queue string) int { return len(queue) % 2 }

// mnesia reports whether the cluster keeps transient exchanges in memory, and hides the bindings of a queue whose node is down.
func (c *cluster) mnesia() bool { return c.can.MirroredQueues }

func (c *cluster) stop(node int) {
	c.down[node] = true
	c.shutDown(node)
}

// shutDown deletes the transient queues of a node, which still responds.
func (c *cluster) shutDown(node int) {
	for _, q := range slices.Clone(c.Queues) {
		if !q.Durable && nodeOf(q.Name) == node {
			c.remove(q.Name)
		}
	}
}

func (c *cluster) restart(now time.Time) {
	c.stop(0)
	c.stop(1)
	if c.mnesia() { // these are not deleted, but never recovered, so no auto-delete exchange goes with them
		c.Exchanges = slices.DeleteFunc(c.Exchanges, func(e broker.Exchange) bool { return !e.Durable })
		c.Bindings = slices.DeleteFunc(c.Bindings, func(b broker.Binding) bool {
			return c.exchange(b.Source) == nil || (b.ToExchange && c.exchange(b.Destination) == nil)
		})
	}
	c.start(now)
}

func (c *cluster) start(now time.Time) {
	for node, down := range c.down {
		if down {
			c.down[node], c.booted[node] = false, now
		}
	}
}

// read returns what the management API reports.
func (c *cluster) read(now time.Time) *relay.Cluster {
	out := &relay.Cluster{Key: c.key, Name: c.name, NodesReadAt: now, Shovelling: true}
	if c.unreadable {
		out.Unreadable = "no answer"
		return out
	}
	for node, name := range nodeNames {
		out.Nodes = append(out.Nodes, broker.Node{Name: name, Running: !c.down[node], Uptime: new(now.Sub(c.booted[node]).Milliseconds()),
			QueuesCreated: c.queuesCreated(node)})
	}
	if c.connected || c.queue("subscriber."+out.Name) != nil {
		out.Connections = []broker.Connection{{Name: "publisher", User: "app"}}
	}
	has := c.clone()
	has.Bindings = slices.DeleteFunc(has.Bindings, func(b broker.Binding) bool {
		return c.mnesia() && !b.ToExchange && c.down[nodeOf(b.Destination)]
	})
	rankings := [2]*topology.Ranking{topology.Rank(c.policies[0], c.can), topology.Rank(c.policies[1], c.can)}
	for i := range has.Queues {
		c.describe(&has.Queues[i], rankings)
	}
	v := &relay.VHost{Shovels: map[string]relay.Shovel{}, Vhost: &topology.Vhost{Capabilities: c.can, AlarmsKnown: true,
		Queues: has.Queues, Exchanges: has.Exchanges, Bindings: has.Bindings, Placeholders: c.readPlaceholders(),
		PlaceholderOwners: maps.Clone(c.placeholderOwners),
		Policies:          slices.Clone(c.policies[0]), OperatorPolicies: slices.Clone(c.policies[1])}}
	v.Consumers = map[string][]broker.Consumer{}
	for name, in := range c.contents {
		if in.consumed && c.queue(name) != nil {
			v.Consumers[name] = []broker.Consumer{{User: "app"}}
		}
	}
	for name, l := range maps.All(c.shovels) {
		v.Shovels[name] = relay.Shovel{Declared: true, Queue: l.Shovel().Queue, State: broker.ShovelRunning}
	}
	out.VHosts = map[string]*relay.VHost{"": v}
	return out
}

func (c *cluster) describe(q *broker.Queue, rankings [2]*topology.Ranking) {
	applied := func(kind int) *string {
		found, known := rankings[kind].OnQueue(q)
		for i := 0; !known && found == nil && i < len(c.policies[kind]); i++ { // a broker takes one of two with equal priority
			found, _ = topology.Rank(c.policies[kind][i:i+1], c.can).OnQueue(q)
		}
		return &cmp.Or(found, &broker.Policy{}).Name
	}
	q.Policy, q.OperatorPolicy = applied(0), applied(1)
	q.Node = nodeNames[nodeOf(q.Name)]
	if q.State = "down"; !c.down[nodeOf(q.Name)] {
		none := new(int64)
		q.State, q.Messages, q.Ready, q.Unacknowledged, q.Consumers = "running", none, none, none, none
		if in := c.contents[q.Name]; in != nil {
			q.Messages, q.Published, q.Delivered = new(int64(len(in.messages))), new(in.published), new(in.delivered)
			q.Ready, q.Acknowledged, q.Polled = q.Messages, q.Delivered, new(in.polled)
		}
	}
}

// send executes a write of the operator. One that RabbitMQ would reject changes nothing.
func (c *cluster) send(a broker.Action) {
	kind := 0
	if a.Verb == broker.PutOperatorPolicy || a.Verb == broker.DeleteOperatorPolicy {
		kind = 1
	}
	switch a.Verb {
	case broker.PutPolicy, broker.PutOperatorPolicy, broker.DeletePolicy, broker.DeleteOperatorPolicy:
		c.policies[kind] = slices.DeleteFunc(c.policies[kind], func(p broker.Policy) bool { return p.Name == a.Policy.Name })
		if a.Verb == broker.PutPolicy || a.Verb == broker.PutOperatorPolicy {
			c.policies[kind] = append(c.policies[kind], a.Policy)
		}
	case broker.DeclareExchange:
		if c.exchange(a.Exchange.Name) == nil {
			c.Exchanges = append(c.Exchanges, a.Exchange)
		}
	case broker.DeleteExchange, broker.DropExchange:
		c.remove(a.Exchange.Name)
	default:
		if !c.down[nodeOf(cmp.Or(a.Queue.Name, a.Binding.Destination))] || a.Binding.ToExchange {
			c.sendToQueue(a)
		}
	}
}

func (c *cluster) sendToQueue(a broker.Action) {
	switch {
	case c.sendToPlaceholder(a):
	case a.Verb == broker.DeclareQueue:
		c.declare(a.Queue)
	case a.Verb == broker.DropQueue, a.Verb == broker.DeleteQueue && len(c.content(a.Queue.Name).messages) == 0:
		c.remove(a.Queue.Name)
		delete(c.contents, a.Queue.Name)
	case a.Verb == broker.Bind:
		c.bind(a.Binding)
	case a.Verb == broker.Unbind:
		c.unbind(same(a.Binding))
	}
}
