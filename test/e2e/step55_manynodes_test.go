//go:build e2e && (!suite || suite_scaling_long)

package e2e_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestTwelveNodesUnderTraffic scales a cluster from three nodes to twelve and back while clients publish and consume. Quorum queues
// spread over all nodes and keep three members, and no confirmed message is lost, whether it is in flight or waits in a queue.
func TestTwelveNodesUnderTraffic(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make scaling-long")
	}
	const namespace, nodes, backlog = "e2e-twelve", 12, 100
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	c := single(namespace, "twelve", "4.3")
	c.Spec.Replicas, c.Spec.ScaleIn.Volumes = new(int32(3)), v1alpha1.DeleteOnDelete
	c.Spec.Resources.Requests.CPU = new(quantity("50m"))
	if err := k.Client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, namespace, c.Name)
	rabbit := k.Rabbit(namespace, c.Name)
	var names []string
	for i := range 8 {
		names = append(names, fmt.Sprintf("twelve.%d", i))
	}
	declareAll(t, rabbit, "quorum", names...)
	declareAll(t, rabbit, "stream", "twelve.early")
	var flows []*traffic
	for i := 0; i < len(names); i += 2 {
		flows = append(flows, startTraffic(t, rabbit, names[i]))
		publish(t, rabbit, names[i+1], backlog)
	}

	scaleAndSettle(t, rabbit, nodes, flows)
	eventually(t, 2*time.Minute, "all nodes have members", func(ctx context.Context) (string, error) {
		return spreadOver(ctx, rabbit, nodes)
	})
	declareAll(t, rabbit, "stream", "twelve.late") // RabbitMQ gives it a member on every node
	for i := 0; i < len(names); i += 2 {           // most of these connect to nodes that will leave
		declareAll(t, rabbit, "quorum", names[i]+".late")
		flows = append(flows, startTraffic(t, rabbit, names[i]+".late"))
	}

	scaleAndSettle(t, rabbit, 3, flows)
	for _, flow := range flows {
		flow.finish(t)
	}
	eventually(t, 2*time.Minute, "three nodes, and all members on them", func(ctx context.Context) (string, error) {
		return onlyThree(ctx, rabbit)
	})
	for i := 1; i < len(names); i += 2 {
		eventually(t, time.Minute, "the backlog of "+names[i], func(ctx context.Context) (string, error) {
			var queue struct{ Messages int }
			if err := rabbit.Call(ctx, "GET", "queues/%2F/"+names[i], nil, &queue); err != nil || queue.Messages != backlog {
				return fmt.Sprintf("%d messages", queue.Messages), err
			}
			return "", nil
		})
	}
}

// scaleAndSettle sets the replicas, and waits until the cluster is ready and no queue moves. It logs each step.
func scaleAndSettle(t *testing.T, r *cluster.Rabbit, nodes int, flows []*traffic) {
	t.Helper()
	began, last := time.Now(), ""
	patch(t, r.Namespace, r.Name, `{"replicas":%d}`, nodes)
	eventually(t, 5*patience, fmt.Sprintf("scaling to %d nodes", nodes), func(ctx context.Context) (string, error) {
		object, err := r.Object(ctx)
		if err != nil {
			return "no WorkloadCluster", err
		}
		if now := condition(object, object.Status.Conditions, v1alpha1.ConditionReady); now != last {
			t.Logf("%4.0f s: %s", time.Since(began).Seconds(), now)
			last = now
		}
		if object.Status.Scaling != nil || len(object.Status.Nodes) != nodes {
			return last, nil
		}
		return readiness(object, object.Status.Conditions), nil
	})
	var pause time.Duration
	for _, flow := range flows {
		flow.flows(t)
		pause = max(pause, flow.LongestPause())
	}
	t.Logf("scaled to %d nodes in %.0f s; longest time without a confirm %.1f s", nodes, time.Since(began).Seconds(), pause.Seconds())
}

// spreadOver names a quorum queue that has not three members or a stream that is not on every node, or reports a node without quorum members.
func spreadOver(ctx context.Context, r *cluster.Rabbit, nodes int) (string, error) {
	var queues []struct {
		Name, Type string
		Members    []string
	}
	if err := r.Call(ctx, "GET", "queues", nil, &queues); err != nil {
		return "", err
	}
	members := map[string]int{}
	for _, q := range queues {
		if q.Type == "stream" && len(q.Members) == nodes {
			continue
		}
		if q.Type == "stream" || len(q.Members) != 3 {
			return fmt.Sprintf("queue %s has members %v", q.Name, q.Members), nil
		}
		for _, node := range q.Members {
			members[node]++
		}
	}
	if len(members) != nodes {
		return fmt.Sprintf("members %v", members), nil
	}
	return "", nil
}
