package clustersplit

import (
	"context"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// readCalls reads what shows whether the connected applications can retry messages, and whether they get direct replies.
func readCalls(ctx context.Context, api broker.Client, source *split.Source) (err error) {
	if source.Reader != "" || len(source.Clients.ByVHost) == 0 {
		return nil
	}

	source.Access, err = api.AllPermissions(ctx)
	if withheld(err) {
		source.Access = map[string]broker.Login{} // the plan then lists every consumer as unchecked
	} else if err != nil {
		return err
	}

	source.Unqueued = map[string]int64{}
	for page, err := range api.ExchangeStatistics(ctx) {
		if err != nil {
			return err
		}
		for _, exchange := range page.Items {
			// The broker omits the counter of what has never happened.
			if exchange.Name == "" && exchange.Stats.In.Known {
				source.Unqueued[exchange.VHost] = int64(exchange.Stats.In.Value - exchange.Stats.Out.Value)
			}
		}
	}
	return nil
}
