package observe

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Events returns who can read the events of the broker, as of at most a poll interval ago. A broker whose nodes all report that they
// lack the plugin costs no request.
func (b Broker) Events(ctx context.Context) (events link.Events, err error) {
	facts, _, err := b.Facts(ctx)
	if err != nil {
		return events, err
	}

	unreported := false
	for _, node := range facts.Nodes {
		unreported = unreported || (node.Running && node.EnabledPlugins == nil)
		events.Enabled = events.Enabled || slices.Contains(node.EnabledPlugins, broker.EventPlugin)
		events.OtherBackend = events.OtherBackend || link.HasOtherBackend(node.EnabledPlugins)
	}
	if !events.Enabled && !unreported {
		return link.Events{}, nil
	}

	s := b.snapshots
	events.Outlets, _, err = b.shared.eventOutlets.Get(ctx, s, s.now().Add(-s.poll), anything[[]broker.EventOutlet], b.EventOutlets)
	if err != nil || len(events.Outlets) == 0 {
		return events, err
	}

	logins, _, err := b.SharedLogins(ctx, "", s.poll)
	if broker.KindOf(err) == broker.Unauthorized {
		return events, nil
	}
	events.Logins = logins.Users
	return events, err
}
