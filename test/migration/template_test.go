//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// A ClusterSplit moves a retry queue and the queue of a Celery application from 3.10 to a cluster that it creates from a template.
// The retries come back to their work queue, and the application's declarations and prefetch limit work unchanged.
func TestASplitKeepsRetriesAndClients(t *testing.T) {
	t.Parallel()
	const name = "templated"
	source := start(t, "3.10.8", name+"-source") // a split reads every vhost of its source
	target := start(t, "4.3.6", name+"-target")
	from := newTenant(t, source, name)
	from.exchange("work", "topic", nil)
	from.queue("mail", nil, "work", "mail.*")
	from.exchange("delay", "fanout", nil)
	// The retries have to outlast the creation of the target and the start of their move, also on a busy machine.
	from.queue("later", table{"x-message-ttl": 240_000, "x-dead-letter-exchange": "work"}, "delay", "")
	from.celery()
	s := splitToTemplate(t, name, source, target)
	// RabbitMQ 3.10 lets Warren's administrator read the tenant's vhost, in which it has no permission yet.
	await(t, s.object, "the plan names the missing permission", func() bool {
		return s.object.Status.Plan != nil && slices.ContainsFunc(s.object.Status.Plan.Findings, func(f v1alpha1.SplitFinding) bool {
			return f.Reason == string(split.PermissionsRestricted) && f.InTheWay && slices.Equal(f.Examples, []string{name})
		})
	})
	must(t, from.api.PermitAll(t.Context(), source.Username, from.vhost))
	from.send(append(letters(300, "delay", "mail.send", ""), letters(20, "celery", "celery", "")...))
	s.approve(3)

	cluster := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "worker"}}
	await(t, cluster, "the cluster is created", func() bool { return cluster.UID != "" })
	for key, expression := range map[string]string{ // the broker of this test does not read the cluster's rabbitmq.conf
		broker.RelaxedRedeclarationKey: "application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, true).",
		broker.PermitKey("transient_nonexcl_queues"): "application:set_env(rabbit, permit_deprecated_features, " +
			"#{transient_nonexcl_queues => true}).",
	} {
		if !slices.Contains(cluster.Spec.Config, v1alpha1.ConfigLine{Key: key, Value: "true"}) {
			t.Fatalf("the cluster lacks %s: %+v", key, cluster.Spec.Config)
		}
		_, err := target.Run("rabbitmqctl", "eval", expression)
		must(t, err)
	}
	s.await("all queues have moved", func(c []metav1.Condition) bool { return meta.IsStatusConditionTrue(c, v1alpha1.ConditionMoved) })
	to := newTenant(t, target, name)
	to.celery()
	to.gets("celery", 20, "celery")
	shovelled := 0
	until(t, "the retries are back", func() bool { return to.ready("mail") >= 300 || !sleep(t.Context(), time.Second) })
	for _, d := range to.take("mail", nil) {
		if d.RoutingKey == "mail.send" && d.Headers["x-first-death-exchange"] != "delay" {
			shovelled++
		}
	}
	if shovelled != 300 {
		t.Errorf("%d of 300 retries moved while they waited and came back with their routing key", shovelled)
	}
	accepts, err := to.api.Redeclaration(t.Context(), name, "probe")
	if err != nil || accepts != (broker.Redeclaration{Untyped: true, Classic: true}) {
		t.Errorf("the probe reports %+v (%v)", accepts, err)
	}
}

// celery does what a Celery worker with default settings does when it connects, and disconnects.
func (v *tenant) celery() {
	v.t.Helper()
	channel, done := v.channel()
	defer done()
	must(v.t, channel.ExchangeDeclare("celery", "direct", true, false, false, false, nil))
	_, err := channel.QueueDeclare("celery", true, false, false, false, nil)
	must(v.t, err)
	must(v.t, channel.QueueBind("celery", "celery", "celery", false, nil))
	_, err = channel.QueueDeclare("celery@host.celery.pidbox", false, true, false, false, amqp.Table{"x-expires": 10_000})
	must(v.t, err)
	must(v.t, channel.Qos(4, 0, true))
	for _, queue := range []string{"celery", "celery@host.celery.pidbox"} {
		_, err = channel.Consume(queue, queue, false, false, false, false, nil)
		must(v.t, err)
	}
}

// splitToTemplate creates a ClusterSplit whose one class goes to a template. The target broker answers for that cluster.
func splitToTemplate(t *testing.T, name string, source, target *brokers.Broker) *splitScene {
	t.Helper()
	plugins := []string{"rabbitmq_shovel", "rabbitmq_shovel_management"}
	template := fmt.Appendf(nil, `{"version": "4.3", "replicas": 1, "plugins": [%q, %q]}`, plugins[0], plugins[1])
	s := &splitScene{t: t, object: &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "split"}}}
	s.object.Spec = v1alpha1.ClusterSplitSpec{
		Source: v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "source"}},
		Classes: []v1alpha1.SplitClass{{Name: "worker", Queues: []string{".*"},
			Target: v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: template}}}}},
		Relays:    v1alpha1.RelaysNever,
		Migration: v1alpha1.SplitMigration{Strategy: v1alpha1.StrategyShovel, Quiet: metav1.Duration{Duration: 15 * time.Second}},
	}
	must(t, lab.Connect(t.Context(), name, "source", source.Target()))
	network, err := operator.NewNetwork(0)
	must(t, err)
	t.Cleanup(network.Close)
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "worker"},
		Spec: v1alpha1.WorkloadClusterSpec{WorkloadClass: "worker", Version: "4.3", Replicas: new(int32(1)), Plugins: plugins}}
	must(t, lab.Kube.Create(t.Context(), c, client.DryRunAll)) // for its defaults
	must(t, network.Front(c, target))
	hosts, err := lab.Hosts(network.Address, network.Hosts())
	must(t, err)
	pods, err := lab.Play(context.Background(), name)
	must(t, err)
	t.Cleanup(func() { must(t, pods.Stop()) })
	must(t, lab.Kube.Create(t.Context(), s.object))
	s.program = run(t, operator.Settings{Namespace: name, Poll: 2 * time.Second, HostsFile: hosts}, func() string {
		return fmt.Sprintf("status: %+v", s.object.Status)
	})
	return s
}
