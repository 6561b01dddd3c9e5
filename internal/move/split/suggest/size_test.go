package suggest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/golden"
)

func TestADraftWithoutASampleStatesTheDefaultsOfTheAPI(t *testing.T) {
	const manifest = `{apiVersion: rabbitmq.warren.dev/v1alpha1, kind: WorkloadCluster, metadata: {name: orders}, spec: {}}`
	var cluster v1alpha1.WorkloadCluster
	golden.Stored(t, []byte(manifest), "../../../../config/crd/rabbitmq.warren.dev_workloadclusters.yaml", &cluster)

	limits := cluster.Spec.Resources.Limits
	want := fmt.Sprintf("%s CPUs and %s", &limits.CPU, &limits.Memory)
	if got := (*Size)(nil).comment(); !strings.HasSuffix(got, want) {
		t.Errorf("the comment %q does not end in %q", got, want)
	}
}
