//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"fmt"
	"net/http"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

func rejectsPolicy(pattern string) string {
	return fmt.Sprintf(`{pattern: '%s', apply-to: queues, definition: {dead-letter-exchange: dead}}`, pattern)
}

// editQueuePolicy edits a QueuePolicy that names the source, although its queues have left.
func (d *dayTwo) editQueuePolicy(t *testing.T) {
	d.applyWithTwin(t, "QueuePolicy/reports", onSource, `deadLetter: {exchange: reports.failures, queue: reports.failed}`)

	delete(d.deadLetterQueues, "reports.dead")
	d.deadLetterQueues["reports.failed"] = true
}

// selectClusters makes that QueuePolicy select the targets, which have its policy already.
func (d *dayTwo) selectClusters(t *testing.T) {
	d.apply(t, "QueuePolicy/reports", onAllClusters)
}

func (d *dayTwo) stageQueuePolicy(t *testing.T) {
	d.applyWithTwin(t, "QueuePolicy/staged", onAllClusters, `{pattern: '^orders\.staged$', replication: {mode: None},
  definition: {dead-letter-exchange: dead}, limits: {maxLength: 10000}, rollout: {batchSize: 1, soak: 1s}}`)
}

func (d *dayTwo) deleteQueuePolicy(t *testing.T) {
	pruneInForeground(t, "QueuePolicy/staged", "QueuePolicy/staged-control")
}

// editSourcePolicy extends a policy that no QueuePolicy owns to a queue of the other target.
func (d *dayTwo) editSourcePolicy(t *testing.T) {
	d.onOriginals(t, http.MethodPut, "policies/%2F/rejects", rejectsPolicy(`^(mail|orders)\.work$`))
	d.awaitSpread(t)
}

// defaultDeadLetters gives two targets the same defaults.deadLetter. Each dead letter has to be kept once.
func (d *dayTwo) defaultDeadLetters(t *testing.T) {
	const defaults = `{"defaults": {"deadLetter": {"exchange": "dlx", "queue": "dead-letters"}}}`
	d.apply(t, "WorkloadCluster/control", defaults)
	d.apply(t, "WorkloadCluster/orders", defaults)
	patch(t, dayTwoNamespace, d.mail.Name, defaults)

	for _, r := range []*cluster.Rabbit{d.control, d.orders, d.mail} {
		waitSays(t, r, v1alpha1.ConditionDefaultsInForce, "True")
	}

	d.addQueue(t, &watchedQueue{name: "mail.defaulted", class: "mail", arguments: amqp.Table{"x-dead-letter-exchange": "dlx"}})
	d.deadLetterQueues["dead-letters"] = true
	d.awaitSpread(t)
}
