package snapshot

import (
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Site is one vhost on one cluster. Its Name and Key are those of the cluster.
type Site struct {
	*Cluster
	// Reading is nil if the vhost could not be read. The lookups of queues, exchanges and consumers then find nothing.
	*Reading
	// Parent is the vhost on all clusters.
	Parent *VHost
	// Retired: it no longer takes part in routing, so its relays are to be removed.
	Retired bool
	Losses  Losses
	// Uses are the connections of applications.
	Uses []*split.Use

	continuity continuity
	// hosts: it is a target, or a previous one that a class has yet to leave.
	hosts         bool
	queues        map[string]*broker.Queue
	exchanges     map[string]*broker.Exchange
	bindings      map[string]broker.Binding
	inlets        map[string]string
	retryBindings map[string]broker.Binding
	outboxes      map[string]*broker.Queue
	// withOutbox are the queues that have an outbox, with its messages added to their own.
	withOutbox map[string]*broker.Queue
	// deadLetterReceivers are the names of the queues that others dead-letter into.
	deadLetterReceivers map[string]bool
	// rankings leave out the policies of relays.
	rankings map[PolicyKind]*topology.Ranking
}

// Place identifies an object of a site from one snapshot to the next.
type Place struct{ Cluster, VHost, Name string }

// Place returns the place of an object on this site.
func (s *Site) Place(name string) Place {
	return Place{Cluster: s.Key, VHost: s.Parent.Name, Name: name}
}

// Readable reports whether the site was read.
func (s *Site) Readable() bool { return s.Reading != nil }

// Queue returns a queue, or nil. The messages of its outbox count as its own, so that every rule about a backlog includes them.
func (s *Site) Queue(name string) *broker.Queue { return cmp.Or(s.withOutbox[name], s.queues[name]) }

// QueueAlone returns a queue without the messages of its outbox, or nil.
func (s *Site) QueueAlone(name string) *broker.Queue { return s.queues[name] }

// Outbox returns the outbox of a queue, or nil.
func (s *Site) Outbox(queue string) *broker.Queue { return s.outboxes[queue] }

// HoldsMessages reports whether a queue or its outbox is known to hold any.
func (s *Site) HoldsMessages(queue string) bool {
	return HasMessages(cmp.Or(s.Queue(queue), s.Outbox(queue)))
}

// Exchange returns an exchange, or nil.
func (s *Site) Exchange(name string) *broker.Exchange { return s.exchanges[name] }

// ExchangesByName returns all exchanges, in no particular order.
func (s *Site) ExchangesByName() iter.Seq2[string, *broker.Exchange] { return maps.All(s.exchanges) }

// BindingsByID returns the bindings that do not lead from an exchange of this split, in no particular order.
func (s *Site) BindingsByID() iter.Seq2[string, broker.Binding] { return maps.All(s.bindings) }

// HasBinding reports whether a binding is among BindingsByID.
func (s *Site) HasBinding(id string) bool {
	_, exists := s.bindings[id]
	return exists
}

// RetryBindings returns the bindings that keep inlets after their links, sorted by inlet.
func (s *Site) RetryBindings() (all []broker.Binding) {
	for _, inlet := range slices.Sorted(maps.Keys(s.retryBindings)) {
		all = append(all, s.retryBindings[inlet])
	}
	return all
}

// HasInlet reports whether the inlet of a link is bound to its queue.
func (s *Site) HasInlet(l Link) bool {
	inlet, binding := l.Inlet()
	return s.inlets[inlet.Name] == binding.Destination
}

// HasUpstream reports whether a readable site has a federation upstream.
func (s *Site) HasUpstream(name string) bool {
	_, declared := s.Upstreams[name]
	return declared
}

// Applications returns the consumers of a queue that are not links.
func (s *Site) Applications(queue string) []broker.Consumer {
	if !s.Readable() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Consumers[queue]), func(c broker.Consumer) bool {
		// The consumer of an intake may lack the mark of a link.
		intake := s.Outbox(queue) != nil && broker.Connection{User: c.User}.Internal()
		return c.Relay || intake
	})
}

// Consumed reports whether an application is known to consume from a queue.
func (s *Site) Consumed(queue string) bool { return len(s.Applications(queue)) > 0 }

// Locked reports whether an exclusive consumer of an application keeps everything else out of a queue.
func (s *Site) Locked(queue string) bool {
	return slices.ContainsFunc(s.Applications(queue), func(c broker.Consumer) bool { return c.Exclusive })
}

// Pollers are the connections that may poll a queue. Without details, the broker counts polls by queue and by channel, but not by both.
func (s *Site) Pollers(queue string) []*split.Use {
	return slices.DeleteFunc(slices.Clone(s.Uses), func(u *split.Use) bool {
		return u.Polls == 0 || (u.Detailed && !slices.Contains(u.Polled, queue))
	})
}

// DescribePoller names who polls a queue, as far as that is known.
func (s *Site) DescribePoller(queue string) string {
	pollers := s.Pollers(queue)
	switch len(pollers) {
	case 0:
		return "a client that has disconnected since"
	case 1:
		return pollers[0].Describe()
	}
	return "one of the polling connections, such as " + pollers[0].Describe()
}

// Rejects reports whether the version of a readable site rejects a binding that some cluster has.
func (s *Site) Rejects(b broker.Binding) bool {
	// The exchange may have yet to be copied to this site.
	return slices.ContainsFunc(s.Parent.Observed(), func(other *Site) bool { return s.Capabilities.RejectsBinding(b, other.Exchanges) })
}
