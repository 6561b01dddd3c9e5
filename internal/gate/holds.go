package gate

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/status"
)

// Holds say what a reconcile observes and leaves as it is.
type Holds struct {
	// Spec: nothing of it is applied. Pods: none is replaced. Nodes: none leaves, and no queue moves. Strays: they go on serving.
	Spec, Pods, Nodes, Strays bool
}

// HoldFacts are all that Holds depend on.
type HoldFacts struct {
	// Paused and Stopped are of the spec.
	Paused, Stopped bool
	Stop            StopDecision
	// Problem that blocks the spec; nil if none.
	Problem *status.Problem
	// Shrinking: a scale-in has begun. CutOff: a restarted node could not join the others, because of its certificate.
	Shrinking, CutOff bool
	// RolledBack: the configuration was. Changed: this reconcile wrote an object.
	RolledBack, Changed bool
}

// HoldsOf decides what must not change now. An upgrade waits until all nodes run, so it does not hold those that have begun to leave.
func HoldsOf(f HoldFacts) Holds {
	stays, blocked := f.Paused || f.CutOff, f.Problem != nil
	leaving := blocked && f.Problem.Reason == v1alpha1.ReasonUpgradeWaits && f.Shrinking
	return Holds{
		Spec:   f.Paused || blocked,
		Pods:   stays || blocked || f.Stopped,
		Nodes:  stays || (blocked && !leaving) || f.RolledBack || f.Changed,
		Strays: f.Paused || f.Stop.Verb != StopNone,
	}
}

// held is the reason of a decision that a hold defers.
const held = "nothing is changed now"
