package migration

import (
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// relayed blocks a queue that is a relay or the home of relays: their links would keep moving its messages.
func (p *pass) relayed(name string) string {
	if p.linked == nil {
		p.linked = map[string]bool{}
		for _, v := range []*topology.Vhost{p.in.Source, p.in.Target} {
			for i := range v.Queues {
				p.linked[v.Queues[i].Name] = p.linked[v.Queues[i].Name] || ownership.IsRelay(&v.Queues[i])
			}
			for _, b := range v.Bindings {
				p.linked[b.Destination] = p.linked[b.Destination] || ownership.OfName(b.Source) == ownership.Split
			}
		}
	}
	if p.linked[name] {
		return "it has relays of a ClusterSplit: move it with that ClusterSplit, or remove the relays first"
	}
	return ""
}
