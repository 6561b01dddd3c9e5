package management

import (
	"context"
	"fmt"
	"net/http"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/broker"
)

// Clients of this package fetch too.
var _ broker.Fetcher = (*client)(nil)

// RunningShovels implements broker.Fetcher.
func (c *client) RunningShovels(ctx context.Context, vhost string) ([]broker.ShovelRun, error) {
	var replies []struct {
		VHost  string `json:"vhost"`
		Name   string `json:"name"`
		State  string `json:"state"`
		Reason any    `json:"reason"`
		Since  string `json:"timestamp"`
	}
	op := fmt.Sprintf("list running shovels of vhost %q", vhost)
	if err := c.get(ctx, op, at("shovels").named(vhost), nil, &replies); err != nil {
		return nil, err
	}
	var out []broker.ShovelRun
	for _, r := range replies {
		if r.VHost != vhost {
			return nil, misdirected(op, r.VHost)
		}
		run := broker.ShovelRun{VHost: vhost, Name: r.Name, State: broker.ShovelState(r.State), Since: r.Since}
		if r.Reason != nil {
			run.Reason = fmt.Sprint(r.Reason)
		}
		out = append(out, run)
	}
	return out, nil
}

// PutFetch implements broker.Fetcher. Messages go to the queue by a connection within the cluster, which needs no credentials.
func (c *client) PutFetch(ctx context.Context, f broker.Fetch) error {
	definition := map[string]any{
		"src-protocol": "amqp091", "src-uri": f.From, "src-queue": f.Queue, "src-prefetch-count": f.Prefetch, "src-delete-after": "never",
		"dest-protocol": "amqp091", "dest-uri": broker.Within(f.VHost), "dest-exchange": f.Exchange,
		"ack-mode": "on-confirm", "reconnect-delay": 1,
	}
	if f.Most > 0 {
		definition["src-delete-after"] = f.Most
	}
	if f.Target.PredeclaredShovels { // else a queue that has gone is made anew, as a classic one
		definition["src-predeclared"], definition["dest-predeclared"] = true, true
	} else if f.Relay { // an argument of the wrong type makes the shovel's declaration of a missing queue fail
		definition["src-queue-args"] = map[string]int{"x-dead-letter-exchange": 0}
	}
	if f.To != nil {
		definition["dest-uri"] = f.To
	}
	arguments := map[string]any{}
	if f.Relay {
		arguments["x-priority"] = -relayPriority
	}
	if f.First {
		arguments["x-priority"] = relayPriority
	}
	if f.Mirrored { // so that it connects anew: the new leader takes acknowledgements of what the old one gave for those of other messages
		arguments["x-cancel-on-ha-failover"] = true
	}
	if len(arguments) > 0 {
		definition["src-consumer-args"] = arguments
	}
	c.shovels.Lock()
	defer c.shovels.Unlock()
	api, result := c.write(ctx, call{op: fmt.Sprintf("put shovel %q in vhost %q", f.Name, f.VHost)})
	return result(api.PutRuntimeParameter("shovel", f.VHost, f.Name, definition)) // DeclareShovel cannot send src-predeclared
}

// Tell implements broker.Fetcher.
func (c *client) Tell(ctx context.Context, vhost, exchange, text string) (heard bool, err error) {
	op := fmt.Sprintf("publish to exchange %q of vhost %q", exchange, vhost)
	body, err := c.do(ctx, call{op: op, method: http.MethodPost, path: at("exchanges").named(vhost, exchange).and("publish"),
		body: map[string]any{"properties": struct{}{}, "routing_key": "", "payload": text, "payload_encoding": "string"}})
	if err != nil {
		return false, err
	}
	var reply struct {
		Routed *bool `json:"routed"`
	}
	if err := decode(op, body, &reply); err != nil {
		return false, err
	}
	if reply.Routed == nil {
		return false, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: "the response does not report whether the message was routed"}
	}
	return *reply.Routed, nil
}

// DeleteShovel implements broker.Fetcher.
func (c *client) DeleteShovel(ctx context.Context, vhost, name string) error {
	c.shovels.Lock()
	defer c.shovels.Unlock()
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete shovel %q of vhost %q", name, vhost)})
	return result(api.DeleteShovel(vhost, name))
}

// PermitReading implements broker.Fetcher.
func (c *client) PermitReading(ctx context.Context, user, vhost, queue string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("permit user %q to read in vhost %q", user, vhost)})
	return result(api.UpdatePermissionsIn(vhost, user, rabbithole.Permissions{Configure: "^$", Write: "^$", Read: only(queue)}))
}
