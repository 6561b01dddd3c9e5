package simulation

import (
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// sendToPlaceholder executes a write as far as it concerns a placeholder, and reports whether that is all of it.
func (c *cluster) sendToPlaceholder(a broker.Action) (done bool) {
	if c.placeholders == nil {
		c.placeholders = map[string][]broker.Binding{}
	}
	_, bindsPlaceholder := c.placeholders[a.Binding.Destination]

	switch {
	case a.Verb == broker.OverwriteQueue, a.Verb == broker.DisplaceQueue && len(c.content(a.Queue.Name).messages) == 0:
		toAnother := func(b broker.Binding) bool { return b.Destination != a.Queue.Name }
		c.placeholders[a.Queue.Name] = slices.DeleteFunc(slices.Clone(c.Bindings), toAnother)
		c.remove(a.Queue.Name)
		delete(c.contents, a.Queue.Name)
	case a.Verb == broker.DeclareQueue && broker.IsPlaceholder(a.Queue):
		c.placeholders[a.Queue.Name] = nil
	case a.Verb == broker.Bind && bindsPlaceholder:
		c.placeholders[a.Binding.Destination] = append(c.placeholders[a.Binding.Destination], a.Binding)
	case a.Verb == broker.DeclareQueue:
		delete(c.placeholders, a.Queue.Name)
		return false
	default:
		return false
	}
	return true
}

// readPlaceholders first forgets the bindings that have gone with their exchanges.
func (c *cluster) readPlaceholders() map[string][]broker.Binding {
	for name, bindings := range c.placeholders {
		c.placeholders[name] = slices.DeleteFunc(slices.Clone(bindings), func(b broker.Binding) bool { return c.exchange(b.Source) == nil })
	}
	return maps.Clone(c.placeholders)
}

// refusesLatePublishers returns how a retired source that stays open would confirm and drop a message.
func (m *model) refusesLatePublishers() error {
	if !m.run.Retired || m.run.Connected || m.run.Removed {
		return nil
	}
	old := m.clusters[Source]
	placeholders := old.readPlaceholders()

	for _, q := range m.run.Untouched.Queues {
		if _, exists := placeholders[q.Name]; !exists && !subscriber(q.Name) {
			return fmt.Errorf("the retired source drops a message for queue %s", q.Name)
		}
	}
	for _, b := range m.run.Untouched.Bindings {
		routed := !b.ToExchange && !subscriber(b.Destination) && old.exchange(b.Source) != nil
		if routed && !slices.ContainsFunc(placeholders[b.Destination], same(b)) {
			return fmt.Errorf("the retired source drops a message for %s", describeBinding(b))
		}
	}
	return nil
}
