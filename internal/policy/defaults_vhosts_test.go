package policy

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// A vhost that is left out has no dead-letter queue, so it drops its dead-lettered messages.
func TestDefaultsApplyToTheListedVHosts(t *testing.T) {
	for _, c := range []struct{ listed, want []string }{
		{nil, []string{"/"}},
		{[]string{"orders", "billing"}, []string{"orders", "billing"}},
	} {
		var cluster v1alpha1.WorkloadCluster
		cluster.Spec.Defaults = &v1alpha1.ClusterDefaults{VHosts: c.listed}

		if got := DefaultVHosts(&cluster); !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
