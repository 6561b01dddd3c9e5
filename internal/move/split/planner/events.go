package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func init() {
	meanings[split.EventsDisclosePasswords] = meaning{split.AboutClusters, split.Blocks, "These clusters would run links, and the event of a new link has its " +
		"password. With it, a reader of the events could take the messages of any vhost. " + link.EventsRemedy}
	meanings[split.EventsStayBehind] = meaning{split.AboutQueues, split.Blocks, "These queues are bound to " + broker.EventExchange + ", which their target " +
		"does not have in their vhost. Leave them out of every class. Or enable " + broker.EventPlugin + " on the target, and set " +
		broker.KeyEventVHost + " to their vhost."}
	meanings[split.EventsMissing] = meaning{split.AboutClusters, split.Notes, "These clusters publish no events, so Warren lists their bindings " +
		"every second to find new ones, and less often on a large or busy broker. Messages from other clusters miss a new binding " +
		"until then. Set " + broker.KeyEventVHost + " = " + broker.PrivateEventVHost + " there, and enable " + broker.EventPlugin +
		". For a WorkloadCluster, use spec.config and spec.plugins."}
}

// askForEvents names the clusters of a split with relays that are known to lack the event plugin.
func (p *planner) askForEvents() {
	if p.plan.Relays == nil {
		return
	}

	lacksPlugin := func(plugins []string) bool { return plugins != nil && !slices.Contains(plugins, broker.EventPlugin) }
	if lacksPlugin(p.in.Source.Plugins) && !p.fromTarget() {
		p.find(split.EventsMissing, p.plan.Source)
	}
	for _, sent := range p.plan.Targets {
		if t := p.in.Targets[sent.Key]; lacksPlugin(t.Plugins) && !yetToBeCreated(t) {
			p.find(split.EventsMissing, sent.Name)
		}
	}
}

// judgeEvents blocks a plan that would disclose the password of a link, or that an application's events would not follow.
// A split that is under way creates no link on such a cluster, and reports that in its status.
func (p *planner) judgeEvents() {
	if p.executing() {
		return
	}

	// The source runs only federation links with a password. They start whenever a temporary subscriber appears.
	federates := p.plan.Relays != nil && split.HasAll(p.in.Source.Plugins, split.FederationPlugins)
	if exposure := p.in.Source.Events.Exposure(); federates && exposure != "" {
		p.find(split.EventsDisclosePasswords, fmt.Sprintf("%s (%s)", p.plan.Source, exposure))
	}

	for i, sent := range p.plan.Targets {
		events, known := p.eventsOfTarget(i)
		if !known || p.from.is(sent.Key) {
			continue
		}
		if exposure := events.Exposure(); p.usesLinks() && exposure != "" {
			p.find(split.EventsDisclosePasswords, fmt.Sprintf("%s (%s)", sent.Name, exposure))
		}
		for _, v := range p.vhosts {
			v.judgeEventReaders(i, events)
		}
	}
}

// eventsOfTarget returns the events of target number i as they will be with the users that it gets.
func (p *planner) eventsOfTarget(i int) (events link.Events, known bool) {
	t := p.in.Targets[p.plan.Targets[i].Key]
	switch {
	case t.Events != nil:
		events = *t.Events
	case yetToBeCreated(t) && t.Offer != nil:
		events = p.eventsOfTemplate(t.Offer)
	default:
		return events, false
	}

	if events.Logins == nil || p.in.Source.Offer == nil {
		return events, true
	}
	events.Logins = maps.Clone(events.Logins)
	for name, login := range p.in.Source.Offer.Logins {
		if offer.Copies(name) {
			events.Logins[name] = p.withCopy(i, events.Logins[name], login)
		}
	}
	return events, true
}

func (p *planner) eventsOfTemplate(template *offer.Offer) link.Events {
	if p.plan.Relays == nil && !slices.Contains(template.Plugins, broker.EventPlugin) {
		return link.Events{}
	}

	vhost := cmp.Or(template.Config[broker.KeyEventVHost].Value, broker.PrivateEventVHost)
	return link.Events{Enabled: true, Outlets: []broker.EventOutlet{{VHost: vhost}}, Logins: map[string]broker.Login{},
		OtherBackend: link.HasOtherBackend(template.Plugins)}
}

// withCopy adds to a user of target number i the permissions that it gets from the source. A copy is never an administrator.
func (p *planner) withCopy(i int, there, original broker.Login) broker.Login {
	there.Permissions = slices.Clone(there.Permissions)
	for _, permission := range original.Permissions {
		if v := p.byName[permission.VHost]; v != nil && v.goesTo(i) {
			there.Permissions = append(there.Permissions, permission)
		}
	}
	there.TopicPermissions = slices.Concat(there.TopicPermissions, original.TopicPermissions)
	return there
}

// goesTo reports whether target number i gets the vhost.
func (v *vhost) goesTo(i int) bool { return v.all&(1<<i) != 0 }

// judgeEventReaders blocks the queues that could not be bound to the event exchange on target number i.
func (v *vhost) judgeEventReaders(i int, events link.Events) {
	if slices.ContainsFunc(events.Outlets, func(outlet broker.EventOutlet) bool { return outlet.VHost == v.has.Name }) {
		return
	}

	reported := map[string]bool{}
	for _, b := range v.has.Bindings {
		at, isQueue := v.at[b.Destination]
		readsEvents := b.Source == broker.EventExchange && isQueue && !b.ToExchange
		if readsEvents && v.queues[at].TargetIndex == i && !reported[b.Destination] {
			reported[b.Destination] = true
			v.find(split.EventsStayBehind, v.named(b.Destination))
		}
	}
}
