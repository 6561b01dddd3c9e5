package desired

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestInitialQuorumSize(t *testing.T) {
	const key = "quorum_queue.initial_cluster_size"
	const advanced = "[{rabbit, [{quorum_cluster_size, 2}]}]."
	one := []v1alpha1.ConfigLine{{Key: key, Value: "1"}}

	for name, c := range map[string]struct {
		spec    v1alpha1.WorkloadClusterSpec
		sourced files
		want    int
	}{
		"not set":                     {},
		"config":                      {spec: v1alpha1.WorkloadClusterSpec{Config: one}, want: 1},
		"advanced.config wins":        {spec: v1alpha1.WorkloadClusterSpec{Config: one, AdvancedConfig: advanced}, want: 2},
		"a line of a Secret":          {sourced: files{keySources: key + " = 1\n"}, want: 1},
		"advanced.config of a Secret": {sourced: files{keySecretAdvanced: advanced}, want: 2},
	} {
		if got := (Configuration{files: c.sourced}).InitialQuorumSize(c.spec); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
