package policies

import (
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
// the operator policy stays.
func (w Writer) liftDeliveryLimit(s *snapshot.Site, out *effects.List) {
	byDefault := s.Capabilities.DefaultDeliveryLimit
	if byDefault == nil {
		return
	}

	lifted := groups{}
	for _, q := range s.Parent.Queues {
		if w.Copies.Deleted(q) || !arrivesUnlimited(q, s) || !w.getsDefaultLimit(q, s) {
			continue
		}

		ofUser := s.BasePolicy(snapshot.Operator, w.Copies.CopyOn(q, s)).Name
		switch {
		case ofUser != "":
			out.Block(q.Class, "queue %s would drop a message after %d deliveries: set delivery-limit (-1 for none) in operator "+
				"policy %s on %s", q, *byDefault, ofUser, s.Name)
		case s.Capabilities.OperatorPoliciesLocked:
			out.Block(q.Class, "queue %s would drop a message after %d deliveries, and %s accepts no operator policy that lifts "+
				"the limit: set delivery-limit (-1 for none) in a policy", q, *byDefault, s.Name)
		default:
			lifted.add(q.Class, q.Name, broker.ApplyToQueues, map[string]any{deliveryLimit: int64(-1)})
		}
	}

	name := func(content ...string) string { return policy.CarriedPrefix + record.Digest(8, content...) }
	for _, p := range lifted.policies(s.Parent, policy.LowestPriority, name) {
		if topology.Find(s.OperatorPolicies, p.Name) == nil {
			out.Write(s, broker.Action{Verb: broker.PutOperatorPolicy, Policy: p, Why: "the queues had no delivery limit"})
		}
	}
}

// arrivesUnlimited reports whether a site is about to become the home of a queue that has had no default delivery limit.
func arrivesUnlimited(q *snapshot.Queue, s *snapshot.Site) bool {
	if q.AtHome() == nil {
		return q.Home == s && copies.LaterClassic(q)
	}

	movesHere := q.Moves() && q.Class.Target == s.Key && q.Home != s
	hasDefaultAlready := q.AtHome().Type == broker.Quorum && q.Home.Capabilities.DefaultDeliveryLimit != nil
	return movesHere && !hasDefaultAlready
}

// getsDefaultLimit reports whether the default delivery limit of a target would apply to a queue.
func (w Writer) getsDefaultLimit(q *snapshot.Queue, target *snapshot.Site) bool {
	next := w.Copies.CopyOn(q, target)
	if next.Type != broker.Quorum {
		return false
	}
	return next.Arguments["x-"+deliveryLimit] == nil &&
		target.BasePolicy(snapshot.Ordinary, next).Definition[deliveryLimit] == nil &&
		target.BasePolicy(snapshot.Operator, next).Definition[deliveryLimit] == nil
}
