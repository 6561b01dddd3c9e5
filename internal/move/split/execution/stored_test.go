package execution

import (
	"math"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

func TestAStoredPlanDoesNotDifferFromItself(t *testing.T) {
	for name, definition := range map[string]map[string]any{
		"no delivery limit":         {"delivery-limit": int64(-1)},
		"a number beyond a float's": {"max-length-bytes": int64(math.MaxInt64)},
	} {
		plan := &split.Plan{
			Queues: []split.Queue{{VHost: "/", Name: "jobs.1", Fate: split.Moves, Target: "new", Policy: "jobs"}},
			Targets: []split.Sent{{Key: "new", Name: "new",
				Policies: []split.Policy{{Object: split.Object{VHost: "/", Name: "jobs"}, Definition: definition}}}},
		}
		pages, err := split.Pages(&v1alpha1.ClusterSplit{}, split.Approved, plan)
		if err != nil {
			t.Fatal(err)
		}
		stored, err := split.Unpack([][]byte{pages[0].(*corev1.ConfigMap).BinaryData[split.KeyPlan]})
		if err != nil {
			t.Fatal(err)
		}

		if got := Changes(stored, plan, nil); len(got) > 0 {
			t.Errorf("%s: the changes are %q", name, got)
		}
	}
}
