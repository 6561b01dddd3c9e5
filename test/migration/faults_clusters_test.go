//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"fmt"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/bench/figures"
)

// Queues move while things break, and Warren is killed after each step that it records, and in between. Each confirmed message is consumed, in its order
// where that was asked for, and nothing is left on the brokers.
func TestMovesOutliveFaults(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make migration-long")
	}
	t.Parallel()
	g := newGround(t, 3)
	for i, f := range append(ofClusters, ofScenes...) {
		t.Run(f.name, func(t *testing.T) {
			g.survive(t, fmt.Sprint("fault-", i), []fault{f}, v1alpha1.OrderingStrict, v1alpha1.OrderingBestEffort)
		})
	}
	found.Add("kills of Warren", float64(g.kills.Load()), "", figures.AtLeast(20), "after each step that it recorded, and in between")
}
