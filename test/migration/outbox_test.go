//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Two queues whose relays would expire or drop messages move and return. In each home, the network is cut for longer than x-expires, and
// the links break more often than x-delivery-limit.
func TestQueuesWithExpiryAndDeliveryLimitMove(t *testing.T) {
	parallelInTurn(t)
	m := newMesh(t, "outbox", "3.10.8", nil, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true,
		QueueType: v1alpha1.SplitToClassic, RollBack: true})
	from := newTenant(t, m.brokers[source], "outbox")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.exchange("ev", "fanout", nil)
	from.queue("a.expires", table{"x-expires": int64(15_000)}, "ev", "")
	must(t, from.api.PutQueue(t.Context(), broker.Queue{VHost: from.vhost, Name: "a.limited", Type: broker.Quorum, Durable: true,
		Arguments: table{"x-delivery-limit": int64(2)}}))
	must(t, from.api.PutBinding(t.Context(), broker.Binding{VHost: from.vhost, Source: "ev", Destination: "a.limited"}))
	ctx, stop := context.WithCancel(t.Context())
	var apps sync.WaitGroup
	defer apps.Wait()
	defer stop()
	heard, scene := &tally{}, &relayScene{mesh: m}
	apps.Go(func() {
		application(ctx, heard, func() string {
			return scene.address(map[bool]string{true: "a", false: source}[m.resolve(ctx, from.vhost, "a") == "a"], from)
		}, []string{"a.expires", "a.limited"})
	})
	m.apply()
	m.approve()
	c := &crossing{mesh: m, on: map[string]*tenant{source: from, "a": m.on("a", from)}}
	for i, home := range []string{"a:Source", "a:Target", "a:Source"} {
		m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].RollBack = home == "a:Source" })
		if scene.settles(home); i == 2 {
			break
		}
		m.lines[source].Cut()
		c.publish(home, 20, "ev", "key")
		sleep(ctx, 20*time.Second)
		if i == 0 {
			m.lines[source].Mend()
			c.once(heard, home, 80)
			continue
		}
		api := admin(t, m.brokers["a"])
		_, err := m.brokers["a"].Run("rabbitmqctl", "set_vm_memory_high_watermark", "0") // the links now hold what they take
		must(t, err)
		for range 4 {
			m.lines[source].Mend()
			sleep(ctx, 3*time.Second)
			m.lines[source].Cut()
		}
		_, err = m.brokers["a"].Run("rabbitmqctl", "set_vm_memory_high_watermark", "0.6")
		must(t, err)
		m.lines[source].Mend()
		until(t, "all messages are consumed", func() bool { return len(heard.of(home)) == 80 })
		queues, err := api.Queues(ctx, from.vhost)
		must(t, err)
		if slices.ContainsFunc(queues, func(q broker.Queue) bool { return strings.HasSuffix(q.Name, "-out") }) {
			t.Errorf("the home still has an outbox: %+v", queues)
		}
	}
	c.publish("back", 5, "ev", "key")
	c.once(heard, "back", 20)
}

// A shovel of RabbitMQ 3 declares a missing queue without its arguments, and Warren would take that for an application's declaration.
func TestALinkDoesNotDeclareItsMissingRelay(t *testing.T) {
	parallelInTurn(t)
	m, from, _ := linked(t, "undeclared", map[string]table{"a.expires": {"x-expires": int64(600_000)}})
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	m.operator.Kill()
	channel, done := from.channel()
	defer done()
	_, err := channel.QueueDelete("a.expires", false, false, false)
	must(t, err)
	sleep(t.Context(), 5*time.Second) // the intake restarts every second
	queues, err := from.api.Queues(t.Context(), from.vhost)
	must(t, err)
	if slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.Name == "a.expires" }) {
		t.Fatal("the intake has declared the relay")
	}
	from.queue("a.expires", table{"x-expires": int64(600_000)})
	from.send(letters(20, "", "a.expires", ""))
	m.on("a", from).gets("a.expires", 20, "a.expires")
}

// A policy with reject-publish-dlx comes after the split. What does not fit waits in the relay, and nothing is dead-lettered again and again.
func TestAFullQueueThatDeadLettersIsNotFlooded(t *testing.T) {
	parallelInTurn(t)
	m, from, to := linked(t, "full-dlx", map[string]table{"a.dead": nil})
	m.approve()
	// The connections of this test do not reconnect, so a cutover that closed them would report them as missing.
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	from.policy("full", "stays", table{"max-length": int64(5), "overflow": "reject-publish-dlx", "dead-letter-exchange": "ev",
		"dead-letter-routing-key": "a.dead"})
	m.await("the link of the queue has stopped", func(s *v1alpha1.ClusterSplitStatus) bool {
		return s.Relays != nil && slices.ContainsFunc(s.Relays.Warnings, func(w string) bool { return strings.Contains(w, "reject-publish-dlx") })
	})
	to.send(letters(15, "ev", "stays", ""))
	m.degraded("stays", "reject-publish-dlx")
	until(t, "the queue is full", func() bool { return from.ready("stays") == 5 })
	from.gets("stays", 15, "stays")
	if dead := from.ready("a.dead") + to.ready("a.dead"); dead > 0 {
		t.Errorf("%d messages were dead-lettered", dead)
	}
	must(t, from.api.DeletePolicy(t.Context(), from.vhost, "full"))
	m.awaitTrue(v1alpha1.ConditionReady)
	to.send(letters(15, "ev", "stays", ""))
	from.gets("stays", 15, "stays")
}
