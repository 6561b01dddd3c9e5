package broker

import "testing"

// The lines are in the form in which these versions report them.
func TestEmptyMembers(t *testing.T) {
	const index = "rabbitmq_detailed_raft_log_last_written_index"
	for version, page := range map[string]string{
		"3.10.8": index + " 15\n" + index + " 0\n",
		"3.13.7": index + " 0\n" + index + `{vhost="/",queue="a"} 3` + "\n" + index + `{vhost="/",queue="b"} 0` + "\n",
		"4.1.3":  index + `{raft_cluster="rabbitmq_metadata"} 3` + "\n" + index + `{vhost="/",queue="b"} 0` + "\n",
	} {
		v, _ := ParseVersion(version)
		capabilities, _ := CapabilitiesOf(v)
		if metrics, err := ParseMetrics([]byte(page)); err != nil || metrics.EmptyMembers(capabilities) != 1 {
			t.Errorf("%s: %d empty members, want 1: %v", version, metrics.EmptyMembers(capabilities), err)
		}
	}
}
