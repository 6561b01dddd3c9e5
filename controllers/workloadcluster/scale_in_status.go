package workloadcluster

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

// lostMost is how much of what would be lost is listed.
const lostMost = 20

// scaling is what becomes of nodes that are to leave. That nothing would be lost is recorded before anything is done, and stays
// so while something else is waited for.
func scaling(in state, now time.Time) *v1alpha1.ScalingStatus {
	d, before, to := in.Scale, leaving(in.Object.Status.Scaling), in.Object.Spec.Nodes()
	if in.Object.Spec.Stopped() || in.Stop.Verb != "" && in.Stop.Verb != gate.StopNone {
		return before // a node that has left is forgotten when the others are back
	}
	if d.Verb == gate.ScaleRest || d.Verb == "" {
		return spreading(in, now)
	}
	out := &v1alpha1.ScalingStatus{From: int32(in.HaveNodes), To: to, Node: d.Node, Message: status.Cut(d.Why, status.MessageMost), Verdict: v1alpha1.ScalingWaiting}
	if before != nil { // it stays as it was said, while another number of nodes may be wanted already
		out.From, out.To, out.Verdict, out.DryRun = max(out.From, before.From), before.To, before.Verdict, before.DryRun
	}
	switch d.Verb {
	case gate.ScaleJudged:
		out.To, out.Verdict, out.DryRun = to, v1alpha1.ScalingSafe, in.Object.Spec.ScaleIn.Mode == v1alpha1.ScaleInDryRun
	case gate.ScaleRefuse:
		out.To, out.Verdict, out.DryRun = to, v1alpha1.ScalingRefused, false
	case gate.ScaleReturn: // what holds for fewer nodes holds for more
		out.To = max(out.To, to)
	case gate.ScaleMove, gate.ScaleHandOver:
		left := int32(d.Left)
		out.QueuesLeft = &left
	}
	for i, lost := range d.Lost {
		if i == lostMost {
			break
		}
		out.Lost = append(out.Lost, status.Cut(lost, 512))
	}
	return out
}

// leaving is what was said of nodes that may leave, since nothing is lost with them; nil if nothing was.
func leaving(before *v1alpha1.ScalingStatus) *v1alpha1.ScalingStatus {
	if before == nil || before.From <= before.To || before.Verdict != v1alpha1.ScalingSafe {
		return nil
	}
	return before
}

// spreading is what becomes of queues when there are nodes for them. It is recorded before the first node joins, and stays until every
// queue has what it should.
func spreading(in state, now time.Time) *v1alpha1.ScalingStatus {
	d, before, have, to := in.Spreading, in.Object.Status.Scaling, int32(in.HaveNodes), in.Object.Spec.Nodes()
	if before != nil && before.From > before.To { // of nodes that have left
		before = nil
	}
	joins := have > 0 && have < to
	if !joins && (d.Verb == gate.ScaleRest || d.Verb == "" && before == nil) {
		return nil
	}
	out := &v1alpha1.ScalingStatus{From: have, To: to, Verdict: v1alpha1.ScalingSafe, Message: status.Cut(d.Why, status.MessageMost)}
	if before != nil {
		out.From, out.SteppedAt = min(have, before.From), before.SteppedAt
	}
	out.UnknownSince = unknownSince(d.Replication, before, now)
	if joins {
		out.Message = fmt.Sprintf("%d nodes are joining", to-have)
	}
	switch d.Verb {
	case gate.ScaleMove, gate.ScaleLead:
		out.SteppedAt = &metav1.Time{Time: now}
		fallthrough
	case gate.ScaleWait:
		if left := int32(d.Left); left > 0 {
			out.QueuesLeft = &left
		}
	}
	return out
}

// scaledIn is the verdict on nodes that are all ready, some of which may be to leave.
func scaledIn(in state, ready int32) status.Verdict {
	says := fmt.Sprintf("%d nodes ready", ready)
	to := in.Object.Spec.Nodes()
	switch d := in.Scale; {
	case in.Plugins.Waits != "":
		return status.No(v1alpha1.ReasonEnablingPlugins, says+"; "+in.Plugins.Waits)
	case d.Verb == gate.ScaleRest || d.Verb == gate.ScaleClean || d.Verb == "":
		if collide := budgetsCollide(in); collide != "" {
			return status.Yes(v1alpha1.ReasonBudgetsCollide, says+"; "+collide)
		}
		return status.Yes(v1alpha1.ReasonAsExpected, says)
	case d.Verb == gate.ScaleRefuse:
		return status.No(v1alpha1.ReasonScaleInRefused, fmt.Sprintf("%s; scale-in to %d is blocked: %s", says, to, d.Why))
	case in.Object.Spec.ScaleIn.Mode == v1alpha1.ScaleInDryRun:
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("%s; dry run of a scale-in to %d: %s", says, to, d.Why))
	default:
		return status.No(v1alpha1.ReasonScalingIn, fmt.Sprintf("%s; scaling in to %d, removing node %s: %s", says, to, d.Node, d.Why))
	}
}

// budgetsCollide says which disruption budgets keep the pods from being evicted: Kubernetes evicts none that two budgets select.
func budgetsCollide(in state) string {
	budgets := len(in.Budgets)
	if in.Object.Spec.Nodes() > 1 {
		budgets++ // Warren's own
	}
	if budgets < 2 || len(in.Budgets) == 0 {
		return ""
	}
	return fmt.Sprintf("the pods have more than one PodDisruptionBudget, so they cannot be evicted, which blocks Kubernetes node drains and rolling updates: delete %s",
		gate.List(in.Budgets))
}
