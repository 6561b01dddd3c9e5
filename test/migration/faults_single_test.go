//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// One move between single nodes meets, in turn, all faults that need no cluster.
func TestOneMoveOutlivesSeveralFaults(t *testing.T) {
	t.Parallel()
	newGround(t, 1).survive(t, "faults", ofScenes, v1alpha1.OrderingBestEffort)
}
