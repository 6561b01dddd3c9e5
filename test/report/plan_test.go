//go:build browser

package report_test

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/report"
	"github.com/warren-mq/warren/internal/move/split/splittest"
)

// The plan of a split: the golden one, and one with many classes and names that cannot be broken.
func TestPlanInABrowser(t *testing.T) {
	example, err := filepath.Abs(filepath.Join(root, "internal/move/split/report/testdata/plan.html"))
	if err != nil {
		t.Fatal(err)
	}
	page, err := report.Page(hardPlan(), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "hard.html")
	if err := os.WriteFile(file, page, 0o644); err != nil {
		t.Fatal(err)
	}
	b := start(t)
	for name, file := range map[string]string{"plan": example, "plan-hard": file} {
		for _, s := range screens {
			t.Run(name+"-"+s.name, func(t *testing.T) { look(t, b, name, file, s, 1) })
		}
	}
}

func hardPlan() *split.Plan {
	in := splittest.ExampleInput()
	long := strings.Repeat("nospaceatall", 12)
	in.Source.Name = long
	for i := range in.Source.Has.Queues {
		in.Source.Has.Queues[i].Name += long
	}
	last := in.Classes[len(in.Classes)-1]
	in.Classes = in.Classes[:len(in.Classes)-1]
	for _, letter := range "abcdefghijklmnopqrstuvwxyz" {
		class := last
		class.Name, class.Patterns = strings.Repeat(string(letter), 40), []string{string(letter) + ".*" + string(letter)}
		in.Classes = append(in.Classes, class)
	}
	in.Options.Relays = split.RelaysAlways

	in.Source.Traffic = &flow.Model{Seconds: 30}
	for i, q := range in.Source.Has.Queues {
		in.Source.Traffic.Flows = append(in.Source.Traffic.Flows, flow.Flow{
			Publisher: flow.Application{Name: strconv.Itoa(i % 3)}, Messages: 100,
			Copies: []flow.Copy{{Queue: flow.Queue{VHost: q.VHost, Name: q.Name}, Messages: 100}},
		})
	}
	return planner.Make(in)
}
