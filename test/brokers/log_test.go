package brokers

import "testing"

func TestIncidents(t *testing.T) {
	for line, want := range map[string]int{
		`[info] <0.1.0> user 'warren' authenticated and granted access to vhost '/'`: 0,
		`[error] Shovel 'a' failed to connect (URI: amqp://old:5672/%2F)`:            0,
		`[error] <0.1.0> <<"authorization">> => <<"Basic d2FycmVuOnNlY3JldA==">>`:    1,
		`[error] {uris,["amqp://link:pw@old:5672"]}`:                                 1,
		`[error] {password,<<"ABCDEFGHIJKLMNOPQRSTUVWXYZ">>}`:                        1,
		`[error] <0.1.0> hunter2`:                                                    1,
		`[error] <0.1.0>   crasher:`:                                                 1,
		"Server startup complete\ncrasher:\nTime to start RabbitMQ\ncrasher:":        1,
		"crasher:\nServer startup complete":                                          0,
	} {
		if got := Incidents(line, "hunter2"); len(got) != want {
			t.Errorf("%s: %q", line, got)
		}
	}
}

func TestIncidentsSkipOnlyTheSweepOfADeletedShovel(t *testing.T) {
	const frame = "\nin function rabbit_shovel_dyn_worker_sup_sup:stop_and_delete_child/1"
	for log, want := range map[string]int{
		"crasher:\nno match of right hand side value {error,not_found}" + frame:              0,
		"crasher:\nno match of right hand side value {error,not_found}" + frame + " hunter2": 1,
		"crasher:\nno match of right hand side value {error,running}" + frame:                1,
		"crasher:\nno match of right hand side value {error,not_found}\nin function get/1":   1,
	} {
		if got := Incidents(log, "hunter2"); len(got) != want {
			t.Errorf("%s: %q", log, got)
		}
	}
}

func TestIncidentsSkipOnlyTheShovelWhoseChannelClosedEarly(t *testing.T) {
	const report = "[error] <0.7.0> amqp://link:pw@old\n[error] <0.7.0> crasher:\n[error] <0.7.0> {internal_error,541,"
	for log, want := range map[string]int{
		report + `<<"<0.9.0>:noproc">>}`:                                0,
		report + `<<"<0.9.0>:noproc">>}` + "\n[error] <0.8.0> crasher:": 1,
		report + `<<"<0.9.0>:badarg">>}`:                                2,
	} {
		if got := Incidents(log, "hunter2"); len(got) != want {
			t.Errorf("%s: %q", log, got)
		}
	}
}

func TestIncidentsSkipOnlyARequestToANodeThatStillBoots(t *testing.T) {
	const report = "Time to start RabbitMQ\nRanch listener web had its request process <0.6.0> exit with reason "
	for log, want := range map[string]int{
		report + "{proplists,get_keys,[undefined,set]},{rabbit_mgmt_wm_nodes,all_nodes_raw,0}":         0,
		report + "{proplists,get_keys,[undefined,set]},{rabbit_mgmt_wm_nodes,all_nodes_raw,0} hunter2": 1,
		report + "{proplists,get_keys,[undefined,set]},{rabbit_mgmt_wm_queues,basic,1}":                1,
		report + "{badmatch,timeout},{rabbit_mgmt_wm_nodes,all_nodes_raw,0}":                           1,
	} {
		if got := Incidents(log, "hunter2"); len(got) != want {
			t.Errorf("%s: %q", log, got)
		}
	}
}
