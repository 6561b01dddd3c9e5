package gate

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/status"
)

// Holds say what a reconcile observes and leaves as it is.
type Holds struct {
	// Spec: nothing of it is applied. Pods: none is replaced. Nodes: none leaves, and no queue moves. Strays: they go on serving.
	Spec, Pods, Nodes, Strays bool
	// Cause of the holds, for messages; "" if nothing is held.
	Cause string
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
	// Backup names one that is taking snapshots of the cluster; "" if none is.
	Backup string
	// Refilling are the pods whose nodes have lost their data, and have not caught up.
	Refilling []string
}

// HoldsOf decides what must not change now. An upgrade waits until all nodes run, so it does not hold those that have begun to leave.
func HoldsOf(f HoldFacts) Holds {
	stays, blocked := f.Paused || f.CutOff || f.Backup != "", f.Problem != nil
	leaving := blocked && f.Problem.Reason == v1alpha1.ReasonUpgradeWaits && f.Shrinking
	return Holds{
		Spec:   f.Paused || blocked,
		Pods:   stays || blocked || f.Stopped,
		Nodes:  stays || (blocked && !leaving) || f.RolledBack || f.Changed || len(f.Refilling) > 0,
		Strays: f.Paused || f.Stop.Verb != StopNone,
		Cause:  f.cause(),
	}
}

// cause names the fact that holds the most.
func (f HoldFacts) cause() string {
	switch {
	case f.Paused:
		return "spec.paused is true"
	case f.Problem != nil:
		return "the Reconciled condition is False (" + f.Problem.Reason + ")"
	case f.CutOff:
		return "the certificate has expired, so a restarted node could not rejoin the cluster"
	case f.Backup != "":
		return f.Backup + " is taking snapshots"
	case f.Stopped:
		return "replicas is 0"
	case f.RolledBack:
		return "the configuration was rolled back"
	case len(f.Refilling) > 0:
		return refillCause(f.Refilling)
	case f.Changed:
		return "the cluster's objects were just updated"
	}
	return ""
}

// OnHold is the reason of a decision that a hold defers.
func OnHold(cause string) string { return strings.TrimSuffix("on hold: "+cause, ": ") }
