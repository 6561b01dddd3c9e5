package observe

import (
	"context"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/migration"
	"github.com/warren-mq/warren/internal/policy"
)

// Quotas asks the broker for the limits of vhosts and users, and for who there is only when something differs.
func (r Reader) Quotas(ctx context.Context, c *v1alpha1.WorkloadCluster, api broker.Client) (out policy.Quotas, err error) {
	if out.Limits, err = api.Limits(ctx); err != nil {
		return out, err
	}
	if out.Closed, err = closed(ctx, api, out.Limits); err != nil || out.Closed || !out.NamesNeeded(c) {
		return out, err
	}
	if out.VHosts, err = api.VHosts(ctx); err != nil {
		return out, err
	}
	users, err := api.Users(ctx)
	for _, user := range users {
		out.Users = append(out.Users, user.Name)
	}
	return out, err
}

// closed tells whether a vhost that lets nobody in was closed by who replaces queues there. That is known before the limit is set, until it is taken back.
func closed(ctx context.Context, api broker.Topology, limits []broker.Limit) (bool, error) {
	for _, l := range limits {
		if l.OfUser || l.Name != broker.MaxConnections || l.Value != 0 {
			continue
		}
		exchanges, err := api.Exchanges(ctx, l.Of)
		if err != nil || migration.ClosedBy(exchanges) != nil {
			return true, err
		}
	}
	return false, nil
}
