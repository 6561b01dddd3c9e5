//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/test/cluster"
)

// plugin that no other test needs.
const plugin = "rabbitmq_stomp"

// TestPluginsAreEnabledWithoutARestart: every node runs a further plugin while its pod goes on. TestEditRollsOneNodeAtATimeAndLosesNothing sees
// that it still does after a restart.
func TestPluginsAreEnabledWithoutARestart(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		rabbit, traffic, before, began := l.rabbit(), l.traffic(t, "plugged"), uids(t, l.rabbit()), time.Now()
		patch(t, l.namespace, l.cluster, `{"plugins":["`+plugin+`"]}`)
		eventually(t, patience, "every node runs it", func(ctx context.Context) (string, error) { return runs(ctx, rabbit, plugin) })
		waitCluster(t, l.namespace, l.cluster)
		t.Logf("%s: enabled on all nodes after %.0f s", l.version, time.Since(began).Seconds())
		if !maps.Equal(uids(t, rabbit), before) {
			t.Error("pods were replaced for it")
		}
		traffic.finish(t)
	})
}

// runs says which node does not run a plugin.
func runs(ctx context.Context, rabbit *cluster.Rabbit, plugin string) (string, error) {
	type application struct{ Name string }
	var nodes []struct {
		Name         string
		Applications []application
	}
	if err := rabbit.Call(ctx, "GET", "nodes", nil, &nodes); err != nil {
		return err.Error(), nil //nolint:nilerr // it is asked again
	}
	for _, node := range nodes {
		if !slices.Contains(node.Applications, application{plugin}) {
			return fmt.Sprintf("%s does not run %s", node.Name, plugin), nil
		}
	}
	return "", nil
}
