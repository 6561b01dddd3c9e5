package cutover

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// exchangesByQueue returns the exchanges of applications that each queue of a site is bound to.
func exchangesByQueue(s *snapshot.Site) map[string][]string {
	exchanges := map[string][]string{}
	for _, b := range s.BindingsByID() {
		if b.Source != "" && !b.ToExchange && snapshot.OfApplication(b) {
			exchanges[b.Destination] = append(exchanges[b.Destination], b.Source)
		}
	}
	return exchanges
}

// subscriptionsOf returns which users that follow a class have a temporary queue at which exchange. The names of these queues and their
// keys can differ after a reconnect.
func subscriptionsOf(leaving departure) (clients []record.Client) {
	old := leaving.old
	exchanges := exchangesByQueue(old)

	// Depending on the version, the queues of these protocols have no consumer that the broker lists.
	unlisted := func(u *split.Use) bool {
		return strings.Contains(u.Wire.Family(), "MQTT") || u.Wire.Family() == broker.ProtocolAMQP10
	}

	for _, u := range slices.DeleteFunc(leaving.MovingClients(), unlisted) {
		for _, q := range u.Temporary {
			for _, exchange := range exchanges[q.Name] {
				private := exchange == q.Name || split.Generated(exchange)
				if !private {
					clients = append(clients, record.Client{VHost: old.Parent.Name, User: u.User, Exchange: exchange})
				}
			}
		}
	}
	return clients
}
