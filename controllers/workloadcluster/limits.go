package workloadcluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/limits"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// limits brings the broker to spec.limits unless held.
func (r *Reconciler) limits(ctx context.Context, s *state) error {
	if s.Object.Spec.Limits == nil && len(s.Object.Status.Limits) == 0 || !s.Broker.Asked || s.Broker.Err != nil {
		return nil
	}
	plan, err := r.tryLimits(ctx, s)
	s.Limits = &Limits{Plan: plan}
	if err != nil {
		s.Limits.Problem = reconciler.WriteProblem(err)
	}
	return nil
}

func (r *Reconciler) tryLimits(ctx context.Context, s *state) (limits.Plan, error) {
	c := s.Object
	unchanged := limits.Plan{Owned: c.Status.Limits}
	api, err := r.connect(s)
	if err != nil {
		return unchanged, err
	}
	have, err := observeLimits(ctx, r.Reader, c, api)
	if err != nil || have.Closed {
		return unchanged, err
	}
	plan := limits.PlanLimits(c, have)
	if s.holds.Spec || len(plan.Put)+len(plan.Delete) == 0 {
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

// observeLimits asks the broker for the limits of vhosts and users, and for who there is only when something differs.
func observeLimits(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, api broker.Client) (out limits.Seen, err error) {
	if out.Limits, err = api.Limits(ctx); err != nil {
		return out, err
	}
	if out.Closed, err = closed(ctx, api, out.Limits); err != nil || out.Closed || !out.NamesNeeded(c) {
		return out, err
	}
	if out.VHosts, err = api.VHosts(ctx); err != nil {
		return out, err
	}
	users, err := api.Users(ctx)
	for _, user := range users {
		out.Users = append(out.Users, user.Name)
	}
	return out, err
}

// closed tells whether a vhost that lets nobody in was closed by who replaces queues there. That is known before the limit is set, until it is taken back.
func closed(ctx context.Context, api broker.Topology, limits []broker.Limit) (bool, error) {
	for _, l := range limits {
		if l.OfUser || l.Name != broker.MaxConnections || l.Value != 0 {
			continue
		}
		exchanges, err := api.Exchanges(ctx, l.Of)
		if err != nil || len(closure.Of(exchanges)) > 0 {
			return true, err
		}
	}
	return false, nil
}
