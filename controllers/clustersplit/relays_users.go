package clustersplit

import (
	"context"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// deleteOrphanedUsers returns the write that deletes the users which have outlived their links.
func (r *Reconciler) deleteOrphanedUsers(w *relayWrites) *writes.Write {
	return w.add("the link of the user no longer exists", func(ctx context.Context) error { return r.checkUsers(ctx, w.split, w.members) })
}

// recheckUsers makes the next reconcile compare the users with the links.
func (r *Reconciler) recheckUsers(s *v1alpha1.ClusterSplit) {
	memory := r.relays.Get(s.UID)
	memory.usersChecked = false
	r.relays.Set(s.UID, memory)
}

// checkUsers acts once after each outage, after a failed write, and after the operator has started.
func (r *Reconciler) checkUsers(ctx context.Context, s *v1alpha1.ClusterSplit, all members) error {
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
