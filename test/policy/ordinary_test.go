//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// inspect looks 25 times at ten messages without acknowledging them, and then takes all ten.
func (a application) inspect(queue string) {
	a.t.Helper()
	for range 25 {
		a.reject(queue, 10, true)
	}
	a.take(queue, 10)
}

// testDefaults declares the quorum queues without a type, which spec.defaults supplies.
func (m matrix) testDefaults(t *testing.T) {
	s, app := m.scene(t, "defaults")
	object := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Defaults: &v1alpha1.ClusterDefaults{
		VHosts: []string{s.vhost}, QueueType: v1alpha1.DefaultQuorum, DeadLetter: &v1alpha1.DefaultDeadLetter{Queue: "dead"},
	}}}
	plan := policy.PlanDefaults(object, policy.DefaultsSeen{Vhost: s.read(), Complete: true})
	must(t, broker.SendAll(t.Context(), m.cluster.api, plan.Actions))

	for _, d := range m.queues {
		if d.queueType == "quorum" {
			d.queueType = ""
		}
		app.declare(d.name, d.queueType, d.arguments)
		m.compare(app, d, d.name, false)
	}

	app.declare("work", "", amqp.Table{"x-dead-letter-exchange": "dlx"})
	app.publish("work", 10)
	app.reject("work", 10, false)
	app.inspect("dead")
}

// testInspection has a dead-letter queue under another policy, and a pattern that only the broker can evaluate.
func (m matrix) testInspection(t *testing.T) {
	s, app := m.scene(t, "inspection")
	must(t, m.cluster.api.PutPolicy(t.Context(), broker.Policy{VHost: s.vhost, Name: "theirs", Pattern: "^dead$", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": 1000}}))
	app.declare("work", "classic", nil)
	app.declare("latest", "classic", amqp.Table{"x-max-length": 1})

	s.apply("p", `(?<!\.tmp)$`, deadQueue+"limits: {maxLength: 100}")
	s.warren()
	s.settled("p")

	app.publish("work", 10)
	app.reject("work", 10, false)
	app.inspect("dead")
	if got := kept(app, "latest"); got != "5" {
		t.Errorf("the queue keeps %q, not the newest message", got)
	}
}

// testRepair starts from the objects that Warren wrote up to 67c5cd02.
func (m matrix) testRepair(t *testing.T) {
	s, app := m.scene(t, "repair")
	must(t, app.channel.ExchangeDeclare("dlx", "direct", true, false, false, false, nil))
	for _, queue := range []string{"dead", "audit"} {
		app.declare(queue, "quorum", nil)
		must(t, app.channel.QueueBind(queue, "dead", "dlx", false, nil))
	}
	must(t, m.cluster.api.PutPolicy(t.Context(), broker.Policy{
		VHost: s.vhost, Name: "p", Pattern: `^app\.`, ApplyTo: broker.ApplyToQueues, Priority: 10,
		Definition: map[string]any{"dead-letter-exchange": "dlx", "dead-letter-routing-key": "dead", "max-length": 1000, "overflow": "reject-publish"},
	}))
	app.publish("dead", 4)

	app.declare("app.work", "classic", nil)
	app.declare("app.names-dlx", "classic", amqp.Table{"x-dead-letter-exchange": "dlx"})
	app.declare("app.latest", "classic", amqp.Table{"x-max-length": 1})
	if got := kept(app, "app.latest"); got != "1" {
		t.Fatalf("before the repair, the queue keeps %q, not the oldest message", got)
	}

	for _, d := range m.queues {
		app.declare("app."+d.name, d.queueType, d.arguments)
	}

	s.apply("p", `^app\.`, deadQueue+"limits: {maxLength: 1000}")
	s.warren()
	s.settled("p")

	for _, d := range m.queues {
		m.compare(app, d, "app."+d.name, false)
	}
	for _, queue := range []string{"app.work", "app.names-dlx"} {
		app.publish(queue, 3)
		app.reject(queue, 3, false)
	}
	app.inspect("dead")
	app.take("audit", 6)
}

// testException has a default for every queue and an exception of higher priority, which share their dead-letter exchange.
func (m matrix) testException(t *testing.T) {
	s, app := m.scene(t, "exception")
	for _, class := range []string{"ordinary", "special"} {
		app.declare(class+".work", "classic", nil)
		app.declare(class+".latest", "classic", amqp.Table{"x-max-length": 1})
	}

	s.apply("ordinary", `^(?!amq\.)`, "deadLetter: {exchange: dlx, queue: dead.ordinary}\nlimits: {maxLength: 100}\nrollout: {soak: 1s}")
	s.warren()
	s.settled("ordinary")
	s.apply("special", `^special\.`, "deadLetter: {exchange: dlx, queue: dead.special}\nlimits: {maxLength: 1000}\npriority: 11")

	for _, class := range []string{"special", "ordinary"} {
		s.settled(class)

		// The wide pattern also limits the other dead-letter queue, which dead letters exceed.
		ready := meta.FindStatusCondition(s.get(class).Status.Conditions, v1alpha1.ConditionReady)
		namesTheLimit := ready.Reason == v1alpha1.ReasonUnsupportedForType && strings.Contains(ready.Message, "dead.special")
		if (class == "ordinary" && !namesTheLimit) || (class == "special" && ready.Status != "True") {
			t.Errorf("%s has %+v", class, ready)
		}

		app.publish(class+".work", 10)
		app.reject(class+".work", 10, false)
		if got := kept(app, class+".latest"); got != "5" {
			t.Errorf("%s.latest keeps %q, not the newest message", class, got)
		}
		app.inspect("dead." + class)
	}

	must(t, lab.Kube.Delete(t.Context(), s.get("ordinary")))
	must(t, lab.Kube.Delete(t.Context(), s.get("special")))
	eventually(t, 2*time.Minute, func() error {
		policies := s.read().Policies
		left := append(policy.ExemptionsOf("ordinary", policies), policy.ExemptionsOf("special", policies)...)
		return unless(len(left) == 0, fmt.Sprintf("left behind: %v", left))
	})
}
