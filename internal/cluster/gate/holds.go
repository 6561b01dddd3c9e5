package gate

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Holds say what a reconcile observes and leaves as it is.
type Holds struct {
	// Spec: nothing of it is applied. Pods: none is replaced. Nodes: none leaves, and no queue moves. Strays: they go on serving.
	Spec, Pods, Nodes, Strays bool
	// Objects: the Kubernetes objects do not follow the spec, so nothing that relies on them is applied. Settings in the broker, such as
	// limits and definitions, do not.
	Objects bool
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
	// Applied: the objects have the spec, except that what the Problem blocks keeps its previous value.
	Applied bool
	// Unapproved: edits that another build of the operator has held wait for approval.
	Unapproved bool
	// Shrinking: a scale-in has begun. CutOff: a restarted node could not join the others, because of its certificate.
	Shrinking, CutOff bool
	// RolledBack: the configuration was. Changed: this reconcile wrote an object.
	RolledBack, Changed bool
	// Backup names one that is taking snapshots of the cluster; "" if none is.
	Backup string
	// Refilling are the pods whose nodes have lost their data, and have not caught up.
	Refilling []string
}

// HoldsOf decides what must not change now.
func HoldsOf(f HoldFacts) Holds {
	byProblem := f.problemHolds()
	if !byProblem.Objects {
		f.Problem = nil // it is the cause of no hold
	}

	frozen := f.Paused || f.Unapproved
	stays := frozen || f.CutOff || f.Backup != ""
	unsettled := f.RolledBack || f.Changed || len(f.Refilling) > 0
	return Holds{
		Spec:    f.Paused || byProblem.Spec,
		Objects: frozen || byProblem.Objects,
		Pods:    stays || byProblem.Pods || f.Stopped,
		Nodes:   stays || byProblem.Nodes || unsettled,
		Strays:  f.Paused || f.Stop.Verb != StopNone,
		Cause:   f.cause(),
	}
}

// problemHolds returns the changes that depend on the problem. None does if the rest of the spec could be applied without it.
func (f HoldFacts) problemHolds() Holds {
	if f.Problem == nil || f.Applied {
		return Holds{}
	}

	switch f.Problem.Reason {
	case v1alpha1.ReasonUpgradeWaits:
		// An upgrade waits until all nodes run, so it must not hold those that have begun to leave.
		return Holds{Objects: true, Pods: true, Nodes: !f.Shrinking}
	case v1alpha1.ReasonUpgradeRefused, v1alpha1.ReasonSourceMissing, v1alpha1.ReasonSecretMissing, v1alpha1.ReasonCertificateRefused,
		v1alpha1.ReasonApplyFailed, v1alpha1.ReasonGrowthRefused, v1alpha1.ReasonVolumeInTheWay:
		// The pod template is not the one of the spec, and a restarted pod may not return.
		return Holds{Objects: true, Pods: true, Nodes: true}
	}

	// The spec is invalid, or the broker behind the Service may not be this cluster's.
	return Holds{Spec: true, Objects: true, Pods: true, Nodes: true}
}

// cause names the fact that holds the most.
func (f HoldFacts) cause() string {
	switch {
	case f.Paused:
		return "spec.paused is true"
	case f.Unapproved:
		return "the update is waiting for approval (UpdatePending)"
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
