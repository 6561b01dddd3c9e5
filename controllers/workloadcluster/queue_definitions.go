package workloadcluster

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// vhostReader reads a vhost from an inventory, or from the broker if the inventory lacks it.
type vhostReader struct {
	api     broker.Client
	name    string
	content *broker.VHostContent
}

func (v vhostReader) queues(ctx context.Context, options []broker.ListOption) ([]broker.Queue, error) {
	if v.content != nil {
		return v.content.Queues, nil
	}
	return v.api.Queues(ctx, v.name, options...)
}

func (v vhostReader) exchanges(ctx context.Context) ([]broker.Exchange, error) {
	if v.content != nil {
		return v.content.Exchanges, nil
	}
	return v.api.Exchanges(ctx, v.name)
}

func (v vhostReader) policies(ctx context.Context) (ordinary, operator []broker.Policy, err error) {
	if v.content != nil {
		return v.content.Policies, v.content.OperatorPolicies, nil
	}

	ordinary, err = v.api.Policies(ctx, v.name)
	if err != nil {
		return nil, nil, err
	}
	operator, err = v.api.OperatorPolicies(ctx, v.name)
	return ordinary, operator, err
}

// definedQueues lists the queues of one vhost. It reads the policies only if the broker left a definition unreported.
func definedQueues(ctx context.Context, from vhostReader, version string, options []broker.ListOption) ([]broker.Queue, error) {
	queues, err := from.queues(ctx, options)
	if err != nil || !slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.EffectiveDefinition == nil }) {
		return queues, err
	}

	running, err := broker.ParseVersion(version)
	if err != nil {
		return nil, err
	}
	vhost := topology.Vhost{Name: from.name, Queues: queues}
	vhost.Capabilities, err = broker.CapabilitiesOf(running)
	if err != nil {
		return nil, err
	}

	vhost.Policies, vhost.OperatorPolicies, err = from.policies(ctx)
	if err != nil {
		return nil, err
	}

	topology.InferEffective(&vhost)
	return queues, nil
}
