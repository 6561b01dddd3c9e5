package clustersplit

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/warren-mq/warren/controllers/internal/importer"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// consumerLister lists the consumers of a vhost by queue.
type consumerLister func(ctx context.Context, vhost string) (map[string][]broker.Consumer, error)

// consumersOf a source with many vhosts may be as old as its queues, so that a plan shares them with the relays.
func consumersOf(ctx context.Context, b observe.Broker, source *split.Source, notOlderThan time.Time) consumerLister {
	vhosts := map[string]bool{}
	for i := range source.Has.Queues {
		vhosts[source.Has.Queues[i].VHost] = true
	}
	if len(vhosts) < broker.ManyVHosts {
		return b.Consumers
	}

	b.Prefetch(ctx, slices.Collect(maps.Keys(vhosts)), len(vhosts), broker.InventoryParts{Consumers: true}, notOlderThan)
	return func(ctx context.Context, vhost string) (map[string][]broker.Consumer, error) {
		return b.ConsumersSince(ctx, vhost, notOlderThan)
	}
}

// maybeUntyped returns the vhosts of an import that are not known to have a default queue type.
func maybeUntyped(ctx context.Context, i *importer.Importer) []definitions.VHost {
	inventory := observe.InventoryOf(ctx, i.API, len(i.Want.VHosts), broker.InventoryParts{})
	return slices.DeleteFunc(slices.Clone(i.Want.VHosts), func(v definitions.VHost) bool {
		return inventory[v.Name] != nil && inventory[v.Name].DefaultQueueType != ""
	})
}
