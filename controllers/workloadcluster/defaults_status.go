package workloadcluster

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Defaults is what a pass did about spec.defaults.
type Defaults struct {
	// Problem in the way; nil if none.
	Problem *status.Problem
	// Written is how many writes this pass sent: the next one sees what became of them.
	Written  int
	Waits    string
	Warnings []string
}

func defaultsInForce(in state) status.Verdict {
	d := in.Defaults
	switch {
	case d == nil:
		return notAsked(in, v1alpha1.ReasonUnknown, "the broker was not queried or did not respond")
	case d.Problem != nil:
		return status.No(d.Problem.Reason, d.Problem.Message)
	case d.Written > 0:
		return status.No(v1alpha1.ReasonNotInForce, "applied to the broker; the next reconcile verifies it")
	case d.Waits != "":
		return status.Unknown(v1alpha1.ReasonWaitingForNode, d.Waits)
	case len(d.Warnings) > 0:
		return status.Yes(v1alpha1.ReasonAsExpected, strings.Join(d.Warnings, "; "))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "the broker matches spec.defaults")
}
