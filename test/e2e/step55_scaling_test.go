//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestNodesComeAndLeaveUnderTraffic: a cluster goes from three nodes to five and back while clients publish and consume. The nodes
// that join get their share of the queues' members and leaders (B6). No confirmed message is lost, and nothing of the nodes that left is
// left, in the broker or of their volumes; refusals and a dry run before it stop no pod (B5).
func TestNodesComeAndLeaveUnderTraffic(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			namespace := "e2e-scaling-" + version[:1]
			shareMachine(t, namespace)
			c := single(namespace, "scaling", version)
			c.Spec.Replicas, c.Spec.ScaleIn.Volumes = new(int32(3)), v1alpha1.DeleteOnDelete
			if err := k.Client.Create(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			waitCluster(t, namespace, c.Name)
			rabbit := k.Rabbit(namespace, c.Name)
			var names []string
			for i := range 10 {
				names = append(names, fmt.Sprintf("scaling.%d", i))
			}
			if err := rabbit.Declare(t.Context(), "quorum", names...); err != nil {
				t.Fatal(err)
			}
			a, b := startTraffic(t, rabbit, names[0]), startTraffic(t, rabbit, names[9])
			began := time.Now()
			patch(t, namespace, c.Name, `{"replicas":5}`)
			waitCluster(t, namespace, c.Name)
			t.Logf("3 to 5 nodes in %.0f s", time.Since(began).Seconds())
			eventually(t, patience, "the new nodes have their share of the queues", func(ctx context.Context) (string, error) {
				object, err := rabbit.Object(ctx)
				if err != nil || object.Status.Scaling != nil {
					return fmt.Sprintf("%+v", object.Status.Scaling), err
				}
				return shares(ctx, rabbit, 5)
			})
			t.Logf("all of them have their share after %.0f s; longest time without a confirm %.1f s and %.1f s",
				time.Since(began).Seconds(), a.LongestPause().Seconds(), b.LongestPause().Seconds())
			flows := []*traffic{a, b}
			if version == "3.10" { // which has mirrors, and does not say where members of streams are
				flows = append(flows, startTraffic(t, rabbit, mirroredFrom(t, rabbit, c.Name+"-4")))
			} else if err := rabbit.Declare(t.Context(), "stream", "scaling.log"); err != nil { // has five members
				t.Fatal(err)
			}
			noPodStops(t, rabbit, func() {
				patch(t, namespace, c.Name, `{"replicas":2}`)
				waitSays(t, rabbit, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonScaleInRefused, "3 members")
				classicOn(t, rabbit, version, c.Name+"-4", "alone")
				publish(t, rabbit, "alone", 5)
				for _, change := range []string{`{"replicas":3}`, `{"scaleIn":{"mode":"DryRun"}}`} {
					patch(t, namespace, c.Name, "%s", change)
					waitSays(t, rabbit, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonScaleInRefused, "alone", "5 messages")
				}
				if err := rabbit.Call(t.Context(), "DELETE", "queues/%2F/alone", nil, nil); err != nil {
					t.Fatal(err)
				}
				waitSays(t, rabbit, v1alpha1.ConditionNodesReady, "True", "dry run", "3: removing")
			})
			began = time.Now()
			scaleInDuringBoot(t, rabbit)
			waitCluster(t, namespace, c.Name)
			t.Logf("5 to 3 nodes in %.0f s", time.Since(began).Seconds())
			for _, flow := range flows {
				flow.finish(t)
			}
			eventually(t, 2*time.Minute, "three nodes, and all members on them", func(ctx context.Context) (string, error) { return onlyThree(ctx, rabbit) })
		})
	}
}

// scaleInDuringBoot starts the scale-in while a remaining node restarts. The nodes that leave serve until it is ready.
func scaleInDuringBoot(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	booting := r.Name + "-1"
	kubectlIn(t, r.Namespace, "delete", "pod", booting)
	patch(t, r.Namespace, r.Name, `{"scaleIn":{"mode":"Run"}}`)
	eventually(t, patience, "pod "+booting+" is ready again", func(ctx context.Context) (string, error) {
		pods, err := r.Pods(ctx)
		pods = slices.DeleteFunc(pods, func(p corev1.Pod) bool { return !cluster.PodReady(&p) || !p.DeletionTimestamp.IsZero() })
		if err != nil || slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Name == booting }) {
			return "", err
		}
		if len(pods) != 4 {
			t.Fatalf("%d other nodes serve while %s boots", len(pods), booting)
		}
		return "it boots", nil
	})
}

// mirroredFrom is a new classic queue of 3.10 with its leader in a pod, and two mirrors.
func mirroredFrom(t *testing.T, r *cluster.Rabbit, pod string) string {
	t.Helper()
	const name = "mirrored"
	policy := map[string]any{"pattern": name, "definition": map[string]any{"ha-mode": "exactly", "ha-params": 3, "ha-sync-mode": "automatic"}}
	if err := r.Call(t.Context(), "PUT", "policies/%2F/"+name, policy, nil); err != nil {
		t.Fatal(err)
	}
	classicOn(t, r, "3.10", pod, name)
	return name
}

// classicOn declares a classic queue in a pod.
func classicOn(t *testing.T, r *cluster.Rabbit, version, pod, name string) {
	t.Helper()
	node, locator := fmt.Sprintf("rabbit@%s.%s-nodes.%s", pod, r.Name, r.Namespace), "x-queue-leader-locator"
	if version == "3.10" {
		locator = "x-queue-master-locator"
	}
	queue := map[string]any{"durable": true, "node": node, "arguments": map[string]any{locator: "client-local"}}
	var made struct{ Node string }
	err := errors.Join(r.Call(t.Context(), "PUT", "queues/%2F/"+name, queue, nil), r.Call(t.Context(), "GET", "queues/%2F/"+name, nil, &made))
	if err != nil || made.Node != node {
		t.Fatalf("queue %s is on %q: %v", name, made.Node, err)
	}
}

// shares says which of the nodes has fewer members or leaders of quorum queues than it should: ten queues have thirty members.
func shares(ctx context.Context, rabbit *cluster.Rabbit, nodes int) (string, error) {
	var queues []struct {
		Leader  string
		Members []string
	}
	if err := rabbit.Call(ctx, "GET", "queues", nil, &queues); err != nil {
		return "", err
	}
	members, leaders := map[string]int{}, map[string]int{}
	for _, q := range queues {
		leaders[q.Leader]++
		for _, node := range q.Members {
			members[node]++
		}
		if len(q.Members) != 3 {
			return fmt.Sprintf("a queue has members %v", q.Members), nil
		}
	}
	for node, n := range members {
		if n < 5 || leaders[node] == 0 {
			return fmt.Sprintf("members %v, leaders %v", members, leaders), nil
		}
	}
	if len(members) != nodes {
		return fmt.Sprintf("members %v", members), nil
	}
	return "", nil
}
