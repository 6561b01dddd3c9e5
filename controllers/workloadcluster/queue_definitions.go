package workloadcluster

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// inferDefinitions completes the queues of one vhost. It reads the policies only if the broker left a definition unreported.
func inferDefinitions(ctx context.Context, api broker.Client, version string, queues []broker.Queue) error {
	if !slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.EffectiveDefinition == nil }) {
		return nil
	}

	running, err := broker.ParseVersion(version)
	if err != nil {
		return err
	}
	vhost := topology.Vhost{Name: queues[0].VHost, Queues: queues}
	vhost.Capabilities, err = broker.CapabilitiesOf(running)
	if err != nil {
		return err
	}

	vhost.Policies, err = api.Policies(ctx, vhost.Name)
	if err != nil {
		return err
	}
	vhost.OperatorPolicies, err = api.OperatorPolicies(ctx, vhost.Name)
	if err != nil {
		return err
	}

	topology.InferEffective(&vhost)
	return nil
}
