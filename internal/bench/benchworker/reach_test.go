package benchworker

import (
	"context"
	"maps"
	"net"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/bench/load"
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

func TestALaterPodWaitsForTheBrokersToo(t *testing.T) {
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })

	// A plan without scenarios opens no other connection, and one for a single pod waits for no other pod.
	open := func(job.Plan) (Broker, error) {
		return Broker{Endpoint: load.Endpoint{Hosts: []string{listener.Addr().String()}}}, nil
	}
	if err := measure(t.Context(), Options{Open: open}, &mailbox{pod: 1, plan: job.Plan{Pods: 1, RunID: "0123456789ab"}}); err != nil {
		t.Fatal(err)
	}

	_ = listener.SetDeadline(time.Now().Add(10 * time.Second))
	connection, err := listener.Accept()
	if err != nil {
		t.Fatalf("the pod has not tried the listener: %v", err)
	}
	_ = connection.Close()
}
