//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"fmt"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// A relay accepts large messages and bursts within the budget, also beside a class that fills it. What it rejects is counted.
func TestVersionsOfAHealthyRelay(t *testing.T) {
	versionsLong(t)
	for _, version := range []string{"3.10.8", "3.13.7", "4.1.3", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			s := newHealthyScene(t, version)

			s.acceptsWithinTheBudget()
			s.countsRejectionsBetweenReadings()
			s.servesAClassBesideAFullOne()
		})
	}
}

// newHealthyScene has twelve relays of two classes on a target, in a budget of 24 MiB. Strict shares would be 1 MiB.
func newHealthyScene(t *testing.T, version string) *budgetScene {
	class := v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, RollBack: true, QueueType: v1alpha1.SplitToClassic,
		RelayBudget: resource.NewQuantity(smallBudget, resource.BinarySI)}
	m := layout{source: version, target: version, plugins: split.LinkPlugins()}.start(t, "healthy-"+nameOf(t), class)

	second := m.object.Spec.Classes[0]
	second.Name = "b"
	second.Queues = []string{`^b\.`}
	m.object.Spec.Classes = append(m.object.Spec.Classes, second)

	home := newTenant(t, m.brokers[source], "healthy")
	must(t, home.api.PermitAll(t.Context(), m.brokers[source].Username, home.vhost))
	home.queue("a.quorum", table{"x-queue-type": "quorum"})
	home.queue("a.classic", nil)
	home.queue("b.classic", nil)
	for i := range 9 {
		home.queue(fmt.Sprint("a.idle-", i), nil)
	}

	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)

	s := &budgetScene{mesh: m, home: home, away: m.on("a", home)}
	s.awaitLimit("a.classic", smallBudget)
	return s
}

// flood publishes messages without waiting between them. With confirms, it returns how many were rejected.
func (v *tenant) flood(queue string, messages, size int, confirms bool) (rejected int) {
	channel, done := v.channel()
	v.t.Cleanup(done) // a channel that closes may not have passed all messages on to a quorum queue
	if confirms {
		must(v.t, channel.Confirm(false))
	}

	var pending []*amqp.DeferredConfirmation
	for i := range messages {
		confirm, err := channel.PublishWithDeferredConfirm("", queue, false, false, amqp.Publishing{MessageId: fmt.Sprint(i), Body: make([]byte, size)})
		must(v.t, err)
		pending = append(pending, confirm)
	}
	for _, confirm := range pending {
		if confirms && !confirm.Wait() {
			rejected++
		}
	}

	// A classic queue answers after it has handled the messages of the channel.
	_, err := brokers.Ready(channel, queue)
	must(v.t, err)
	return rejected
}

// awaitQueue waits until the statistics of a queue meet a condition.
func (v *tenant) awaitQueue(queue, what string, holds func(*broker.Queue) bool) {
	until(v.t, "queue "+queue+" "+what, func() bool {
		all, err := v.api.Queues(v.t.Context(), v.vhost, broker.WithStatistics)
		met := err == nil && slices.ContainsFunc(all, func(q broker.Queue) bool { return q.Name == queue && holds(&q) })
		return met || !sleep(v.t.Context(), time.Second)
	})
}

func (s *budgetScene) awaitLimit(queue string, atMost int64) {
	s.away.awaitQueue(queue, fmt.Sprint("has a limit of at most ", atMost), func(q *broker.Queue) bool {
		limit, limited := q.EffectiveDefinition["max-length-bytes"].(int64)
		return limited && limit <= atMost
	})
}

func (s *budgetScene) acceptsWithinTheBudget() {
	const classic, quorum = 8000, 3000

	if s.away.flood("b.classic", 1, 2<<20, true) > 0 {
		s.t.Error("an empty classic relay rejected a message of 2 MiB")
	} else {
		s.home.gets("b.classic", 1, "b.classic")
	}

	s.eachLine((*brokers.Line).Cut)
	s.away.flood("a.classic", classic, 200, false)
	s.away.flood("a.quorum", quorum, 200, false)
	if waiting := s.away.ready("a.classic"); waiting+link.Prefetch < classic {
		s.t.Fatalf("of a burst of %d messages, the relay has %d and its link at most %d", classic, waiting, link.Prefetch)
	}

	s.eachLine((*brokers.Line).Mend)
	s.home.gets("a.classic", classic, "a.classic")
	s.home.gets("a.quorum", quorum, "a.quorum")
}

// countsRejectionsBetweenReadings lets the relays overflow and drain while the operator is down, so that it never sees them full.
func (s *budgetScene) countsRejectionsBetweenReadings() {
	const budget, sent = 1 << 20, 3000

	s.away.awaitQueue("a.classic", "is empty", link.Empty)
	s.away.awaitQueue("a.quorum", "is empty", link.Empty)
	s.setBudget(budget, func() {})
	s.awaitLimit("a.classic", budget)
	s.awaitLimit("a.quorum", budget)
	if counted := s.rejections(); counted != 0 {
		s.t.Errorf("%d rejections are counted, although all messages arrived", counted)
	}

	s.operator.Kill()
	s.eachLine((*brokers.Line).Cut)
	rejected := map[string]int{}
	for _, queue := range []string{"a.classic", "a.quorum"} {
		rejected[queue] = s.away.flood(queue, sent, 200, true)
	}
	const unconfirmed = 7
	s.away.flood("a.idle-0", unconfirmed, budget, false)

	s.eachLine((*brokers.Line).Mend)
	want := unconfirmed
	for queue, n := range rejected {
		if n == 0 {
			s.t.Errorf("the relay of %s rejected nothing", queue)
		}
		s.home.gets(queue, sent-n, queue)
		s.away.awaitQueue(queue, "is empty", link.Empty)
		want += n
	}

	s.program.start()
	s.t.Logf("the relays rejected %d messages", want)
	s.warns(fmt.Sprintf("at least %d messages", want))
	if counted := s.rejections(); counted != want {
		s.t.Errorf("the metric counts %d of %d rejections", counted, want)
	}
}

func (s *budgetScene) rejections() int {
	sum, err := s.operator.Sum(s.t.Context(), "warren_clustersplit_relay_rejected_messages_total", nil)
	must(s.t, err)
	return int(sum)
}

// servesAClassBesideAFullOne fills the budget with class a. The lower limits drop nothing, and class b keeps an eighth.
func (s *budgetScene) servesAClassBesideAFullOne() {
	const sent, size = 1500, 100 << 10

	s.eachLine((*brokers.Line).Cut)
	accepted := sent - s.away.flood("a.idle-1", sent, 200, true)
	s.awaitLimit("a.idle-2", size-1)
	if s.away.flood("b.classic", 1, size, true) > 0 {
		s.t.Fatal("the relay of class b rejected a message")
	}

	s.eachLine((*brokers.Line).Mend)
	s.home.gets("a.idle-1", accepted, "a.idle-1")
	s.home.gets("b.classic", 1, "b.classic")
}
