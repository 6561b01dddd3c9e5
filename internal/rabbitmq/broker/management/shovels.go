package management

import (
	"context"
	"errors"
	"fmt"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Clients of this package fetch too.
var _ broker.Fetcher = (*client)(nil)

type shovelReply struct {
	VHost  string `json:"vhost"`
	Name   string `json:"name"`
	State  string `json:"state"`
	Reason any    `json:"reason"`
	Since  string `json:"timestamp"`
}

// Without columns, RabbitMQ 4.1 formats every message that a blocked shovel holds, which can raise its memory alarm.
const shovelColumns = "vhost,name,state,reason,timestamp"

// RunningShovels implements broker.Fetcher.
func (c *client) RunningShovels(ctx context.Context, vhost string) ([]broker.ShovelRun, error) {
	var replies []shovelReply
	op := fmt.Sprintf("list running shovels of vhost %q", vhost)
	if err := c.getList(ctx, op, at("shovels").named(vhost), columns(shovelColumns), &replies); err != nil {
		return nil, err
	}
	if err := allIn(op, vhost, replies); err != nil {
		return nil, err
	}
	return runsFrom(replies), nil
}

func runsFrom(replies []shovelReply) []broker.ShovelRun {
	var out []broker.ShovelRun
	for _, r := range currentReplies(replies) {
		run := broker.ShovelRun{VHost: r.VHost, Name: r.Name, State: broker.ShovelState(r.State), Since: r.Since}
		if r.Reason != nil {
			run.Reason = fmt.Sprint(r.Reason)
		}
		out = append(out, run)
	}
	return out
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
	} else { // an argument of the wrong type makes the shovel's declaration of a missing queue fail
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
	if f.CancelOnFailover {
		arguments[broker.CancelOnFailover] = true
	}
	if len(arguments) > 0 {
		definition["src-consumer-args"] = arguments
	}
	c.shovels.Lock()
	defer c.shovels.Unlock()
	api, result := c.write(ctx, call{op: fmt.Sprintf("put shovel %q in vhost %q", f.Name, f.VHost)})
	err := result(api.PutRuntimeParameter("shovel", f.VHost, f.Name, definition)) // DeclareShovel cannot send src-predeclared
	return withRestartAdvice(err)
}

// DeleteShovel implements broker.Fetcher.
func (c *client) DeleteShovel(ctx context.Context, vhost, name string) error {
	c.shovels.Lock()
	defer c.shovels.Unlock()
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete shovel %q of vhost %q", name, vhost)})
	err := result(api.DeleteShovel(vhost, name))
	return withRestartAdvice(err)
}

// withRestartAdvice adds the remedy to the error of a shovel's write that crashed in the broker. Before RabbitMQ 4.1.8 and 4.2.3,
// a deletion can race the plugin's periodic cleanup, and crash the supervisor of a node's shovels. Nothing in the management API
// starts it again, and the node fails every later write of a shovel.
func withRestartAdvice(err error) error {
	failed, isFromBroker := errors.AsType[*broker.Error](err)
	if !isFromBroker || failed.Reason != handlerCrashed {
		return err
	}

	advised := *failed
	advised.Reason += ". If writes of shovels keep failing, the shovel plugin's supervisor has probably crashed: " +
		"restart the nodes of that cluster one at a time"
	return &advised
}
