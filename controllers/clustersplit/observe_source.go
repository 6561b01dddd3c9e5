package clustersplit

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// ReadSource reads all that a plan needs of its source, with GET requests only. The operator and the command line both use it, so they
// find the same. c is nil for a broker that Warren does not run. progress is called before each vhost, which it counts from 1.
func ReadSource(ctx context.Context, b observe.Broker, c *v1alpha1.WorkloadCluster, notOlderThan time.Time, progress func(vhost, of int),
) (split.Source, error) {
	facts, _, err := b.Facts(ctx)
	if err != nil {
		return split.Source{}, err
	}
	var nodes split.Target
	split.Room(&nodes, facts.Nodes)
	out := split.Source{Capabilities: facts.Capabilities, Live: true, Unreadable: map[string]string{}, Plugins: nodes.Plugins,
		Nodes: facts.Nodes, StatisticsOff: facts.StatisticsOff}
	if err := readVHosts(ctx, b, notOlderThan, progress, &out); err != nil {
		return out, err
	}
	if err := readAdministration(ctx, b, c, &out); err != nil {
		return out, err
	}
	if err := readClients(ctx, b, notOlderThan, &out); err != nil {
		return out, err
	}

	out.Offer = &offer.Offer{Capabilities: out.Capabilities, Plugins: out.Plugins, Config: map[string]offer.Setting{}}
	learnSettings(&out)
	if out.Reader != "" {
		return out, nil
	}
	if out.Events, err = b.Events(ctx); err != nil {
		return out, err
	}
	out.Offer.Logins, err = readLogins(ctx, b)
	return out, err
}

// vhostsOfApplications lists the vhosts of a broker, except the one for its events.
func vhostsOfApplications(ctx context.Context, api broker.Client) ([]string, error) {
	names, err := api.VHosts(ctx)
	return slices.DeleteFunc(names, func(name string) bool { return name == broker.PrivateEventVHost }), err
}

// readVHosts reads the content of every vhost that the user has access to, and notes the others.
func readVHosts(ctx context.Context, b observe.Broker, notOlderThan time.Time, progress func(vhost, of int), out *split.Source) error {
	names, err := vhostsOfApplications(ctx, b.Client)
	if err != nil {
		return err
	}
	b.Prefetch(ctx, names, len(names), wholeVHost.Inventory(), notOlderThan)
	gone := false
	for i := range names {
		progress(i+1, len(names))
		if err := content(ctx, b, names[i:i+1], notOlderThan, &out.Has, func(vhost string, err error) error {
			if broker.KindOf(err) != broker.Unauthorized && !broker.IsNotFound(err) {
				return err
			}
			gone = gone || broker.IsNotFound(err)
			out.Unreadable[vhost] = err.Error()
			return nil
		}); err != nil {
			return err
		}
	}
	if gone { // RabbitMQ 4 also reports a vhost as not found to a user without permissions in it
		if names, err = b.VHosts(ctx); err != nil {
			return err
		}
		maps.DeleteFunc(out.Unreadable, func(vhost, _ string) bool { return !slices.Contains(names, vhost) })
	}
	return nil
}

// readAdministration reads the shovels of a source, and its limits and the user's permissions if the user is an administrator.
func readAdministration(ctx context.Context, b observe.Broker, c *v1alpha1.WorkloadCluster, out *split.Source) error {
	me, err := b.WhoAmI(ctx)
	if err != nil {
		return err
	}
	if out.Shovels, err = b.Shovels(ctx); !slices.Contains(me.Tags, broker.Administrator) {
		if out.Reader = me.Name; broker.KindOf(err) == broker.Unauthorized {
			return nil // the plan is blocked with NotAdministrator
		}
		return err
	}
	if err == nil {
		var static []broker.Shovel
		static, err = b.StaticShovels(ctx)
		out.Shovels = append(out.Shovels, static...)
	}
	if err == nil {
		out.Permissions, err = b.PermissionsOf(ctx, me.Name)
		err = broker.UnlessGone(err) // a directory knows the user, and the broker does not
	}
	if err == nil {
		out.Limits, err = observeLimits(ctx, b.Client, c, out.Nodes, false)
	}
	return err
}

// readClients reads the connections of the source, and the consumers of each vhost that has queues.
func readClients(ctx context.Context, b observe.Broker, notOlderThan time.Time, source *split.Source) error {
	clients, err := b.SharedClients(ctx)
	if source.Clients = &clients; err != nil || source.StatisticsOff {
		return err
	}
	source.Consumers = map[split.Object][]broker.Consumer{}
	consumersIn := consumersOf(ctx, b, source, notOlderThan)
	read := map[string]bool{}
	for i := range source.Has.Queues {
		q := &source.Has.Queues[i]
		if idle := q.Consumers != nil && *q.Consumers == 0; read[q.VHost] || (idle && len(clients.ByVHost[q.VHost]) == 0) {
			continue
		}
		read[q.VHost] = true
		consumers, err := consumersIn(ctx, q.VHost)
		if err != nil {
			return err
		}
		for queue, list := range consumers {
			source.Consumers[split.Object{VHost: q.VHost, Name: queue}] = slices.Clone(list)
		}
	}
	return readCalls(ctx, b.Client, source)
}
