package clustersplit

import (
	"context"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/importer"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// keepClassicDefault takes back the default type that Warren chose for a new cluster, in the vhosts that get classic queues. RabbitMQ
// would reject the applications that declare those without a type.
func keepClassicDefault(ctx context.Context, i *importer.Importer) error {
	if i.Cluster.Status.DefaultQueueType != v1alpha1.DefaultQuorum || policy.WantsQuorum(i.Cluster) {
		return nil
	}

	for _, v := range i.Want.VHosts {
		kind, err := i.API.DefaultQueueType(ctx, v.Name)
		if err != nil {
			return err
		}
		if kind != broker.Quorum || v.DefaultQueueType == broker.Quorum {
			continue
		}

		queues, err := i.API.Queues(ctx, v.Name, broker.WithoutCounts)
		if err != nil {
			return err
		}
		// Other applications may rely on the default.
		ofOthers := func(q broker.Queue) bool {
			sent := slices.ContainsFunc(i.Want.Queues, func(own broker.Queue) bool { return own.VHost == q.VHost && own.Name == q.Name })
			return q.Type == broker.Quorum && !sent
		}
		if slices.ContainsFunc(queues, ofOthers) {
			continue
		}
		if err := i.API.SetDefaultQueueType(ctx, v.Name, broker.Classic); err != nil {
			return err
		}
	}
	return nil
}
