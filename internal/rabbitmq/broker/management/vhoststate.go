package management

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

type vhostReply struct {
	Name string `json:"name"`
	// States are by node: running, stopped or nodedown. The broker asks each node, whether it collects statistics or not.
	States           map[string]string `json:"cluster_state"`
	DefaultQueueType json.RawMessage   `json:"default_queue_type"`
}

func (c *client) vhostStates(ctx context.Context) ([]vhostReply, error) {
	const op = "read the state of the vhosts"

	query := columns("name,cluster_state,default_queue_type")
	query.Set("disable_stats", "true")

	var replies []vhostReply
	if err := c.list(ctx, op, at("vhosts"), query, &replies); err != nil {
		return nil, err
	}
	for _, vhost := range replies {
		if len(vhost.States) == 0 {
			return nil, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: fmt.Sprintf("the response has none for vhost %q", vhost.Name)}
		}
	}
	return replies, nil
}

// queueTypeOf returns "" for a vhost without a default.
func queueTypeOf(reported json.RawMessage) broker.QueueType {
	if name := optionalName(reported); name != nil && *name != "undefined" {
		return broker.QueueType(*name)
	}
	return ""
}

// StoppedVHosts implements broker.NodeReader.
func (c *client) StoppedVHosts(ctx context.Context) (map[string][]string, error) {
	replies, err := c.vhostStates(ctx)
	if err != nil {
		return nil, err
	}

	stopped := map[string][]string{}
	for _, vhost := range replies {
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
