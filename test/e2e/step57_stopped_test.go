//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// three is a small cluster of three nodes in a namespace of its own, which is Ready.
func three(t *testing.T, namespace, version string) *v1alpha1.WorkloadCluster {
	t.Helper()
	makeNamespace(t, namespace)
	explainFailure(t, namespace)
	c := single(namespace, "short", version)
	c.Spec.Replicas = new(int32(3))
	if err := k.Client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, namespace, c.Name)
	return c
}

// TestStoppedClusterKeepsItsMessages: with replicas 0 all nodes stop together, and the same cluster comes back with every message of
// classic and quorum queues, and to clients that go on (B5). Then the cluster goes with its namespace, without its nodes waiting for one another.
func TestStoppedClusterKeepsItsMessages(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			t.Parallel()
			namespace := "e2e-stopped-" + version[:1]
			c := three(t, namespace, version)
			const messages = 100
			rabbit, kinds := k.Rabbit(namespace, c.Name), []string{"classic", "quorum"}
			for _, kind := range kinds {
				for i := range 3 { // some have their leader on each node
					if err := rabbit.Declare(t.Context(), kind, fmt.Sprintf("%s.%d", kind, i)); err != nil {
						t.Fatal(err)
					}
				}
				publish(t, rabbit, kind+".0", messages)
				publish(t, rabbit, kind+".2", messages)
			}

			flows := []*traffic{startTraffic(t, rabbit, "classic.1"), startTraffic(t, rabbit, "quorum.1")}

			patch(t, namespace, c.Name, `{"replicas":0}`)
			t.Logf("all nodes are stopped after %.0f s", noPods(t, 3*time.Minute, namespace).Seconds())
			eventually(t, time.Minute, "the status says so", func(ctx context.Context) (string, error) {
				object, err := rabbit.Object(ctx)
				said := condition(object, object.Status.Conditions, v1alpha1.ConditionReady)
				if !strings.HasPrefix(said, "False "+v1alpha1.ReasonStopped) || !strings.Contains(said, fmt.Sprintf("set replicas to %d", 3)) {
					return said, err
				}
				return "", err
			})

			began := time.Now()
			patch(t, namespace, c.Name, `{"replicas":3}`)
			waitCluster(t, namespace, c.Name)
			t.Logf("the cluster is back after %.0f s", time.Since(began).Seconds())
			for _, kind := range kinds {
				for _, queue := range []string{kind + ".0", kind + ".2"} {
					if got := consume(t, rabbit, queue, messages); got != messages {
						t.Errorf("%d of %d messages of %s are there again", got, messages, queue)
					}
				}
			}
			for _, flow := range flows { // clients have waited for it
				flow.finish(t)
			}
			if err := k.Client.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}); err != nil {
				t.Fatal(err)
			}
			// The namespace itself may stay for 5 more minutes, until Kubernetes looks at it again.
			t.Logf("the pods went with their namespace in %.0f s", noPods(t, 2*time.Minute, namespace).Seconds())
		})
	}
}
