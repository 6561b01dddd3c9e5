package management

import (
	"context"
	"fmt"
	"maps"
	"net/http"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// relayPriority marks the consumer of a relay's link: it has this priority, or its negative. Clients use priorities of 32 bits, and
// RabbitMQ 3.10 rejects a shovel with a consumer argument that it does not know.
const relayPriority int64 = 1 << 40

// ofRelay reports whether a consumer with these arguments is a link. Links of earlier releases have an argument of their own.
func ofRelay(arguments map[string]any) bool {
	priority, _ := arguments["x-priority"].(int64)
	return priority == relayPriority || priority == -relayPriority || arguments["warren-relay"] != nil
}

// BindExclusive implements broker.Linker.
func (c *client) BindExclusive(ctx context.Context, vhost string, bindings []broker.Binding) error {
	var rows []rabbithole.BindingInfo
	for _, b := range bindings {
		row := bindingRequest(b, "")
		row.Vhost, row.Arguments = vhost, map[string]any{}
		maps.Copy(row.Arguments, b.Arguments)
		rows = append(rows, row)
	}
	_, err := c.do(ctx, call{op: fmt.Sprintf("import bindings into vhost %q", vhost), method: http.MethodPost,
		path: at("definitions").named(vhost), body: map[string][]rabbithole.BindingInfo{"bindings": rows}, long: true})
	return err
}

// CloseConnection implements broker.Linker.
func (c *client) CloseConnection(ctx context.Context, name string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("close connection %q", name)})
	return result(api.CloseConnection(name))
}

// DropExchange implements broker.Linker.
func (c *client) DropExchange(ctx context.Context, vhost, name string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete exchange %q of vhost %q with its bindings", name, vhost)})
	return result(api.DeleteExchange(vhost, name))
}

// Upstreams implements broker.Linker.
func (c *client) Upstreams(ctx context.Context, vhost string) (map[string]broker.Remote, error) {
	var declared []upstreamReply
	op := fmt.Sprintf("list federation upstreams of vhost %q", vhost)
	if err := c.list(ctx, op, at("parameters", "federation-upstream").named(vhost), nil, &declared); err != nil {
		return nil, err
	}
	return upstreamsFrom(declared), nil
}

type upstreamReply struct {
	VHost string `json:"vhost"`
	Name  string `json:"name"`
	Value struct {
		URI any `json:"uri"`
	} `json:"value"`
}

func upstreamsFrom(declared []upstreamReply) map[string]broker.Remote {
	if len(declared) == 0 {
		return nil
	}
	out := map[string]broker.Remote{}
	for _, upstream := range declared {
		out[upstream.Name] = broker.RemoteOf(upstream.Value.URI)
	}
	return out
}

// PutUpstream implements broker.Linker.
func (c *client) PutUpstream(ctx context.Context, u broker.Upstream) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("put federation upstream %q in vhost %q", u.Name, u.VHost)})
	// By default a link that stops, as with its node, deletes its queue on the upstream with all messages.
	return result(api.PutRuntimeParameter("federation-upstream", u.VHost, u.Name, struct {
		rabbithole.FederationDefinition
		Cleanup string `json:"resource-cleanup-mode"`
	}{rabbithole.FederationDefinition{
		Uri: u.URIs, Exchange: u.Exchange, Expires: 3_600_000,
		MaxHops: 1, AckMode: "on-confirm", PrefetchCount: 200, ReconnectDelay: 1, TrustUserId: true,
	}, "never"}))
}

// DeleteUpstream implements broker.Linker.
func (c *client) DeleteUpstream(ctx context.Context, vhost, name string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete federation upstream %q of vhost %q", name, vhost)})
	return result(api.DeleteFederationUpstream(vhost, name))
}
