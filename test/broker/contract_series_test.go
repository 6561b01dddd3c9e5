//go:build broker && (!suite || suite_test_series)

package broker_test

import (
	"testing"
)

// TestContractOfOtherSeries runs on the releases that WARREN_BETWEEN names.
func TestContractOfOtherSeries(t *testing.T) {
	if len(between()) == 0 {
		t.Skip("needs WARREN_BETWEEN: make test-series")
	}
	for _, version := range between() {
		runOnRealBroker(t, version, "")
	}
}
