package desired

import (
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestEveryContainerRequestsEphemeralStorage(t *testing.T) {
	for _, test := range []struct {
		ephemeral  bool
		size, want string
	}{
		{false, "100Gi", "1Gi"},
		{true, "2Gi", "3Gi"},
		{true, "10Gi", "10Gi"},
		{true, "20Gi", "20Gi"},
	} {
		c := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Storage.Ephemeral, c.Spec.Storage.Size = test.ephemeral, resource.MustParse(test.size)
			c.Spec.PluginsFrom = []v1alpha1.PluginSource{{Image: "plugins", Path: "/plugins"}}
		})
		statefulSet := set(t, Build(input(t, c)))

		pod := statefulSet.Spec.Template.Spec
		for _, container := range slices.Concat(pod.InitContainers, pod.Containers) {
			if got := container.Resources.Requests.StorageEphemeral().String(); got != test.want {
				t.Errorf("%+v: container %s requests %s", test, container.Name, got)
			}
		}
		job := ActionJob(c, statefulSet, Forget("rabbit@a", "rabbit@b"))
		if job.Spec.Template.Spec.Containers[0].Resources.Requests.StorageEphemeral().IsZero() {
			t.Errorf("%+v: a Job requests none", test)
		}
	}
}
