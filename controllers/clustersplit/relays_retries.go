package clustersplit

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/retries"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// cutoverLoginAge is how old the reading of users may be during a cutover, whose target may have got them a moment ago.
const cutoverLoginAge = 5 * time.Second

// retryOutcome is what the maintenance of inlet grants has found.
type retryOutcome struct {
	// denied describes the consumers that get no grant, and unchecked the clusters that do not list their users.
	denied, unchecked []string
	failure           error
}

// obstacle is what cutovers wait for. That of any class can make the messages of a consumer cross clusters.
func (o retryOutcome) obstacle() string {
	switch {
	case o.failure != nil:
		return "a fix: " + o.failure.Error()
	case len(o.denied) > 0:
		return "a fix: " + o.denied[0]
	}
	return ""
}

// permitRetries maintains the inlet grants of users on all clusters that respond.
func (r *Reconciler) permitRetries(ctx context.Context, s *v1alpha1.ClusterSplit, all members, retiring map[string]bool) (out retryOutcome) {
	ctx = writelog.WithReason(ctx, "consumers may retry relayed messages through their inlet")
	maxAge := r.PollInterval
	if slices.ContainsFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Phase != v1alpha1.CutoverSettled }) {
		maxAge = cutoverLoginAge
	}

	for _, m := range all {
		if m.seen.Unreadable != "" {
			continue
		}
		leaving := retiring[m.seen.Key] || m.seen.Former || !s.DeletionTimestamp.IsZero()
		if err := m.permitRetries(ctx, s, leaving, maxAge, &out); err != nil {
			out.failure = cmp.Or(out.failure, fmt.Errorf("cannot permit the retries of relayed messages on %s: %w", m.seen.Name, err))
		}
	}

	slices.Sort(out.denied)
	return out
}

// withheld reports whether a broker does not offer a listing, so that a retry would not help.
func withheld(err error) bool {
	return broker.KindOf(err) == broker.Unauthorized || broker.IsNotFound(err)
}

func (m *member) permitRetries(ctx context.Context, s *v1alpha1.ClusterSplit, leaving bool, maxAge time.Duration, out *retryOutcome,
) (failure error) {
	// The split's prefix stands for all users that it writes, so the reading is newer than its last write.
	owner := relay.Owner(s)
	logins, _, err := m.SharedLogins(ctx, owner, maxAge)
	if withheld(err) {
		out.unchecked = append(out.unchecked, m.seen.Name+" does not list its users: check that consumers which retry through the "+
			"exchange of a delivery may write to warren-…-in")
		return nil
	}
	if err != nil {
		return err
	}

	users := retries.ByVHost(logins.Users)
	for name, reading := range m.seen.VHosts {
		if reading == nil {
			continue
		}

		decision := retries.In(reading.Vhost, owner).Decide(users[name], reading.Consumers, leaving, s.Spec.AcceptedDifferences...)
		for _, change := range decision.Changes {
			err := changePermission(ctx, m.Client, change)
			failure = cmp.Or(failure, err)
			m.WroteUser(owner)
			m.WroteUser(change.User)
		}
		for _, denied := range decision.Denied {
			out.denied = append(out.denied, "on "+m.seen.Name+", "+denied)
		}
	}
	return failure
}

// changePermission reads the permission again, because a write from an older reading could undo a revocation.
func changePermission(ctx context.Context, api broker.Client, change retries.Change) error {
	current, err := api.PermissionsOf(ctx, change.User)
	if err != nil || !slices.Contains(current, change.From) {
		return broker.UnlessGone(err)
	}
	return api.PutPermission(ctx, change.User, change.To)
}

// revokeRetries removes the inlet grants of a split that can no longer maintain them.
func revokeRetries(ctx context.Context, api broker.Client, owner string) error {
	logins, failure := api.AllPermissions(ctx)
	if withheld(failure) {
		return nil
	}

	for _, change := range retries.Revocations(logins, owner) {
		err := changePermission(ctx, api, change)
		failure = cmp.Or(failure, err)
	}
	return failure
}
