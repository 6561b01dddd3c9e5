package clustersplit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A hold sets the connection limit of a vhost to 0, which leaves the management API and established links working. As in a
// QueueMigration, an exchange called the gate names who has closed the vhost, and keeps the previous limit.

// beginHolds comes before all other writes, because messages are dropped until then. It returns the first failure.
func beginHolds(ctx context.Context, s *v1alpha1.ClusterSplit, all members, d relay.Decision) (failure error) {
	for _, m := range all {
		err := closeVHosts(ctx, m, relay.Owner(s), d.Holds.Close[m.seen.Key])
		failure = cmp.Or(failure, err)
	}
	return failure
}

// endHolds returns the first failure.
func endHolds(ctx context.Context, s *v1alpha1.ClusterSplit, all members, d relay.Decision) (failure error) {
	for _, m := range all {
		err := openVHosts(ctx, m.Client, relay.Owner(s), d.Holds.Open[m.seen.Key])
		failure = cmp.Or(failure, err)
	}
	return failure
}

func closeVHosts(ctx context.Context, m *member, owner string, vhosts []string) error {
	if len(vhosts) == 0 {
		return nil
	}
	ctx = writelog.WithReason(ctx, "messages for lost queues would be confirmed and dropped")

	limits, err := m.VHostLimits(ctx)
	if err != nil {
		return err
	}
	for _, vhost := range vhosts {
		gate := migration.ClosedBy(m.seen.VHosts[vhost].Exchanges)
		if gate != nil && gate.Owner != owner {
			continue // a QueueMigration has closed it, and will restore the limit
		}

		limit := connectionLimit(limits, vhost)
		if gate == nil {
			if err := m.PutExchange(ctx, migration.GateOf(vhost, owner, limit)); err != nil {
				return err
			}
		}
		if limit == nil || *limit != 0 {
			if err := m.PutLimit(ctx, broker.Limit{Of: vhost, Name: broker.MaxConnections}); err != nil {
				return err
			}
		}
	}
	return disconnectApplications(ctx, m.Client, vhosts)
}

// connectionLimit returns nil if a vhost has none.
func connectionLimit(limits []broker.Limit, vhost string) *int {
	for _, l := range limits {
		if l.Of == vhost && l.Name == broker.MaxConnections {
			return &l.Value
		}
	}
	return nil
}

// disconnectApplications is repeated for as long as a hold lasts, because the broker lists a new connection late.
func disconnectApplications(ctx context.Context, api broker.Client, vhosts []string) error {
	connections, err := api.Connections(ctx)
	if err != nil {
		return err
	}

	var names []string
	for _, c := range connections {
		if c.OfApplication() && slices.Contains(vhosts, c.VHost) {
			names = append(names, c.Name)
		}
	}

	closing := closer{reason: "Warren is restoring the queues of a lost node, please reconnect"}
	_, err = closing.closeOn(ctx, api, names, closesAtOnce)
	return err
}

// openVHosts restores the limits of those vhosts that this owner has closed. The gate goes last, so that a failure is retried.
func openVHosts(ctx context.Context, api broker.Client, owner string, vhosts []string) error {
	ctx = writelog.WithReason(ctx, "the vhost takes clients again")
	for _, vhost := range vhosts {
		exchanges, err := api.Exchanges(ctx, vhost)
		if broker.UnlessGone(err) != nil {
			return err
		}
		gate := migration.ClosedBy(exchanges)
		if gate == nil || gate.Owner != owner {
			continue
		}

		if err := restoreConnectionLimit(ctx, api, vhost, gate.Limit); err != nil {
			return err
		}

		err = api.DropExchange(ctx, vhost, migration.GateOf(vhost, owner, nil).Name)
		if broker.UnlessGone(err) != nil {
			return err
		}
	}
	return nil
}

// abandonHolds opens the recorded vhosts of a split whose relays are no longer maintained. A failure must not block its deletion.
func (r *Reconciler) abandonHolds(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	previous, err := r.recallRelays(ctx, s)
	if err != nil || len(previous.record.Holds) == 0 {
		return err
	}
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return err
	}

	for key, held := range previous.record.Holds {
		at := target.From(s.Namespace, execution.EndOf(s, key), clusters)
		if at.Reason != "" {
			continue // it is gone, or the revocation of its grant has opened it
		}

		vhosts := slices.Sorted(maps.Keys(held))
		b, err := r.Reader.Open(ctx, s.Namespace, at, false)
		if err == nil {
			err = openVHosts(ctx, b.Client, relay.Owner(s), vhosts)
		}
		if err != nil {
			note := fmt.Sprintf("%s may still refuse clients, as in vhost %q: reset its max-connections limit", at.Key, vhosts[0])
			r.Events.Eventf(s, nil, corev1.EventTypeWarning, "ClientsHeld", "Release", "%s", note)
		}
	}
	return nil
}

// openAll opens every vhost of a cluster that this owner has closed.
func openAll(ctx context.Context, api broker.Client, owner string) error {
	limits, err := api.VHostLimits(ctx)
	if err != nil {
		return err
	}

	var closed []string
	for _, l := range limits {
		if l.Name == broker.MaxConnections && l.Value == 0 {
			closed = append(closed, l.Of)
		}
	}
	return openVHosts(ctx, api, owner, closed)
}

// withoutHolds leaves out the limits that holds have set, which the status explains already.
func withoutHolds(limits []broker.Limit, held []string) []broker.Limit {
	return slices.DeleteFunc(limits, func(l broker.Limit) bool { return l.Name == broker.MaxConnections && slices.Contains(held, l.Of) })
}
