package plugin

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/plugin/page"
)

// restartedAt is the annotation of pods by which kubectl rollout restart has them replaced, too.
const restartedAt = "kubectl.kubernetes.io/restartedAt"

func (s session) pauseCommand() *cobra.Command {
	return s.orderCommand(cobra.Command{
		Use:   "pause CLUSTER",
		Short: "Pause reconciliation of a cluster, or a split",
		Long:  "Pause reconciliation of a cluster. Its nodes keep running, and Warren still updates its status.\nA paused split holds each queue and class at its step.",
	}, func(c *v1alpha1.WorkloadCluster) (fields map[string]any, said string, err error) {
		return map[string]any{"paused": true}, "paused " + c.Name + "; to resume: " + call("resume", c), nil
	})
}

func (s session) resumeCommand() *cobra.Command {
	return s.orderCommand(cobra.Command{
		Use:   "resume CLUSTER",
		Short: "Resume reconciliation of a paused cluster or split",
		Long:  "Resume reconciliation of a paused cluster: Warren applies its spec again.",
	}, func(c *v1alpha1.WorkloadCluster) (fields map[string]any, said string, err error) {
		return map[string]any{"paused": nil}, "resumed " + c.Name, nil
	})
}

func (s session) restartCommand() *cobra.Command {
	return s.orderCommand(cobra.Command{
		Use:   "restart CLUSTER",
		Short: "Restart the nodes of a cluster, one at a time",
		Long: `Restart the nodes of a cluster, one at a time. Each node restarts when all others are ready and no queue depends on it. An update that is
waiting for approval is applied too.

The command records the time in spec.pod.annotations of the WorkloadCluster. Keep that annotation: removing it restarts the nodes again.`,
	}, func(c *v1alpha1.WorkloadCluster) (fields map[string]any, said string, err error) {
		switch {
		case c.Spec.Stopped():
			return nil, "", fmt.Errorf("%s is stopped (replicas is 0): there is no node to restart", c.Name)
		case c.Spec.Paused:
			return nil, "", fmt.Errorf("%s is paused, so no node would restart; resume it first: %s", c.Name, call("resume", c))
		}
		annotations := map[string]any{restartedAt: s.Now().UTC().Format(time.RFC3339)}
		return map[string]any{"pod": map[string]any{"annotations": annotations}}, "the nodes of " + c.Name + " restart one at a time: " + call("status --watch", c), nil
	})
}

// orderCommand changes fields of a WorkloadCluster's spec, and says what follows of it.
func (s session) orderCommand(command cobra.Command, order func(*v1alpha1.WorkloadCluster) (fields map[string]any, said string, err error)) *cobra.Command {
	name, _, _ := strings.Cut(command.Use, " ")
	command.Example = "  " + page.Call(name, "messaging", "runtime")
	return s.onCluster(command, func(command *cobra.Command, a access, c *v1alpha1.WorkloadCluster) error {
		fields, said, err := order(c)
		if err != nil {
			return err
		}
		if err := a.order(command.Context(), c, map[string]any{"spec": fields}); err != nil {
			return err
		}
		_, err = fmt.Fprintln(command.OutOrStdout(), said)
		return err
	})
}

func (s session) approveCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "approve CLUSTER | csplit/NAME [PLAN]",
		Short: "Approve a cluster's pending update, or the plan of a ClusterSplit",
		Long: `Approve a pending change.

For a cluster, this approves the rolling restart that an operator upgrade requires, or the adoption that the status command reports.
For a ClusterSplit, it approves a plan: review the plan, then pass its hash as PLAN. Without PLAN, the command shows the plan to approve
and changes nothing.`,
		Example: `  kubectl warren approve runtime
  kubectl warren approve csplit/one-to-four
  kubectl warren approve csplit/one-to-four b41f9c02`,
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: s.complete,
		RunE: func(command *cobra.Command, args []string) error {
			kind, _, typed := strings.Cut(args[0], "/")
			name, isSplit := splitName(args[0])
			var said string
			var err error
			switch {
			case !typed && len(args) == 1:
				said, err = s.approveUpdate(command.Context(), args[0])
			case !typed:
				err = fmt.Errorf("a cluster update has no plan: omit %s, or specify csplit/%s", args[1], args[0])
			case isSplit:
				said, err = s.approvePlan(command.Context(), name, strings.Join(args[1:], ""))
			default:
				err = fmt.Errorf("cannot approve a %s: specify a WorkloadCluster, or csplit/NAME", kind)
			}
			if err != nil {
				return err
			}
			_, err = fmt.Fprintln(command.OutOrStdout(), said)
			return err
		},
	}
}

func (s session) approveUpdate(ctx context.Context, name string) (string, error) {
	a, c, err := s.find(ctx, name)
	if err != nil {
		return "", err
	}
	if c.Status.PendingUpdate == "" {
		return fmt.Sprintf("no update of %s is waiting for approval", name), nil
	}
	annotations := map[string]any{v1alpha1.AnnotationApproveUpdate: c.Status.PendingUpdate}
	err = a.order(ctx, c, map[string]any{"metadata": map[string]any{"annotations": annotations}})
	return fmt.Sprintf("approved: the nodes of %s restart one at a time: %s", name, call("status --watch", c)), err
}

func (s session) approvePlan(ctx context.Context, name, read string) (string, error) {
	a, err := s.open()
	if err != nil {
		return "", err
	}
	split, err := a.split(ctx, name)
	if err != nil {
		return "", err
	}
	review := page.Call("plan", a.namespace, "csplit/"+name)
	plan := split.Status.Plan
	switch {
	case plan == nil:
		return "", fmt.Errorf("ClusterSplit %s has no plan yet: check %s", name, page.Call("status", a.namespace, "csplit/"+name))
	case plan.Hash == split.Spec.ApprovedPlan:
		return fmt.Sprintf("plan %s of %s is already approved, and %s queues have moved", plan.Hash, name, split.Status.Moved), nil
	case read == "":
		return fmt.Sprintf("plan %s: of %d queues, %d move, %d stay and %d are blocked. Review it (%s), then approve it: %s %s",
			plan.Hash, plan.Queues, plan.Move, plan.Stay, plan.Blocked, review, page.Call("approve", a.namespace, "csplit/"+name),
			shell.Command(plan.Hash)), nil
	case read != plan.Hash:
		return "", fmt.Errorf("the plan of %s is now %s, not %s: review it again (%s)", name, plan.Hash, read, review)
	}
	err = a.order(ctx, split, map[string]any{"spec": map[string]any{"approvedPlan": read}})
	return fmt.Sprintf("approved: %d queues will move according to plan %s: %s", plan.Move, read,
		page.Call("status --watch", a.namespace, "csplit/"+name)), err
}
