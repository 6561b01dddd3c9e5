package suggest

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestASuggestionKeepsTheSeriesTheTypesAndTheReplicas(t *testing.T) {
	all := map[string]any{"ha-mode": "all"}
	exactly := func(n int64) map[string]any { return map[string]any{"ha-mode": "exactly", "ha-params": n} }

	for name, c := range map[string]struct {
		nodes   int
		policy  map[string]any
		upgrade bool
		want    string
	}{
		"one node":                   {1, exactly(2), false, `{replicas: 1, version: "3.13"}`},
		"two copies on nine nodes":   {9, exactly(2), false, `{replicas: 3, version: "3.13"}`},
		"four copies on nine nodes":  {9, exactly(4), false, `{replicas: 5, version: "3.13"}`},
		"copies on all seven nodes":  {7, all, false, `{replicas: 7, version: "3.13"}`},
		"an export":                  {0, all, false, `{replicas: 3, version: "3.13"}`},
		"an export with five copies": {0, exactly(5), false, `{replicas: 5, version: "3.13"}`},
		"an upgrade":                 {1, nil, true, `{replicas: 3, version: "4.3"}`},
	} {
		in := input("a")
		in.Upgrade = c.upgrade
		in.Source.Capabilities.Version = broker.Version{Major: 3, Minor: 13, Patch: 7}
		in.Source.Nodes = make([]broker.Node, c.nodes)
		in.Source.Has.Queues[0].EffectiveDefinition = c.policy

		s, err := Make(*in)
		if err != nil {
			t.Fatal(err)
		}
		manifest := string(s.Manifest())
		if !strings.Contains(manifest, c.want) || strings.Contains(manifest, "queueType: Classic") == c.upgrade {
			t.Errorf("%s: want %s in\n%s", name, c.want, manifest)
		}
	}
}
