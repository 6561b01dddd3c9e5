package policy

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func TestThePatternLeavesItsOwnDeadLetterQueueOut(t *testing.T) {
	render := func(edits ...func(*v1alpha1.QueuePolicy)) (Rendered, error) {
		return Render(queuePolicy(v1alpha1.ReplicationNone, edits...), vhostOf(t, "4.3.6").Capabilities)
	}
	inner := deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "orders.dead"})
	got, err := render(inner, hardLimits(v1alpha1.HardLimits{MaxLength: ptr(int64(5))}))
	if err != nil {
		t.Fatal(err)
	}
	if want := topology.Sparing(`^orders\.`, "orders.dead"); got.Policy.Pattern != want || got.Operator.Pattern != want {
		t.Errorf("patterns %q and %q, want %q", got.Policy.Pattern, got.Operator.Pattern, want)
	}
	if _, err := render(inner, pattern("^orders|"+strings.Repeat("x", topology.MaxPattern-20))); err == nil || !strings.Contains(err.Error(), "would be too long") {
		t.Errorf("a pattern without room: %v", err)
	}
	outer, err := render(deadLetter(v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: "dead"}))
	if err != nil || outer.Policy.Pattern != `^orders\.` {
		t.Errorf("pattern %q, %v", outer.Policy.Pattern, err)
	}
}
