package management

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// FeatureFlags implements broker.Upgrader.
func (c *client) FeatureFlags(ctx context.Context) ([]broker.FeatureFlag, error) {
	var replies []struct {
		Name      string `json:"name"`
		State     string `json:"state"`
		Stability string `json:"stability"`
	}
	if err := c.get(ctx, "list the feature flags", at("feature-flags"), nil, &replies); err != nil {
		return nil, err
	}
	out := make([]broker.FeatureFlag, 0, len(replies))
	for _, reply := range replies {
		out = append(out, broker.FeatureFlag{Name: reply.Name, Enabled: reply.State == "enabled", Stability: reply.Stability})
	}
	return out, nil
}

// EnableFeatureFlag implements broker.Upgrader.
func (c *client) EnableFeatureFlag(ctx context.Context, name string) error {
	api, result := c.write(ctx, call{op: "enable the feature flag " + name, long: true, silent: true})
	return result(api.EnableFeatureFlag(name))
}

// DeprecatedInUse implements broker.Upgrader.
func (c *client) DeprecatedInUse(ctx context.Context) ([]string, error) {
	var replies []struct {
		Name string `json:"name"`
	}
	if err := c.list(ctx, "list the deprecated features in use", at("deprecated-features", "used"), nil, &replies); err != nil {
		return nil, err
	}
	out := []string{}
	for _, reply := range replies {
		out = append(out, reply.Name)
	}
	slices.Sort(out)
	return out, nil
}
