package management

import (
	"context"
	"fmt"
	"slices"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Clients of this package replace queues too.
var _ broker.Replacer = (*client)(nil)

// Permitted implements broker.Replacer.
func (c *client) Permitted(ctx context.Context, vhost string) ([]string, error) {
	var replies []struct {
		User  string `json:"user"`
		VHost string `json:"vhost"`
	}
	op := fmt.Sprintf("list permissions in vhost %q", vhost)
	if err := c.get(ctx, op, at("vhosts").named(vhost).and("permissions"), nil, &replies); err != nil {
		return nil, err
	}
	users := make([]string, 0, len(replies))
	for _, r := range replies {
		if r.VHost != vhost {
			return nil, misdirected(op, r.VHost)
		}
		users = append(users, r.User)
	}
	slices.Sort(users)
	return users, nil
}

// Disconnect implements broker.Replacer. The broker ends one connection after the other, with its channels, before it answers.
func (c *client) Disconnect(ctx context.Context, user string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("close the connections of user %q", user), long: true})
	return result(api.CloseAllConnectionsOfUser(user))
}

// DeleteUnusedQueue implements broker.Replacer.
func (c *client) DeleteUnusedQueue(ctx context.Context, vhost, name string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete queue %q of vhost %q if it is unused", name, vhost)})
	return result(api.DeleteQueue(vhost, name, rabbithole.QueueDeleteOptions{IfEmpty: true, IfUnused: true}))
}
