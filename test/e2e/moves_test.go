//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/test/cluster"
)

// shortestQuiet is the least that a migration accepts as spec.quiet.
var shortestQuiet = metav1.Duration{Duration: 15 * time.Second}

// serviceQuiet is the spec.migration.quiet of a split with class Services. It outlasts the 30 seconds for which DNS caches an answer.
var serviceQuiet = metav1.Duration{Duration: 35 * time.Second}

// sourceAndTarget creates a 3.10 cluster of one node and a 4.3 cluster that can run shovels, each with a QueuePolicy of its own name for
// the queues jobs.*, and waits until all are Ready.
func sourceAndTarget(t *testing.T, namespace string, targetNodes int32) (source, target *cluster.Rabbit) {
	t.Helper()
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	from, to := single(namespace, "source", "3.10"), single(namespace, "target", "4.3")
	to.Spec.Replicas, to.Spec.Plugins = &targetNodes, split.LinkPlugins()
	to.Spec.Config = []v1alpha1.ConfigLine{{Key: "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration", Value: "true"}}
	for _, c := range []*v1alpha1.WorkloadCluster{from, to} {
		policy := newPolicy(&line{namespace: namespace, cluster: c.Name}, c.Name, `^jobs\.`)
		policy.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(1_000_000))}
		createAll(t, c, policy)
	}
	for _, name := range []string{from.Name, to.Name} {
		waitCluster(t, namespace, name)
		waitPolicy(t, namespace, name)
	}
	return k.Rabbit(namespace, from.Name), k.Rabbit(namespace, to.Name)
}

func createAll(t *testing.T, objects ...client.Object) {
	t.Helper()
	for _, object := range objects {
		if err := k.Client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
}

// declareClassic declares classic queues, each with a backlog of confirmed messages.
func declareClassic(t *testing.T, r *cluster.Rabbit, backlog int, queues ...string) {
	t.Helper()
	if err := r.Declare(t.Context(), "classic", queues...); err != nil {
		t.Fatal(err)
	}
	for _, queue := range queues {
		publish(t, r, queue, backlog)
	}
}

// wantBacklog consumes a queue's backlog, and fails if a message of it is missing.
func wantBacklog(t *testing.T, r *cluster.Rabbit, backlog int, queues ...string) {
	t.Helper()
	for _, queue := range queues {
		if got := consume(t, r, queue, backlog); got != backlog {
			t.Errorf("%s on %s has %d of %d confirmed messages", queue, r.Name, got, backlog)
		}
	}
}

func endAt(r *cluster.Rabbit) v1alpha1.SplitSource {
	return v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: r.Name}}
}

// newMove is a QueueMigration, named after the queue, that shovels it into a quorum queue.
func newMove(namespace string, source, target v1alpha1.SplitSource, queue string) *v1alpha1.QueueMigration {
	return &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: queue}, Spec: v1alpha1.QueueMigrationSpec{
		Source: source, Target: target, WorkloadClass: "jobs", Strategy: v1alpha1.StrategyShovel, Quiet: shortestQuiet,
		Queues: []v1alpha1.MigratedQueue{{Name: queue, Type: "Quorum"}},
	}}
}

func startMove(t *testing.T, source, target *cluster.Rabbit, queue string) *v1alpha1.QueueMigration {
	t.Helper()
	m := newMove(source.Namespace, endAt(source), endAt(target), queue)
	createAll(t, m)
	return m
}

// follow makes the traffic follow the routes of a migration.
func (f *traffic) follow(t *testing.T, m *v1alpha1.QueueMigration) {
	f.Follow(t.Context(), k, m.Namespace, migration.RoutesName(m))
}

// waitMoved waits until the condition Moved of a QueueMigration or ClusterSplit is True. conditions points into the object.
func waitMoved(t *testing.T, object client.Object, conditions *[]metav1.Condition) {
	t.Helper()
	eventually(t, patience, object.GetName()+" has moved", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(object), object)
		if !meta.IsStatusConditionTrue(*conditions, v1alpha1.ConditionMoved) {
			return fmt.Sprint(*conditions), err
		}
		return "", err
	})
}

// wantPolicy waits until the broker reports a queue with the QueuePolicy of sourceAndTarget in effect and the given quorum members.
func wantPolicy(t *testing.T, r *cluster.Rabbit, queue string, members int) {
	t.Helper()
	eventually(t, 2*time.Minute, "the policy is in effect on "+queue, func(ctx context.Context) (string, error) {
		queues, err := r.Queues(ctx)
		for _, q := range queues {
			if q.Name == queue && q.Policy == r.Name && q.Effective["max-length"] == 1e6 && len(q.Online) == members {
				return "", nil
			}
		}
		return fmt.Sprintf("%+v", queues), err
	})
}
