//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/cluster"
)

// privateEvents is the line that a cluster with the event plugin needs to run links.
var privateEvents = v1alpha1.ConfigLine{Key: broker.KeyEventVHost, Value: broker.PrivateEventVHost}

// eventVHosts returns the vhosts that have the event exchange.
func eventVHosts(ctx context.Context, r *cluster.Rabbit) (vhosts []string, err error) {
	var exchanges []struct{ VHost, Name string }
	err = r.Call(ctx, http.MethodGet, "exchanges", nil, &exchanges)
	for _, exchange := range exchanges {
		if exchange.Name == broker.EventExchange {
			vhosts = append(vhosts, exchange.VHost)
		}
	}
	return vhosts, err
}

// wantPrivateEvents waits until the operator follows the events of some targets in their private vhost, and no other vhost has them.
func wantPrivateEvents(t *testing.T, targets ...*cluster.Rabbit) {
	t.Helper()
	for _, r := range targets {
		eventually(t, patience, r.Name+" has private events", func(ctx context.Context) (string, error) {
			vhosts, err := eventVHosts(ctx, r)
			if err != nil || !slices.Equal(vhosts, []string{broker.PrivateEventVHost}) {
				return fmt.Sprintf("they are in the vhosts %q", vhosts), err
			}

			var queues []struct{ Name string }
			err = r.Call(ctx, http.MethodGet, "queues/"+broker.PrivateEventVHost, nil, &queues)
			if len(queues) == 0 {
				return "the operator does not follow them", err
			}
			return "", err
		})
	}
}
