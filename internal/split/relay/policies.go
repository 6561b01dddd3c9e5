package relay

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
)

const (
	// highest is the priority of the policies of relays.
	highest       = 2_000_000_000
	deliveryLimit = "delivery-limit"
	// noLimit is a length in bytes that no queue reaches. A policy needs a key, and every version and queue type accepts this one.
	noLimit = int64(1) << 50
)

// limits are the keys with which a relay would drop messages, or be deleted, while its link is down.
var limits = []string{"message-ttl", "max-length", "max-length-bytes", "expires", deliveryLimit}

var (
	put    = [2]broker.ActionVerb{broker.PutPolicy, broker.PutOperatorPolicy}
	remove = [2]broker.ActionVerb{broker.DeletePolicy, broker.DeleteOperatorPolicy}
)

// groups collects the names of queues that share a policy.
type groups map[string]*group

type group struct {
	definition map[string]any
	names      []string
}

// add a queue or its outbox. Classes have separate policies, so that a cutover changes no policy of another class.
func (g groups) add(q *queue, name string, definition map[string]any) {
	id := fmt.Sprint(definition)
	if q.class != nil {
		id += q.class.Name
	}
	if g[id] == nil {
		g[id] = &group{definition: definition}
	}
	g[id].names = append(g[id].names, name)
}

// policies are named after their content, so that a changed one exists before the previous one is deleted.
func (g groups) policies(like broker.Policy, name func(hash string) string) (out []broker.Policy) {
	for _, id := range slices.Sorted(maps.Keys(g)) {
		for _, pattern := range policy.ExactPatterns(g[id].names) {
			like.Name, like.Pattern, like.Definition = name(digest(8, pattern, id)), pattern, g[id].definition
			out = append(out, like)
		}
	}
	return out
}

func (v *vhost) policyName(hash string) string { return v.owner + hash + "-relay" }

// protect gives the relays of a cluster a policy and an operator policy that keep all their settings but the limits.
func (v *vhost) protect(s *site) {
	for kind, has := range s.policies() {
		relays := groups{}
		for _, q := range v.queues {
			for _, name := range v.unlimitedOn(q, s) {
				there := v.copyOn(q, s)
				relays.add(q, name, unlimited(s.base(kind, there), there, s.Capabilities))
			}
		}
		wanted := relays.policies(broker.Policy{VHost: v.name, ApplyTo: broker.ApplyToQueues, Priority: highest}, v.policyName)
		if kind == 0 && slices.Contains(v.members(), s) {
			wanted = slices.Concat(wanted, v.helperPolicies(s), v.replyPolicies(), v.guardPolicies(s))
		}
		v.replace(s, kind, has, wanted)
	}
	v.liftDeliveryLimit(s)
}

// unlimitedOn returns the names of the relay and the outbox that a queue has on a site.
func (v *vhost) unlimitedOn(q *queue, s *site) (names []string) {
	if v.copyOn(q, s) == nil {
		return nil
	}
	if q.relayed(s) && v.needsPolicy(q, s) {
		names = append(names, q.name)
	}
	if s.outboxes[q.name].Queue != nil || (names != nil && v.usesOutbox(q, s)) {
		names = append(names, v.outboxName(q.name))
	}
	return names
}

// needsPolicy reports whether a relay exists or is about to.
func (v *vhost) needsPolicy(q *queue, s *site) bool {
	return s.queues[q.name] != nil || (q.has(s) && !v.leaving && !q.deleted() && !s.retired)
}

// replace deletes the previous policies only when the wanted ones exist.
func (v *vhost) replace(s *site, kind int, has, wanted []broker.Policy) {
	complete := true
	for _, want := range wanted {
		if !policy.Same(want, policy.Find(has, want.Name)) {
			complete = false
			v.act(s, broker.Action{Verb: put[kind], Policy: want, Why: "relays must not drop messages"})
		}
	}
	for _, one := range has {
		if complete && strings.HasPrefix(one.Name, v.owner) && policy.Find(wanted, one.Name) == nil {
			v.act(s, broker.Action{Verb: remove[kind], Policy: one, Why: "its queues are no longer relays, or have another policy"})
		}
	}
}

// base is the policy that a queue would have if it were not a relay. Where only the broker can tell, it is the one that it reports.
func (s *site) base(kind int, q *broker.Queue) broker.Policy {
	found, known := s.rankings[kind].OnQueue(q)
	if reported := [2]*string{q.Policy, q.OperatorPolicy}[kind]; !known && reported != nil {
		found = policy.Find(s.policies()[kind], *reported)
	}
	if found == nil {
		return broker.Policy{}
	}
	return *found
}

func unlimited(base broker.Policy, q *broker.Queue, can broker.Capabilities) map[string]any {
	out := map[string]any{}
	maps.Copy(out, base.Definition)
	maps.DeleteFunc(out, func(key string, _ any) bool { return slices.Contains(limits, key) })
	if out["max-length-bytes"] = noLimit; q.Type == broker.Quorum && can.UnlimitedDelivery {
		out[deliveryLimit] = int64(-1)
	}
	return out
}

// liftDeliveryLimit keeps queues without a delivery limit from getting the default of RabbitMQ 4 on their target. As in a QueueMigration,
// the operator policy stays.
func (v *vhost) liftDeliveryLimit(s *site) {
	lifted := groups{}
	for _, q := range v.queues {
		if q.class == nil || q.class.Target != s.Key || q.class.Home != v1alpha1.HomeSource || !v.gainsDeliveryLimit(q, s) {
			continue
		}
		if name := s.base(1, v.copyOn(q, s)).Name; name != "" {
			q.class.blocker = fmt.Sprintf("queue %s would drop a message after %d deliveries: set delivery-limit (-1 for none) in operator "+
				"policy %s on %s", v.named(q.name), *s.Capabilities.DefaultDeliveryLimit, name, s.Cluster.Name)
			continue
		}
		lifted.add(q, q.name, map[string]any{deliveryLimit: int64(-1)})
	}
	like := broker.Policy{VHost: v.name, ApplyTo: broker.ApplyToQueues, Priority: policy.LowestPriority}
	for _, want := range lifted.policies(like, func(hash string) string { return policy.CarriedPrefix + hash }) {
		if policy.Find(s.OperatorPolicies, want.Name) == nil {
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
