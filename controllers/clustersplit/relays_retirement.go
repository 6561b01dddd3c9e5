package clustersplit

import (
	"cmp"
	"context"

	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/limits"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// observeAdmission reads the connection limits of a source that retires, or that may have to open again.
func observeAdmission(ctx context.Context, all members, retiring map[string]bool, previous relay.Record) {
	hasClosures := len(previous.Closures) > 0
	if !retiring[relay.Source] && !hasClosures {
		return
	}

	for _, m := range all {
		if m.seen.Key == relay.Source && m.seen.Unreadable == "" {
			m.seen.Admission = m.readAdmission(ctx, hasClosures)
		}
	}
}

func (m *member) readAdmission(ctx context.Context, hasClosures bool) snapshot.Admission {
	reported, err := m.VHostLimits(ctx)
	if deniesLimits(err) && !hasClosures {
		return snapshot.Admission{}
	}
	if err != nil {
		return snapshot.Admission{Failure: err.Error()}
	}

	admission := snapshot.Admission{Limits: map[string]*int{}, Pinned: map[string]bool{}}
	cluster := cmp.Or(m.At.Cluster, m.Behind)
	for vhost := range m.seen.VHosts {
		admission.Limits[vhost] = closure.LimitIn(reported, vhost)
		admission.Pinned[vhost] = cluster != nil && limits.ManagesLimit(cluster, broker.Limit{Of: vhost, Name: broker.MaxConnections})
	}
	return admission
}

// deniesLimits reports whether an error is that of a broker that keeps its limits from Warren, as a hosted one may.
func deniesLimits(err error) bool {
	return broker.KindOf(err) == broker.Unauthorized || broker.IsInvalid(err) || broker.IsNotFound(err)
}

// closeSource sets the limits of retiring vhosts to 0. A denial is no failure: placeholders reject the messages.
func (w *relayWrites) closeSource(recorded *writes.Write) bySite {
	closed := bySite{}
	for _, vhost := range w.decision.Retirement.Close {
		refuse := func(ctx context.Context) error {
			if err := w.members.at(relay.Source).vhost(vhost).CloseForGood(ctx); !deniesLimits(err) {
				return err
			}
			return nil
		}
		closed[site{relay.Source, vhost}] = w.add("without its relays, the vhost would confirm and drop messages", refuse).Needs(recorded)
	}
	return closed
}

// reopenSource restores the limits that closeSource has replaced.
func (w *relayWrites) reopenSource(routes map[site][]*writes.Write) (opened []*writes.Write) {
	for _, vhost := range w.decision.Retirement.Open {
		previous := w.decision.Retirement.Closures[vhost].Previous
		restore := func(ctx context.Context) error {
			return w.members.at(relay.Source).vhost(vhost).Restore(ctx, previous)
		}
		opened = append(opened, w.add("the vhost is in use again", restore).Needs(routes[site{relay.Source, vhost}]...))
	}
	return opened
}
