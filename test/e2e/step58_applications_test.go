//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/test/cluster"
)

// wholeApplication is a process of testdata/stock with its own user. One without a class connects to the source itself, and stays there.
type wholeApplication struct {
	user, class, command string
	port                 int
}

var wholeApplications = []wholeApplication{
	{"celery-worker", "celery", "venv/bin/celery -A control worker --concurrency 1 -E", 5672},
	{"celery-caller", "", "venv/bin/python control.py", 5672},
	{"quotes-server", "quotes", java + "Quotes server", 5672},
	{"quotes-caller", "quotes", java + "Quotes caller", 5672},
	{"polling-worker", "jobs", "venv/bin/python workers.py polled", 5672},
	{"exclusive-worker", "jobs", "venv/bin/python workers.py exclusive", 5672},
	{"device", "devices", "venv/bin/python devices.py device", 1883},
	{"hub", "", "venv/bin/python devices.py hub", 1883},
}

var wholeFlows = []flow{
	{name: "tasks", title: "Celery: tasks"},
	{name: "events", title: "Celery: events", transient: true},
	{name: "pings", title: "Celery: inspect ping", transient: true},
	{name: "revokes", title: "Celery: revoke", transient: true},
	{name: "calls", title: "Spring RabbitTemplate: calls", transient: true},
	{name: "polled", title: "pika: basic.get"},
	{name: "exclusive", title: "pika: exclusive consumer"},
	{name: "commands", title: "MQTT: to a persistent session that moves"},
	{name: "readings", title: "MQTT: to a clean session that stays", transient: true},
}

// planAge is how old the reading of a cluster can be that Warren makes a plan from.
const planAge = 4 * cluster.PollInterval

// TestWholeApplicationsFollowASplit: applications that call, poll, consume exclusively or subscribe run on a node of 3.10 that Warren has
// not written to, then through its split into two clusters of 4.3, and are never restarted. Celery's caller and one MQTT client stay on
// the source. Before and after the split every message arrives once, and during it none is lost that has a durable queue.
func TestWholeApplicationsFollowASplit(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	const namespace = "e2e-whole"
	shareMachine(t, namespace)
	source, first, second := wholeClusters(t, namespace)
	installStock(t)
	var users []string
	for _, a := range wholeApplications {
		users = append(users, a.user)
	}
	s := newServiceSplit(t, source, users...)
	jobs, devices := classWithService("jobs", existing(second)), classWithService("devices", existing(second))
	jobs.Queues = []string{`\.jobs$`}
	devices.Queues, devices.QueueType = []string{"^mqtt-subscription-device"}, "Classic"
	s.create(map[string]string{"managementUri": fmt.Sprintf("http://legacy.%s.svc:15672", namespace)},
		classWithService("celery", existing(first)), classWithService("quotes", existing(first)), jobs, devices)
	log := newFlowLog(s, wholeFlows)
	for _, a := range wholeApplications {
		host := fmt.Sprintf("legacy.%s.svc", namespace)
		if a.class != "" {
			host = serviceHost(namespace, a.class)
		}
		address := fmt.Sprintf("AMQP_URL=amqp://%s:%s@%s:%d", a.user, stockPassword, host, a.port)
		startProcess(t, a.user, a.command, []string{address}, log.read)
	}
	periods := []period{log.steady("untouched broker", planAge)}
	t.Cleanup(func() { t.Log("\n" + log.table(periods...)) })
	if log.judge(periods...); t.Failed() {
		return
	}

	periods = append(periods, period{title: "during the split", from: periods[0].until, reconnects: true})
	s.patch(types.MergePatchType, `{"spec": {"migration": {"maxInFlight": 1}}}`) // any edit makes a new plan
	if plan := s.approve(5); !slices.ContainsFunc(plan.Findings, func(f v1alpha1.SplitFinding) bool {
		return f.Reason == string(split.SubscribersReconnect)
	}) {
		t.Error("the plan does not name the subscribers that will miss messages")
	}
	func() {
		defer func() { periods[1].until = time.Now() }()
		// The classes move in turn, each after a minute of measured traffic, so each gets its own deadline.
		for _, a := range wholeApplications {
			if a.class != "" {
				s.reaches(stockApplication{class: a.class}, v1alpha1.HomeTarget, v1alpha1.CutoverSettled)
			}
		}
		s.isTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	}()
	homes := map[string]*cluster.Rabbit{"": source, "celery": first, "quotes": first, "jobs": second, "devices": second}
	for _, a := range wholeApplications {
		connectsOnly(t, a.user, homes[a.class], source, first, second)
	}
	periods = append(periods, log.steady("after the split", 0))
	periods[1].until = periods[2].from
	log.judge(periods[1:]...)
	s.isTrue(v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
}

// wholeClusters creates the source and the targets. The source needs federation for its subscribers, and shovels for the outbox of the
// persistent MQTT session, whose queue expires.
func wholeClusters(t *testing.T, namespace string) (source, first, second *cluster.Rabbit) {
	t.Helper()
	plugins := []string{"rabbitmq_mqtt", "rabbitmq_federation", "rabbitmq_federation_management", "rabbitmq_event_exchange",
		"rabbitmq_shovel", "rabbitmq_shovel_management"}
	legacy := single(namespace, "legacy", "3.10")
	legacy.Spec.Plugins = plugins
	legacy.Spec.Config = []v1alpha1.ConfigLine{privateEvents}
	createAll(t, legacy)
	for _, name := range []string{"first", "second"} {
		c := single(namespace, name, "4.3")
		c.Spec.Plugins = plugins
		c.Spec.Config = []v1alpha1.ConfigLine{
			{Key: "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration", Value: "true"},
			{Key: "deprecated_features.permit.transient_nonexcl_queues", Value: "true"},
			{Key: "max_message_size", Value: "134217728"},
			{Key: "mqtt.mailbox_soft_limit", Value: "0"},
			privateEvents,
		}
		createAll(t, c)
	}
	return k.Rabbit(namespace, legacy.Name), k.Rabbit(namespace, "first"), k.Rabbit(namespace, "second")
}

// connectsOnly fails the test unless a user comes to have connections to its home, and none to the other clusters.
func connectsOnly(t *testing.T, user string, home *cluster.Rabbit, all ...*cluster.Rabbit) {
	t.Helper()
	err := cluster.Wait(t.Context(), 30*time.Second, func(ctx context.Context) (string, error) {
		for _, r := range all {
			var connections []struct{ User string }
			if err := r.Call(ctx, http.MethodGet, "connections?columns=user", nil, &connections); err != nil {
				return "", err
			}
			if has := slices.Contains(connections, struct{ User string }{user}); has != (r == home) {
				return fmt.Sprintf("the connections of %s are %v", r.Name, connections), nil
			}
		}
		return "", nil
	})
	if err != nil {
		t.Errorf("%s is to be connected to %s only: %v", user, home.Name, err)
	}
}
