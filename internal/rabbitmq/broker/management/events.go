package management

import (
	"context"
	"fmt"
	"net/url"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// EventOutlets implements broker.Linker.
func (c *client) EventOutlets(ctx context.Context) ([]broker.EventOutlet, error) {
	listing := call{op: "list the event exchanges", path: at("exchanges"), long: true,
		query: url.Values{"name": {broker.EventExchange}, "columns": {"vhost,name"}, "disable_stats": {"true"}}}

	var outlets []broker.EventOutlet
	for page, err := range pages[exchangeReply](ctx, c, listing, maxSurveyed) {
		if err != nil {
			return nil, err
		}
		for _, exchange := range page.Items {
			// The broker's filter also matches a part of a name.
			if exchange.Name != broker.EventExchange {
				continue
			}
			outlet, err := c.eventOutlet(ctx, exchange.VHost)
			if err != nil {
				return nil, err
			}
			outlets = append(outlets, outlet)
		}
	}
	return outlets, nil
}

func (c *client) eventOutlet(ctx context.Context, vhost string) (broker.EventOutlet, error) {
	op := fmt.Sprintf("list the bindings of the event exchange in vhost %q", vhost)
	place := at("exchanges").named(vhost, broker.EventExchange).and("bindings", "source")

	var replies []bindingReply
	err := c.list(ctx, op, place, url.Values{"columns": {bindingColumns}}, &replies)

	// RabbitMQ 4 reports a vhost as not found to a user without permissions in it.
	if broker.KindOf(err) == broker.Unauthorized || broker.IsNotFound(err) {
		return broker.EventOutlet{VHost: vhost, Unreadable: true}, nil
	}
	return broker.EventOutlet{VHost: vhost, Bindings: bindingsFrom(replies)}, err
}

// BindingIDs implements broker.Linker.
func (c *client) BindingIDs(ctx context.Context) (map[broker.BindingID]bool, error) {
	var replies []bindingReply
	if err := c.list(ctx, "list all bindings", at("bindings"), columns("vhost,source,destination,properties_key"), &replies); err != nil {
		return nil, err
	}

	all := make(map[broker.BindingID]bool, len(replies))
	for _, r := range replies {
		all[broker.BindingID{VHost: r.VHost, Source: r.Source, Destination: r.Destination, Properties: r.PropertiesKey}] = true
	}
	return all, nil
}
