package cli

import (
	"cmp"
	"context"
	"errors"
	"io"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// lenient lets a broker be read that the operator would reject, so that its plan can name the version or the user as the blocker.
type lenient struct {
	broker.Client
	// clientsUnknown is why the applications cannot be shown; "" while the broker has answered every list of them.
	clientsUnknown string
}

// Overview reports the nearest supported version.
func (a *lenient) Overview(ctx context.Context) (broker.Overview, error) {
	overview, err := a.Client.Overview(ctx)
	can, _, _ := capabilitiesOf(overview.RabbitMQVersion)
	overview.RabbitMQVersion = cmp.Or(can.Version, broker.Version{Major: 3, Minor: 10}).String()
	return overview, err
}

// Nodes reports none to a user who may not list them.
func (a *lenient) Nodes(ctx context.Context) ([]broker.Node, error) {
	nodes, err := a.Client.Nodes(ctx)
	if broker.KindOf(err) == broker.Unauthorized {
		return nil, nil
	}
	return nodes, err
}

// Clients leaves the applications unknown if the broker is too busy to list them.
func (a *lenient) Clients(ctx context.Context, details bool) (broker.Clients, error) {
	clients, err := a.Client.Clients(ctx, details)
	if unanswered(err) {
		a.clientsUnknown = "the broker did not list its connections in time"
		return broker.Clients{Unknown: a.clientsUnknown}, nil
	}
	return clients, err
}

// Consumers does the same, and then spares the broker the lists of the other vhosts.
func (a *lenient) Consumers(ctx context.Context, vhost string) (map[string][]broker.Consumer, error) {
	if a.clientsUnknown != "" {
		return nil, nil
	}

	consumers, err := a.Client.Consumers(ctx, vhost)
	if unanswered(err) {
		a.clientsUnknown = "the broker did not list its consumers in time"
		return nil, nil
	}
	return consumers, err
}

// unanswered reports whether Warren, a proxy or the broker has ended a request before its answer.
func unanswered(err error) bool {
	failure, isOfBroker := errors.AsType[*broker.Error](err)
	return isOfBroker && (failure.TooSlow || errors.Is(err, io.EOF))
}
