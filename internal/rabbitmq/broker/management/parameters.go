package management

import (
	"context"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// GlobalParameters implements broker.Parameters.
func (c *client) GlobalParameters(ctx context.Context) (map[string]any, error) {
	var replies []struct {
		Name  string `json:"name"`
		Value any    `json:"value"`
	}
	if err := c.getList(ctx, "list global parameters", at("global-parameters"), nil, &replies); err != nil {
		return nil, err
	}
	out := make(map[string]any, len(replies))
	for _, reply := range replies {
		out[reply.Name] = reply.Value
	}
	return broker.NormalizeDefinition(out), nil
}

// Shovels implements broker.Parameters.
func (c *client) Shovels(ctx context.Context) ([]broker.Shovel, error) {
	var replies []struct {
		VHost string         `json:"vhost"`
		Name  string         `json:"name"`
		Value map[string]any `json:"value"`
	}
	if err := c.list(ctx, "list shovels", at("parameters", "shovel"), nil, &replies); err != nil {
		return nil, err
	}
	var out []broker.Shovel
	for _, r := range replies {
		out = append(out, broker.ShovelOf(r.VHost, r.Name, r.Value))
	}
	return out, nil
}
