package job

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

func TestTheJobHasTheMetadataOfTheGenerator(t *testing.T) {
	in := input()
	in.Benchmark.Spec.Generator.Jobs = v1alpha1.JobMetadata{
		Labels:      map[string]string{"team": "a", object.LabelManagedBy: "me"},
		Annotations: map[string]string{"linkerd.io/inject": "disabled"},
	}
	objects, err := Build(in, NewPlan(in))
	if err != nil {
		t.Fatal(err)
	}
	run := objects[len(objects)-1].(*batchv1.Job)
	pod := run.Spec.Template
	if run.Labels["team"] != "a" || pod.Labels["team"] != "a" || pod.Labels[object.LabelManagedBy] != object.ManagedBy ||
		len(pod.Annotations) != 1 {
		t.Errorf("the Job has %v, and its pods %+v", run.Labels, pod.ObjectMeta)
	}
}
