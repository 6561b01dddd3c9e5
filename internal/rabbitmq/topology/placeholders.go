package topology

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// SetPlaceholders notes the names of the placeholders, and moves their bindings out of Bindings.
func (v *Vhost) SetPlaceholders(names []string) {
	if len(names) == 0 {
		return
	}

	v.Placeholders = make(map[string][]broker.Binding, len(names))
	for _, name := range names {
		v.Placeholders[name] = nil
	}

	// The listing is shared, and must not change.
	v.Bindings = slices.DeleteFunc(slices.Clone(v.Bindings), func(b broker.Binding) bool {
		_, toPlaceholder := v.Placeholders[b.Destination]
		if toPlaceholder && !b.ToExchange {
			v.Placeholders[b.Destination] = append(v.Placeholders[b.Destination], b)
		}
		return toPlaceholder && !b.ToExchange
	})
}

// CompletePlaceholder returns what the vhost needs to reject the messages for a queue that it lacks, and that has these bindings
// elsewhere. A publisher to a missing exchange gets an error anyway.
func (v *Vhost) CompletePlaceholder(queue string, bindings []broker.Binding, hasExchange func(name string) bool) (actions []broker.Action) {
	const why = "messages for the queue would be confirmed and dropped here"

	bound, exists := v.Placeholders[queue]
	if !exists {
		actions = append(actions, broker.Action{Verb: broker.DeclareQueue, Queue: broker.Placeholder(v.Name, queue), Why: why})
	}

	for _, b := range bindings {
		same := func(other broker.Binding) bool {
			return other.Source == b.Source && other.RoutingKey == b.RoutingKey && broker.EqualDefinitions(other.Arguments, b.Arguments)
		}
		if hasExchange(b.Source) && !slices.ContainsFunc(bound, same) {
			actions = append(actions, broker.Action{Verb: broker.Bind, Binding: b, Why: why})
		}
	}
	return actions
}
