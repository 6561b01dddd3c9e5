package reconciler

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/link/rehearsal"
)

func TestARehearsalOutlastsOneSlowReading(t *testing.T) {
	now := time.Unix(0, 0)
	stage := Stage{Now: func() time.Time { return now }}
	var state rehearsal.State

	for _, script := range []*rehearsal.Script{{Subject: "a move"}, nil} {
		if err := stage.Rehearse(t.Context(), &state, script); err != nil {
			t.Fatal(err)
		}

		now = now.Add(time.Hour)
		justRehearsed := script != nil
		if verdict := state.Judge("a move", now); verdict.Due == justRehearsed {
			t.Errorf("just rehearsed: %t; the verdict is %+v", justRehearsed, verdict)
		}
	}
}
