//go:build broker && (!suite || suite_faults_nodes)

package broker_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/brokers"
)

// A start of 3.10 that waits in vain for Erlang's global names is seen from its first moment on, and ends. The node is watched as in Warren's pods.
func TestANodeThatHangsInItsStartEnds(t *testing.T) {
	takesLong(t)
	node, err := brokers.Start("3.10.8", fmt.Sprint("hangs-", os.Getpid()), "--plugins", "rabbitmq_management")
	t.Cleanup(func() { _ = node.Stop() })
	must(t, err)
	_, err = node.Run("sh", "-ec", desired.Watches(time.Second)+"\necho 'sys:suspend(global_name_server).' >> ~/.erlang")
	must(t, err)
	must(t, os.WriteFile(filepath.Join(node.Dir, "etc", "rabbitmq-env.conf"), []byte("SERVER_START_ARGS="+desired.WatchFlag+"\n"), 0o644))
	if err := node.Restart(); err == nil {
		t.Error("the node started, and was not to")
	}
	if ended, why := logged(node, "waits in vain for the names of other nodes"); !ended {
		t.Error("it did not end by itself:", why)
	}
}
