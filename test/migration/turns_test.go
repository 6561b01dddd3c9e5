//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"testing"
	"time"
)

// shortTestsAtOnce is how many short tests run beside the long ones.
const shortTestsAtOnce = 4

var turns = make(chan struct{}, shortTestsAtOnce)

// parallelInTurn is t.Parallel for a short test without parallel subtests. Go resumes parallel tests in any order, so a long one could
// start last. The suite therefore admits all tests with -parallel, and only the short ones wait here.
func parallelInTurn(t *testing.T) {
	t.Helper()
	t.Parallel()

	began := time.Now()
	turns <- struct{}{}
	t.Cleanup(func() { <-turns })
	t.Logf("the test's time includes %s of waiting for its turn", time.Since(began).Round(time.Second))
}
