package snapshot

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Builder completes a Snapshot in steps, because each needs a decision about the previous one: Read finds the links, which show
// the homes of the classes; PlaceQueues gives each queue its home; and KeepDelays and KeepLocal take the relays from messages and
// queues that are left to expire.
type Builder struct{ *Snapshot }

// Read arranges the clusters by vhost. The snapshot has no classes and no queues yet.
func Read(in Input) Builder {
	b := Builder{&Snapshot{
		Input:    in,
		Booted:   map[string]map[string]time.Time{},
		retiring: Retiring(in.Split, in.Plan, in.Now),
		classify: in.Plan.Relays.Classifier(),
	}}

	losses := map[string]Losses{}
	for _, c := range in.Clusters {
		b.Booted[c.Key], losses[c.Key] = compareBoots(c, in.Record.Booted[c.Key])
	}

	for _, name := range in.Plan.VHosts() {
		b.VHosts = append(b.VHosts, b.readVHost(name, losses))
	}
	b.checkNodes()
	b.keepInterruptions()
	return b
}

func (b Builder) readVHost(name string, losses map[string]Losses) *VHost {
	v := &VHost{
		Name:     name,
		Names:    Names{Owner: Owner(b.Split), VHost: name},
		queues:   map[string]*Queue{},
		planned:  map[string]*split.Queue{},
		links:    map[string]Link{},
		outboxed: map[string]string{},
	}
	for i := range b.Plan.Queues {
		if q := &b.Plan.Queues[i]; q.VHost == name && q.Relay != "" {
			v.planned[q.Name] = q
		}
	}

	for _, c := range b.Clusters {
		_, left := Left(b.Split, b.Plan, c.Key)
		v.Sites = append(v.Sites, &Site{
			Cluster: c,
			Reading: c.usableReading(name),
			Parent:  v,
			Retired: b.Retires(c) && !connected(c, name),
			Losses:  losses[c.Key],
			hosts:   c.Key != Source && !left,
		})
	}
	for _, s := range v.Readable() {
		s.index()
		s.checkMarkers()
		b.awaitFeeders(s)
	}

	// An outbox can outlive its relay, and then only another site has the name of its queue.
	v.nameOutboxes()
	for _, s := range v.Readable() {
		s.findOutboxes()
		v.findLinks(s)
	}
	return v
}

// connected reports whether an application is connected to a vhost of a cluster. It may publish at any time, however long it has
// been silent.
func connected(c *Cluster, vhost string) bool {
	return slices.ContainsFunc(c.Connections, func(connection broker.Connection) bool {
		return connection.VHost == vhost && connection.OfApplication()
	})
}

// index fills the lookups of a readable site.
func (s *Site) index() {
	s.queues = map[string]*broker.Queue{}
	for i := range s.Queues {
		s.queues[s.Queues[i].Name] = &s.Queues[i]
	}

	s.exchanges = map[string]*broker.Exchange{}
	for i := range s.Exchanges {
		s.exchanges[s.Exchanges[i].Name] = &s.Exchanges[i]
	}

	s.inlets = map[string]string{}
	s.retryBindings = map[string]broker.Binding{}
	s.bindings = map[string]broker.Binding{}
	for _, b := range s.Bindings {
		switch names := s.Parent.Names; {
		case names.IsFixture(b.Source, link.InletSuffix) && b.RoutingKey == link.RetryKey:
			s.retryBindings[b.Source] = b
		case names.Owns(b.Source):
			s.inlets[b.Source] = b.Destination
		case s.hasEnds(b):
			s.bindings[record.BindingID(b)] = b
		}
	}

	s.rankings = map[PolicyKind]*topology.Ranking{}
	for _, kind := range []PolicyKind{Ordinary, Operator} {
		ofUsers := slices.DeleteFunc(slices.Clone(s.PoliciesOf(kind)), func(p broker.Policy) bool { return ownership.OfName(p.Name) == ownership.Split })
		s.rankings[kind] = topology.Rank(ofUsers, s.Capabilities)
	}

	consumers := func(queue string) []broker.Consumer { return s.Consumers[queue] }
	s.Uses = split.Uses(s.Vhost, s.Clients.ByVHost[s.Vhost.Name], consumers)
}

// hasEnds reports whether both ends of a binding are listed. If not, one was declared or deleted between two listings.
func (s *Site) hasEnds(b broker.Binding) bool {
	if s.Exchange(b.Source) == nil {
		return false
	}
	if b.ToExchange {
		return s.Exchange(b.Destination) != nil
	}
	return s.Queue(b.Destination) != nil
}

func (v *VHost) nameOutboxes() {
	for _, s := range v.Sites {
		for queue := range s.queues {
			v.outboxed[v.Names.Outbox(queue)] = queue
		}
	}
}

func (s *Site) findOutboxes() {
	s.outboxes = map[string]*broker.Queue{}
	s.withOutbox = map[string]*broker.Queue{}

	for name, outbox := range s.queues {
		queue, isOutbox := s.Parent.outboxed[name]
		if !isOutbox {
			continue
		}

		s.outboxes[queue] = outbox
		if relay := s.queues[queue]; relay != nil {
			s.withOutbox[queue] = addOutbox(*relay, outbox)
		}
	}
}

// addOutbox returns a relay with the messages of its outbox.
func addOutbox(relay broker.Queue, outbox *broker.Queue) *broker.Queue {
	relay.Messages = sum(relay.Messages, outbox.Messages)
	relay.Ready = sum(relay.Ready, outbox.Ready)
	relay.Unacknowledged = sum(relay.Unacknowledged, outbox.Unacknowledged)

	// A queue without a leader reports 0 for everything.
	if outbox.State != "running" {
		relay.Messages = nil
		relay.Ready = nil
	}
	return &relay
}

func sum(a, b *int64) *int64 {
	if a == nil || b == nil {
		return nil
	}
	return new(*a + *b)
}

// findLinks adds the links of which a site has the shovel, the inlet or the upstream.
func (v *VHost) findLinks(s *Site) {
	for name, shovel := range s.Shovels {
		v.addLink(Link{Name: name, Out: shovel.Queue})
	}
	for exchange := range s.exchanges {
		_, kept := s.retryBindings[exchange]
		onlyForRetries := kept && s.inlets[exchange] == ""
		if name, isInlet := strings.CutSuffix(exchange, link.InletSuffix); isInlet && !onlyForRetries {
			v.addLink(Link{Name: name, Into: s.inlets[exchange]})
		}
	}
	for name := range s.Upstreams {
		v.addLink(Link{Name: name, Federation: true})
	}
}

// addLink merges one part of a link with those found before. It ignores links of other splits, and to clusters outside the plan.
func (v *VHost) addLink(seen Link) {
	fromHash, toHash, ours := v.Names.LinkEnds(seen.Name)
	if !ours {
		return
	}
	from := slices.IndexFunc(v.Sites, func(s *Site) bool { return ClusterHash(s.Key) == fromHash })
	to := slices.IndexFunc(v.Sites, func(s *Site) bool { return ClusterHash(s.Key) == toHash })
	if from < 0 || to < 0 {
		return
	}

	known := v.links[seen.Name]
	seen.VHost = v.Name
	seen.From = v.Sites[from].Key
	seen.To = v.Sites[to].Key
	seen.Out = cmp.Or(seen.Out, known.Out)
	seen.Into = cmp.Or(seen.Into, known.Into)
	seen.Queue = cmp.Or(v.QueueOf(seen.Out), v.QueueOf(seen.Into))
	v.links[seen.Name] = seen
}
