package migration

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// most is how many queues may be on their way.
func (p *pass) most() int {
	if most := p.in.Object.Spec.MaxInFlight; most != nil {
		return int(*most)
	}
	return usualInFlight
}

// usualInFlight is the schema's default.
const usualInFlight = 10

// ofApplication tells whether a queue of the source is one that its application makes by itself wherever it connects.
func (p *pass) ofApplication(name string) bool {
	q := p.source[name]
	return q != nil && definitions.Nature(q) != ""
}

// subscribers says which applications are missing on the target that have queues of their own behind the exchanges of a queue: when publishers have
// gone there, nothing more comes to them on the source.
func (p *pass) subscribers(queue string) string {
	_, bindings := p.into.leadTo(queue, p.in.Source.Exchanges)
	for _, b := range bindings {
		missing, known := p.missing[b.Source]
		if !known {
			there, example := own(b.Source, p.in.Source, p.source)
			if now, _ := own(b.Source, p.in.Target, p.target); now < there {
				missing = fmt.Sprintf("applications with their own queues bound to exchange %s, such as %s, to connect to the target: %d of %d have connected", b.Source, example, now, there)
			}
			p.missing[b.Source] = missing
		}
		if missing != "" {
			return missing
		}
	}
	return ""
}

// own counts the queues behind an exchange that applications made for themselves and consume from.
func own(exchange string, in *topology.Vhost, queues map[string]*broker.Queue) (n int, example string) {
	var names []string
	for _, b := range in.Bindings {
		q := queues[b.Destination]
		if b.Source == exchange && !b.ToExchange && q != nil && definitions.Nature(q) != "" && !isZero(q.Consumers) && !slices.Contains(names, q.Name) {
			names = append(names, q.Name)
		}
	}
	if len(names) > 0 {
		example = slices.Min(names)
	}
	return len(names), example
}
