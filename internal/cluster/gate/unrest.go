package gate

import "time"

// Scene is what goes on in a cluster, as it was decided in this pass.
type Scene struct {
	Facts
	// Held: nothing of the cluster may be changed.
	Held bool
	// HeldBy is the cause of Held.
	HeldBy           string
	Rollout          Decision
	Scale, Spreading ScaleDecision
	Stop             StopDecision
	Strays           []Stray
	// ReadyFor is how long all pods have been ready.
	ReadyFor time.Duration
	// Measured: a Benchmark has a run under way.
	Measured bool
}

// warm is how long nodes have run until what they do counts.
const warm = 2 * time.Minute

// Unrest says what goes on that a measurement of the nodes would see, or that forbids one; "" if nothing does.
func Unrest(s Scene) string {
	moves := func(d ScaleDecision) bool { return d.Verb != "" && d.Verb != ScaleRest && d.Verb != ScaleRefuse }
	switch {
	case s.Held:
		return OnHold(s.HeldBy)
	case s.Stop.Verb != StopNone:
		return "the cluster is stopping or starting"
	case s.Rollout.Verb != Rest:
		return "pods are starting, terminating or being recreated"
	case moves(s.Scale):
		return "a scale-in is in progress"
	case moves(s.Spreading):
		return "queues are being rebalanced"
	case len(s.Strays) > 0:
		return "a node has formed a separate cluster"
	case s.Measured:
		return "a Benchmark is running on the cluster"
	case len(s.Pods) == 0 || s.ReadyFor < warm:
		return "the nodes have just started"
	}
	return s.brokerNotWell()
}
