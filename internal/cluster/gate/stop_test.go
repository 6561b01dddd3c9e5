package gate

import "testing"

func TestNextStop(t *testing.T) {
	const silent = "no node is ready"
	for _, c := range []struct {
		name         string
		facts        Stop
		verb         StopVerb
		set, members int
	}{
		{"a cluster as any", Stop{Want: 3, Have: 3, Pods: 3}, StopNone, 3, 3},
		{"a new one", Stop{Want: 3, BrokerSilent: silent}, StopNone, 0, 0},
		{"a new one without nodes", Stop{BrokerSilent: silent}, StopRest, 0, 0},
		{"to stop", Stop{Have: 3, Pods: 3}, StopRecord, 3, 3},
		{"somebody starts one of those that stopped", Stop{Have: 1, Recorded: 3, Pods: 1}, StopAll, 0, 3},
		{"recorded", Stop{Have: 3, Recorded: 3, Pods: 3}, StopAll, 0, 3},
		{"a cluster that nobody can ask stops too", Stop{Have: 3, Recorded: 3, Pods: 3, BrokerSilent: silent}, StopAll, 0, 3},
		{"on their way", Stop{Recorded: 3, Pods: 2, Stopping: 2, BrokerSilent: silent}, StopRest, 0, 3},
		{"stopped", Stop{Recorded: 3, BrokerSilent: silent}, StopRest, 0, 3},
		{"to come back", Stop{Want: 3, Recorded: 3, BrokerSilent: silent}, StopStart, 3, 3},
		{"to come back with more", Stop{Want: 5, Recorded: 3, BrokerSilent: silent}, StopStart, 3, 3},
		{"to come back with fewer", Stop{Want: 1, Recorded: 3, BrokerSilent: silent}, StopStart, 3, 3},
		{"wanted back while they stop", Stop{Want: 3, Have: 3, Recorded: 3, Pods: 3, Stopping: 1}, StopStart, 3, 3},
		{"starting", Stop{Want: 5, Have: 3, Recorded: 3, Pods: 3, BrokerSilent: silent}, StopStart, 3, 3},
		{"back", Stop{Want: 5, Have: 3, Recorded: 3, Pods: 3}, StopForget, 3, 3},
		{"taken back before any stopped", Stop{Want: 3, Have: 3, Recorded: 3, Pods: 3}, StopForget, 3, 3},
	} {
		got := NextStop(c.facts)
		if got.Verb != c.verb || got.Set != c.set || got.Members != c.members {
			t.Errorf("%s: %+v, wanted %s with %d of %d", c.name, got, c.verb, c.set, c.members)
		}
	}
}
