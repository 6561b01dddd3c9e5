//go:build broker

package broker_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/test/brokers"
)

// A start of 3.10 that waits in vain for Erlang's global names is seen from its first moment on, and ends. The node is watched as in Warren's pods.
func TestANodeThatHangsInItsStartEnds(t *testing.T) {
	t.Parallel()
	node, err := brokers.Start("3.10.8", fmt.Sprint("hangs-", os.Getpid()), "--plugins", "rabbitmq_management")
	t.Cleanup(func() { _ = node.Stop() })
	must(t, err)
	_, err = node.Run("sh", "-ec", desired.Watches(time.Second)+"\necho 'sys:suspend(global_name_server).' >> ~/.erlang")
	must(t, err)
	must(t, os.WriteFile(filepath.Join(node.Dir, "etc", "rabbitmq-env.conf"), []byte("SERVER_START_ARGS="+desired.WatchFlag+"\n"), 0o644))
	if err := node.Restart(); err == nil {
		t.Error("the node started, and was not to")
	}
	log, err := os.ReadFile(filepath.Join(node.Dir, "log"))
	must(t, err)
	if !strings.Contains(string(log), "waits in vain for the names of other nodes") {
		t.Error("it did not end by itself")
	}
}

// The network came back before a node of 3.10 had found itself in a minority, so it runs on beside the others. It ends, they do not, and it joins them when it starts again.
func TestANodeThatMissedItsPauseEnds(t *testing.T) {
	nodes := threeNodes(t, "3.10.8")
	apart := nodes[2]
	sees := func(node *brokers.Broker, want string) {
		t.Helper()
		within(t, time.Minute, func() (bool, string) {
			got := evaluate(t, node, "{length(nodes()), length(mnesia:system_info(running_db_nodes))}.")
			return got == want, fmt.Sprintf("%s: connections and nodes that run are %s, want %s", node.Name, got, want)
		})
	}
	for _, node := range nodes { // who is told that another one still sees the node would part from that one too
		evaluate(t, node, "sys:suspend(rabbit_node_monitor).")
	}
	evaluate(t, apart, `[erlang:set_cookie(N, apart) || N <- nodes()], [erlang:disconnect_node(N) || N <- nodes()].`)
	for _, node := range nodes {
		evaluate(t, node, "sys:resume(rabbit_node_monitor).")
	}
	sees(apart, "{0,1}")
	evaluate(t, apart, `[begin erlang:set_cookie(N, erlang:get_cookie()), net_kernel:connect_node(N) end || N <- mnesia:system_info(db_nodes) -- [node()]].`)
	sees(apart, "{2,1}")
	for _, node := range nodes {
		evaluate(t, node, "application:set_env(rabbit, cluster_partition_handling, pause_minority), "+desired.Watch(10*time.Second))
	}
	within(t, time.Minute, func() (bool, string) {
		log, err := os.ReadFile(filepath.Join(apart.Dir, "log"))
		return strings.Contains(string(log), "runs in a minority and has not paused"), fmt.Sprint("it goes on: ", err)
	})
	must(t, apart.Kill())
	must(t, apart.Restart())
	for _, node := range nodes {
		sees(node, "{2,3}")
	}
}
