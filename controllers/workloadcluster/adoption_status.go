package workloadcluster

import (
	"cmp"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/adoption"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Adoption is what became of spec.adopt; the zero value without it.
type Adoption struct {
	adoption.Decision
	// SourceRemains: the RabbitmqCluster still exists.
	SourceRemains bool
	// Err is why the step failed.
	Err error
}

// holds tells whether the later steps must not run.
func (a Adoption) holds() bool {
	return a.Phase != "" && a.Phase != adoption.Restarting && a.Phase != adoption.Complete
}

// problem describes an adoption that is not complete.
func (a Adoption) problem(c *v1alpha1.WorkloadCluster) *status.Problem {
	switch {
	case a.Err != nil:
		return &status.Problem{Reason: v1alpha1.ReasonApplyFailed, Message: "a step of the adoption failed and is retried: " + a.Err.Error()}
	case a.Phase == adoption.Blocked:
		return &status.Problem{Reason: v1alpha1.ReasonAdoptionBlocked, Message: strings.Join(a.Report.Blockers, ". ")}
	case a.Phase == adoption.Unapproved:
		return &status.Problem{Reason: v1alpha1.ReasonWaitingForApproval, Message: "nothing has been changed: read status.adoption, " +
			"then approve it with: " + approvalCommand(c, a.Plan)}
	}
	return &status.Problem{Reason: v1alpha1.ReasonAdopting, Message: a.Step.Why + ". Do not delete the RabbitmqCluster yet"}
}

// setAdoption writes the report and the condition Adopted.
func setAdoption(s status.Setter, in state, out *v1alpha1.WorkloadClusterStatus) {
	c, a := in.Object, in.Adoption
	switch {
	case a.Phase == "":
	case a.Phase != adoption.Complete:
		problem := a.problem(c)
		s.Set(v1alpha1.ConditionAdopted, status.No(problem.Reason, problem.Message))
		out.Adoption, out.PendingUpdate = cmp.Or(a.Report, unblocked(c.Status.Adoption)), cmp.Or(a.Plan, out.PendingUpdate)
		if a.holds() { // they describe Warren's pods
			s.Drop(v1alpha1.ConditionNodesReady)
			s.Drop(v1alpha1.ConditionTuned)
			s.Drop(v1alpha1.ConditionUpdatePending)
			s.Drop(v1alpha1.ConditionFeatureFlagsEnabled)
		}
	case a.SourceRemains:
		s.Set(v1alpha1.ConditionAdopted, status.Yes(v1alpha1.ReasonSafeToDelete, "the RabbitmqCluster owns nothing that the "+
			"cluster needs. Keep it paused while objects of the Messaging Topology Operator refer to it; otherwise delete it with: "+
			shell.Command("kubectl", "delete", "-n", c.Namespace, "rabbitmqcluster", c.Name)))
	default:
		s.Set(v1alpha1.ConditionAdopted, status.Yes(v1alpha1.ReasonAsExpected, "the cluster is adopted, and the RabbitmqCluster is gone"))
	}
}

// unblocked is an earlier report without its blockers.
func unblocked(report *v1alpha1.AdoptionStatus) *v1alpha1.AdoptionStatus {
	if report == nil || len(report.Found) == 0 {
		return nil
	}
	return &v1alpha1.AdoptionStatus{Found: report.Found, Changes: report.Changes}
}

func sourceIsGone(c *v1alpha1.WorkloadCluster) bool {
	condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionAdopted)
	return condition != nil && condition.Reason == v1alpha1.ReasonAsExpected
}

// approvalCommand approves the adoption or the rolling restart that has this hash.
func approvalCommand(c *v1alpha1.WorkloadCluster, hash string) string {
	return shell.Command("kubectl", "annotate", "-n", c.Namespace, "workloadcluster", c.Name,
		"--overwrite", v1alpha1.AnnotationApproveUpdate+"="+hash)
}
