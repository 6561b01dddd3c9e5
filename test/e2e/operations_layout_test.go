//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func (d *dayTwo) class(name string) *v1alpha1.SplitClass {
	i := slices.IndexFunc(d.layout.Classes, func(c v1alpha1.SplitClass) bool { return c.Name == name })
	return &d.layout.Classes[i]
}

// approveLayout applies the layout, and then the hash of its plan.
func (d *dayTwo) approveLayout(t *testing.T) {
	t.Helper()
	d.applyLayout(t)
	awaitProgress(t, "the plan is executable", d.splitCondition(v1alpha1.ConditionExecutable, "True"))

	split, err := d.split(t.Context())
	succeed(t, err)
	d.layout.ApprovedPlan = split.Status.Plan.Hash
	d.applyLayout(t)
}

// awaitHome waits until the Service of a class leads to a cluster, and no class is in a cutover.
func (d *dayTwo) awaitHome(t *testing.T, class, home string) {
	t.Helper()
	awaitProgress(t, "class "+class+" is on "+home, func(ctx context.Context) (string, error) {
		service, serviceErr := clusterService(ctx, "shop-"+class)
		split, err := d.split(ctx)

		inCutover := slices.ContainsFunc(split.Status.Classes, func(c v1alpha1.SplitClassStatus) bool {
			return c.Phase != v1alpha1.CutoverSettled
		})
		if service.Name != home || inCutover {
			return condition(split, split.Status.Conditions, v1alpha1.ConditionReady), errors.Join(serviceErr, err)
		}
		return "", err
	})
}

// repoint gives the consumer of a queue the Service of another class.
func (d *dayTwo) repoint(queue, class string) {
	q := d.unwatch(queue)
	q.class = class
	d.watch(q)
}

// editTemplate upgrades a target through its template. An earlier direct edit of the target has to stay.
func (d *dayTwo) editTemplate(t *testing.T) {
	patch(t, dayTwoNamespace, d.mail.Name, `{"limits": {"vhosts": [{"name": "/", "maxQueues": 700}]}}`)

	d.class("mail").Target = smallTemplate("4.1", 1)
	d.applyLayout(t)
	awaitSeries(t, d.mail, "4.1")
	awaitNodes(t, d.mail)

	if got := kubectlIn(t, dayTwoNamespace, "get", "wlc/mail", "-o", "jsonpath={.spec.limits.vhosts[0].maxQueues}"); got != "700" {
		t.Errorf("the directly edited limit is %q, want 700", got)
	}
}

func (d *dayTwo) rollBackAndReturn(t *testing.T) {
	d.class("orders").RollBack = true
	d.applyLayout(t)
	d.awaitHome(t, "orders", "source")
	d.wantNothingLost(t)

	d.class("orders").RollBack = false
	d.approveLayout(t)
	d.awaitHome(t, "orders", "orders")
}

// addClass moves a queue whose QueuePolicy has deadLetter to a new cluster.
func (d *dayTwo) addClass(t *testing.T) {
	d.layout.Classes = slices.Insert(d.layout.Classes, 0, v1alpha1.SplitClass{
		Name: "reports", Queues: []string{`^reports\.`}, QueueType: "Classic", Service: true, Target: smallTemplate("4.1", 1),
	})
	d.approveLayout(t)

	d.repoint("reports.work", "reports")
	d.awaitHome(t, "reports", "reports")
}

func (d *dayTwo) rebalance(t *testing.T) {
	d.class("reports").Queues = []string{`^reports\.`, `^audit\.`}
	d.approveLayout(t)

	d.repoint("audit.work", "reports")
}

func (d *dayTwo) replaceCluster(t *testing.T) {
	next := k.Rabbit(dayTwoNamespace, "reports-next")
	d.apply(t, "WorkloadCluster/"+next.Name, smallCluster("4.1", 1), relayPlugins,
		fmt.Sprintf(`config: [{key: %s, value: "true"}, {key: max_message_size, value: "134217728"}, %s]`, broker.RelaxedRedeclarationKey,
			eventsLine))
	awaitNodes(t, next)

	d.class("reports").Target = existing(next)
	d.approveLayout(t)
	d.awaitHome(t, "reports", next.Name)
}

func (d *dayTwo) mergeClasses(t *testing.T) {
	d.class("reports").Target = existing(d.mail)
	d.approveLayout(t)
	d.awaitHome(t, "reports", d.mail.Name)
}

func (d *dayTwo) retireSource(t *testing.T) {
	d.layout.SourceRetention = &metav1.Duration{}
	d.applyLayout(t)
	awaitProgress(t, "the source retires", d.splitCondition(v1alpha1.ConditionOldQueuesRemoved, "True"))
}

// deleteLeftovers deletes the retired source, and the former targets that the status lists as deletable.
func (d *dayTwo) deleteLeftovers(t *testing.T) {
	split, err := d.split(t.Context())
	succeed(t, err)

	leftovers := []string{"WorkloadCluster/source"}
	for _, c := range split.Status.Clusters {
		if name := path.Base(c.Name); c.Deletable && name != d.source.Name {
			leftovers = append(leftovers, "WorkloadCluster/"+name)
		}
	}
	pruneInForeground(t, leftovers...)
}
