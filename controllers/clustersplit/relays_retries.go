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

// permitRetries maintains the inlet grants of users on all clusters that respond. It returns warnings about consumers that get none.
func (r *Reconciler) permitRetries(ctx context.Context, s *v1alpha1.ClusterSplit, all members, retiring map[string]bool,
) (warnings []string, failure error) {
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
		denied, err := m.permitRetries(ctx, relay.Owner(s), leaving, maxAge)
		if err != nil {
			failure = cmp.Or(failure, fmt.Errorf("cannot permit the retries of relayed messages on %s: %w", m.seen.Name, err))
		}
		warnings = append(warnings, denied...)
	}

	slices.Sort(warnings)
	return warnings, failure
}

func (m *member) permitRetries(ctx context.Context, owner string, leaving bool, maxAge time.Duration) (warnings []string, failure error) {
	// The split's prefix stands for all users that it writes, so the reading is newer than its last write.
	logins, _, err := m.SharedLogins(ctx, owner, maxAge)
	if err != nil {
		return nil, err
	}

	users := retries.ByVHost(logins.Users)
	for name, reading := range m.seen.VHosts {
		if reading == nil {
			continue
		}

		decision := retries.In(reading.Vhost, owner).Decide(users[name], reading.Consumers, leaving)
		for _, change := range decision.Changes {
			err := m.changePermission(ctx, change)
			failure = cmp.Or(failure, err)
			m.WroteUser(owner)
			m.WroteUser(change.User)
		}
		for _, denied := range decision.Denied {
			warnings = append(warnings, "on "+m.seen.Name+", "+denied)
		}
	}
	return warnings, failure
}

// changePermission reads the permission again, because a write from an older reading could undo a revocation.
func (m *member) changePermission(ctx context.Context, change retries.Change) error {
	current, err := m.PermissionsOf(ctx, change.User)
	if err != nil || !slices.Contains(current, change.From) {
		return broker.UnlessGone(err)
	}
	return m.PutPermission(ctx, change.User, change.To)
}
