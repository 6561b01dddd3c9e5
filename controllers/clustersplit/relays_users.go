package clustersplit

import (
	"context"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// deleteOrphanedUsers deletes the users that have outlived their links. It has to precede the writes of links, which the reading does
// not show. Only an outage leaves such users, so it checks once after each, and after the operator has started.
func (r *Reconciler) deleteOrphanedUsers(ctx context.Context, s *v1alpha1.ClusterSplit, all members) error {
	memory := r.relays.Get(s.UID)
	defer func() { r.relays.Set(s.UID, memory) }()

	var clusters []*relay.Cluster
	for _, m := range all {
		if m.seen.Unreadable != "" {
			memory.usersChecked = false
			return nil
		}
		clusters = append(clusters, m.seen)
	}
	if memory.usersChecked {
		return nil
	}

	ctx = writelog.WithReason(ctx, "the link of the user no longer exists")
	for _, m := range all {
		users, err := m.Users(ctx)
		if err != nil {
			return err
		}
		for _, user := range users {
			if !relay.Orphaned(s, clusters, user.Name) {
				continue
			}
			if err := broker.UnlessGone(m.DeleteUser(ctx, user.Name)); err != nil {
				return err
			}
		}
	}
	memory.usersChecked = true
	return nil
}
