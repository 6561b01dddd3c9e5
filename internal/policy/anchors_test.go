package policy

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// C3: a name that is taken for a pattern also matches other names; that is said, and holds nothing up.
func TestAPatternThatMatchesPartsOfNamesIsWarnedOf(t *testing.T) {
	for _, c := range []struct{ pattern, says string }{
		{"billing", "2 queues (billing.dlq, prebilling). Use ^(?:billing)$"},
		{`billing\.`, "1 queue (billing.dlq)"},
		{"^billing", ""},
		{"billing$", ""},
		{"(x|^billing)", ""},
		{"[^a]illing", "2 queues"}, // no anchor: a class
		{".*billing.*", ""},
		{".", ""},
		{"orders", ""},
		{"billing(?!x)", ""}, // only the broker can tell
	} {
		v := vhostOf(t, "4.3.6", held("billing", broker.Classic, 0), held("billing.dlq", broker.Classic, 0), held("prebilling", broker.Classic, 0))
		p := queuePolicy(v1alpha1.ReplicationNone, limits(v1alpha1.QueueLimits{Overflow: v1alpha1.RejectPublish}))
		p.Spec.Pattern = c.pattern
		got := dangersOf(t, p, v)
		if said := strings.Join(got.Warnings, "\n"); !strings.Contains(said, c.says) || c.says == "" && strings.Contains(said, "the pattern") || len(got.Refusals) > 0 {
			t.Errorf("%s: warnings %q, refusals %+v; want %q", c.pattern, got.Warnings, got.Refusals, c.says)
		}
	}
}
