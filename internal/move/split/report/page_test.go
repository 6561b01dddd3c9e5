package report

import (
	"math"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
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
