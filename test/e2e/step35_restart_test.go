//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

// TestANodeThatCannotStartAgainStartsAnew: RabbitMQ stops, and fails to start again, as it may after a minority, or hangs in its start, as in a rolling update of 3.10.8.
// Erlang goes on without it. The container has to end for the kubelet to start it again.
func TestANodeThatCannotStartAgainStartsAnew(t *testing.T) {
	t.Parallel()
	eachLineApart(t, "restart", func(t *testing.T, l *line) {
		name := l.cluster + "-1"
		sabotages := []string{"register(rabbit_mgmt_external_stats, spawn(fun() -> timer:sleep(infinity) end))."}
		if *long && l.version == "3.10" { // later ones get out of it by themselves
			sabotages = append(sabotages, "sys:suspend(global_name_server).")
		}
		for i, sabotage := range sabotages {
			for _, command := range [][]string{{"rabbitmqctl", "stop_app"}, {"rabbitmqctl", "eval", sabotage}} {
				if _, err := k.Exec(t.Context(), l.namespace, name, desired.ContainerName, command...); err != nil {
					t.Fatal(err)
				}
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			go func() { // it fails, or goes with the container and never says anything
				_, _ = k.Exec(ctx, l.namespace, name, desired.ContainerName, "rabbitmqctl", "start_app")
			}()
			eventually(t, patience, "the container is started anew", func(ctx context.Context) (string, error) {
				var pod corev1.Pod
				err := k.Client.Get(ctx, client.ObjectKey{Namespace: l.namespace, Name: name}, &pod)
				if err == nil && (len(pod.Status.ContainerStatuses) == 0 || int(pod.Status.ContainerStatuses[0].RestartCount) <= i) {
					return "no restart yet", nil
				}
				return "", err
			})
			waitCluster(t, l.namespace, l.cluster)
			waitPolicy(t, l.namespace, l.policy)
		}
	})
}

// eachLineApart is eachLine on copies of the samples, which no other test uses.
func eachLineApart(t *testing.T, suffix string, test func(t *testing.T, l *line)) {
	for _, shared := range lines {
		t.Run("RabbitMQ "+shared.version, func(t *testing.T) {
			l := &line{
				version: shared.version, namespace: shared.namespace + "-" + suffix, cluster: shared.cluster, policy: shared.policy,
				sample: shared.sample, queueType: shared.queueType, prefix: shared.prefix,
			}
			shareMachine(t, l.namespace)

			l.apply(t)
			waitCluster(t, l.namespace, l.cluster)
			waitPolicy(t, l.namespace, l.policy)
			test(t, l)
		})
	}
}
