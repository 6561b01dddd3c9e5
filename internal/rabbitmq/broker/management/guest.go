package management

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Clients of this package are guests too.
var _ broker.Guest = (*client)(nil)

// DescribedVHosts implements broker.Guest.
func (c *client) DescribedVHosts(ctx context.Context) ([]broker.VHost, error) {
	var replies []struct {
		Name        string          `json:"name"`
		Description json.RawMessage `json:"description"`
		Tags        json.RawMessage `json:"tags"`
	}
	if err := c.getList(ctx, "list vhosts", at("vhosts"), nil, &replies); err != nil {
		return nil, err
	}
	vhosts := make([]broker.VHost, 0, len(replies))
	for _, reply := range replies {
		vhost := broker.VHost{Name: reply.Name, Tags: tags(reply.Tags)}
		if description := optionalName(reply.Description); description != nil {
			vhost.Description = *description
		}
		vhosts = append(vhosts, vhost)
	}
	slices.SortFunc(vhosts, func(a, b broker.VHost) int { return strings.Compare(a.Name, b.Name) })
	return vhosts, nil
}

// tags are a list, or words with commas between them, by version and object.
func tags(raw json.RawMessage) []string {
	if list := optionalNames(raw); list != nil {
		return list
	}
	if text := optionalName(raw); text != nil && *text != "" {
		return strings.Split(*text, ",")
	}
	return nil
}

// PutDescribedVHost implements broker.Guest.
func (c *client) PutDescribedVHost(ctx context.Context, vhost broker.VHost) error {
	_, err := c.do(ctx, call{
		op: fmt.Sprintf("put vhost %q", vhost.Name), method: http.MethodPut,
		path: at("vhosts").named(vhost.Name),
		body: map[string]string{"description": vhost.Description, "tags": strings.Join(vhost.Tags, ",")},
	})
	return err
}

// Alarms implements broker.Guest. The broker answers 503 with the alarms when there are any.
func (c *client) Alarms(ctx context.Context) ([]broker.Alarm, error) {
	what := call{op: "read the alarms", method: http.MethodGet, path: at("health", "checks", "alarms")}
	got, err := c.send(ctx, what, what.path.onto(c.base, nil))
	if err != nil {
		return nil, err
	}
	var reply struct {
		Status string `json:"status"`
		Alarms []struct {
			Node     string `json:"node"`
			Resource string `json:"resource"`
		} `json:"alarms"`
	}
	known := got.status == http.StatusOK || got.status == http.StatusServiceUnavailable
	if !known || json.Unmarshal(got.body, &reply) != nil || (reply.Status == "ok") != (len(reply.Alarms) == 0) {
		return nil, failure(what.op, got)
	}
	var alarms []broker.Alarm
	for _, a := range reply.Alarms {
		alarms = append(alarms, broker.Alarm(a))
	}
	return alarms, nil
}

// Connections implements broker.Guest.
func (c *client) Connections(ctx context.Context) ([]broker.Connection, error) {
	fields := columns("name,user,vhost,node,channels,protocol,client_properties.connection_name")
	what := call{op: "list connections", path: at("connections"), query: fields}
	return collect(paged[broker.Connection](ctx, c, what))
}

// FlowOf implements broker.Guest. The broker does not paginate the connections and channels of a vhost.
func (c *client) FlowOf(ctx context.Context, vhost string) (broker.Flow, error) {
	states := func(what string, p path) call {
		return call{op: fmt.Sprintf("list %s of vhost %q", what, vhost), path: p, query: columns("state")}
	}
	connections, err := unpaged[stateReply](ctx, c, states("connections", at("vhosts").named(vhost).and("connections")))
	if err != nil {
		return broker.Flow{}, err
	}
	flow := broker.Flow{ConnectionsInFlow: inState(connections, "flow"), ConnectionsBlocked: inState(connections, "blocked", "blocking")}
	channels, err := unpaged[stateReply](ctx, c, states("channels", at("vhosts").named(vhost).and("channels")))
	if err != nil {
		return flow, err
	}
	queues, err := collect(paged[stateReply](ctx, c, states("queues", at("queues").named(vhost))))
	flow.ChannelsInFlow, flow.QueuesInFlow = inState(channels, "flow"), inState(queues, "flow")
	return flow, err
}

type stateReply struct {
	State string `json:"state"`
}

func inState(objects []stateReply, states ...string) (n int) {
	for _, object := range objects {
		if slices.Contains(states, object.State) {
			n++
		}
	}
	return n
}
