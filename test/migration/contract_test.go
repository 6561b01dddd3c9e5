//go:build broker && (!suite || suite_test_contract)

package migration

import (
	"cmp"
	"testing"
)

// The same generated topology and traffic run in an untouched vhost and through a move. Every queue must end with the same messages,
// with the same routing keys and properties. The seed also picks the move: from 3.10 to 4.3 by shovel, or in place on either version.
func TestDifferential(t *testing.T) {
	t.Parallel()
	differentials(t, 0, gateSeeds)
}

// The sequences of the simulation run on real brokers under the real operator. The applications also act on an untouched real broker,
// which has to agree with the simulation's model.
func TestSequences(t *testing.T) {
	t.Parallel()
	playSequences(t, cmp.Or(*sequenceSeeds, "25,93"))
}
