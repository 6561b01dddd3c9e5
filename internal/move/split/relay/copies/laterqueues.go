package copies

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// A later queue is one that an application declares after its class has left the source. No plan has checked it, so it becomes a quorum
// queue only where it then behaves as the classic queue would.

// classicCopy returns the first copy of a queue that is a classic queue; nil for none.
func classicCopy(q *snapshot.Queue) *broker.Queue {
	for _, s := range q.VHost.Sites {
		if listed := q.On(s); listed != nil && listed.Type == broker.Classic {
			return listed
		}
	}
	return nil
}

// LaterClassic reports whether a queue of a Quorum class is a later one that was declared without a type, or as classic.
func LaterClassic(q *snapshot.Queue) bool {
	later := q.Planned == nil && q.Usual.Key != snapshot.Source
	return later && converted(q) && classicCopy(q) != nil
}

// convertLater gives such a queue its type on a site. A relay has the type of its home, if its cluster accepts the declarations of
// applications for that type.
func convertLater(q *snapshot.Queue, want broker.Queue, s *snapshot.Site) broker.Queue {
	if want.Type == broker.Quorum && !canBeClassic(want) {
		return want
	}
	want.Type = broker.Classic

	var quorumAtHome bool
	if home := q.AtHome(); home != nil {
		quorumAtHome = home.Type == broker.Quorum
	} else {
		quorumAtHome = q.Home.Readable() && obstacle(want, q.Home) == ""
	}

	retyped := definitions.Retype(want, broker.Quorum)
	accepted := s.Relaxed && s.Key != snapshot.Source
	if quorumAtHome && accepted && len(retyped.Hindrances) == 0 {
		return retyped.Queue
	}
	return want
}

// obstacle returns why a classic queue cannot be a quorum queue on its readable home; "" if it can.
func obstacle(classic broker.Queue, home *snapshot.Site) string {
	retyped := definitions.Retype(classic, broker.Quorum)
	clients := home.Clients.ByVHost[home.Parent.Name]
	hasGlobalPrefetch := func(c broker.ClientConnection) bool { return c.GlobalQoS }

	switch {
	case len(retyped.Hindrances) > 0:
		return "quorum queues do not support " + cmp.Or(retyped.Hindrances[0].Detail, "non-durable declarations")
	case !home.Relaxed:
		return "the cluster would reject declarations without a type. Set " + broker.RelaxedRedeclarationKey + " = true in its spec.config"
	case movable.RejectsGlobalPrefetch(broker.Quorum, home.Capabilities) && slices.ContainsFunc(clients, hasGlobalPrefetch):
		return "a client of the vhost has a global prefetch limit, which quorum queues reject. Switch it to a per-consumer limit"
	}
	return policyObstacle(&classic, &retyped.Queue, home)
}

// policyObstacle returns what the policies of a site would do differently to the quorum queue; "" for nothing.
func policyObstacle(classic, quorum *broker.Queue, home *snapshot.Site) string {
	for _, kind := range []snapshot.PolicyKind{snapshot.Ordinary, snapshot.Operator} {
		before := home.BasePolicy(kind, classic)
		after := home.BasePolicy(kind, quorum)

		// A declaration does not renew a quorum queue that expires.
		classicOnly := before.Definition["expires"] != nil || before.Definition["overflow"] == "reject-publish-dlx"
		if classicOnly || (before.Name != "" && after.Name != before.Name) {
			return "policy " + before.Name + " would not have the same effect on a quorum queue. Change that policy"
		}
	}

	if limit := home.AsHome(quorum).DefaultLimit(); limit == movable.LiftLocked || limit == movable.LiftMasked {
		return fmt.Sprintf("a quorum queue would drop a message after %d deliveries. Set delivery-limit (-1 for none) in its policy",
			*home.Capabilities.DefaultDeliveryLimit)
	}
	return ""
}

// ReportClassic warns of the classic queues that Quorum classes have on their targets, once for each target and cause.
func (r *Result) ReportClassic(out *effects.List) {
	byMessage := map[string][]*snapshot.Queue{}
	for _, v := range r.snap.VHosts {
		for _, q := range v.Queues {
			if !r.unconverted(q) {
				continue
			}

			advice := cmp.Or(obstacle(*q.AtHome(), q.Home), "convert it with a QueueMigration that has that cluster as its source, and no target")
			message := fmt.Sprintf("is a classic queue on %s, although its class has queueType Quorum: %s", q.Home.Name, advice)
			byMessage[message] = append(byMessage[message], q)
		}
	}

	for _, message := range slices.Sorted(maps.Keys(byMessage)) {
		queues := byMessage[message]
		if len(queues) == 1 {
			out.Warn("queue %s %s", queues[0], message)
		} else {
			out.Warn("queue %s, like %d more, %s", queues[0], len(queues)-1, message)
		}
	}
}

// unconverted reports whether a lasting queue of a Quorum class is a classic queue on its target.
func (r *Result) unconverted(q *snapshot.Queue) bool {
	home := q.AtHome()
	if home == nil || !converted(q) || q.Home != q.Target() {
		return false
	}

	lasting := home.Durable && !r.leases.Expires(q) && !r.Deleted(q)
	return lasting && home.Type == broker.Classic
}
