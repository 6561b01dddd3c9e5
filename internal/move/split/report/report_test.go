package report

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/splittest"
	"github.com/warren-mq/warren/test/golden"
)

// What people see of a plan that has something of everything.
func TestExample(t *testing.T) {
	p := splittest.Example()
	var text bytes.Buffer
	if err := Text(&text, p); err != nil {
		t.Fatal(err)
	}
	golden.Equal(t, filepath.Join("testdata", "plan.txt"), text.Bytes())
	for i, line := range strings.Split(text.String(), "\n") {
		if n := len([]rune(line)); n > 160 {
			t.Errorf("line %d has %d letters: %s", i+1, n, line)
		}
	}
	page, err := Page(p, time.Date(2026, 12, 17, 7, 0, 0, 0, time.UTC))
	if err != nil {
		t.Fatal(err)
	}
	golden.Equal(t, filepath.Join("testdata", "plan.html"), page)
}

// The same source with the default of spec.relays. The manual shows the top of this page.
func TestExampleWithRelays(t *testing.T) {
	in := splittest.ExampleInput()
	in.Options.Relays = split.RelaysByDefault
	page, err := Page(planner.Make(in), time.Date(2026, 12, 17, 7, 0, 0, 0, time.UTC))
	if err != nil {
		t.Fatal(err)
	}
	golden.Equal(t, filepath.Join("testdata", "relays.html"), page)
}
