package broker

import "testing"

// The lines are in the form in which these versions report them.
func TestRaftMembers(t *testing.T) {
	const index, short = "rabbitmq_detailed_raft_log_last_written_index", "rabbitmq_raft_last_written_index"
	for version, c := range map[string]struct {
		page string
		want RaftMembers
	}{
		"3.10.8": {index + " 15\n" + index + " 0\n", RaftMembers{Empty: 1, Internal: 2}},
		"3.13.7": {index + " 0\n" + index + `{vhost="/",queue="a"} 3` + "\n" + index + `{vhost="/",queue="b"} 0` + "\n",
			RaftMembers{Empty: 1, Internal: 1}},
		"4.1.3": {index + `{raft_cluster="rabbitmq_metadata"} 3` + "\n" + index + `{vhost="/",queue="b"} 0` + "\n",
			RaftMembers{Empty: 1, Internal: 1}},
		// These two have the data of 4.1. The second also has a queue that was declared after the upgrade.
		"4.2.0": {"rabbitmq_identity_info 1\n", RaftMembers{Internal: 1, Incomplete: true}},
		"4.2.5": {`rabbitmq_detailed_raft_last_written_index{queue="c",vhost="/"} 2.0` + "\n", RaftMembers{Internal: 1, Incomplete: true}},
		"4.3.6": {short + `{module="rabbit_khepri",ra_system="coordination"} 59.0` + "\n" +
			short + `{module="rabbit_stream_coordinator",ra_system="coordination"} 5.0` + "\n", RaftMembers{Internal: 2}},
	} {
		v, _ := ParseVersion(version)
		capabilities, _ := CapabilitiesOf(v)
		if metrics, err := ParseMetrics([]byte(c.page)); err != nil || metrics.RaftMembers(capabilities) != c.want {
			t.Errorf("%s: %+v, want %+v: %v", version, metrics.RaftMembers(capabilities), c.want, err)
		}
	}
}
