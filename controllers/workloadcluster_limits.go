package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
)

// keepLimits brings the broker to spec.limits unless held; nil says that there is nothing to ask, or nobody.
func (r *WorkloadClusterReconciler) keepLimits(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, held bool) *status.Limits {
	if c.Spec.Limits == nil && len(c.Status.Limits) == 0 || !answered.Asked || answered.Err != nil {
		return nil
	}
	plan, err := r.tryLimits(ctx, c, seen, held)
	out := &status.Limits{Plan: plan}
	if err != nil {
		out.Problem = reconciler.WriteProblem(err)
	}
	return out
}

func (r *WorkloadClusterReconciler) tryLimits(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, held bool) (policy.QuotaPlan, error) {
	unchanged := policy.QuotaPlan{Owned: c.Status.Limits}
	api, err := r.connect(c, seen)
	if err != nil {
		return unchanged, err
	}
	have, err := r.Reader.Quotas(ctx, c, api)
	if err != nil || have.Closed {
		return unchanged, err
	}
	plan := policy.PlanQuotas(c, have)
	if held || len(plan.Put)+len(plan.Delete) == 0 {
		return plan, nil
	}
	for _, limit := range plan.Put {
		if err := api.PutLimit(ctx, limit); err != nil {
			return plan, err
		}
	}
	for _, limit := range plan.Delete {
		if err := api.DeleteLimit(ctx, limit); err != nil && !broker.IsNotFound(err) {
			return plan, err
		}
	}
	r.Events.Eventf(c, nil, corev1.EventTypeNormal, "LimitsWritten", "Limit", "%s", reconciler.Note(plan.Describe()))
	return plan, nil
}
