package clustersplit

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/controllers/internal/importer"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

func vhostsWithQueues(source *split.Source) map[string]bool {
	vhosts := map[string]bool{}
	for i := range source.Has.Queues {
		vhosts[source.Has.Queues[i].VHost] = true
	}
	return vhosts
}

// consumersIn asks the broker only if the inventory lacks the vhost.
func consumersIn(ctx context.Context, api broker.ConsumerReader, vhost string, inventory map[string]*broker.VHostContent,
) (map[string][]broker.Consumer, error) {
	if content := inventory[vhost]; content != nil {
		return content.Consumers, nil
	}
	return api.Consumers(ctx, vhost)
}

// maybeUntyped returns the vhosts of an import that are not known to have a default queue type.
func maybeUntyped(ctx context.Context, i *importer.Importer) []definitions.VHost {
	inventory := observe.InventoryOf(ctx, i.API, len(i.Want.VHosts), broker.InventoryParts{})
	return slices.DeleteFunc(slices.Clone(i.Want.VHosts), func(v definitions.VHost) bool {
		return inventory[v.Name] != nil && inventory[v.Name].DefaultQueueType != ""
	})
}
