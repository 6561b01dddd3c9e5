package execution

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

func TestADeletionWaitsWhileRelaysAreNeeded(t *testing.T) {
	type world struct {
		*v1alpha1.ClusterSplit
		plan   *split.Plan
		around Surroundings
	}
	annotated := func(key, value string) func(*world) {
		return func(w *world) { w.Annotations = map[string]string{key: value} }
	}
	oneTarget := func(w *world) { w.plan.Targets = w.plan.Targets[:1] }
	retired := func(w *world) { w.plan.Relays.SourceRetired = true }
	sourceGone := func(w *world) { w.around.Gone[split.SourceKey] = true }
	previous := func(c v1alpha1.SplitClusterStatus) func(*world) {
		return func(w *world) { w.Status.Clusters = append(w.Status.Clusters, c) }
	}
	deadLettersCross := func(w *world) {
		w.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionDeletionBlocked, Reason: v1alpha1.ReasonDeadLettersCross}}
	}

	type changes []func(*world)
	for name, c := range map[string]struct {
		changes changes
		waits   bool
	}{
		"two targets":                       {changes{retired}, true},
		"a target and the source":           {changes{oneTarget}, true},
		"the source is deleted too":         {changes{sourceGone}, true},
		"a previous home is in use":         {changes{oneTarget, retired, previous(v1alpha1.SplitClusterStatus{WaitsFor: "it"})}, true},
		"an annotation that is not true":    {changes{annotated(v1alpha1.AnnotationOrphan, "false")}, true},
		"the classes are merged":            {changes{oneTarget, retired, previous(v1alpha1.SplitClusterStatus{Deletable: true})}, false},
		"one target, and no source is left": {changes{oneTarget, sourceGone}, false},
		"one target, and no source is set":  {changes{oneTarget, func(w *world) { w.Spec.Source = v1alpha1.SplitSource{} }}, false},
		"remove-relays":                     {changes{annotated(v1alpha1.AnnotationRemoveRelays, "true")}, false},
		"remove-relays, with dead letters":  {changes{annotated(v1alpha1.AnnotationRemoveRelays, "true"), deadLettersCross}, true},
		"orphan, with dead letters":         {changes{annotated(v1alpha1.AnnotationOrphan, "true"), deadLettersCross}, false},
		"orphan":                            {changes{annotated(v1alpha1.AnnotationOrphan, "true")}, false},
		"a target is deleted too":           {changes{func(w *world) { w.around.Gone["b"] = true }}, false},
		"the namespace is deleted":          {changes{func(w *world) { w.around.NamespaceEnds = true }}, false},
		"no relay was created yet":          {changes{func(w *world) { w.Status.Classes = nil }}, false},
		"a plan without relays":             {changes{func(w *world) { w.plan.Relays = nil }}, false},
		"no approved plan":                  {changes{func(w *world) { w.plan = nil }}, false},
	} {
		w := &world{
			ClusterSplit: &v1alpha1.ClusterSplit{},
			plan:         &split.Plan{Relays: &split.Relays{}, Targets: []split.Sent{{Key: "a"}, {Key: "b"}}},
			around:       Surroundings{Gone: map[string]bool{}},
		}
		w.Spec.Source.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "old"}
		w.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "a"}}
		for _, change := range c.changes {
			change(w)
		}

		if waits := DeletionWaits(w.ClusterSplit, w.plan, w.around); waits != c.waits {
			t.Errorf("%s: the deletion waits: %t", name, waits)
		}
	}
}

func TestTheSyncOptionsOfAUserStay(t *testing.T) {
	s := &v1alpha1.ClusterSplit{}
	if added := Retained(s); added[argoOptions] != "Delete=false" {
		t.Errorf("a split without options gets %v", added)
	}

	s.Annotations = map[string]string{argoOptions: "SkipDryRunOnMissingResource=true"}
	if added := Retained(s); added != nil {
		t.Errorf("a split with options gets %v", added)
	}
}
