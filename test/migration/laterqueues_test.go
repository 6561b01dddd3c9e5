//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Applications declare queues without a type after the split. One that is declared on another cluster is a quorum queue at home. One that
// is declared at home is named, and a QueueMigration converts it while its relays carry traffic.
func TestVersionsOfLaterQueues(t *testing.T) {
	versionsLong(t)

	versions := map[string]string{"a": "3.13.7", "b": "4.1.3", "c": "4.3.6"}
	declaredOn := map[string]string{"a": "b", "b": source, "c": "a"}
	var classes []v1alpha1.SplitClass
	for name := range versions {
		classes = append(classes, v1alpha1.SplitClass{Name: name, Queues: []string{"^" + name + `\.`}})
	}
	m := layout{source: "3.13.7", targets: versions, plugins: split.LinkPlugins()}.start(t, "later", classes...)

	from := newTenant(t, m.brokers[source], "later")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.exchange("ev", "direct", nil)
	for name := range versions {
		from.queue(name+".first", nil, "ev", name+".first")
	}
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

	for name, away := range declaredOn {
		must(t, m.on(away, from).declareBound(name+".away", nil))
		must(t, m.on(name, from).declareBound(name+".home", nil))
	}
	for name := range versions {
		m.warns("is a classic queue on " + name)
		from.awaitType(name+".home", broker.Classic)
	}
	m.awaitTrue(v1alpha1.ConditionReady)

	cases := map[string]func(*testing.T){}
	for name, version := range versions {
		cases[version] = func(t *testing.T) {
			publisher, home := m.on(source, from), m.on(name, from)
			publisher.t = t
			home.t = t

			home.awaitType(name+".away", broker.Quorum)
			if got := home.deliveries(name + ".away"); got != manyDeliveries {
				t.Errorf("the quorum queue drops a message after %d deliveries", got)
			}
			convertUnderTraffic(publisher, home, name)
		}
	}
	overlap(t, cases)

	// Every cluster still accepts the declarations, and reaches the queues.
	m.awaitTrue(v1alpha1.ConditionReady)
	for name := range versions {
		home := m.on(name, from)
		for _, queue := range []string{name + ".away", name + ".home"} {
			home.take(queue, nil)
			for cluster := range m.brokers {
				m.on(cluster, from).send([]letter{{"ev", queue, amqp.Publishing{MessageId: cluster}}})
				must(t, m.on(cluster, from).declareBound(queue, nil))
			}
			home.gets(queue, len(m.brokers), queue)
		}
	}

	for name := range versions {
		m.on(name, from).checkQuorumDefault(name)
	}
}

// declareBound declares a durable queue without a type over AMQP, and binds it by its name.
func (v *tenant) declareBound(queue string, arguments amqp.Table) error {
	channel, done := v.channel()
	defer done()

	if _, err := channel.QueueDeclare(queue, true, false, false, false, arguments); err != nil {
		return err
	}
	return channel.QueueBind(queue, queue, "ev", false, nil)
}

func (v *tenant) awaitType(queue string, want broker.QueueType) {
	v.t.Helper()
	until(v.t, queue+" exists", func() bool {
		q, err := v.api.Queue(v.t.Context(), v.vhost, queue)
		if err == nil && q.Type != want {
			v.t.Fatalf("%s is a %s queue on RabbitMQ %s", queue, q.Type, v.at.Version)
		}
		return err == nil
	})
}

// convertUnderTraffic converts a queue with a backlog, and expects every message that another cluster has confirmed meanwhile.
func convertUnderTraffic(publisher, home *tenant, class string) {
	t := home.t
	queue := class + ".home"
	confirmed := 500
	publisher.send(letters(confirmed, "ev", queue, ""))

	channel, done := publisher.channel()
	defer done()
	must(t, channel.Confirm(false))
	ctx, stop := context.WithCancel(t.Context())
	var publishing sync.WaitGroup
	defer publishing.Wait()
	defer stop()
	publishing.Go(func() {
		for sleep(ctx, 20*time.Millisecond) {
			message := amqp.Publishing{MessageId: fmt.Sprint(confirmed), DeliveryMode: amqp.Persistent}
			confirm, err := channel.PublishWithDeferredConfirm("ev", queue, false, false, message)
			if err != nil || !confirm.Wait() {
				t.Errorf("the relay did not confirm a message: %v", err)
				return
			}
			confirmed++
		}
	})

	conversion := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: "later", Name: class}, Spec: v1alpha1.QueueMigrationSpec{
		Source: v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: class}}, VHost: home.vhost,
		Strategy: v1alpha1.StrategyShovel, Approved: true, Queues: []v1alpha1.MigratedQueue{{Name: queue, Type: v1alpha1.SplitToQuorum}},
	}}
	must(t, lab.Kube.Create(t.Context(), conversion))
	waitsFor := ""
	await(t, conversion, "the queue is converted", func() bool {
		if conversion.Status.WaitsFor != waitsFor {
			waitsFor = conversion.Status.WaitsFor
			t.Logf("%s %s", time.Now().Format(time.TimeOnly), waitsFor)
		}
		return meta.IsStatusConditionTrue(conversion.Status.Conditions, v1alpha1.ConditionReady)
	})
	stop()
	publishing.Wait()

	t.Logf("the vhost was closed for %v", conversion.Status.LongestPause)
	home.awaitType(queue, broker.Quorum)
	home.gets(queue, confirmed, queue)
}

// checkQuorumDefault shows what defaults.queueType does, and why a split does not set it.
func (v *tenant) checkQuorumDefault(class string) {
	must(v.t, v.api.SetDefaultQueueType(v.t.Context(), v.vhost, broker.Quorum))

	must(v.t, v.declareBound(class+".default", nil))
	v.awaitType(class+".default", broker.Quorum)

	err := v.declareBound(class+".priorities", amqp.Table{"x-max-priority": int32(5)})
	if err == nil {
		v.t.Errorf("RabbitMQ %s accepts x-max-priority under the default type quorum", v.at.Version)
	}
	v.t.Logf("RabbitMQ %s: %v", v.at.Version, err)
}
