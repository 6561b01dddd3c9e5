package workloadcluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

// applyOnCurrentVersion applies the rest of a spec whose version is blocked, if the nodes can start with it.
func (r *Reconciler) applyOnCurrentVersion(
	ctx context.Context, s *state, volumes desired.Volumes, blocked *status.Problem,
) (*status.Problem, error) {
	if s.StatefulSet == nil {
		return blocked, nil
	}
	sources, err := Sources(ctx, r.Reader, s.Object)
	if err != nil {
		return nil, err
	}

	current, faults := desired.ResolveCurrent(s.Object, sources, s.StatefulSet, s.Live)
	if len(faults) > 0 {
		blocked.Message += ". Other edits wait too, because a node of the current version might not start with them: " + status.Clauses(faults)
		return blocked, nil
	}
	if !Upgrade(s, current).Complete() {
		blocked.Message += ". Other edits wait too, because a restart would continue the unfinished upgrade to " + current.Capabilities.Version.Line()
		return blocked, nil
	}

	// Only the StatefulSet records the current image, so it is not recreated. The claims expand without that.
	volumes.Growth.Replace = false
	problem, err := r.applyObjects(ctx, s, current, volumes)
	if err != nil {
		return nil, err
	}

	if s.applied {
		blocked.Message += ". Other edits are applied on RabbitMQ " + current.Capabilities.Version.Line()
	}
	return cmp.Or(problem, blocked), nil
}

// stopsPods reports whether a pod is due to stop even if the pod template stays as it is.
func stopsPods(s *state) bool {
	if s.StatefulSet == nil {
		return false
	}

	outdated := slices.ContainsFunc(s.Pods, func(pod corev1.Pod) bool { return !desired.UpToDate(s.StatefulSet, &pod) })
	scalesIn := int(s.Object.Spec.Nodes()) < HaveNodes(s)
	return outdated || scalesIn || s.Stop.Verb != gate.StopNone
}

// diskLimitProblem returns the refusal of an expansion without which a restarted node would have a permanent disk alarm; otherwise nil.
func diskLimitProblem(s *state, refusal *status.Problem) *status.Problem {
	limit := s.Object.Spec.Disk.FreeLimit
	if refusal == nil || limit == nil {
		return nil
	}
	size := desired.SizeInEffect(s.Object, s.Claims)
	if size == nil || limit.Cmp(*size) < 0 {
		return nil
	}

	return &status.Problem{Reason: v1alpha1.ReasonGrowthRefused, Message: fmt.Sprintf(
		"%s. Other edits wait too, because disk.freeLimit %s would block all publishers on volumes of %s", refusal.Message, limit, size)}
}
