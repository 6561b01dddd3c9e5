//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestAStopWaitsForTheQueuesThatNeedIt: somebody deletes a pod while another node is down. It does not stop before that is back, and the
// status names the node that is down and, after half a minute, the queue that holds the pod. Clients publish to that queue and consume from it all the while, and lose nothing.
func TestAStopWaitsForTheQueuesThatNeedIt(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			namespace := "e2e-stopping-" + version[:1]
			shareMachine(t, namespace)
			c := single(namespace, "stopping", version)
			c.Spec.Replicas = new(int32(3))
			if err := k.Client.Create(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			waitCluster(t, namespace, c.Name)
			rabbit := k.Rabbit(namespace, c.Name)
			if err := rabbit.Declare(t.Context(), "quorum", "held"); err != nil {
				t.Fatal(err)
			}
			traffic := startTraffic(t, rabbit, "held")
			control := func(verb string) {
				t.Helper()
				if out, err := k.Kubectl(t.Context(), "exec", "-n", namespace, c.Name+"-2", "-c", "rabbitmq", "--", "rabbitmqctl", verb); err != nil {
					t.Fatalf("%v: %s", err, out)
				}
			}
			control("stop_app")
			waitSays(t, rabbit, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeNotReady, "pod "+c.Name+"-2")
			before := uids(t, rabbit)
			if err := k.Client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: c.Name + "-1"}}); err != nil {
				t.Fatal(err)
			}
			eventually(t, 3*time.Minute, "the status names the queue", func(ctx context.Context) (string, error) {
				object, err := rabbit.Object(ctx)
				said := condition(object, object.Status.Conditions, v1alpha1.ConditionNodesReady)
				if !strings.HasPrefix(said, "False "+v1alpha1.ReasonNodeNotReady) || !mentions(said, "pod "+c.Name+"-1", "terminationGracePeriod", ": held") {
					return said, err
				}
				t.Log(said)
				return "", err
			})
			if uids(t, rabbit)[c.Name+"-1"] != before[c.Name+"-1"] {
				t.Error("the pod did not wait")
			}
			control("start_app")
			eventually(t, patience, "the pod has stopped, and another one runs", func(ctx context.Context) (string, error) {
				if uids(t, rabbit)[c.Name+"-1"] == before[c.Name+"-1"] {
					return "it has not stopped", nil
				}
				return whole(ctx, rabbit, "held", 3)
			})
			waitCluster(t, namespace, c.Name)
			traffic.finish(t)
			named := map[string]string{"4.3": "is in maintenance mode", "3.10": "if its node was put into maintenance mode"}
			drainAndRevive(t, rabbit, c.Name+"-2", named[version])
		})
	}
}
