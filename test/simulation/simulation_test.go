package simulation

import (
	"errors"
	"flag"
	"fmt"
	"testing"
)

var (
	seeds = flag.Uint64("seeds", 1000, "how many seeds to run")
	first = flag.Uint64("first", 0, "the first seed")
)

func play(seed uint64, s Sequence) error {
	var run Run
	m := newModel(&run, SourceVersion(seed))
	m.withoutServices = seed%5 < 2
	m.crowded = seed%7 < 2
	if err := run.Play(m, s); err != nil {
		return err
	}
	return errors.Join(m.refusesLatePublishers(), m.leavesNoPlaceholderBehind())
}

// After any sequence, every cluster has what the untouched broker has, and routes as it does.
func TestASplitFollowsItsApplications(t *testing.T) {
	const parts = 4
	for part := range uint64(parts) {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			for seed := *first + part; seed < *first+*seeds; seed += parts {
				s := withLostVolumes(seed, Generate(seed))
				if play(seed, s) == nil {
					continue
				}
				s = Shortest(s, func(s Sequence) bool {
					err := play(seed, s)
					return err != nil && !errors.Is(err, errNothingToSplit)
				})
				t.Fatalf("seed %d fails %v\nits shortest sequence:\n%s", seed, play(seed, s), s)
			}
		})
	}
}
