//go:build e2e && (!suite || suite_backup_long)

package e2e_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// TestBackupsWithAQueueThatNeedsAllNodes gives a quorum queue two more members that never run, so that two restored nodes cannot elect its
// leader. The restore has to wait and name the queue, and to finish after the annotation that it offers.
func TestBackupsWithAQueueThatNeedsAllNodes(t *testing.T) {
	if !*long || !k.Snapshots {
		t.Skip("takes many minutes: make backup-long")
	}
	const namespace, queue = "e2e-backup-election", "stuck"
	shareMachine(t, namespace)
	b := &backupRun{T: t, version: "4.3", rabbit: k.Rabbit(namespace, "orders")}
	b.ledgers = []*queueLedger{{queue: queue, open: map[int]bool{}}}
	createAll(t, b.cluster("", false))
	waitCluster(t, namespace, b.rabbit.Name)
	declareAll(t, b.rabbit, "quorum", queue)
	for _, absent := range []string{"first", "second"} {
		add := fmt.Sprintf(`{ok, _, _} = ra:add_member({'%%2F_%s', node()}, {'%%2F_%[1]s', '%s@127.0.0.1'}).`, queue, absent)
		_, err := k.Exec(t.Context(), namespace, b.rabbit.Name+"-0", desired.ContainerName, "rabbitmqctl", "eval", add)
		b.must(err)
	}
	b.backUp("all", false)
	b.destroy()

	c := b.cluster("all", false)
	createAll(t, c)
	skip := v1alpha1.AnnotationSkipElection + "=" + string(c.UID)
	eventually(t, 2*patience, "the restore names the queue", func(ctx context.Context) (string, error) {
		object, err := b.rabbit.Object(ctx)
		if said := condition(object, object.Status.Conditions, v1alpha1.ConditionRestored); !mentions(said, queue, skip) {
			return "Restored is " + said, err
		}
		return "", err
	})
	waitSays(t, b.rabbit, v1alpha1.ConditionRestored, "False "+v1alpha1.ReasonRestoring)
	kubectlIn(t, namespace, "annotate", "wlc", c.Name, skip)
	waitCluster(t, namespace, c.Name)
	if missing, err := b.ledgers[0].verify(t.Context(), b.rabbit); missing > 0 || err != nil {
		t.Errorf("the queue lacks %d messages: %v", missing, err)
	}
}
