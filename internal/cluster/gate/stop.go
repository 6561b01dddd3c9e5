package gate

import "fmt"

// Stop are all that a decision on a cluster that has no nodes for a while depends on. That is not scaling in: no node leaves the
// cluster, all stop together, and come back together.
type Stop struct {
	// Want is what the spec says, Have what the StatefulSet has now.
	Want, Have int
	// Recorded is how many nodes stop together by the status; 0 when it says nothing.
	Recorded int
	// Pods that there still are, and how many of them stop.
	Pods, Stopping int
	BrokerSilent   string
}

// StopVerb is what to do next about nodes that stop together.
type StopVerb string

// The verbs of stopping.
const (
	// StopNone: the cluster has nodes, and is to have some.
	StopNone StopVerb = "none"
	// StopRecord how many nodes there are, before any stops.
	StopRecord StopVerb = "record"
	// StopAll of them.
	StopAll StopVerb = "stop"
	// StopRest: all nodes are stopped, or on their way.
	StopRest StopVerb = "rest"
	// StopStart as many nodes as there were.
	StopStart StopVerb = "start"
	// StopForget what was recorded: they are back.
	StopForget StopVerb = "forget"
)

// StopDecision is what to do next, and why.
type StopDecision struct {
	Verb StopVerb
	// Set is how many nodes the StatefulSet is to have for now, Members how many the cluster consists of.
	Set, Members int
	Why          string
}

// NextStop decides on a cluster that is to have no nodes, or comes back from that. How many nodes it has is recorded before any stops:
// they are a majority of themselves only, so that another number would not start.
func NextStop(f Stop) StopDecision {
	d := StopDecision{Set: f.Have, Members: max(f.Have, f.Recorded)}
	switch {
	case f.Want == 0:
		return d.stop(f)
	case f.Recorded == 0:
		return d.is(StopNone, "")
	}
	d.Set = f.Recorded
	if f.Have < f.Recorded || f.Stopping > 0 || f.BrokerSilent != "" {
		return d.is(StopStart, fmt.Sprintf("starting all %d stopped nodes together", f.Recorded))
	}
	return d.is(StopForget, "the cluster is running again")
}

// stop all nodes, step by step.
func (d StopDecision) stop(f Stop) StopDecision {
	switch {
	case f.Have == 0 && f.Pods > 0:
		return d.is(StopRest, fmt.Sprintf("%d nodes are still stopping", f.Pods))
	case f.Have == 0:
		return d.is(StopRest, "all nodes are stopped")
	case f.Recorded < f.Have: // never fewer: they would be no majority
		return d.is(StopRecord, "preparing to stop all nodes together")
	}
	d.Set = 0
	return d.is(StopAll, "stopping all nodes together")
}

func (d StopDecision) is(verb StopVerb, why string) StopDecision {
	d.Verb, d.Why = verb, why
	return d
}
