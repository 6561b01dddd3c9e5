package workloadcluster

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/limits"
)

// Limits is what a pass did about spec.limits.
type Limits struct {
	Plan limits.Plan
	// Problem in the way; nil if none.
	Problem *status.Problem
}

// ownedLimits are the limits in the broker that are Warren's.
func ownedLimits(in state) []string {
	if in.Limits == nil {
		return in.Object.Status.Limits
	}
	return in.Limits.Plan.Owned
}

func limitsInForce(in state) status.Verdict {
	switch l := in.Limits; {
	case l == nil:
		return status.Unknown(v1alpha1.ReasonUnknown, "the broker was not queried or did not respond")
	case l.Problem != nil:
		return status.No(l.Problem.Reason, l.Problem.Message)
	case len(l.Plan.Absent) > 0:
		return status.No(v1alpha1.ReasonNotFound, "there is no "+strings.Join(l.Plan.Absent, ", no ")+": spec.limits does not create vhosts or users")
	case l.Plan.Recorded, len(l.Plan.Put)+len(l.Plan.Delete) > 0:
		return status.No(v1alpha1.ReasonNotInForce, "not in effect yet; the next reconcile checks again: "+l.Plan.Describe())
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "the broker matches spec.limits")
}
