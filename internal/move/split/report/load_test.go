package report

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/splittest"
)

func TestThePlanStartsWithItsGain(t *testing.T) {
	in := splittest.ExampleInput()
	in.Source.Traffic = &flow.Model{Seconds: 30, Flows: []flow.Flow{{Messages: 1000, Copies: []flow.Copy{
		{Queue: flow.Queue{VHost: "/", Name: "events.all"}, Messages: 900},
		{Queue: flow.Queue{VHost: "/", Name: "worker.resize-0"}, Messages: 100},
	}}}}
	plan := planner.Make(in)

	var text strings.Builder
	if err := Text(&text, plan); err != nil {
		t.Fatal(err)
	}
	start, _, _ := strings.Cut(strings.Join(strings.Fields(text.String()), " "), "CLASS")
	for _, want := range []string{
		"Estimated gain: 0.56 to 0.92", "10% of the messages will cross", "worker 10% 29% 100/s 100/s", "100% of the messages are unknown",
		"all on one cluster", split.ConversionCaveat,
	} {
		if !strings.Contains(start, want) {
			t.Errorf("the text lacks %q: %s", want, start)
		}
	}

	page, err := Page(plan, time.Time{})
	if want := "<title>analytics to worker: 100/s</title>"; err != nil || !strings.Contains(string(page), want) {
		t.Errorf("the page lacks %q: %v", want, err)
	}
}
