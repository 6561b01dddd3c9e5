//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"testing"
)

// TestDifferentialWithMoreSeeds continues where TestDifferential ends.
func TestDifferentialWithMoreSeeds(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make migration-long")
	}
	t.Parallel()
	differentials(t, gateSeeds, 45)
}

// TestSequencesWithMoreSeeds has the sequences for which the gate has no time.
func TestSequencesWithMoreSeeds(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make migration-long")
	}
	if *sequenceSeeds != "" {
		t.Skip("the flag -seeds belongs to TestSequences: add -run TestSequences")
	}
	t.Parallel()
	playSequences(t, "0,5,7,43,74,163")
}
