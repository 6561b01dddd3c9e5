package relay

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/topology"
)

const (
	highest       = link.Priority
	deliveryLimit = "delivery-limit"
)

var (
	put    = [2]broker.ActionVerb{broker.PutPolicy, broker.PutOperatorPolicy}
	remove = [2]broker.ActionVerb{broker.DeletePolicy, broker.DeleteOperatorPolicy}
)

// groups collects the names of queues that share a policy.
type groups map[string]*group

type group struct {
	definition map[string]any
	applyTo    broker.ApplyTo
	names      []string
}

// add a queue or its outbox. Classes have separate policies, so that a cutover changes no policy of another class.
func (g groups) add(q *queue, name string, applyTo broker.ApplyTo, definition map[string]any) {
	id := fmt.Sprint(definition)
	if q.class != nil {
		id += q.class.Name
	}
	if applyTo != broker.ApplyToQueues {
		id += string(applyTo)
	}
	if g[id] == nil {
		g[id] = &group{definition: definition, applyTo: applyTo}
	}
	g[id].names = append(g[id].names, name)
}

// policies are named after their content, so that a changed one exists before the previous one is deleted.
func (g groups) policies(like broker.Policy, name func(hash string) string) (out []broker.Policy) {
	for _, id := range slices.Sorted(maps.Keys(g)) {
		for _, pattern := range topology.ExactPatterns(g[id].names) {
			like.Name, like.Pattern, like.Definition = name(digest(8, pattern, id)), pattern, g[id].definition
			like.ApplyTo = g[id].applyTo
			out = append(out, like)
		}
	}
	return out
}

func (v *vhost) policyName(hash string) string { return v.owner + hash + "-relay" }

// protect gives the relays of a cluster a policy and an operator policy that keep all their settings, but replace the limits by
// shares of the budget. The operator policy also keeps out a limit that a user adds later.
func (v *vhost) protect(s *site) {
	for kind, has := range s.policies() {
		if kind == 1 && s.Capabilities.OperatorPoliciesLocked {
			v.reportOperatorLimits(s)
			continue
		}
		relays := groups{}
		for _, q := range v.queues {
			for _, one := range v.unlimitedOn(q, s) {
				definition := v.unlimited(kind, q, one, s)
				if delete(definition, overflowKey); kind == 0 {
					v.limit(definition, q, one, s)
				}
				relays.add(q, one.Name, link.ApplyTo(one.Type, s.Capabilities), definition)
			}
		}
		if kind == 0 {
			v.limitBuffers(relays, s)
		}
		wanted := relays.policies(broker.Policy{VHost: v.name, Priority: highest}, v.policyName)
		if kind == 0 && slices.Contains(v.members(), s) {
			wanted = slices.Concat(wanted, v.helperPolicies(s), v.replyPolicies(), v.guardPolicies(s))
		}
		v.replace(s, kind, has, wanted)
	}
	v.liftDeliveryLimit(s)
}

// lockedLimit describes the limit of an operator policy that applies to a relay or an outbox, and that Warren cannot override; "" for none.
func (v *vhost) lockedLimit(q *broker.Queue, s *site) string {
	base := s.base(1, q)
	if key := split.Limit(base.Definition); key != "" && s.Capabilities.OperatorPoliciesLocked && !v.protected(q, s) {
		return fmt.Sprintf("operator policy %s on %s sets %s for %s queue %s, and the broker accepts no operator policy that lifts it: "+
			"move the limit to an ordinary policy", base.Name, s.Cluster.Name, key, q.Type, v.named(q.Name))
	}
	return ""
}

// reportOperatorLimits reports the locked limits of the relays and outboxes that a site has, or will have after a cutover.
func (v *vhost) reportOperatorLimits(s *site) {
	for _, q := range v.queues {
		for _, one := range v.unlimitedOn(q, s) {
			if why := v.lockedLimit(one, s); why != "" {
				v.fail("%s", why)
			}
		}
		has := s.queues[q.name]
		if has == nil || q.class == nil || s != q.home || q.reach == split.LocalCopies {
			continue
		}
		q.class.blocker = cmp.Or(q.class.blocker, v.lockedLimit(has, s))
		if target := v.at(q.class.Target); v.usesOutboxTo(q, s, target) {
			q.class.blocker = cmp.Or(q.class.blocker, v.lockedLimit(v.outboxOn(q, s, target), s))
		}
		if name := *cmp.Or(has.OperatorPolicy, new(string)); strings.HasPrefix(name, v.owner) {
			v.warn("operator policy %s on %s overrides yours, and the broker does not let Warren delete it: clear it with rabbitmqctl",
				name, s.Cluster.Name)
		}
	}
}

// unlimitedOn returns the relay and the outbox that a queue has on a site.
func (v *vhost) unlimitedOn(q *queue, s *site) (all []*broker.Queue) {
	there := v.copyOn(q, s)
	if there == nil {
		return nil
	}
	if q.relayed(s) && v.needsPolicy(q, s) {
		all = append(all, there)
	}
	if s.outboxes[q.name].Queue != nil || (all != nil && v.usesOutbox(q, s)) {
		all = append(all, v.outboxOn(q, s, q.home))
	}
	return all
}

// needsPolicy reports whether a relay exists or is about to.
func (v *vhost) needsPolicy(q *queue, s *site) bool {
	return s.queues[q.name] != nil || (q.has(s) && !v.leaving && !q.deleted() && !s.retired)
}

// replace deletes the previous policies only when the wanted ones exist.
func (v *vhost) replace(s *site, kind int, has, wanted []broker.Policy) {
	complete := true
	for _, want := range wanted {
		if !policy.Same(want, topology.Find(has, want.Name)) {
			complete = false
			v.act(s, broker.Action{Verb: put[kind], Policy: want, Why: "relays have their share of the budget instead of their queues' limits"})
		}
	}
	for _, one := range has {
		if complete && strings.HasPrefix(one.Name, v.owner) && topology.Find(wanted, one.Name) == nil {
			v.act(s, broker.Action{Verb: remove[kind], Policy: one, Why: "its queues are no longer relays, or have another policy"})
		}
	}
}

// base is the policy that a queue would have if it were not a relay. Where only the broker can tell, it is the one that it reports.
func (s *site) base(kind int, q *broker.Queue) broker.Policy {
	found, known := s.rankings[kind].OnQueue(q)
	if reported := [2]*string{q.Policy, q.OperatorPolicy}[kind]; !known && reported != nil {
		found = topology.Find(s.policies()[kind], *reported)
	}
	if found == nil {
		return broker.Policy{}
	}
	return *found
}

// unlimited returns the definition of a kind of policy for one, which is the relay of a queue on a site or its outbox.
func (v *vhost) unlimited(kind int, q *queue, one *broker.Queue, s *site) map[string]any {
	out, relay := link.Unlimited(one.Type, s.Capabilities), v.copyOn(q, s)
	for key, value := range s.base(kind, relay).Definition {
		supported, _ := s.Capabilities.SupportsDefinition(one.Type, map[string]any{key: value})
		if !slices.Contains(split.LimitKeys, key) && (supported || one.Type == relay.Type) {
			out[key] = value
		}
	}
	return out
}

// liftDeliveryLimit keeps queues without a delivery limit from getting the default of RabbitMQ 4 on their target. As in a QueueMigration,
// the operator policy stays.
func (v *vhost) liftDeliveryLimit(s *site) {
	lifted := groups{}
	for _, q := range v.queues {
		if !q.moves() || q.class.Target != s.Key || q.home == s || !v.gainsDeliveryLimit(q, s) {
			continue
		}
		if name := s.base(1, v.copyOn(q, s)).Name; name != "" {
			q.class.blocker = fmt.Sprintf("queue %s would drop a message after %d deliveries: set delivery-limit (-1 for none) in operator "+
				"policy %s on %s", v.named(q.name), *s.Capabilities.DefaultDeliveryLimit, name, s.Cluster.Name)
			continue
		}
		if s.Capabilities.OperatorPoliciesLocked {
			q.class.blocker = fmt.Sprintf("queue %s would drop a message after %d deliveries, and %s accepts no operator policy that lifts "+
				"the limit: set delivery-limit (-1 for none) in a policy", v.named(q.name), *s.Capabilities.DefaultDeliveryLimit, s.Cluster.Name)
			continue
		}
		lifted.add(q, q.name, broker.ApplyToQueues, map[string]any{deliveryLimit: int64(-1)})
	}
	like := broker.Policy{VHost: v.name, Priority: policy.LowestPriority}
	for _, want := range lifted.policies(like, func(hash string) string { return policy.CarriedPrefix + hash }) {
		if topology.Find(s.OperatorPolicies, want.Name) == nil {
			v.act(s, broker.Action{Verb: broker.PutOperatorPolicy, Policy: want, Why: "the queues had no delivery limit"})
		}
	}
}

func (v *vhost) gainsDeliveryLimit(q *queue, target *site) bool {
	old, next := q.home.queues[q.name], v.copyOn(q, target)
	if old == nil || q.deleted() || next == nil || next.Type != broker.Quorum || target.Capabilities.DefaultDeliveryLimit == nil {
		return false
	}
	set := next.Arguments["x-"+deliveryLimit] != nil || target.base(0, next).Definition[deliveryLimit] != nil ||
		target.base(1, next).Definition[deliveryLimit] != nil
	return !set && (old.Type != broker.Quorum || q.home.Capabilities.DefaultDeliveryLimit == nil)
}
