package observe

import (
	"context"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// clientPolls is for how many poll intervals a listing of clients is reused, unless a recent one is asked for.
const clientPolls = 4

// RecentClients is Clients without details, at most 10 seconds old.
func (b Broker) RecentClients(ctx context.Context) (broker.Clients, error) {
	s := b.snapshots
	read := func(ctx context.Context) (broker.Clients, error) { return b.Client.Clients(ctx, false) }
	found, _, err := b.shared.recentClients.Get(ctx, s, s.now().Add(-min(channelsAge, s.poll)), anything, read)
	return found, err
}

// SharedClients is Clients with details, shared by all reconciles.
func (b Broker) SharedClients(ctx context.Context) (broker.Clients, error) {
	s := b.snapshots
	read := func(ctx context.Context) (broker.Clients, error) { return b.Client.Clients(ctx, true) }
	found, _, err := b.shared.clients.Get(ctx, s, s.now().Add(-clientPolls*s.poll), anything, read)
	return found, err
}
