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
		c.placeholderOwners = map[string]string{}
	}
	_, bindsPlaceholder := c.placeholders[a.Binding.Destination]
	bound, isPlaceholder := c.placeholders[a.Queue.Name]

	switch {
	case a.Verb == broker.OverwriteQueue, a.Verb == broker.DisplaceQueue && len(c.content(a.Queue.Name).messages) == 0:
		toAnother := func(b broker.Binding) bool { return b.Destination != a.Queue.Name }
		c.placeholders[a.Queue.Name] = slices.DeleteFunc(slices.Clone(c.Bindings), toAnother)
		c.placeholderOwners[a.Queue.Name] = a.Owner
		c.remove(a.Queue.Name)
		delete(c.contents, a.Queue.Name)
	case a.Verb == broker.DeclareQueue && broker.IsPlaceholder(a.Queue):
		c.placeholders[a.Queue.Name] = nil
		c.placeholderOwners[a.Queue.Name] = broker.OwnerOfPlaceholder(a.Queue)
	case a.Verb == broker.Bind && bindsPlaceholder:
		c.placeholders[a.Binding.Destination] = append(c.placeholders[a.Binding.Destination], a.Binding)
	case a.Verb == broker.Unbind && bindsPlaceholder:
		c.placeholders[a.Binding.Destination] = slices.DeleteFunc(slices.Clone(c.placeholders[a.Binding.Destination]), same(a.Binding))
	case a.Verb == broker.DeleteQueue && isPlaceholder:
		c.removePlaceholder(a.Queue.Name)
	case a.Verb == broker.DeclareQueue && isPlaceholder:
		c.removePlaceholder(a.Queue.Name)
		c.declare(a.Queue)
		for _, b := range bound {
			c.bind(b)
		}
	default:
		return false
	}
	return true
}

func (c *cluster) removePlaceholder(name string) {
	delete(c.placeholders, name)
	delete(c.placeholderOwners, name)
}

// readPlaceholders first forgets the bindings that have gone with their exchanges.
func (c *cluster) readPlaceholders() map[string][]broker.Binding {
	for name, bindings := range c.placeholders {
		c.placeholders[name] = slices.DeleteFunc(slices.Clone(bindings), func(b broker.Binding) bool { return c.exchange(b.Source) == nil })
	}
	return maps.Clone(c.placeholders)
}

// leavesNoPlaceholderBehind returns how a cluster would reject a message that the untouched broker routes to no such queue.
func (m *model) leavesNoPlaceholderBehind() error {
	if m.run.Removed {
		return nil
	}

	for key, c := range m.clusters {
		for name, bindings := range c.readPlaceholders() {
			if !slices.ContainsFunc(m.run.Untouched.Queues, func(q broker.Queue) bool { return q.Name == name }) {
				return fmt.Errorf("cluster %q keeps a placeholder for the deleted queue %s", key, name)
			}
			for _, b := range bindings {
				if !slices.ContainsFunc(m.run.Untouched.Bindings, same(b)) {
					return fmt.Errorf("cluster %q keeps the removed %s of a placeholder", key, describeBinding(b))
				}
			}
		}
	}
	return nil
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
