package management

import (
	"context"
	"net/url"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// survey asks for some columns of a resource in all vhosts, and for the counters of message_stats that are named.
func survey(resource, names string, counters ...string) call {
	names = strings.Join(append([]string{names}, counters...), ",message_stats.")
	return call{op: "read /api/" + resource, path: at(resource), query: columns(names), long: true}
}

// Totals implements broker.Surveyor.
func (c *client) Totals(ctx context.Context) (broker.Totals, error) { return c.overview(ctx, true) }

// NodeStatistics implements broker.Surveyor.
func (c *client) NodeStatistics(ctx context.Context) ([]broker.NodeStatistics, error) {
	return unpaged[broker.NodeStatistics](ctx, c, survey("nodes",
		"name,running,mem_used,mem_limit,disk_free,disk_free_limit,fd_used,fd_total,sockets_used,sockets_total,run_queue,processors,"+
			"partitions,uptime,being_drained"))
}

// QueueStatistics implements broker.Surveyor.
func (c *client) QueueStatistics(ctx context.Context) broker.Pages[broker.QueueStatistics] {
	return paged[broker.QueueStatistics](ctx, c, survey("queues", "vhost,name,type,durable,auto_delete,exclusive,arguments,state,node,"+
		"policy,effective_policy_definition,messages,messages_ready,message_bytes,consumers,members,slave_nodes,synchronised_slave_nodes,"+
		"message_bytes_ready,online",
		"publish", "deliver", "deliver_no_ack", "get", "get_no_ack", "get_empty", "ack", "redeliver"))
}

// ExchangeStatistics implements broker.Surveyor.
func (c *client) ExchangeStatistics(ctx context.Context) broker.Pages[broker.ExchangeStatistics] {
	return paged[broker.ExchangeStatistics](ctx, c, survey("exchanges",
		"vhost,name,type,arguments,policy,messages_delayed", "publish_in", "publish_out"))
}

// ConnectionStatistics implements broker.Surveyor.
func (c *client) ConnectionStatistics(ctx context.Context) broker.Pages[broker.Connection] {
	return paged[broker.Connection](ctx, c, survey("connections",
		"name,vhost,user,node,peer_host,protocol,channel_max,frame_max,client_properties.connection_name"))
}

// ChannelStatistics implements broker.Surveyor.
func (c *client) ChannelStatistics(ctx context.Context) broker.Pages[broker.Channel] {
	return paged[broker.Channel](ctx, c, survey("channels",
		"name,vhost,user,connection_details.name,confirm,transactional,consumer_count,messages_unconfirmed,global_prefetch_count,"+
			"messages_unacknowledged",
		"publish", "deliver_get", "get_empty", "drop_unroutable", "return_unroutable"))
}

// Subscriptions implements broker.Surveyor.
func (c *client) Subscriptions(ctx context.Context) ([]broker.Subscription, error) {
	return unpaged[broker.Subscription](ctx, c, survey("consumers",
		"queue.vhost,queue.name,channel_details.name,channel_details.connection_name,channel_details.user,prefetch_count,ack_required"))
}

// PublishHistory implements broker.Surveyor.
func (c *client) PublishHistory(ctx context.Context, vhost, queue string) ([]broker.Point, error) {
	var reply row[struct {
		Stats struct {
			Details struct {
				Samples []broker.Point `json:"samples"`
			} `json:"publish_details"`
		} `json:"message_stats"`
	}]
	query := url.Values{"msg_rates_age": {"600"}, "msg_rates_incr": {"5"}, "columns": {"message_stats.publish_details.samples"}}
	err := c.list(ctx, "read /api/queues", at("queues").named(vhost, queue), query, &reply)
	return reply.value.Stats.Details.Samples, err
}

// AllPolicies implements broker.Surveyor.
func (c *client) AllPolicies(ctx context.Context) ([]broker.Policy, error) {
	return c.allPolicies(ctx, "policies")
}

// AllOperatorPolicies implements broker.Surveyor.
func (c *client) AllOperatorPolicies(ctx context.Context) ([]broker.Policy, error) {
	return c.allPolicies(ctx, "operator-policies")
}

func (c *client) allPolicies(ctx context.Context, resource string) (policies []broker.Policy, err error) {
	var replies []policyReply
	if err := c.list(ctx, "read /api/"+resource, at(resource), nil, &replies); err != nil {
		return nil, err
	}
	for _, reply := range replies {
		policies = append(policies, reply.policy())
	}
	return policies, nil
}

// AllBindings implements broker.Surveyor.
func (c *client) AllBindings(ctx context.Context) (bindings []broker.Binding, err error) {
	replies, err := unpaged[bindingReply](ctx, c, survey("bindings", bindingColumns))
	for _, reply := range replies {
		if reply.Source != "" {
			bindings = append(bindings, reply.binding())
		}
	}
	return bindings, err
}

// ShovelLinks implements broker.Surveyor.
func (c *client) ShovelLinks(ctx context.Context) ([]broker.LinkStatus, error) {
	return unpaged[broker.LinkStatus](ctx, c, survey("shovels", "vhost,name,state,reason"))
}

// FederationLinks implements broker.Surveyor. A link is named after its upstream, and the exchange or queue that it federates.
func (c *client) FederationLinks(ctx context.Context) (links []broker.LinkStatus, err error) {
	replies, err := unpaged[struct{ VHost, Upstream, Type, Exchange, Queue, Status, Error string }](ctx, c,
		survey("federation-links", "vhost,upstream,type,exchange,queue,status,error"))
	for _, r := range replies {
		name := r.Upstream + " to " + r.Type + " " + r.Exchange + r.Queue
		links = append(links, broker.LinkStatus{VHost: r.VHost, Name: name, State: r.Status, Reason: r.Error})
	}
	return links, err
}

// ParameterNames implements broker.Surveyor.
func (c *client) ParameterNames(ctx context.Context) ([]broker.ParameterName, error) {
	return unpaged[broker.ParameterName](ctx, c, survey("parameters", "vhost,component,name"))
}
