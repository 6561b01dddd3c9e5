package workloadcluster

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// unlimitedDeliveries completes the operator policy that RabbitMQ gives each new vhost of a cluster with quorum queues by default. The
// configuration file can set neither an unlimited value nor a priority.
func (r *Reconciler) unlimitedDeliveries(ctx context.Context, s *state) error {
	if s.Object.Status.DefaultQueueType != v1alpha1.DefaultQuorum || !s.Broker.Asked || s.Broker.Err != nil || s.holds.Spec {
		return nil
	}
	api, err := r.Reader.Connect(ctx, s.Object)
	if err != nil {
		return err
	}
	policies, err := api.AllOperatorPolicies(ctx)
	if err != nil {
		return err
	}

	for _, seeded := range slices.DeleteFunc(policies, func(p broker.Policy) bool { return !gate.IsInterim(p) }) {
		if err := broker.UnlessGone(api.PutOperatorPolicy(ctx, gate.Lifted(gate.InterimPolicy(seeded.VHost)))); err != nil {
			return err
		}
	}
	return nil
}
