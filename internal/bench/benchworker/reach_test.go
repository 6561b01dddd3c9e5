package benchworker

import (
	"context"
	"maps"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
)

func TestAPodWaitsUntilTheNetworkAdmitsItToEachBroker(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		refusals := map[string]int{"open": 0, "late": 5, "down": 1000}
		admitted := map[string]int{}
		dial := func(ctx context.Context, _, address string) (net.Conn, error) {
			if address == "dropped" {
				<-ctx.Done()
				return nil, ctx.Err()
			}
			if refusals[address] > 0 {
				refusals[address]--
				return nil, syscall.ECONNREFUSED
			}

			admitted[address]++
			connection, _ := net.Pipe()
			return connection, nil
		}

		awaitListeners(t.Context(), []string{"dropped", "down", "late", "open"}, dial)
		if want := map[string]int{"open": 1, "late": 1}; !maps.Equal(admitted, want) {
			t.Errorf("the pod has connected to %v, and should to %v", admitted, want)
		}
	})
}
