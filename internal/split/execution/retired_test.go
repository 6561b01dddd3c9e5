package execution

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/split"
)

func TestEditsAfterTheSourceHasRetired(t *testing.T) {
	s := &v1alpha1.ClusterSplit{}
	approved := &split.Plan{Hash: "approved", Relays: &split.Relays{Foreign: []split.Object{{Name: "new"}, {Name: "foreign"}}}}
	for _, name := range []string{"a", "b"} {
		s.Spec.Classes = append(s.Spec.Classes, v1alpha1.SplitClass{Name: name, Queues: []string{"^" + name},
			Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: name}}})
	}
	for _, c := range split.Read(s.Spec, s.Namespace).Classes {
		approved.Relays.Classes = append(approved.Relays.Classes, c.Rules())
	}
	if plan, why := Extend(s, approved); plan != nil || why != "" {
		t.Fatalf("without an edit: %+v, %q", plan, why)
	}

	s.Spec.Classes[0].Queues = []string{"^a", "^b|^new"}
	plan, why := Extend(s, approved)
	if plan == nil || plan.Hash != approved.Hash || len(approved.Relays.Added) > 0 {
		t.Fatalf("with a new pattern: %+v, %q", plan, why)
	}
	for queue, want := range map[string]string{"new": "a", "b.q": "b"} {
		if class, _ := plan.Relays.Classifier()(split.Object{Name: queue}); class == nil || class.Name != want {
			t.Errorf("queue %s is in class %+v", queue, class)
		}
	}
	if again, _ := Extend(s, plan); again != nil || !slices.Equal(plan.Relays.Foreign, []split.Object{{Name: "foreign"}}) {
		t.Errorf("the foreign queues are %v, and the second time gives %+v", plan.Relays.Foreign, again)
	}

	s.Spec.Classes[1].Target.ClusterRef.Name = "c"
	if _, why := Extend(s, plan); !strings.Contains(why, "class b differs") {
		t.Errorf("with another target: %q", why)
	}
}
