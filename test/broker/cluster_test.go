//go:build broker

package broker_test

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/warren-mq/warren/test/brokers"
)

// evaluate Erlang in a node.
func evaluate(t *testing.T, node *brokers.Broker, code string) string {
	t.Helper()
	out, err := node.Run("rabbitmqctl", "-q", "eval", code)
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return strings.TrimSpace(string(out))
}

var long = flag.Bool("long", false, "run the tests of faults between nodes, which take minutes each")

// clusters that were started, so that each has names of its own.
var clusters atomic.Int32

// threeNodes of one cluster.
func threeNodes(t *testing.T, version string) (nodes []*brokers.Broker) {
	t.Helper()
	cluster := clusters.Add(1)
	for i := range 3 {
		arguments := []string{"--plugins", "rabbitmq_management"}
		if i > 0 {
			arguments = append(arguments, "--join", nodes[0].Name)
		}
		node, err := brokers.Start(version, fmt.Sprintf("three-%d-%d-%d", cluster, i, os.Getpid()), arguments...)
		t.Cleanup(func() { _ = node.Stop() })
		must(t, err)
		nodes = append(nodes, node)
	}
	return nodes
}
