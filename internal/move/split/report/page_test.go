package report

import (
	"math"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/splittest"
)

func TestLinesAreAsWideAsTheirQueues(t *testing.T) {
	plan := &split.Plan{Classes: []split.Totals{
		{Class: "orders", Move: 2000},
		{Class: "notify", Move: 1000},
		{Class: "audit", Move: 1},
	}}

	lines := ways(plan)
	orders, notify, audit := lines[0].Width, lines[1].Width, lines[2].Width

	if math.Abs(orders/notify-2) > 0.01 {
		t.Errorf("twice the queues are drawn %.2f times as wide", orders/notify)
	}
	if orders > lane {
		t.Errorf("the widest line (%.1f) does not fit its lane (%d)", orders, lane)
	}
	if audit < 1 {
		t.Errorf("the line of one queue is too thin to see: %.2f", audit)
	}
}

func TestThePageShowsControlCharactersAsTheTextDoes(t *testing.T) {
	const name, shown = "<b>\x1b[2J\n\t\u202e\u0085\xff", `&lt;b&gt;\x1b[2J\n\t\u202e\u0085\xff`
	plan := splittest.Example()
	plan.Queues[0].Name = "queue" + name
	plan.Queues[0].VHost = "vhost" + name
	plan.Targets[0].Name = "target" + name
	plan.Findings[0].Examples = []string{"example" + name}

	page, err := Page(plan, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"queue", "vhost", "target", "example"} {
		if !strings.Contains(string(page), kind+shown) {
			t.Errorf("the page does not show %s", kind+shown)
		}
	}
	if strings.ContainsAny(string(page), "\x1b\u202e\u0085") {
		t.Error("the page has a control character")
	}
}
