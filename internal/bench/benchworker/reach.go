package benchworker

import (
	"context"
	"net"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// reachTime is how long it may take until the broker answers a pod that has just started: a network that holds NetworkPolicies keeps it out until it
// knows its address.
const reachTime = 30 * time.Second

func reach(ctx context.Context, api load.API) (overview broker.Overview, err error) {
	// The time limit ends the waiting, but no request: the last error has to be the broker's.
	_ = wait.PollUntilContextTimeout(ctx, time.Second, reachTime, true, func(context.Context) (bool, error) {
		overview, err = api.Overview(ctx)
		return broker.KindOf(err) != broker.Unavailable, nil
	})
	return overview, err
}

// dialTime ends an attempt whose packets the network drops.
const dialTime = 2 * time.Second

type dialFunc func(ctx context.Context, network, address string) (net.Conn, error)

// awaitListeners waits for each broker, because each Kubernetes node learns of a new pod by itself.
func awaitListeners(ctx context.Context, addresses []string, dial dialFunc) {
	admits := func(address string) bool {
		attempt, cancel := context.WithTimeout(ctx, dialTime)
		defer cancel()

		connection, err := dial(attempt, "tcp", address)
		if err == nil {
			_ = connection.Close()
		}
		return err == nil
	}

	// A broker that stays unreachable is reported by the first connection of the run to it.
	waiting := slices.Clone(addresses)
	_ = wait.PollUntilContextTimeout(ctx, time.Second, reachTime, true, func(context.Context) (bool, error) {
		waiting = slices.DeleteFunc(waiting, admits)
		return len(waiting) == 0, nil
	})
}
