package gitops_test

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/test/gitops"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func expect(t *testing.T, object map[string]any, want gitops.Health, says string) {
	t.Helper()
	checks, err := gitops.ReadChecks("../../config/argocd/argocd-cm-patch.yaml")
	must(t, err)
	got, message, err := checks.Judge(&unstructured.Unstructured{Object: object})
	if err != nil || got != want || !strings.Contains(message, says) {
		t.Errorf("%s: got %v (%q, %v), want %v (%q)", object["kind"], got, message, err, want, says)
	}
}

// A CRD fails here if it lacks the default of status.observedGeneration, or an Argo CD health check.
func TestNoNewObjectIsHealthy(t *testing.T) {
	paths, err := filepath.Glob("../../config/crd/rabbitmq.warren.dev_*.yaml")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no CRDs: %v", err)
	}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		must(t, err)
		var definition struct {
			Spec struct{ Names struct{ Kind string } }
		}
		must(t, yaml.Unmarshal(text, &definition))
		schema, err := stored.SchemaOf(text)
		must(t, err)
		var object unstructured.Unstructured
		must(t, schema.Into([]byte("{apiVersion: rabbitmq.warren.dev/v1alpha1, kind: "+definition.Spec.Names.Kind+", metadata: {generation: 1}, spec: {}}"), &object))
		expect(t, object.Object, gitops.Progressing, "Waiting for the operator")
		for _, field := range []string{"observedGeneration", "conditions"} {
			if _, found, _ := unstructured.NestedMap(schema.Tree, "properties", "status", "properties", field); !found {
				t.Errorf("%s has no status.%s", object.GetKind(), field)
			}
		}
	}
}

// One object goes through all rows, so each also shows that the conditions of the previous one are gone.
func TestHealthFollowsReady(t *testing.T) {
	p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Generation: 2}, Status: v1alpha1.QueuePolicyStatus{ObservedGeneration: 2}}
	p.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind("QueuePolicy"))
	set := status.Setter{Conditions: &p.Status.Conditions, Generation: 2}.Treating(v1alpha1.ReasonInTheWay, status.Progressing)
	for _, c := range []struct {
		ready  status.Verdict
		paused bool
		want   gitops.Health
	}{
		{status.Unknown(v1alpha1.ReasonClusterNotFound, "a"), false, gitops.Progressing},
		{status.No(v1alpha1.ReasonInvalidSpec, "b"), false, gitops.Failed},
		{status.No(v1alpha1.ReasonSecretMissing, "c"), false, gitops.Progressing},
		{status.Yes(v1alpha1.ReasonReady, ""), false, gitops.Healthy},
		{status.Yes(v1alpha1.ReasonReady, "d"), true, gitops.Paused},
		{status.No(v1alpha1.ReasonPaused, "e"), true, gitops.Suspended},
		{status.Unknown(v1alpha1.ReasonInvalidSpec, "f"), true, gitops.Failed},
		{status.No(v1alpha1.ReasonWaitingForApproval, "g"), false, gitops.Suspended},
		{status.No("ReasonOfANewKind", "h"), false, gitops.Progressing},
		{status.No(v1alpha1.ReasonInTheWay, "i"), false, gitops.Progressing},
		{status.No(v1alpha1.ReasonNeedsAcceptDataLoss, "j"), false, gitops.Failed},
		{status.Yes(v1alpha1.ReasonReady, "k"), false, gitops.Healthy},
	} {
		t.Run(c.ready.Reason, func(t *testing.T) {
			p.Spec.Paused = c.paused
			set.Now = set.Now.Add(time.Hour)
			set.Set(v1alpha1.ConditionReady, c.ready)
			before := slices.Clone(p.Status.Conditions)
			set.Now = set.Now.Add(time.Hour)
			set.Set(v1alpha1.ConditionReady, c.ready)
			if !reflect.DeepEqual(before, p.Status.Conditions) {
				t.Errorf("steady state changes %v to %v", before, p.Status.Conditions)
			}
			object, err := runtime.DefaultUnstructuredConverter.ToUnstructured(p)
			must(t, err)
			expect(t, object, c.want, c.ready.Reason+": "+c.ready.Message)
			must(t, unstructured.SetNestedField(object, int64(3), "metadata", "generation"))
			expect(t, object, gitops.Progressing, "Waiting for the operator")
		})
	}
}
