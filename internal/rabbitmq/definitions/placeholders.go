package definitions

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// WithoutPlaceholders returns the document without each broker.Placeholder and its bindings, as Warren reads a running broker.
func (d Document) WithoutPlaceholders() Document {
	type queue struct{ vhost, name string }
	placeholders := map[queue]bool{}
	for _, q := range d.Queues {
		if broker.IsPlaceholder(q) {
			placeholders[queue{q.VHost, q.Name}] = true
		}
	}
	if len(placeholders) == 0 {
		return d
	}

	leadsToPlaceholder := func(b broker.Binding) bool { return !b.ToExchange && placeholders[queue{b.VHost, b.Destination}] }
	d.Queues = slices.DeleteFunc(slices.Clone(d.Queues), broker.IsPlaceholder)
	d.Bindings = slices.DeleteFunc(slices.Clone(d.Bindings), leadsToPlaceholder)
	return d
}
