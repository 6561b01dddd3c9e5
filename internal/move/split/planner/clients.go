package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func init() {
	meanings[split.ProtocolUnsupported] = meaning{"clients", split.Blocks, "The target would reject these clients, which may follow their class " +
		"there. Add the named plugin to the target's spec.plugins, or the named setting to its spec.config."}
	meanings[split.ClientsNeedRestart] = meaning{"clients", split.Notes, "Before RabbitMQ 4.0, closing an AMQP 1.0 connection does not make its " +
		"client reconnect, so a cutover leaves these connections open. Restart the applications of the class once it is Draining."}
	meanings[split.PublishersUnconfirmed] = meaning{"publishers", split.Notes, "These applications publish without confirms, so they can lose the " +
		"messages that are in flight when the cutover closes their connections, as at a restart of the broker. Enable publisher " +
		"confirms. To keep connections open that only publish, add Publishers to allowSeparating of the class."}
	meanings[split.SubscribersReconnect] = meaning{"subscribers", split.Notes, "The cutover closes the connections of these applications, so their " +
		"temporary queues miss what is published until they have reconnected, as at a restart of the broker. Give an application " +
		"that needs every message a durable queue, or a persistent MQTT session."}
}

// departure describes how a class will leave the vhost. ok is false if it has no part in the vhost, or has begun to move.
func (v *vhost) departure(class *split.Class, uses []*split.Use) (d split.Departure, ok bool) {
	moves := func(queue string) bool { return v.classOfQueue(queue) == class && !v.queues[v.at[queue]].Unchanged }
	d = split.Departure{Uses: uses, Moves: moves, Stays: func(queue string) bool { return !moves(queue) },
		Polled: slices.ContainsFunc(PolledQueues(&v.has), moves), KeepsPublishers: class.SeparatesPublishers}
	first := v.from == nil
	ok, d.Partial = first && class.Rules().Claims(v.has.Name), !first
	for _, q := range v.queues {
		own := first && q.Class == class.Name
		if own && v.in.Begun[q.Object()] {
			return d, false
		}
		ok = ok || moves(q.Name) || (own && hasReason(q, split.AutoDelete))
		d.Partial = d.Partial && (!moves(q.Name) || v.from.reclassifies(q))
		d.Shared = d.Shared || (bitOf(q) != 0 && !moves(q.Name))
	}
	return d, ok && v.all != 0
}

// judgeClients reports the clients that a cutover would harm, or that could not use their target.
func (v *vhost) judgeClients(uses []*split.Use) {
	reported := map[string]bool{}
	report := func(code split.Code, example string) {
		if key := string(code) + example; !reported[key] {
			reported[key] = true
			v.find(code, example)
		}
	}
	for i := 0; i < len(v.in.Classes) && len(uses) > 0; i++ {
		class := &v.in.Classes[i]
		d, departs := v.departure(class, uses)
		if !departs {
			continue
		}
		for _, u := range d.MovingClients() {
			if class.Service || !d.Shared || d.Consumes(u) {
				v.judgeClient(u, class, report)
			}
			if !d.Shared && !d.Consumes(u) && !u.ConsumesNothing() && v.rejected(u, class) { // affectedClients has the other consumers
				report(split.ClientsCannotConnect, fmt.Sprintf("%s of user %s (vhost %s)", u.Name, u.User, v.has.Name))
			}
		}
	}
}

func (v *vhost) judgeClient(u *split.Use, class *split.Class, report func(split.Code, string)) {
	who := fmt.Sprintf("%s, of class %s", u.Identity(), class.Name)
	switch {
	case !class.Service:
	case !v.has.Capabilities.Disconnects(u.Wire):
		report(split.ClientsNeedRestart, who)
	default:
		if u.Unconfirmed {
			report(split.PublishersUnconfirmed, u.Identity().String()) // every class of its vhost can close it
		}
		if len(u.Temporary) > len(u.Replies) {
			report(split.SubscribersReconnect, u.Identity().String())
		}
	}
	if t := v.in.Targets[class.Target]; v.in.Accepted == nil && !yetToBeCreated(t) {
		if lacks := lacksFor(t, u.Wire.Family(), v.has.Capabilities); lacks != "" {
			report(split.ProtocolUnsupported, fmt.Sprintf("%s with %s (%s needs %s)", u.Identity(), u.Wire.Family(), t.Name, lacks))
		}
	}
}

// rejected reports whether the version of a class's target would reject a connection. An approved plan stands.
func (v *vhost) rejected(u *split.Use, class *split.Class) bool {
	changes := changesOfAMove(v.has.Capabilities.Version, v.in.Targets[class.Target].Capabilities.Version)
	return v.in.Accepted == nil && slices.ContainsFunc(changes, func(c broker.Change) bool { return c.Breaks && c.AffectsClient(u.Wire) })
}

// lacksFor returns what a target needs for the clients that use a protocol on a source of this version; "" for nothing.
func lacksFor(t split.Target, family string, source broker.Capabilities) string {
	switch {
	case t.Plugins != nil && !t.Capabilities.Speaks(family, t.Plugins):
		return t.Capabilities.PluginFor(family)
	case family == broker.ProtocolAMQP10 && !source.NativeAMQP10 && slices.Contains(t.Denied, split.FeatureOldAddresses): // it has no other addresses
		return broker.PermitKey(split.FeatureOldAddresses) + " = true"
	}
	return ""
}

// judgeLocator blocks a classic queue whose applications declare it with an argument that its target rejects.
func (v *vhost) judgeLocator(q *split.Queue, has *broker.Queue) {
	t := v.in.Targets[q.Target]
	if q.Fate == split.Stays || has.Arguments["x-queue-master-locator"] == nil {
		return
	}
	v.plan.Features = append(v.plan.Features, split.FeatureOldLocator)
	if v.in.Accepted == nil && !yetToBeCreated(t) && slices.Contains(t.Denied, split.FeatureOldLocator) {
		v.find(split.ProtocolUnsupported, fmt.Sprintf("those that declare %s (%s needs %s = true)", v.named(q.Name), t.Name, broker.PermitKey(split.FeatureOldLocator)))
	}
}

// protocols notes what the source speaks, for the targets from a template.
func (p *planner) protocols() {
	all := broker.ProtocolsOf(p.in.Source.Plugins)
	if clients := p.in.Source.Clients; clients != nil {
		for _, connections := range clients.ByVHost {
			for _, c := range connections {
				all = append(all, c.Wire.Family())
			}
		}
	}
	slices.Sort(all)
	if p.plan.Protocols = slices.Compact(all); slices.Contains(all, broker.ProtocolAMQP10) {
		p.plan.Features = append(p.plan.Features, split.FeatureOldAddresses, split.FeatureOldFilters)
	}
}
