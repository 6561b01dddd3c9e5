package workloadcluster

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// bindingsWithManyWildcards returns the bindings of applications that exceed the limit on wildcards, in all vhosts.
func bindingsWithManyWildcards(ctx context.Context, api broker.Client) ([]broker.Binding, error) {
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return nil, err
	}

	var all []broker.Binding
	inventory := observe.InventoryOf(ctx, api, len(vhosts), broker.InventoryParts{Topology: true})
	for _, vhost := range vhosts {
		found, err := vhostReader{api, vhost, inventory[vhost]}.manyWildcards(ctx)
		if broker.UnlessGone(err) != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

func (v vhostReader) manyWildcards(ctx context.Context) ([]broker.Binding, error) {
	bindings, err := v.bindings(ctx)
	if err != nil {
		return nil, err
	}

	// A binding from an exchange of a move is a copy, and goes with the application's own.
	candidates := slices.DeleteFunc(bindings, func(b broker.Binding) bool {
		return !broker.HasManyWildcards(b.RoutingKey) || ownership.OfName(b.Source).IsMove()
	})
	if len(candidates) == 0 {
		return nil, nil
	}

	exchanges, err := v.exchanges(ctx)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(candidates, func(b broker.Binding) bool { return !b.ExceedsWildcards(exchanges) }), nil
}

func (v vhostReader) bindings(ctx context.Context) ([]broker.Binding, error) {
	if v.content != nil {
		return slices.Clone(v.content.Bindings), nil
	}
	return v.api.Bindings(ctx, v.name)
}
