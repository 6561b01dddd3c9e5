package management

import (
	"context"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// StoppedVHosts implements broker.NodeReader.
func (c *client) StoppedVHosts(ctx context.Context) (map[string][]string, error) {
	const op = "read the state of the vhosts"

	query := columns("name,cluster_state")
	query.Set("disable_stats", "true")

	var replies []struct {
		Name string `json:"name"`
		// States are by node: running, stopped or nodedown. The broker asks each node, whether it collects statistics or not.
		States map[string]string `json:"cluster_state"`
	}
	if err := c.list(ctx, op, at("vhosts"), query, &replies); err != nil {
		return nil, err
	}

	stopped := map[string][]string{}
	for _, vhost := range replies {
		if len(vhost.States) == 0 {
			return nil, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: fmt.Sprintf("the response has none for vhost %q", vhost.Name)}
		}
		for node, state := range vhost.States {
			if state == "stopped" {
				stopped[node] = append(stopped[node], vhost.Name)
			}
		}
	}

	for _, names := range stopped {
		slices.Sort(names)
	}
	return stopped, nil
}
