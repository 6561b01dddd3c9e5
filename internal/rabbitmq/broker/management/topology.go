package management

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

type exchangeReply struct {
	VHost      string          `json:"vhost"`
	Name       string          `json:"name"`
	Type       string          `json:"type"`
	Durable    json.RawMessage `json:"durable"`
	AutoDelete json.RawMessage `json:"auto_delete"`
	Internal   json.RawMessage `json:"internal"`
	Arguments  json.RawMessage `json:"arguments"`
	Policy     json.RawMessage `json:"policy"`
	Delayed    *int64          `json:"messages_delayed"`
}

// Exchanges implements broker.Topology. The broker leaves the policy out where there is none.
func (c *client) Exchanges(ctx context.Context, vhost string) ([]broker.Exchange, error) {
	op := fmt.Sprintf("list exchanges of vhost %q", vhost)
	var replies []exchangeReply
	if err := c.list(ctx, op, at("exchanges").named(vhost), exchangeQuery(), &replies); err != nil {
		return nil, err
	}
	if err := allIn(op, vhost, replies); err != nil {
		return nil, err
	}
	return exchangesFrom(replies), nil
}

func exchangeQuery() url.Values {
	return url.Values{"columns": {"vhost,name,type,durable,auto_delete,internal,arguments,policy,messages_delayed"}, "disable_stats": {"true"}}
}

func exchangesFrom(replies []exchangeReply) []broker.Exchange {
	exchanges := make([]broker.Exchange, 0, len(replies))
	for _, r := range replies {
		e := broker.Exchange{
			VHost: r.VHost, Name: r.Name, Type: r.Type, Durable: isTrue(r.Durable), AutoDelete: isTrue(r.AutoDelete),
			Internal: isTrue(r.Internal), Arguments: optionalTable(r.Arguments), Policy: optionalName(r.Policy), Delayed: r.Delayed,
		}
		if e.Policy == nil {
			none := ""
			e.Policy = &none
		}
		exchanges = append(exchanges, e)
	}
	slices.SortFunc(exchanges, func(a, b broker.Exchange) int { return strings.Compare(a.Name, b.Name) })
	return exchanges
}

// list is get with the time that an answer about everything in a vhost may take.
func (c *client) list(ctx context.Context, op string, p path, query url.Values, out any) error {
	return c.read(ctx, call{op: op, path: p, query: query, long: true}, out)
}

// PutExchange implements broker.Topology.
func (c *client) PutExchange(ctx context.Context, exchange broker.Exchange) error {
	arguments := exchange.Arguments
	if arguments == nil {
		arguments = map[string]any{}
	}
	op := fmt.Sprintf("put exchange %q in vhost %q", exchange.Name, exchange.VHost)
	if strings.ContainsAny(exchange.Name, "\r\n") {
		return refused(op, "the broker would strip the line break from the name and declare a different exchange")
	}
	_, err := c.do(ctx, call{
		op: op, method: http.MethodPut, path: at("exchanges").named(exchange.VHost, exchange.Name),
		body: map[string]any{
			"type": exchange.Type, "durable": exchange.Durable, "auto_delete": exchange.AutoDelete, "internal": exchange.Internal,
			"arguments": arguments,
		},
	})
	return err
}

type bindingReply struct {
	VHost           string          `json:"vhost"`
	Source          string          `json:"source"`
	Destination     string          `json:"destination"`
	DestinationType string          `json:"destination_type"`
	RoutingKey      string          `json:"routing_key"`
	Arguments       json.RawMessage `json:"arguments"`
	PropertiesKey   string          `json:"properties_key"`
}

const bindingColumns = "vhost,source,destination,destination_type,routing_key,arguments"

func (r bindingReply) binding() broker.Binding {
	return broker.Binding{
		VHost: r.VHost, Source: r.Source, Destination: r.Destination, ToExchange: r.DestinationType == "exchange",
		RoutingKey: r.RoutingKey, Arguments: optionalTable(r.Arguments),
	}
}

// Bindings implements broker.Topology. The API has no pages here; the default exchange's own bindings, one for each queue, are
// left out.
func (c *client) Bindings(ctx context.Context, vhost string) ([]broker.Binding, error) {
	op := fmt.Sprintf("list bindings of vhost %q", vhost)
	query := url.Values{"columns": {bindingColumns}}
	var replies []bindingReply
	if err := c.list(ctx, op, at("bindings").named(vhost), query, &replies); err != nil {
		return nil, err
	}
	if err := allIn(op, vhost, replies); err != nil {
		return nil, err
	}
	return bindingsFrom(replies), nil
}

// BindingsTo implements broker.Topology.
func (c *client) BindingsTo(ctx context.Context, vhost, queue string) ([]broker.Binding, error) {
	op := fmt.Sprintf("list bindings of queue %q in vhost %q", queue, vhost)
	var replies []bindingReply
	if err := c.list(ctx, op, at("queues").named(vhost, queue).and("bindings"), columns(bindingColumns), &replies); err != nil {
		return nil, err
	}
	return bindingsFrom(replies), nil
}

func bindingsFrom(replies []bindingReply) []broker.Binding {
	bindings := make([]broker.Binding, 0, len(replies))
	for _, r := range replies {
		if r.Source != "" {
			bindings = append(bindings, r.binding())
		}
	}
	slices.SortStableFunc(bindings, func(a, b broker.Binding) int {
		return strings.Compare(a.Source+"\x00"+a.Destination+"\x00"+a.RoutingKey, b.Source+"\x00"+b.Destination+"\x00"+b.RoutingKey)
	})
	return bindings
}

// PutBinding implements broker.Topology. The broker answers the same when the binding is there already.
func (c *client) PutBinding(ctx context.Context, binding broker.Binding) error {
	op := fmt.Sprintf("bind %q to exchange %q in vhost %q", binding.Destination, binding.Source, binding.VHost)
	api, result := c.write(ctx, call{op: op})
	return result(api.DeclareBinding(binding.VHost, bindingRequest(binding, "")))
}

func bindingRequest(binding broker.Binding, propertiesKey string) rabbithole.BindingInfo {
	kind := "queue"
	if binding.ToExchange {
		kind = "exchange"
	}
	return rabbithole.BindingInfo{
		Source: binding.Source, Destination: binding.Destination, DestinationType: kind,
		RoutingKey: binding.RoutingKey, Arguments: binding.Arguments, PropertiesKey: propertiesKey,
	}
}

// between is the path of the bindings from a binding's source to its destination.
func between(binding broker.Binding) path {
	kind := "q"
	if binding.ToExchange {
		kind = "e"
	}
	return at("bindings").named(binding.VHost).and("e").named(binding.Source).and(kind).named(binding.Destination)
}

// DeleteBinding implements broker.Topology. The broker knows a binding by a key that it makes of the routing key and the
// arguments, so it is asked for that first.
func (c *client) DeleteBinding(ctx context.Context, binding broker.Binding) error {
	op := fmt.Sprintf("unbind %q from exchange %q in vhost %q", binding.Destination, binding.Source, binding.VHost)
	var replies []bindingReply
	query := url.Values{"columns": {"vhost,routing_key,arguments,properties_key"}}
	if err := c.list(ctx, op, between(binding), query, &replies); err != nil {
		return err
	}
	for _, r := range replies {
		if r.VHost != binding.VHost {
			return misdirected(op, r.VHost)
		}
		if r.RoutingKey == binding.RoutingKey && broker.EqualDefinitions(optionalTable(r.Arguments), binding.Arguments) && r.PropertiesKey != "" {
			api, result := c.write(ctx, call{op: op})
			return result(api.DeleteBinding(binding.VHost, bindingRequest(binding, r.PropertiesKey)))
		}
	}
	return &broker.Error{Kind: broker.NotFound, Op: op, Reason: "there is no such binding"}
}

// DeleteUnusedExchange implements broker.Topology.
func (c *client) DeleteUnusedExchange(ctx context.Context, vhost, name string) error {
	_, err := c.do(ctx, call{
		op: fmt.Sprintf("delete exchange %q of vhost %q", name, vhost), method: http.MethodDelete,
		path: at("exchanges").named(vhost, name), query: url.Values{"if-unused": {"true"}},
	})
	return err
}

// DeleteEmptyQueue implements broker.Topology. The broker itself looks at classic queues. It cannot at quorum queues, whose counts
// are seconds late: those are asked for a message, which returns at once, and only when both agree that there is none are
// they deleted.
func (c *client) DeleteEmptyQueue(ctx context.Context, vhost, name string) error {
	queue, err := c.Queue(ctx, vhost, name)
	if err != nil {
		return err
	}
	op := fmt.Sprintf("delete queue %q of vhost %q if it is empty", name, vhost)
	switch {
	case queue.Messages == nil || queue.Consumers == nil:
		return refused(op, "the broker does not report its message and consumer counts")
	case *queue.Messages > 0:
		return refused(op, "it holds messages")
	case *queue.Consumers > 0:
		return refused(op, "it has consumers")
	}
	place := at("queues").named(vhost, name)
	query := url.Values{"if-empty": {"true"}, "if-unused": {"true"}}
	if queue.Type != broker.Classic {
		nothing, err := c.HoldsNothing(ctx, vhost, name)
		if err != nil {
			return err
		}
		if !nothing {
			return refused(op, "it holds messages")
		}
		query = nil
	}
	_, err = c.do(ctx, call{op: op, method: http.MethodDelete, path: place, query: query})
	return err
}

// copyPatience is how long an answer is waited for that comes when all is copied.
const copyPatience = 5 * time.Second

// SynchroniseQueue implements broker.Grower.
func (c *client) SynchroniseQueue(ctx context.Context, vhost, queue string) error {
	short, cancel := context.WithTimeout(ctx, copyPatience)
	defer cancel()
	api, result := c.write(short, call{op: fmt.Sprintf("synchronise the mirrors of queue %q of vhost %q", queue, vhost), silent: true})
	err := result(api.SyncQueue(vhost, queue))
	if short.Err() != nil && ctx.Err() == nil {
		return nil
	}
	if broker.KindOf(err) == broker.Unavailable { // 3.10 has no answer for a queue that is gone
		if _, gone := c.Queue(ctx, vhost, queue); broker.KindOf(gone) == broker.NotFound {
			return gone
		}
	}
	return err
}

// GrowQueue implements broker.Grower.
func (c *client) GrowQueue(ctx context.Context, vhost, queue, node string) error {
	_, err := c.do(ctx, call{
		op:     fmt.Sprintf("add a member on %s to queue %q of vhost %q", node, queue, vhost),
		method: http.MethodPost, path: at("queues", "quorum").named(vhost, queue).and("replicas", "add"),
		body: map[string]any{"node": node}, long: true, silent: true,
	})
	return err
}
