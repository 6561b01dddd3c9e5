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
	if p.missing == nil {
		p.missing = p.missingSubscribers()
	}
	return p.onTheWay("subscribers", queue, func(b broker.Binding) string { return p.missing[b.Source] })
}

// missingSubscribers describes them by exchange.
func (p *pass) missingSubscribers() map[string]string {
	missing := map[string]string{}
	connected := own(p.in.Target, p.target)
	for exchange, names := range own(p.in.Source, p.source) {
		if now := len(connected[exchange]); now < len(names) {
			missing[exchange] = fmt.Sprintf("applications with their own queues bound to exchange %s, such as %s, to connect to the target: "+
				"%d of %d have connected", exchange, names[0], now, len(names))
		}
	}
	return missing
}

// own lists, by exchange and sorted, the queues that applications made for themselves and consume from.
func own(in *topology.Vhost, queues map[string]*broker.Queue) map[string][]string {
	names := map[string][]string{}
	for _, b := range in.Bindings {
		if q := queues[b.Destination]; !b.ToExchange && q != nil && definitions.Nature(q) != "" && !isZero(q.Consumers) {
			names[b.Source] = append(names[b.Source], q.Name)
		}
	}
	for exchange := range names {
		slices.Sort(names[exchange])
		names[exchange] = slices.Compact(names[exchange])
	}
	return names
}
