package policies

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split/relay/copies"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const deliveryLimit = "delivery-limit"

// liftDeliveryLimit keeps queues without a delivery limit from getting the default of RabbitMQ 4 on their target. As in a QueueMigration,
// the operator policy of a moved queue stays.
func (w Writer) liftDeliveryLimit(s *snapshot.Site, out *effects.List) {
	byDefault := s.Capabilities.DefaultDeliveryLimit
	if byDefault == nil {
		return
	}

	lifted := groups{}
	later := groups{}
	unlimited := map[string]any{deliveryLimit: int64(-1)}
	for _, q := range s.Parent.Queues {
		if w.Copies.Deleted(q) || !arrivesUnlimited(q, s) {
			continue
		}

		next := s.AsHome(w.Copies.CopyOn(q, s))
		switch limit := next.DefaultLimit(); {
		case limit == movable.NoDefaultLimit:
		case q.Visiting() && (limit == movable.LiftMasked || limit == movable.LiftLocked):
			// That ends the visit.
		case limit == movable.LiftMasked:
			out.Block(q.Class, "queue %s would drop a message after %d deliveries: set delivery-limit (-1 for none) in operator "+
				"policy %s on %s", q, *byDefault, next.OperatorPolicy.Name, s.Name)
		case limit == movable.LiftLocked:
			out.Block(q.Class, "queue %s would drop a message after %d deliveries, and %s accepts no operator policy that lifts "+
				"the limit: set delivery-limit (-1 for none) in a policy", q, *byDefault, s.Name)
		case q.AtHome() == nil:
			later.add(q.Class, q.Name, broker.ApplyToQueues, unlimited)
		default:
			lifted.add(q.Class, q.Name, broker.ApplyToQueues, unlimited)
		}
	}

	name := func(content ...string) string { return policy.CarriedPrefix + record.Digest(8, content...) }
	laterName := func(content ...string) string { return laterPrefix(s.Parent) + record.Digest(8, content...) }
	wanted := slices.Concat(lifted.policies(s.Parent, policy.LowestPriority, name), later.policies(s.Parent, policy.LowestPriority, laterName))
	for _, p := range wanted {
		if topology.Find(s.OperatorPolicies, p.Name) == nil {
			out.Write(s, broker.Action{Verb: broker.PutOperatorPolicy, Policy: p, Why: "the queues had no delivery limit"})
		}
	}
}

// laterPrefix begins the policies with which this split has lifted the limit of queues that were declared after their class had moved.
func laterPrefix(v *snapshot.VHost) string {
	return policy.CarriedPrefix + "later-" + record.Digest(4, v.Names.Owner) + "-"
}

// deleteUnusedLifts deletes such policies once their queues are gone from all clusters. Applications can declare any number of queues
// over the years, and the broker matches each queue against every policy.
func deleteUnusedLifts(s *snapshot.Site, out *effects.List) {
	v := s.Parent
	mayHideQueues := !v.Complete() || s.Losses != snapshot.Losses{}
	if mayHideQueues || s.Capabilities.OperatorPoliciesLocked {
		return
	}

	inUse := func(queue string) bool {
		return v.Queue(queue) != nil || v.AnySite(func(site *snapshot.Site) bool { return site.Queue(queue) != nil })
	}
	prefix := laterPrefix(v)
	for _, p := range s.OperatorPolicies {
		if !strings.HasPrefix(p.Name, prefix) {
			continue
		}

		queues, exact := topology.ExactNames(p.Pattern)
		if exact && !slices.ContainsFunc(queues, inUse) {
			out.Write(s, broker.Action{Verb: broker.DeleteOperatorPolicy, Policy: p, Why: "its queues were deleted"})
		}
	}
}

// arrivesUnlimited reports whether a site is about to become the home of a queue that has had no default delivery limit.
func arrivesUnlimited(q *snapshot.Queue, s *snapshot.Site) bool {
	if usual := q.On(q.Usual); q.Visiting() {
		return s == q.Home && usual != nil && q.Usual.AsHome(usual).DefaultLimit() == movable.NoDefaultLimit
	}
	if q.AtHome() == nil {
		return q.Home == s && copies.LaterClassic(q)
	}

	movesHere := q.Moves() && q.Class.Target == s.Key && q.Home != s
	return movesHere && !movable.HasDefaultLimit(q.AtHome().Type, q.Home.Capabilities)
}
