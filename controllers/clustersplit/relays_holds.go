package clustersplit

import (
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
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// A hold sets the connection limit of a vhost to 0, which leaves the management API and established links working. As in a
// QueueMigration, an exchange called the gate names who has closed the vhost, and keeps the previous limit.

const whyHeld = "messages for lost queues would be confirmed and dropped"

// beginHolds returns the writes that close the vhosts. Each is tried whatever becomes of the others.
func (w *relayWrites) beginHolds(ctx context.Context) bySite {
	closed := bySite{}
	for _, m := range w.members {
		vhosts := w.decision.Holds.Close[m.seen.Key]
		if len(vhosts) == 0 {
			continue
		}

		limits, err := m.VHostLimits(ctx)
		limitsKnown := w.Known(err)
		disconnection := w.add(whyHeld, func(ctx context.Context) error {
			// The clients of a vhost that is still open would only reconnect.
			stillOpen := func(vhost string) bool { return !closed[site{m.seen.Key, vhost}].Succeeded() }
			return disconnectApplications(ctx, m.Client, slices.DeleteFunc(slices.Clone(vhosts), stillOpen))
		})

		for _, vhost := range vhosts {
			closure := w.hold(m, vhost, connectionLimit(limits, vhost), limitsKnown)
			closed[site{m.seen.Key, vhost}] = closure
			disconnection.After(closure)
		}
	}
	return closed
}

// hold returns a write that succeeds if a vhost is closed. limit is the one that it has now.
func (w *relayWrites) hold(m *member, vhost string, limit *int, limitKnown *writes.Write) *writes.Write {
	owner := relay.Owner(w.split)
	gate := migration.ClosedBy(m.seen.VHosts[vhost].Exchanges)
	if gate != nil && gate.Owner != owner {
		return w.Join() // a QueueMigration has closed it, and will restore the limit
	}

	limitKept := limitKnown
	if gate == nil {
		declare := func(ctx context.Context) error { return m.PutExchange(ctx, migration.GateOf(vhost, owner, limit)) }
		limitKept = w.add(whyHeld, declare).Needs(limitKnown)
	}
	if limit != nil && *limit == 0 {
		return limitKept
	}
	return w.add(whyHeld, func(ctx context.Context) error { return refuseClients(ctx, m.Client, vhost) }).Needs(limitKept)
}

func refuseClients(ctx context.Context, api broker.Client, vhost string) error {
	return api.PutLimit(ctx, broker.Limit{Of: vhost, Name: broker.MaxConnections})
}

// endHolds leaves a vhost closed while a write that restores its routes fails, also after the hold has timed out.
func (w *relayWrites) endHolds(routes map[site][]*writes.Write) (opened []*writes.Write) {
	for _, m := range w.members {
		for _, vhost := range w.decision.Holds.Open[m.seen.Key] {
			open := func(ctx context.Context) error {
				return openVHosts(ctx, m.Client, relay.Owner(w.split), []string{vhost})
			}
			opened = append(opened, w.Add(open).Needs(routes[site{m.seen.Key, vhost}]...))
		}
	}
	return opened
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

// abandonHolds opens the recorded vhosts of a split that is being deleted. A failure must not block its deletion.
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
