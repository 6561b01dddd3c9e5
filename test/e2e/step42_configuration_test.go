//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"maps"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestABootBreakingConfigurationIsTakenBack: a value that no check knows to be wrong stops one node. Warren says why in the node's own
// words and brings the node back with the last good configuration; the others are not touched, nobody deletes a pod, and no message is lost.
// When the change is taken back nothing restarts.
func TestABootBreakingConfigurationIsTakenBack(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		rabbit, traffic, before := l.rabbit(), l.traffic(t, "configured"), uids(t, l.rabbit())
		patch(t, l.namespace, l.cluster, `{"config":[{"key":"channel_max","value":"plenty"}]}`)
		last := l.cluster + "-2"
		said := ""
		eventually(t, patience, "the configuration is taken back, and all nodes run", func(ctx context.Context) (string, error) {
			object, err := rabbit.Object(ctx)
			said = condition(object, object.Status.Conditions, v1alpha1.ConditionReconciled)
			nodes := condition(object, object.Status.Conditions, v1alpha1.ConditionNodesReady)
			if !strings.HasPrefix(said, "False "+v1alpha1.ReasonConfigurationTakenBack) || !strings.HasPrefix(nodes, "True") {
				return said + "; " + nodes, err
			}
			return "", err
		})
		t.Log(said)
		for _, word := range []string{last, `"plenty"`} {
			if !strings.Contains(said, word) {
				t.Errorf("it does not say %s: %s", word, said)
			}
		}
		after := uids(t, rabbit)
		for pod, uid := range after {
			if (uid == before[pod]) == (pod == last) {
				t.Errorf("pod %s: replaced %v", pod, uid != before[pod])
			}
		}
		patch(t, l.namespace, l.cluster, `{"config":null}`)
		waitCluster(t, l.namespace, l.cluster)
		if !maps.Equal(uids(t, rabbit), after) {
			t.Error("a pod was replaced although the configuration is the one that it has")
		}
		traffic.finish(t)
	})
}
