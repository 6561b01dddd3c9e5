package management

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A listing of all vhosts succeeds without those that are hidden, stopped or gone, where the listing of one of them fails. So an
// inventory keeps only the vhosts that were readable both before and after its listings.

// inventory is one call of Inventory.
type inventory struct {
	*client
	parts   broker.InventoryParts
	content map[string]*broker.VHostContent
}

// Inventory implements broker.InventoryReader.
func (c *client) Inventory(ctx context.Context, parts broker.InventoryParts) (map[string]*broker.VHostContent, error) {
	before, err := c.readableVHosts(ctx)
	if err != nil || len(before) == 0 {
		return nil, err
	}
	if parts.Queues {
		totals, err := c.Totals(ctx)
		if err != nil {
			return nil, err
		}
		if totals.Objects.Queues.Value > broker.MostInventoried {
			return nil, fmt.Errorf("%w: the cluster has more than %d queues", broker.ErrTooLarge, broker.MostInventoried)
		}
	}

	in := inventory{client: c, parts: parts, content: before}
	if err := in.readParts(ctx); err != nil {
		return nil, err
	}

	after, err := c.readableVHosts(ctx)
	if err != nil {
		return nil, err
	}
	maps.DeleteFunc(in.content, func(name string, _ *broker.VHostContent) bool { return after[name] == nil })
	return in.content, nil
}

// readableVHosts returns those that listings show completely. Only an administrator sees a vhost regardless of permissions.
func (c *client) readableVHosts(ctx context.Context) (map[string]*broker.VHostContent, error) {
	me, err := c.WhoAmI(ctx)
	if err != nil || !slices.Contains(me.Tags, broker.Administrator) {
		return nil, err
	}

	replies, err := c.vhostStates(ctx)
	if err != nil {
		return nil, err
	}

	readable := map[string]*broker.VHostContent{}
	for _, vhost := range replies {
		if !slices.Contains(slices.Collect(maps.Values(vhost.States)), "stopped") {
			readable[vhost.Name] = &broker.VHostContent{DefaultQueueType: queueTypeOf(vhost.DefaultQueueType)}
		}
	}
	return readable, nil
}

func (in inventory) readParts(ctx context.Context) error {
	for _, part := range []struct {
		wanted bool
		read   func(context.Context) error
	}{
		{true, in.readPolicies},
		{in.parts.Topology, in.readTopology},
		{in.parts.Queues, in.readQueues},
		{in.parts.Consumers, in.readConsumers},
		{in.parts.Upstreams, in.readUpstreams},
		{in.parts.RunningShovels, in.readShovels},
	} {
		if !part.wanted {
			continue
		}
		if err := part.read(ctx); err != nil {
			return err
		}
	}
	return nil
}

// inVHost is a row of a listing.
type inVHost interface{ vhost() string }

func (r policyReply) vhost() string   { return r.VHost }
func (r exchangeReply) vhost() string { return r.VHost }
func (r bindingReply) vhost() string  { return r.VHost }
func (r queueReply) vhost() string    { return r.VHost }
func (r consumerReply) vhost() string { return r.Queue.VHost }
func (r upstreamReply) vhost() string { return r.VHost }
func (r shovelReply) vhost() string   { return r.VHost }

// byVHost reads a listing of all vhosts.
func byVHost[T inVHost](ctx context.Context, in inventory, resource path, query url.Values) (map[string][]T, error) {
	var rows []T
	if err := in.list(ctx, "list "+resource[len(resource)-1]+" of all vhosts", resource, query, &rows); err != nil {
		return nil, err
	}

	grouped := map[string][]T{}
	for _, row := range rows {
		grouped[row.vhost()] = append(grouped[row.vhost()], row)
	}
	return grouped, nil
}

func (in inventory) readPolicies(ctx context.Context) error {
	ordinary, err := byVHost[policyReply](ctx, in, at("policies"), nil)
	if err != nil {
		return err
	}
	operator, err := byVHost[policyReply](ctx, in, at("operator-policies"), nil)
	if err != nil {
		return err
	}

	for name, v := range in.content {
		v.Policies = in.policiesFrom("policies", ordinary[name])
		v.OperatorPolicies = in.policiesFrom("operator-policies", operator[name])
	}
	return nil
}

func (in inventory) readTopology(ctx context.Context) error {
	exchanges, err := byVHost[exchangeReply](ctx, in, at("exchanges"), exchangeQuery())
	if err != nil {
		return err
	}
	bindings, err := byVHost[bindingReply](ctx, in, at("bindings"), columns(bindingColumns))
	if err != nil {
		return err
	}

	// Every vhost has the broker's own exchanges, so one without any was left out.
	maps.DeleteFunc(in.content, func(name string, _ *broker.VHostContent) bool { return len(exchanges[name]) == 0 })

	for name, v := range in.content {
		v.Exchanges = exchangesFrom(exchanges[name])
		v.Bindings = bindingsFrom(bindings[name])
	}
	return nil
}

// readQueues combines the same listings as Queues does.
func (in inventory) readQueues(ctx context.Context) error {
	listed, err := byVHost[queueReply](ctx, in, at("queues"), url.Values{"disable_stats": {"true"}})
	if err != nil {
		return err
	}

	needsStatistics := in.parts.Statistics
	for name, v := range in.content {
		v.Queues = queuesFrom(listed[name])
		if needExplaining(v.Queues) && len(v.OperatorPolicies) > 0 {
			needsStatistics = true
		}
	}

	var totals, measured map[string][]queueReply
	if in.parts.Counts {
		totals, err = totalsIfInTime(ctx, func(ctx context.Context) (map[string][]queueReply, error) {
			return byVHost[queueReply](ctx, in, at("queues"), withTotals())
		})
	}
	if err == nil && needsStatistics {
		measured, err = byVHost[queueReply](ctx, in, at("queues"), nil)
	}
	if err != nil {
		return err
	}

	for name, v := range in.content {
		late := byName(measured[name])
		if needExplaining(v.Queues) {
			explain(v.Queues, v.Policies, v.OperatorPolicies, late)
		}
		countTotals(v.Queues, byName(totals[name]))
		if in.parts.Statistics {
			countStatistics(v.Queues, late)
		}
	}
	return nil
}

func byName(replies []queueReply) map[string]queueReply {
	named := make(map[string]queueReply, len(replies))
	for _, reply := range replies {
		named[reply.Name] = reply
	}
	return named
}

func (in inventory) readConsumers(ctx context.Context) error {
	consumers, err := byVHost[consumerReply](ctx, in, at("consumers"), nil)
	if err != nil {
		return err
	}

	var global map[string]bool
	if in.parts.GlobalQoS {
		global, err = in.globalChannels(ctx, call{op: "list channels of all vhosts", path: at("channels"), long: true})
		if err != nil {
			return err
		}
	}

	for name, v := range in.content {
		v.Consumers = consumersFrom(consumers[name])
		v.GlobalQoS = consumersOn(global, consumers[name])
	}
	return nil
}

func (in inventory) readUpstreams(ctx context.Context) error {
	upstreams, err := byVHost[upstreamReply](ctx, in, at("parameters", "federation-upstream"), nil)
	for name, v := range in.content {
		v.Upstreams = upstreamsFrom(upstreams[name])
	}
	return err
}

func (in inventory) readShovels(ctx context.Context) error {
	shovels, err := byVHost[shovelReply](ctx, in, at("shovels"), columns(shovelColumns))
	for name, v := range in.content {
		v.RunningShovels = runsFrom(shovels[name])
	}
	return err
}

// allIn fails if the listing of one vhost has a row of another.
func allIn[T inVHost](op, vhost string, rows []T) error {
	for _, row := range rows {
		if row.vhost() != vhost {
			return misdirected(op, row.vhost())
		}
	}
	return nil
}
