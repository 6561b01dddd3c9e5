package suggest

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// queue is one that needs a class.
type queue struct {
	*broker.Queue
	// definition is that of its policy.
	definition map[string]any
	// group is the index of its group.
	group int
	// deadLetters is nil if it has no dead-letter exchange.
	deadLetters *route
	// expires: it has a message TTL, so its dead letters may be ordinary work that was delayed.
	expires bool
	// keys of its bindings; anyKey if messages arrive with other routing keys too.
	keys   []string
	anyKey bool
	// active: it has consumers, or receives more than dead letters.
	active bool
}

// route of dead letters. They keep their routing key unless keyed.
type route struct {
	exchange, key string
	keyed         bool
}

// fanOut is a set of queues that one exchange or one dead-letter route reaches.
type fanOut struct {
	// name of the exchange.
	name     string
	from, to []*queue
}

// graph is how the queues of a broker depend on each other, in a fixed order.
type graph struct {
	queues []*queue
	// exchanges that applications publish to, routes of dead letters, and the queues of each consuming connection.
	exchanges, deadLetters, connections []fanOut
	// calls are the queues of each RPC caller with that of its server.
	calls []fanOut
	// temporary are the vhosts that applications use without a queue that needs a class.
	temporary []string
}

func topologyOf(in Input, includes func(vhost string) bool) *graph {
	t := &graph{}
	consumed := map[string][]*queue{}
	for _, v := range vhostsOf(in.Source) {
		if !includes(v.Name) {
			continue
		}
		byName := t.addQueues(v)
		used := len(v.Queues) > 0 || (in.Source.Clients != nil && len(in.Source.Clients.ByVHost[v.Name]) > 0)
		if len(byName) == 0 && used {
			t.temporary = append(t.temporary, v.Name)
		}
		t.addRoutes(v, byName)
		t.addCalls(in, v, byName)
	}
	for _, q := range t.queues {
		for _, c := range in.Consumers[split.Object{VHost: q.VHost, Name: q.Name}] {
			q.active = true
			if c.Connection != "" {
				consumed[c.Connection] = append(consumed[c.Connection], q)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(consumed)) {
		t.connections = append(t.connections, fanOut{to: consumed[name]})
	}
	return t
}

// vhostsOf divides a source into its vhosts that are in use, sorted by name.
func vhostsOf(source split.Source) []*topology.Vhost {
	all := map[string]*topology.Vhost{}
	of := func(name string) *topology.Vhost {
		if all[name] == nil {
			all[name] = &topology.Vhost{Name: name, Capabilities: source.Capabilities, Exchanges: []broker.Exchange{
				{Name: "amq.direct", Type: "direct"}, {Name: "amq.fanout", Type: "fanout"}, {Name: "amq.topic", Type: "topic"},
				{Name: "amq.headers", Type: "headers"}, {Name: "amq.match", Type: "headers"}, // exports omit these
			}}
		}
		return all[name]
	}
	if source.Clients != nil {
		for name := range source.Clients.ByVHost {
			of(name)
		}
	}
	for _, q := range source.Has.Queues {
		of(q.VHost).Queues = append(of(q.VHost).Queues, q)
	}
	for _, e := range source.Has.Exchanges {
		if e.Name != "" && !strings.HasPrefix(e.Name, "amq.") {
			of(e.VHost).Exchanges = append(of(e.VHost).Exchanges, e)
		}
	}
	for _, b := range source.Has.Bindings {
		of(b.VHost).Bindings = append(of(b.VHost).Bindings, b)
	}
	for _, p := range source.Has.Policies {
		of(p.VHost).Policies = append(of(p.VHost).Policies, p)
	}
	for _, v := range all {
		slices.SortFunc(v.Queues, func(a, b broker.Queue) int { return cmp.Compare(a.Name, b.Name) })
		slices.SortFunc(v.Exchanges, func(a, b broker.Exchange) int { return cmp.Compare(a.Name, b.Name) })
	}
	return slices.SortedFunc(maps.Values(all), func(a, b *topology.Vhost) int { return cmp.Compare(a.Name, b.Name) })
}

// addQueues leaves out the queues that applications recreate on whichever cluster they connect to.
func (t *graph) addQueues(v *topology.Vhost) map[string]*queue {
	byName, policies := map[string]*queue{}, topology.Rank(v.Policies, v.Capabilities)
	for i := range v.Queues {
		q := &queue{Queue: &v.Queues[i]}
		if definitions.Nature(q.Queue) != "" || ownership.OfName(q.Name).IsMove() {
			continue
		}
		definition := q.EffectiveDefinition
		if definition == nil {
			if p, _ := policies.OnQueue(q.Queue); p != nil {
				definition = p.Definition
			}
		}
		q.definition = definition
		settings := broker.WithArguments(q.Type, q.Arguments, definition)
		if exchange, given := settings["dead-letter-exchange"].(string); given {
			key, keyed := settings["dead-letter-routing-key"].(string)
			q.deadLetters = &route{exchange, key, keyed}
		}
		_, q.expires = settings["message-ttl"]
		q.active = q.Consumers != nil && *q.Consumers > 0
		t.queues, byName[q.Name] = append(t.queues, q), q
	}
	return byName
}
