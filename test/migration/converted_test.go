//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// convertedInput has a policy whose pattern also matches jobs-failed, the queue that it dead-letters to.
const convertedInput = `
apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata: {name: old}
spec: {image: "rabbitmq:%[1]s-management"}
---
apiVersion: rabbitmq.com/v1beta1
kind: Policy
metadata: {name: %[2]s}
spec:
  name: jobs
  vhost: %[2]s
  pattern: jobs
  applyTo: queues
  definition: {dead-letter-exchange: failed, dead-letter-routing-key: job, delivery-limit: 1}
  rabbitmqClusterReference: {name: old}
`

const (
	convertedTarget  = "new"
	convertedBacklog = 20
	// manyDeliveries is above the default delivery limit of RabbitMQ 4.
	manyDeliveries = 25
)

// The split that warren convert prints moves queues with a delivery limit, which then behave as untouched ones do. Without relays, that
// limit blocks the plan, and each remedy of the blocker moves the queues too.
func TestVersionsOfAConvertedPolicy(t *testing.T) {
	versionsLong(t)
	for _, version := range []string{"3.13.7", "4.1.3", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			clusters := layout{source: version, target: version, plugins: split.LinkPlugins()}.
				start(t, "converted-"+nameOf(t), v1alpha1.SplitClass{Name: convertedTarget})

			overlap(t, map[string]func(*testing.T){
				"relays": func(t *testing.T) {
					c := newConverted(t, *clusters, "relays")
					c.moves(convertedBacklog)
				},
				"drain": func(t *testing.T) {
					c := newConverted(t, *clusters, "drain")
					c.withoutRelays()
					c.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Migration.Strategy = v1alpha1.StrategyDrain })
					c.from.gets("jobs", convertedBacklog, "jobs")
					c.moves(0)
				},
				"lifted": func(t *testing.T) {
					c := newConverted(t, *clusters, "lifted")
					c.withoutRelays()
					c.liftLimits()
					c.moves(convertedBacklog)
				},
			})
		})
	}
}

// converted is the output of warren convert for one vhost.
type converted struct {
	mesh
	from   *tenant
	policy v1alpha1.QueuePolicy
}

// newConverted applies the converted QueuePolicy and ClusterSplit.
func newConverted(t *testing.T, clusters mesh, vhost string) *converted {
	t.Helper()
	c := &converted{mesh: clusters, from: declareJobs(newTenant(t, clusters.brokers[source], vhost))}
	c.t = t
	c.object = &v1alpha1.ClusterSplit{}
	c.from.send(letters(convertedBacklog, "", "jobs", ""))

	command := exec.CommandContext(t.Context(), lab.Binary(), "convert", "-", "--name", convertedTarget, "-n", clusters.object.Namespace)
	command.Stdin = strings.NewReader(fmt.Sprintf(convertedInput, c.from.at.Version, vhost))
	printed, err := command.Output()
	must(t, err)
	manifests, err := textfile.Manifests(printed)
	must(t, err)
	for _, manifest := range manifests {
		switch manifest.Kind {
		case "QueuePolicy":
			must(t, json.Unmarshal(manifest.JSON, &c.policy))
		case "ClusterSplit":
			must(t, json.Unmarshal(manifest.JSON, c.object))
		}
	}

	// Several splits share the brokers, so each keeps to its vhost.
	c.object.Name = vhost
	c.object.Spec.Source = clusters.object.Spec.Source
	c.object.Spec.Migration.Quiet = clusters.object.Spec.Migration.Quiet
	c.object.Spec.Classes[0].VHosts = []string{vhost}
	c.object.Spec.UnassignedQueues = v1alpha1.UnassignedLeave

	must(t, lab.Kube.Create(t.Context(), &c.policy))
	c.apply()
	return c
}

// withoutRelays switches to shovels, and waits until the plan is blocked.
func (c *converted) withoutRelays() {
	c.edit(func(s *v1alpha1.ClusterSplit) {
		s.Spec.Relays = v1alpha1.RelaysNever
		s.Spec.Migration.Strategy = v1alpha1.StrategyShovel
	})
	c.advises(string(split.ShovelHitsDeliveryLimit))
}

// After the last steps of the manual, the new cluster needs neither the old one nor the split. A source retires only if it has no other
// vhost in use, so this test has its own brokers.
func TestVersionsOfAConvertedSplitRetireTheSource(t *testing.T) {
	versionsLong(t)
	clusters := layout{source: "4.3.6", target: "4.3.6", plugins: split.LinkPlugins()}.
		start(t, "converted-retires", v1alpha1.SplitClass{Name: convertedTarget})
	c := newConverted(t, *clusters, "retires")
	c.approve()
	c.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

	moved := c.on(convertedTarget, c.from)
	c.from.send(letters(convertedBacklog, "", "other", ""))
	moved.gets("other", convertedBacklog, "other")

	c.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.SourceRetention = &metav1.Duration{} })
	c.awaitTrue(v1alpha1.ConditionOldQueuesRemoved)
	c.remove()

	moved.send(letters(convertedBacklog, "", "other", ""))
	moved.gets("other", convertedBacklog, "other")
}

// declareJobs declares what convertedInput describes, and the quorum queue other, which has no policy.
func declareJobs(v *tenant) *tenant {
	must(v.t, v.api.PermitAll(v.t.Context(), v.at.Username, v.vhost))
	limitJobs(v, 1)

	quorum := map[string]any{"x-queue-type": "quorum"}
	v.exchange("failed", "direct", nil)
	v.queue("jobs", quorum)
	v.queue("jobs-failed", quorum, "failed", "job")
	v.queue("other", quorum)
	return v
}

func limitJobs(v *tenant, limit int64) {
	must(v.t, v.api.PutPolicy(v.t.Context(), broker.Policy{VHost: v.vhost, Name: "jobs", Pattern: "jobs", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"dead-letter-exchange": "failed", "dead-letter-routing-key": "job", "delivery-limit": limit}}))
}

// advises waits until the plan is blocked, and its findings have a code or a remedy.
func (c *converted) advises(remedy string) {
	c.t.Helper()
	c.await("the plan advises: "+remedy, func(s *v1alpha1.ClusterSplitStatus) bool {
		blocked := meta.IsStatusConditionPresentAndEqual(s.Conditions, v1alpha1.ConditionExecutable, metav1.ConditionFalse)
		return blocked && s.Plan != nil && strings.Contains(fmt.Sprint(s.Plan.Findings), remedy)
	})
}

// liftLimits does what the plan names for each queue, and checks that the source then drops nothing.
func (c *converted) liftLimits() {
	unlimited := int64(1_000_000_000)
	if c.from.at.Version >= "4" {
		unlimited = -1
		c.advises("give it a policy with delivery-limit -1 on the source")
		c.from.policy("unlimited", "other", map[string]any{"delivery-limit": unlimited})
	}
	c.advises(fmt.Sprintf("set delivery-limit to %d", unlimited))
	limitJobs(c.from, unlimited)
	c.awaitTrue(v1alpha1.ConditionExecutable)

	c.from.gets("jobs", convertedBacklog, "jobs")
	for _, queue := range []string{"jobs", "other"} {
		if got := c.from.deliveries(queue); got != manyDeliveries {
			c.t.Errorf("after the remedy, %s drops a message after %d deliveries", queue, got)
		}
		c.from.gets(queue, 1, queue)
	}
	c.from.send(letters(convertedBacklog, "", "jobs", ""))
}

// moves approves the plan, and compares the moved queues with untouched ones.
func (c *converted) moves(backlog int) {
	c.approve()
	c.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	defer func() { c.t.Logf("the QueuePolicy has the conditions %v", c.policy.Status.Conditions) }()
	await(c.t, &c.policy, "the QueuePolicy is Ready", func() bool {
		return meta.IsStatusConditionTrue(c.policy.Status.Conditions, v1alpha1.ConditionReady)
	})

	moved := c.on(convertedTarget, c.from)
	moved.gets("jobs", backlog, "jobs")

	untouched := declareJobs(newTenant(c.t, c.from.at, c.from.vhost+"-untouched"))
	want := untouched.deliveries("jobs")
	if got := moved.deliveries("jobs"); got != want || want == manyDeliveries {
		c.t.Errorf("the moved queue delivers a message %d times, and the untouched one %d times", got, want)
	}

	// The policy applies to the dead-letter queue too, so a message that is rejected there returns to it.
	for _, v := range []*tenant{untouched, moved} {
		until(c.t, "the message is dead-lettered in "+v.vhost, func() bool { return v.ready("jobs-failed") == 1 })
		v.take("jobs-failed", every)
		v.gets("jobs-failed", 1, "job")
	}
}

// deliveries publishes a message to an empty queue, and requeues it until it is gone or has had manyDeliveries.
func (v *tenant) deliveries(queue string) int {
	v.t.Helper()
	v.send(letters(1, "", queue, ""))

	channel, done := v.channel()
	defer done()
	deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
	must(v.t, err)

	for n := range manyDeliveries {
		select {
		case delivery := <-deliveries:
			must(v.t, delivery.Reject(true))
		case <-time.After(10 * time.Second):
			return n
		}
	}
	return manyDeliveries
}
