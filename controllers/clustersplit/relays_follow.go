package clustersplit

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// following is what a split keeps of its users and policies from one reconcile to the next.
type following struct {
	record follow.Record
	// encoded is that record, and stored what its Secret holds.
	encoded, stored []byte
	// seldom is by the key of a cluster.
	seldom map[string]seldomRead
	// obstacle is what cutovers wait for.
	obstacle string
}

// followingDecision is what the users, permissions, limits and policies of the targets need.
type followingDecision struct {
	follow.Decision
	state    *following
	clusters []*follow.Cluster
	// unknown is why nothing was decided, and unread why a cluster was left out.
	unknown, unread error
}

// decideFollowing finds what has changed on the source, and what a target has lost. It adds its reports to those of the relays.
func (r *Reconciler) decideFollowing(ctx context.Context, s *v1alpha1.ClusterSplit, plan *split.Plan, all members, began time.Time,
	out *Relayed,
) followingDecision {
	if !s.DeletionTimestamp.IsZero() {
		return followingDecision{}
	}
	state, err := r.recallFollowing(ctx, s)
	if err != nil {
		return followingDecision{unknown: err}
	}
	clusters, err := r.followedClusters(ctx, s, plan, all, out.Decision)
	if err != nil {
		return followingDecision{unknown: err}
	}
	retired := r.retiredSource(ctx, s, all, clusters)

	// Shared readings can only show that nothing has changed. Anything else is decided from new ones.
	var decision follow.Decision
	var unread unreadAccounts
	var encoded []byte
	for _, maxAge := range []time.Duration{r.PollInterval, 0} {
		unread = r.readAccounts(ctx, s, all, clusters, state, maxAge)
		decision = follow.Next(follow.Input{Clusters: clusters, Retired: retired, VHosts: plan.VHosts(), Accepted: s.Spec.AcceptedDifferences,
			Record: state.record, Began: began, Now: r.Now()})
		encoded = decision.Record.Encode()
		if decision.Pending == "" && bytes.Equal(encoded, state.encoded) {
			break
		}
	}

	state.record = decision.Record
	state.encoded = encoded
	state.obstacle = decision.Pending
	if len(decision.Problems) > 0 {
		state.obstacle = "a fix: " + decision.Problems[0]
	}

	// A lost vhost can look like one that a user has deleted, which would leave the plan.
	for _, lost := range decision.VHosts {
		out.VHosts.Deleted = slices.DeleteFunc(out.VHosts.Deleted, func(name string) bool { return slices.Contains(lost, name) })
	}

	out.Pending = cmp.Or(out.Pending, decision.Pending)
	out.Problems = append(out.Problems, decision.Problems...)
	out.Warnings = slices.Concat(unfollowedWarnings(decision.Unfollowed), differenceWarnings(decision.Differences), unread.warnings, out.Warnings)
	return followingDecision{Decision: decision, state: state, clusters: clusters, unread: unread.failure}
}

// unfollowedWarnings is a single warning, because a cleanup of the source deletes all of its users.
func unfollowedWarnings(changes []string) []string {
	const examples = 2 // the status would cut off the next action after more

	if len(changes) == 0 {
		return nil
	}
	return []string{listed(changes, examples) + ": to revoke that access, repeat the change on each target. If you are only cleaning up the source, " +
		"remove spec.source, or add the entry in brackets to spec.acceptedDifferences"}
}

// differenceWarnings leaves most of the status to other warnings.
func differenceWarnings(differences []string) (warnings []string) {
	const perWarning, most = 3, 4

	for len(differences) > 0 {
		count := min(perWarning, len(differences))
		if len(warnings) == most-1 {
			count = len(differences)
		}
		warnings = append(warnings, listed(differences[:count], perWarning)+
			": make the clusters equal, or add the entry in brackets to spec.acceptedDifferences")
		differences = differences[count:]
	}
	return warnings
}

// obstacleOfFollowing returns what cutovers wait for; "" if the targets had their users and policies at the last reconcile.
func (r *Reconciler) obstacleOfFollowing(s *v1alpha1.ClusterSplit) string {
	if state := r.following.Get(s.UID); state != nil {
		return state.obstacle
	}
	return ""
}

// withoutFollowed removes from an import the source's new policies, which have to be checked against the queues of a running target.
// It also removes what the target has had: after a loss, that comes back with the target's own values, and permissions come last.
// Nor does an import copy what was deleted on the source, and may be back with outdated data.
func (r *Reconciler) withoutFollowed(ctx context.Context, s *v1alpha1.ClusterSplit, sent *split.Sent, want definitions.Document,
) (definitions.Document, error) {
	if len(s.Status.Classes) == 0 {
		return want, nil
	}
	state, err := r.recallFollowing(ctx, s)
	if err != nil {
		return want, err
	}

	fromSource := slices.Equal(sent.From, []string{relay.Source})
	want, _ = want.Without(func(o definitions.Object) string {
		key := followedKeyOf(o)
		isNewPolicy := fromSource && key.IsPolicy() && state.record.Decides(sent.Key, key)
		wasDeleted := slices.Contains(sent.From, relay.Source) && state.record.Deleted(key)
		if isNewPolicy || wasDeleted || state.record.Keeps(sent.Key, key) {
			return "follows the source"
		}
		return ""
	})
	return want, nil
}

// unfollowedLimits is withoutFollowed for the vhost limits that a plan sends to a target.
func (r *Reconciler) unfollowedLimits(ctx context.Context, s *v1alpha1.ClusterSplit, sent *split.Sent) ([]broker.Limit, error) {
	if len(s.Status.Classes) == 0 {
		return sent.Limits, nil
	}
	state, err := r.recallFollowing(ctx, s)
	if err != nil {
		return nil, err
	}

	return slices.DeleteFunc(slices.Clone(sent.Limits), func(limit broker.Limit) bool {
		key := limitKey(limit)
		wasDeleted := slices.Contains(sent.From, relay.Source) && state.record.Deleted(key)
		return wasDeleted || state.record.Keeps(sent.Key, key)
	}), nil
}

// followedKeyOf returns the zero value for a kind that is not followed. Topic permissions go with the permission in their vhost.
func followedKeyOf(o definitions.Object) follow.Key {
	switch o.Kind {
	case definitions.KindPolicy:
		return follow.Key{Kind: follow.Policy, VHost: o.VHost, Name: o.Name}
	case definitions.KindOperatorPolicy:
		return follow.Key{Kind: follow.OperatorPolicy, VHost: o.VHost, Name: o.Name}
	case definitions.KindUser:
		return follow.Key{Kind: follow.User, User: o.User}
	case definitions.KindPermission, definitions.KindTopicPermission:
		return follow.Key{Kind: follow.Permission, VHost: o.VHost, User: o.User}
	default:
		return follow.Key{}
	}
}
