package topology

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// SetPlaceholders takes the owner of each placeholder by its name, and moves their bindings out of Bindings.
func (v *Vhost) SetPlaceholders(owners map[string]string) {
	if len(owners) == 0 {
		return
	}

	v.PlaceholderOwners = owners
	v.Placeholders = make(map[string][]broker.Binding, len(owners))
	for name := range owners {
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
func (v *Vhost) CompletePlaceholder(queue, owner string, bindings []broker.Binding, hasExchange func(string) bool) (actions []broker.Action) {
	const why = "messages for the queue would be confirmed and dropped here"

	bound, exists := v.Placeholders[queue]
	if !exists {
		actions = append(actions, broker.Action{Verb: broker.DeclareQueue, Queue: broker.Placeholder(v.Name, queue, owner), Why: why})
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
