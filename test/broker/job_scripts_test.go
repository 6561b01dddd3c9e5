//go:build broker && (!suite || suite_test_broker)

package broker_test

import (
	"net"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

// flushesMetadata commits a transaction without the flush that RabbitMQ adds, as a node does that did not declare the queue. The
// flush of a backup has to bring it into Mnesia's log file. On a node with Khepri, the test shows only that the flush succeeds.
func (n smallNode) flushesMetadata(t *testing.T) {
	const (
		commit = `Mnesia = mnesia:system_info(is_running) =:= yes,
			Parameter = {runtime_parameters, backup_probe, <<"before the backup">>},
			[{atomic, ok} = mnesia:transaction(fun() -> mnesia:write(rabbit_runtime_parameters, Parameter, write) end) || Mnesia],`
		check = `, Log = file:read_file(mnesia:system_info(directory) ++ "/LATEST.LOG"),
			not Mnesia orelse binary:match(element(2, Log), <<"before the backup">>) =/= nomatch.`
	)
	flush := strings.TrimSuffix(nodeops.Sync([]string{n.Name + "@localhost"}, "/var/lib/rabbitmq/mnesia"), ".")

	out, err := n.Run("rabbitmqctl", "-q", "eval", commit+flush+check)
	must(t, err)

	if strings.TrimSpace(string(out)) != "true" {
		t.Errorf("Mnesia's log lacks a transaction from before the flush: %s", out)
	}
}

// awaitsNetwork runs the first step of a Job against a port that never opens, and then against one that opens late.
func (n smallNode) awaitsNetwork(t *testing.T) {
	reserved, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	address := reserved.Addr().(*net.TCPAddr)
	must(t, reserved.Close())
	await := func() error {
		_, err := n.Run("sh", "-ec", nodeops.AwaitNetwork(address.IP.String(), address.Port, false))
		return err
	}

	if err := await(); err != nil {
		t.Fatalf("a node that is down must not fail the Job: %v", err)
	}

	ended := make(chan error, 1)
	go func() { ended <- await() }()
	// The delay stands for the network plugin. A refused connection leaves no trace that the test could wait for, and a script that
	// tries only once has ended by then.
	time.Sleep(3 * time.Second)
	listener, err := net.ListenTCP("tcp", address)
	must(t, err)
	defer listener.Close()
	must(t, <-ended)

	must(t, listener.SetDeadline(time.Now().Add(time.Second)))
	connection, err := listener.Accept()
	if err != nil {
		t.Fatalf("the script ended without a connection: %v", err)
	}
	must(t, connection.Close())
}
