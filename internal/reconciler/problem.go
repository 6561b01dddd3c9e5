package reconciler

import (
	"errors"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ProblemOf maps an error of a broker, or of the way to it, to the reason of a condition.
func ProblemOf(err error) *status.Problem {
	var refusal *status.Problem
	if errors.As(err, &refusal) {
		return new(*refusal)
	}
	reason := v1alpha1.ReasonClusterNotReady
	switch broker.KindOf(err) {
	case broker.Unauthorized:
		reason = v1alpha1.ReasonAuthFailed
	case broker.Unavailable:
		reason = v1alpha1.ReasonUnreachable
	case broker.NotFound, broker.Invalid:
		reason = v1alpha1.ReasonRefusedByServer
	}
	return &status.Problem{Reason: reason, Message: err.Error()}
}

// WriteProblem is ProblemOf for a WorkloadCluster's own broker, whose login has a condition of its own.
func WriteProblem(err error) *status.Problem {
	if broker.IsInvalid(err) {
		return &status.Problem{Reason: v1alpha1.ReasonRefusedByServer, Message: err.Error()}
	}
	return &status.Problem{Reason: v1alpha1.ReasonUnreachable, Message: err.Error()}
}
