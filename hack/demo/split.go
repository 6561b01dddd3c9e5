package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"text/tabwriter"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/test/cluster"
	"github.com/warren-mq/warren/test/topic"
)

const (
	splitSample = "config/samples/demo/split"
	splitName   = "legacy-to-two"
	splitSource = "legacy"
	exchange    = "payments"
)

// applications are named after their class, and so is its target cluster. Each one also publishes to a queue of the other.
var applications = []topic.Application{
	{Name: "checkout", Host: splitName + "-checkout", Keys: []string{"payment.captured", "payment.refunded"}, Queues: []topic.Queue{
		{Name: "payments.captures", Binding: "payment.captured"}, {Name: "payments.refunds", Binding: "dispute.lost"},
	}},
	{Name: "settlement", Host: splitName + "-settlement", Keys: []string{"dispute.opened", "dispute.lost"}, Queues: []topic.Queue{
		{Name: "payments.payouts", Binding: "payment.#"}, {Name: "payments.disputes", Binding: "dispute.#"},
	}},
}

// split plans the sample ClusterSplit, starts the applications, and approves the plan. It fails if a confirmed message is lost, or if an
// application has not followed its class.
func split(ctx context.Context, c *cluster.Cluster) ([]topic.Report, error) {
	image, err := applicationImage(ctx, c)
	if err != nil {
		return nil, err
	}
	running := topic.Applications{Cluster: c, Namespace: namespace, Exchange: exchange, LoginSecret: "payments-binding", All: applications}
	var hash string
	err = progress.Step("bind the queues to the topic exchange "+exchange+", and plan "+splitSample, func() (err error) {
		if err = running.Declare(ctx, c.Rabbit(namespace, splitSource)); err == nil {
			hash, err = plan(ctx, c)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := progress.Step("start the applications", func() error { return running.Start(ctx, image) }); err != nil {
		return nil, err
	}
	if err := progress.Step("approve plan "+hash+" and move both classes", func() error { return approve(ctx, c, hash) }); err != nil {
		return nil, err
	}
	var reports []topic.Report
	err = progress.Step("compare confirmed and consumed messages", func() (err error) {
		reports, err = running.Account(ctx)
		return err
	})
	for _, r := range reports {
		if slices.Index(r.Clusters, r.Name) != len(r.Clusters)-1 {
			err = errors.Join(err, fmt.Errorf("application %s has not followed its class: it connected to %v", r.Name, r.Clusters))
		}
	}
	return reports, err
}

// applicationImage builds the image of the applications, unless the cluster has to pull it.
func applicationImage(ctx context.Context, c *cluster.Cluster) (string, error) {
	if c.Kind == "current" {
		return os.Getenv(imageVariable), nil
	}
	return c.Image(ctx, "application", topic.Program)
}

// plan applies the samples and returns the hash of the plan once that is executable.
func plan(ctx context.Context, c *cluster.Cluster) (hash string, err error) {
	if _, err := c.Kubectl(ctx, "apply", "--namespace", namespace, "-f", splitSample); err != nil {
		return "", err
	}
	if err := waitReady(ctx, c, &v1alpha1.WorkloadUserList{}); err != nil {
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

// approve approves a plan and waits until it has been executed.
func approve(ctx context.Context, c *cluster.Cluster, hash string) error {
	approval := fmt.Sprintf(`{"spec":{"approvedPlan":%q}}`, hash)
	if _, err := c.Kubectl(ctx, "patch", "csplit", splitName, "-n", namespace, "--type", "merge", "-p", approval); err != nil {
		return err
	}
	if err := waitReady(ctx, c, &v1alpha1.ClusterSplitList{}); err != nil {
		return err
	}
	return waitReady(ctx, c, &v1alpha1.WorkloadClusterList{})
}

// printSplit prints what the applications have logged.
func printSplit(to io.Writer, reports []topic.Report) {
	if len(reports) == 0 {
		return
	}
	fmt.Fprintf(to, "\nThe applications share the topic exchange %s. Relays carry its messages between the clusters.\n", exchange)
	out := tabwriter.NewWriter(to, 0, 4, 2, ' ', 0)
	fmt.Fprintln(out, "\nAPPLICATION\tITS ONLY ADDRESS\tCONNECTED TO\tRESTARTS\tPUBLISHES")
	for _, r := range reports {
		fmt.Fprintf(out, "%s\t%s\t%s\t%d\t%s\n", r.Name, r.Host, strings.Join(r.Clusters, ", then "), r.Restarts, strings.Join(r.Keys, ", "))
	}
	fmt.Fprintln(out, "\nQUEUE\tBINDING\tCONSUMER\tCONFIRMED\tCONSUMED\tDUPLICATES\tLOST")
	for _, r := range reports {
		for _, q := range r.Counts {
			fmt.Fprintf(out, "%s\t%s\t%s\t%d\t%d\t%d\t%d\n",
				q.Name, q.Binding, r.Name, q.Confirmed, q.Consumed, q.Duplicates, q.Confirmed-q.Consumed)
		}
	}
	_ = out.Flush()
}
