//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// oneClass is a split whose only class stays on a 3.10 source, in a vhost with queue q.
func oneClass(t *testing.T, name string, plugins ...string) (*mesh, *tenant) {
	m := newMesh(t, name, "3.10.8", plugins, v1alpha1.SplitClass{Name: "a", Queues: []string{"^q"}, RollBack: true})
	from := newTenant(t, m.brokers[source], name)
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, name))
	from.exchange("ev", "topic", nil)
	return m, from
}

// A mirrored and an unmirrored queue are at home on the second node of the source. That node is lost while messages are published on a
// target. The unmirrored queue gets messages only once the node is down, because RabbitMQ can drop those that arrive as it stops.
func TestRelaysKeepMessagesWhileTheNodeOfTheirHomeIsDown(t *testing.T) {
	parallelInTurn(t)
	m, from := oneClass(t, "home-down")
	second, err := brokers.Start("3.10.8", fmt.Sprint("home-down-second-", os.Getpid()), "--join", m.brokers[source].Name)
	t.Cleanup(func() { must(t, second.Stop()) })
	must(t, err)
	at := second.Target()
	at.Username, at.Password = from.target.Username, from.target.Password
	home := &tenant{t: t, vhost: from.vhost, api: connect(t, at)}
	must(t, home.api.PutPolicy(t.Context(), broker.Policy{VHost: from.vhost, Name: "ha", Pattern: "mirrored$", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"}}))
	home.queue("q", nil, "ev", "plain")
	home.queue("q.mirrored", nil, "ev", "mirrored")
	m.apply()
	m.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, string(split.UnmirroredHome), "1 queue")
	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.AllowUnmirrored = true })
	m.approve()
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	m.await("the status names the unmirrored queue", func(s *v1alpha1.ClusterSplitStatus) bool {
		return s.Relays != nil && strings.Contains(strings.Join(s.Relays.Warnings, " "), "without mirrors, such as")
	})

	to, plain, mirrored := m.on("a", from), 0, 0
	stop := to.keepSending("mirrored", &mirrored)
	defer stop()
	shutdown := func() error { _, err := second.Run("rabbitmqctl", "stop_app"); return err }
	for _, lose := range []func() error{shutdown, second.Kill} {
		must(t, lose())
		until(t, "the source has hidden the bindings", func() bool { return len(from.topology().Route("ev", "plain")) == 0 })
		sleep(t.Context(), time.Second) // the inlet's binding can be the last that Mnesia deletes
		pause := to.keepSending("plain", &plain)
		defer pause()
		m.await("the outage is reported", func(s *v1alpha1.ClusterSplitStatus) bool {
			return meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionRelaysHealthy).Reason == v1alpha1.ReasonRelaysDegraded
		})
		must(t, second.Restart())
		m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
		pause()
		until(t, "the queue has the backlog of its relay", func() bool {
			channel, disconnect := from.channel()
			defer disconnect()
			ready, err := brokers.Ready(channel, "q")
			return err == nil && ready >= plain
		})
	}
	stop()
	from.gets("q", plain, "plain")
	from.gets("q.mirrored", mirrored, "mirrored")
}

// keepSending publishes to exchange ev until it is stopped. It numbers the messages with the count of those that were confirmed.
func (v *tenant) keepSending(key string, confirmed *int) (stop func()) {
	ctx, cancel := context.WithCancel(v.t.Context())
	var publishing sync.WaitGroup
	publishing.Go(func() {
		for sleep(ctx, 100*time.Millisecond) {
			all := letters(5, "ev", key, "")
			for i := range all {
				all[i].MessageId = fmt.Sprint(*confirmed + i)
			}
			v.send(all)
			*confirmed += len(all)
		}
	})
	return func() { cancel(); publishing.Wait() }
}

// A publisher sends nothing while sourceRetention ends. After it has left and the source is gone, a class gets another queue.
func TestRelaysStayForASilentPublisher(t *testing.T) {
	parallelInTurn(t)
	m := newMesh(t, "silent", "3.10.8", nil,
		v1alpha1.SplitClass{Name: "a", Queues: []string{"^q"}, QueueType: v1alpha1.SplitToClassic},
		v1alpha1.SplitClass{Name: "b", Queues: []string{"^r"}})
	from := newTenant(t, m.brokers[source], "silent")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.exchange("ev", "topic", nil)
	from.queue("q", nil, "ev", "#")
	from.queue("r", table{"x-queue-type": "quorum"}, "ev", "other")
	from.queue("q.expiring", table{"x-expires": 3_600_000}, "amq.direct", "expiring")
	from.queue("q.deleted", nil, "amq.direct", "deleted")
	_, disconnect := from.channel()
	m.object.Spec.SourceRetention = &metav1.Duration{}
	m.apply()
	m.approve()
	m.await("the source is in use, and keeps its relays", func(s *v1alpha1.ClusterSplitStatus) bool {
		removed := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionOldQueuesRemoved)
		return s.Relays != nil && !s.Relays.SourceIdle && removed.Reason == v1alpha1.ReasonRemoving &&
			strings.Contains(removed.Message, "of user "+from.target.Username)
	})
	sleep(t.Context(), m.object.Spec.Migration.Quiet.Duration+4*m.settings.Poll) // the relays would be gone by then
	from.send(letters(20, "ev", "key", ""))
	m.on("a", from).gets("q", 20, "key")
	disconnect()
	m.awaitTrue(v1alpha1.ConditionOldQueuesRemoved)
	m.refusesLatePublishers(from)

	must(t, m.brokers[source].Kill())
	home, elsewhere := m.on("a", from), m.on("b", from)
	home.queue("late", nil, "ev", "late")
	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Queues = []string{"^q", "^late"} })
	until(t, "the other target has the binding", func() bool { return slices.Contains(elsewhere.topology().Route("ev", "late"), "late") })
	elsewhere.send(letters(20, "ev", "late", ""))
	home.gets("late", 20, "late")
	m.awaitTrue(v1alpha1.ConditionReady)
}

// refusesLatePublishers expects a retired source to be closed, to open when it is called back, and to reject messages if a user opens it.
func (m *mesh) refusesLatePublishers(from *tenant) {
	expectClosed := func() {
		connection, err := amqp.Dial(fmt.Sprintf("amqp://%s:%s@%s/%s", from.target.Username, from.target.Password, from.target.Hosts, from.vhost))
		if err == nil {
			_ = connection.Close()
			m.t.Fatal("the retired source takes a publisher")
		}
	}
	expectClosed()

	home := m.on("a", from)
	must(m.t, home.api.DeleteQueue(m.t.Context(), from.vhost, "q.deleted"))
	must(m.t, home.api.DeleteBinding(m.t.Context(), broker.Binding{VHost: from.vhost, Source: "ev", Destination: "r", RoutingKey: "other"}))
	until(m.t, "the placeholders follow their queues", func() bool {
		_, err := from.api.Queue(m.t.Context(), from.vhost, "q.deleted")
		return broker.IsNotFound(err) && !slices.Contains(from.topology().Route("ev", "other"), "r")
	})

	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.SourceRetention = nil })
	from.send(letters(20, "ev", "back", "")) // it connects as soon as the vhost opens
	home.gets("q", 20, "back")

	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.SourceRetention = &metav1.Duration{} })
	m.awaitTrue(v1alpha1.ConditionOldQueuesRemoved, v1alpha1.ConditionReady)
	expectClosed()

	m.operator.Kill()
	must(m.t, from.api.DeleteLimit(m.t.Context(), broker.Limit{Of: from.vhost, Name: broker.MaxConnections}))
	from.refuses(letter{key: "q"}, letter{key: "r"}, letter{exchange: "ev", key: "key"}, letter{exchange: "amq.direct", key: "expiring"})
	m.program.start()
}

// The source loses a transient exchange in a restart, and its publisher declares only the exchange again.
func TestRelaysRestoreTheBindingOfATransientExchange(t *testing.T) {
	parallelInTurn(t)
	m, from := oneClass(t, "transient")
	from.queue("q", nil, "ev", "key")
	front := broker.Exchange{VHost: from.vhost, Name: "front", Type: "fanout"}
	must(t, from.api.PutExchange(t.Context(), front))
	must(t, from.api.PutBinding(t.Context(), broker.Binding{VHost: from.vhost, Source: "front", Destination: "ev", ToExchange: true}))
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)

	m.operator.Kill()
	for _, verb := range []string{"stop_app", "start_app"} { // the uptime of the node continues
		_, err := m.brokers[source].Run("rabbitmqctl", verb)
		must(t, err)
	}
	must(t, from.api.PutExchange(t.Context(), front))
	m.program.start()
	until(t, "the source has the binding again", func() bool { return len(from.topology().Route("front", "key")) == 1 })
	m.on("a", from).send(letters(30, "front", "key", ""))
	from.gets("q", 30, "key")
}
