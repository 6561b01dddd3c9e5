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
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/closing"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

const whyHeld = "messages for lost queues would be confirmed and dropped"

func (m *member) vhost(name string) closing.VHost { return closing.VHost{Broker: m.Broker, Name: name} }

// beginHolds returns the writes that close the vhosts. Each is tried whatever becomes of the others.
func (w *relayWrites) beginHolds() bySite {
	closed := bySite{}
	for _, m := range w.members {
		vhosts := w.decision.Holds.Close[m.seen.Key]
		if len(vhosts) == 0 {
			continue
		}

		disconnection := w.add(whyHeld, func(ctx context.Context) error {
			// The clients of a vhost that is still open would only reconnect.
			stillOpen := func(vhost string) bool { return !closed[site{m.seen.Key, vhost}].Succeeded() }
			return disconnectApplications(ctx, m.Client, slices.DeleteFunc(slices.Clone(vhosts), stillOpen))
		})

		for _, vhost := range vhosts {
			hold := w.add(whyHeld, func(ctx context.Context) error { return m.vhost(vhost).Close(ctx, relay.Owner(w.split)) })
			closed[site{m.seen.Key, vhost}] = hold
			disconnection.After(hold)
		}
	}
	return closed
}

// endHolds leaves a vhost closed while a write that restores its routes fails, also after the hold has timed out.
func (w *relayWrites) endHolds(routes map[site][]*writes.Write) (opened []*writes.Write) {
	for _, m := range w.members {
		for _, vhost := range w.decision.Holds.Open[m.seen.Key] {
			open := func(ctx context.Context) error {
				return openVHosts(ctx, m.Broker, relay.Owner(w.split), []string{vhost})
			}
			opened = append(opened, w.Add(open).Needs(routes[site{m.seen.Key, vhost}]...))
		}
	}
	return opened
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

	connectionCloser := closer{reason: "Warren is restoring the queues of a lost node, please reconnect"}
	_, err = connectionCloser.closeOn(ctx, api, names, closesAtOnce)
	return err
}

// openVHosts ends the holds of an owner in some vhosts.
func openVHosts(ctx context.Context, b observe.Broker, owner string, vhosts []string) error {
	ctx = writelog.WithReason(ctx, "the hold has ended")
	for _, name := range vhosts {
		vhost := closing.VHost{Broker: b, Name: name}
		if _, err := vhost.Open(ctx, owner); err != nil {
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
			err = openVHosts(ctx, b, relay.Owner(s), vhosts)
		}
		if err != nil {
			note := fmt.Sprintf("%s may still refuse clients, as in vhost %q: reset its max-connections limit", at.Key, vhosts[0])
			r.Events.Eventf(s, nil, corev1.EventTypeWarning, "ClientsHeld", "Release", "%s", note)
		}
	}
	return nil
}

// openAll opens every vhost of a cluster that this owner has closed.
func openAll(ctx context.Context, b observe.Broker, owner string) error {
	limits, err := b.Client.VHostLimits(ctx)
	if err != nil {
		return err
	}

	var closed []string
	for _, l := range limits {
		if l.Name == broker.MaxConnections && l.Value == 0 {
			closed = append(closed, l.Of)
		}
	}
	return openVHosts(ctx, b, owner, closed)
}

// withoutHolds leaves out the limits that holds have set, which the status explains already.
func withoutHolds(limits []broker.Limit, held []string) []broker.Limit {
	return slices.DeleteFunc(limits, func(l broker.Limit) bool { return l.Name == broker.MaxConnections && slices.Contains(held, l.Of) })
}
