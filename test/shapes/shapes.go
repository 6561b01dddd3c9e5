// Package shapes generates brokers of any size from a seed, to find work that grows faster than its input.
package shapes

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Shape names one variant of each trait. A trait that it leaves out adds nothing.
type Shape map[string]string

// Known are shapes that real applications have, and that are hard for some command.
var Known = map[string]Shape{
	"bus":          {"routing": "bus"},
	"bus-retries":  {"routing": "bus", "dead-letters": "own-exchange", "backlog": "all"},
	"own-policies": {"policies": "exact"},
}

// Random returns the shape of a seed.
func Random(seed uint64) Shape {
	chance := rand.New(rand.NewPCG(seed, 0))
	shape := Shape{}
	for _, t := range traits {
		variants := slices.Sorted(maps.Keys(t.variants))
		if at := chance.IntN(len(variants) + 1); at < len(variants) {
			shape[t.name] = variants[at]
		}
	}
	return shape
}

func (s Shape) String() string {
	var parts []string
	for _, t := range traits {
		if s[t.name] != "" {
			parts = append(parts, t.name+"="+s[t.name])
		}
	}
	return strings.Join(parts, " ")
}

// Version of RabbitMQ that a Broker runs.
const Version = "4.3.6"

// Broker is the content of a cluster.
type Broker struct {
	definitions.Document
	// Services has the main queue of each service.
	Services    []broker.Queue
	Connections []*Connection

	exchanges   map[[2]string]bool
	queues      map[[2]string]bool
	policies    map[[2]string]bool
	connections map[[2]string]*Connection
}

// Connection has one channel, which consumes from some queues and publishes.
type Connection struct {
	VHost, Name string
	Queues      []string
}

// Generate returns a broker with a number of services, each of which has about the same objects.
func (s Shape) Generate(services int) *Broker {
	b := &Broker{exchanges: map[[2]string]bool{}, queues: map[[2]string]bool{}, policies: map[[2]string]bool{},
		connections: map[[2]string]*Connection{}}
	b.Version = Version

	last := map[string]*service{}
	for number := range services {
		one := &service{Broker: b, number: number, vhost: "/", name: fmt.Sprintf("%s.service%d", teams[number%len(teams)], number)}
		one.main = broker.Queue{Type: broker.Classic, Durable: true, Arguments: map[string]any{}}
		for _, t := range traits {
			if add := t.variants[s[t.name]]; add != nil {
				add(one)
			}
			one.previous = last[one.vhost]
		}

		if last[one.vhost] == nil {
			b.VHosts = append(b.VHosts, definitions.VHost{Name: one.vhost})
		}
		last[one.vhost] = one
		one.main.VHost, one.main.Name = one.vhost, one.name
		b.Queues = append(b.Queues, one.main)
		b.Services = append(b.Services, one.main)
	}
	return b
}

// byVHost returns each vhost, with the policies in effect on its queues and exchanges.
func (b *Broker) byVHost() map[string]*topology.Vhost {
	version, _ := broker.ParseVersion(Version)
	capabilities, _ := broker.CapabilitiesOf(version)

	all := map[string]*topology.Vhost{}
	for _, v := range b.VHosts {
		all[v.Name] = &topology.Vhost{Name: v.Name, Capabilities: capabilities, Exchanges: []broker.Exchange{{VHost: v.Name, Type: "direct"}}}
	}
	for _, q := range b.Queues {
		all[q.VHost].Queues = append(all[q.VHost].Queues, q)
	}
	for _, e := range b.Exchanges {
		all[e.VHost].Exchanges = append(all[e.VHost].Exchanges, e)
	}
	for _, one := range b.Bindings {
		all[one.VHost].Bindings = append(all[one.VHost].Bindings, one)
	}
	for _, p := range b.Policies {
		all[p.VHost].Policies = append(all[p.VHost].Policies, p)
	}
	for _, p := range b.OperatorPolicies {
		all[p.VHost].OperatorPolicies = append(all[p.VHost].OperatorPolicies, p)
	}

	for _, v := range all {
		topology.InferEffective(v)
		ranking := topology.Rank(v.Policies, capabilities)
		for i := range v.Exchanges {
			if p, _ := ranking.OnExchange(v.Exchanges[i].Name); p != nil {
				v.Exchanges[i].Policy = &p.Name
			}
		}
	}
	return all
}
