package broker_test

import (
	"context"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// testUpgrades: a new broker has every stable feature flag, enabling one again is success, and one that uses nothing deprecated
// says so.
func testUpgrades(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	flags, err := client.FeatureFlags(ctx)
	must(t, err)
	if disabled := gate.Disabled(flags); len(disabled) > 0 {
		t.Errorf("stable feature flags of a new broker are disabled: %v", disabled)
	}
	i := slices.IndexFunc(flags, func(f broker.FeatureFlag) bool { return f.Enabled && f.Stability == "stable" })
	if i < 0 {
		t.Fatalf("no flag is stable: %+v", flags)
	}
	must(t, client.EnableFeatureFlag(ctx, flags[i].Name))
	s.wantKind(t, client.EnableFeatureFlag(ctx, "no-such-flag"), broker.Invalid)
	if !s.caps.DeprecatedFeatures {
		return
	}
	used, err := client.DeprecatedInUse(ctx)
	must(t, err)
	if len(used) > 0 {
		t.Errorf("deprecated features in use: %v", used)
	}
}
