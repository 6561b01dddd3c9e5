package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"text/tabwriter"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	splitSample = "config/samples/demo/split/split.yaml"
	splitName   = "legacy-to-two"
	splitSource = "legacy"
)

// movedQueue is a queue after the split, as its target cluster and its clients report it.
type movedQueue struct {
	name, target, queueType string
	cluster.Counts
}

// split plans and approves the sample ClusterSplit while a publisher and a consumer use each of its queues. It fails if a confirmed
// message is lost.
func split(ctx context.Context, c *cluster.Cluster) ([]movedQueue, error) {
	var hash string
	err := progress.Step("plan "+splitSample, func() (err error) {
		hash, err = plan(ctx, c)
		return err
	})
	if err != nil {
		return nil, err
	}
	var flows []*cluster.Traffic
	for _, queue := range declared(splitSource) {
		flow := cluster.NewTraffic(queue)
		flow.Follow(ctx, c, namespace, splitName+"-routes")
		if err := flow.Flows(ctx); err != nil {
			return nil, err
		}
		flows = append(flows, flow)
	}
	err = progress.Step("approve plan "+hash+" and move the queues under traffic", func() error {
		approval := fmt.Sprintf(`{"spec":{"approvedPlan":%q}}`, hash)
		if _, err := c.Kubectl(ctx, "patch", "csplit", splitName, "-n", namespace, "--type", "merge", "-p", approval); err != nil {
			return err
		}
		if err := waitReady(ctx, c, &v1alpha1.ClusterSplitList{}); err != nil {
			return err
		}
		return waitReady(ctx, c, &v1alpha1.WorkloadClusterList{})
	})
	if err != nil {
		return nil, err
	}
	return account(ctx, c, flows)
}

// plan applies the sample and returns the hash of its plan once that is executable.
func plan(ctx context.Context, c *cluster.Cluster) (hash string, err error) {
	if _, err := c.Kubectl(ctx, "apply", "--namespace", namespace, "-f", splitSample); err != nil {
		return "", err
	}
	err = cluster.Wait(ctx, patience, func(ctx context.Context) (string, error) {
		var object v1alpha1.ClusterSplit
		if err := c.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: splitName}, &object); err != nil {
			return "", err
		}
		if !meta.IsStatusConditionTrue(object.Status.Conditions, v1alpha1.ConditionExecutable) {
			return fmt.Sprintf("the plan is not executable: %v", object.Status.Conditions), nil
		}
		hash = object.Status.Plan.Hash
		return "", nil
	})
	return hash, err
}

// account finishes the traffic and looks each queue up on the targets.
func account(ctx context.Context, c *cluster.Cluster, flows []*cluster.Traffic) ([]movedQueue, error) {
	found := map[string]movedQueue{}
	for _, target := range []string{"checkout", "settlement"} {
		queues, err := c.Rabbit(namespace, target).Queues(ctx)
		if err != nil {
			return nil, err
		}
		for _, q := range queues {
			found[q.Name] = movedQueue{name: q.Name, target: target, queueType: q.Type}
		}
	}
	var moved []movedQueue
	for _, flow := range flows {
		q, exists := found[flow.Queue]
		if !exists {
			return nil, fmt.Errorf("queue %s is on neither target cluster", flow.Queue)
		}
		flowing := flow.Flows(ctx)
		var err error
		if q.Counts, err = flow.Finish(ctx); err != nil || flowing != nil {
			return nil, errors.Join(flowing, err)
		}
		moved = append(moved, q)
	}
	return moved, nil
}

func printMoved(to io.Writer, moved []movedQueue) {
	if len(moved) == 0 {
		return
	}
	out := tabwriter.NewWriter(to, 0, 4, 2, ' ', 0)
	fmt.Fprintln(out, "\nQUEUE\tFROM\tTO\tTYPE\tCONFIRMED\tCONSUMED\tDUPLICATES\tLOST")
	for _, q := range moved {
		fmt.Fprintf(out, "%s\t%s\t%s\t%s\t%d\t%d\t%d\t%d\n",
			q.name, splitSource, q.target, q.queueType, q.Confirmed, q.Consumed, q.Repeated, q.Confirmed-q.Consumed)
	}
	_ = out.Flush()
}
