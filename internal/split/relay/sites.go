package relay

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/topology"
)

// vhost is one vhost on all clusters.
type vhost struct {
	*pass
	name string
	// sites are in the order of the clusters.
	sites  []*site
	queues []*queue
	byName map[string]*queue
	// links exist in some part, by name. wanted are the names of those that are to stay.
	links  map[string]Link
	wanted map[string]bool

	exchanges map[string]*exchange
	bindings  []*binding
	// entries are this vhost's part of the next Record. attached are the bindings of each queue and exchange.
	entries  map[string]*Entry
	attached map[*Entry][]*binding
	// replies are the patterns of the callers' keys, by exchange. outboxed are queues by the name of their outbox.
	replies  map[string][]string
	outboxed map[string]string
	// boundQueues and lasting cache bound and lastingRouter.
	boundQueues map[string]bool
	lasting     *topology.Router
	// unanswered are the remembered callers that get no replies.
	unanswered map[client]bool
}

// site is one vhost on one cluster. VHost is nil if it could not be read.
type site struct {
	*Cluster
	*VHost
	queues    map[string]*broker.Queue
	exchanges map[string]*broker.Exchange
	// bindings by ID.
	bindings map[string]broker.Binding
	// inlets that are bound, with their queues.
	inlets map[string]string
	// rankings of the policies and operator policies that are not those of relays.
	rankings [2]*topology.Ranking
	// dropping and limiting cache the policies of relays that do not reject, and those that reject at a limit.
	dropping, limiting *topology.Ranking
	// retired: it no longer takes part in routing, so its relays are to be removed.
	retired bool
	// hosts: it is a target, or a previous one that a class has yet to leave.
	hosts bool
	losses
	// written are the objects that this decision creates (true) or deletes.
	written map[*Entry]bool
	// usage caches uses.
	usage *[]*split.Use
	// consuming caches the users that have a consumer.
	consuming map[string]bool
	// helpers are the exchanges with subscribers, by the name of their helper.
	helpers map[string]*broker.Exchange
	taps    *fixtures
	// outboxes by queue. kept are the names of those that stay.
	outboxes map[string]outbox
	kept     map[string]bool
}

func (s *site) readable() bool { return s.VHost != nil }

// index arranges what was read by vhost.
func (p *pass) index() {
	for i := range p.in.Plan.Queues {
		if q := &p.in.Plan.Queues[i]; q.Fate == split.Moves && q.From == q.Target {
			p.out.Queues[""]++
		} else if q.Fate == split.Moves {
			p.out.Queues[q.Class]++
		}
	}
	lost := map[*Cluster]losses{}
	for _, c := range p.in.Clusters {
		lost[c] = p.noteBoots(c)
	}
	for _, name := range p.in.Plan.VHosts() {
		v := &vhost{pass: p, name: name, byName: map[string]*queue{}, links: map[string]Link{}, wanted: map[string]bool{}}
		for _, c := range p.in.Clusters {
			s := p.site(c, c.VHosts[name])
			_, left := Left(p.in.Split, p.in.Plan, c.Key)
			s.hosts = c.Key != Source && !left
			v.sites, s.losses, s.retired = append(v.sites, s), lost[c], p.retires(c) && !v.connected(c)
			if c.Unreadable == "" && c.VHosts[name] == nil && !s.retired {
				p.fail("%s has no vhost %q: create it", c.Name, name)
			}
		}
		for _, s := range v.readable() {
			v.findOutboxes(s)
			v.findLinks(s)
			v.checkMarkers(s)
		}
		p.vhosts = append(p.vhosts, v)
	}
}

// connected reports whether an application is connected to this vhost of a cluster. It may publish at any time, however long it has
// been silent.
func (v *vhost) connected(c *Cluster) bool {
	return slices.ContainsFunc(c.Connections, func(one broker.Connection) bool { return one.VHost == v.name && one.OfApplication() })
}

func (p *pass) site(c *Cluster, has *VHost) *site {
	s := &site{Cluster: c, VHost: has, queues: map[string]*broker.Queue{}, exchanges: map[string]*broker.Exchange{},
		bindings: map[string]broker.Binding{}, inlets: map[string]string{}, written: map[*Entry]bool{},
		outboxes: map[string]outbox{}, kept: map[string]bool{}}
	if has == nil {
		return s
	}
	for i := range has.Queues {
		s.queues[has.Queues[i].Name] = &has.Queues[i]
	}
	for i := range has.Exchanges {
		s.exchanges[has.Exchanges[i].Name] = &has.Exchanges[i]
	}
	for _, b := range has.Bindings {
		if strings.HasPrefix(b.Source, p.owner) {
			s.inlets[b.Source] = b.Destination
		} else if s.hasEnds(b) { // otherwise one was declared or deleted between two listings
			s.bindings[bindingID(b)] = b
		}
	}
	for i, all := range s.policies() {
		users := slices.DeleteFunc(slices.Clone(all), func(one broker.Policy) bool { return broker.OfRelay(one.Name) })
		s.rankings[i] = topology.Rank(users, has.Capabilities)
	}
	return s
}

func (s *site) hasEnds(b broker.Binding) bool {
	return s.exchanges[b.Source] != nil && ((b.ToExchange && s.exchanges[b.Destination] != nil) || (!b.ToExchange && s.queues[b.Destination] != nil))
}

// policies are those of users and those of operators.
func (s *site) policies() [2][]broker.Policy {
	return [2][]broker.Policy{s.Policies, s.OperatorPolicies}
}

func (v *vhost) readable() []*site {
	return slices.DeleteFunc(slices.Clone(v.sites), func(s *site) bool { return !s.readable() })
}

// members are the sites that take part in routing.
func (v *vhost) members() []*site {
	return slices.DeleteFunc(slices.Clone(v.sites), func(s *site) bool { return s.retired })
}

// complete reports whether all members were read.
func (v *vhost) complete() bool {
	return !slices.ContainsFunc(v.members(), func(s *site) bool { return !s.readable() })
}

func (v *vhost) at(key string) *site {
	return v.sites[slices.IndexFunc(v.sites, func(s *site) bool { return s.Key == key })]
}

// named is a queue or an exchange in a message.
func (v *vhost) named(name string) string {
	if v.name == "/" {
		return name
	}
	return name + " of vhost " + v.name
}

// merged is what all clusters have together. Of objects with the same name it has each.
func (v *vhost) merged() (out topology.Vhost) {
	for _, s := range slices.DeleteFunc(v.readable(), func(s *site) bool { return s.Former }) {
		out.Queues, out.Exchanges = append(out.Queues, s.Queues...), append(out.Exchanges, s.Exchanges...)
		out.Policies = append(out.Policies, s.Policies...)
		for _, b := range s.Bindings {
			if !split.Internal(b.Source) && !split.Internal(b.Destination) {
				out.Bindings = append(out.Bindings, b)
			}
		}
	}
	return out
}

// applications returns the consumers of a queue that are not links.
func (s *site) applications(queue string) []broker.Consumer {
	if !s.readable() {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Consumers[queue]), func(c broker.Consumer) bool {
		return c.Relay || (s.outboxes[queue].Queue != nil && broker.Connection{User: c.User}.Internal()) // an intake may have no mark
	})
}

// tend decides the writes of a vhost: policies before the queues that they protect, and bindings before links.
func (v *vhost) tend() {
	v.findReplies()
	for _, s := range v.sites { // a sieve exists before the policy that names it
		v.forwardReplies(s)
	}
	for _, s := range v.readable() {
		v.findHelpers(s)
		v.protect(s)
		v.guard(s)
		v.reportUnmirrored(s)
		v.copyTo(s)
	}
	for _, q := range v.queues {
		for _, s := range v.sites {
			v.link(q, s)
		}
	}
	for _, s := range v.readable() {
		v.subscribe(s)
		v.dropOutboxes(s)
	}
	for _, name := range slices.Sorted(maps.Keys(v.links)) {
		if !v.wanted[name] {
			v.unlink(v.links[name])
		}
	}
}
