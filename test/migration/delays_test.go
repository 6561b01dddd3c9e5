//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

const (
	// keptDelay outlasts the change of a home, which follows the preparation of the new one and a rehearsal. Beside other tests,
	// those can take more than a minute, and a home whose messages have already expired is rightly not reported as needed.
	keptDelay = 3 * time.Minute
	// perDelayQueue is how many messages each gets before a move.
	perDelayQueue = 10
)

// delayQueues are named after where their TTL comes from.
var delayQueues = []string{"a.argument", "a.policy", "a.message"}

// delayScene has the same delay queues in a split and on an untouched broker.
type delayScene struct {
	*mesh
	from, untouched *tenant
}

// Delayed messages expire where they are, in a cutover from 3.13 to 4.1, an edit to 4.3, and its rollback.
func TestVersionsOfADelay(t *testing.T) {
	versionsLong(t)
	s := newDelayScene(t)
	s.from.send(letters(perDelayQueue, "delay", "a.long", ""))

	s.keepsDelays(source, "a", func() {
		s.edit(func(o *v1alpha1.ClusterSplit) {
			o.Spec.Classes[0].RollBack = false
			o.Spec.SourceRetention = &metav1.Duration{}
		})
	})
	s.keepsTheSourceUntilAConsumerAppears()

	s.keepsDelays("a", "b", func() {
		s.edit(func(o *v1alpha1.ClusterSplit) {
			o.Spec.Classes[0].Target.ClusterRef.Name = "b"
			o.Spec.SourceRetention = nil
		})
		s.approve()
	})
	s.keepsDelays("b", "a", func() {
		s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RollBack = true })
	})
}

func newDelayScene(t *testing.T) *delayScene {
	l := layout{source: "3.13.7", target: "4.1.3", targets: map[string]string{"b": "4.3.6"}, plugins: split.LinkPlugins()}
	m := l.start(t, "delays", v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, RollBack: true},
		v1alpha1.SplitClass{Name: "b"})
	m.object.Spec.Classes = m.object.Spec.Classes[:1]

	s := &delayScene{mesh: m, from: newTenant(t, m.brokers[source], "delays"), untouched: newTenant(t, now, "delays")}
	must(t, s.from.api.PermitAll(t.Context(), m.brokers[source].Username, s.from.vhost))
	for _, v := range []*tenant{s.from, s.untouched} {
		v.exchange("delay", "direct", nil)
		v.exchange("due", "fanout", nil)
		v.queue("a.due", nil, "due", "")
		v.queue("a.argument", table{"x-dead-letter-exchange": "due", "x-message-ttl": keptDelay.Milliseconds()}, "delay", "a.argument")
		v.queue("a.long", table{"x-dead-letter-exchange": "due", "x-message-ttl": time.Hour.Milliseconds()}, "delay", "a.long")
		v.queue("a.message", table{"x-dead-letter-exchange": "due"}, "delay", "a.message")
		v.policy("delay", "a.policy", table{"dead-letter-exchange": "due", "message-ttl": keptDelay.Milliseconds()})
		v.queue("a.policy", nil, "delay", "a.policy")
	}

	m.apply()
	m.approve()
	namesLongest := func(f v1alpha1.SplitFinding) bool {
		return f.Reason == string(split.DelaysKept) && f.Examples[0] == "delays: a.long (1h0m0s)"
	}
	if !slices.ContainsFunc(m.object.Status.Plan.Findings, namesLongest) {
		t.Errorf("the plan has the findings %+v", m.object.Status.Plan.Findings)
	}
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
	return s
}

// keepsDelays moves the class while messages wait, and restarts the operator meanwhile.
func (s *delayScene) keepsDelays(from, to string, move func()) {
	previous := s.on(from, s.from)
	next := s.on(to, s.from)

	previous.expireSomeMessages()
	previous.send(delayedLetters())
	s.untouched.send(delayedLetters())
	move()
	s.warns(from + " is needed")
	s.operator.Kill()
	s.program.start()

	// A message that a link has moved arrives in its delay queue from an inlet.
	got, longest := next.awaitDelayed()
	want, longestUntouched := s.untouched.awaitDelayed()
	s.t.Logf("from %s to %s, the longest delay was %s, and %s on the untouched broker", from, to, longest, longestUntouched)
	if !maps.Equal(got, want) {
		s.t.Fatalf("the messages came from the exchanges\n%v\nand on the untouched broker from\n%v", got, want)
	}

	for _, queue := range delayQueues {
		previous.awaitQueue(queue, "becomes a relay", ownership.IsRelay)
	}
	s.awaitTrue(v1alpha1.ConditionRelaysHealthy)
}

// expireSomeMessages shows that the messages of a queue have their own TTL. The channel stays open until the statistics have them,
// because the broker can lose the last counts of a closed one.
func (v *tenant) expireSomeMessages() {
	channel, done := v.channel()
	defer done()
	for _, l := range letters(5*perDelayQueue, "delay", "a.message", "1") {
		must(v.t, channel.Publish(l.exchange, l.key, false, false, l.Publishing))
	}

	v.gets("a.due", 5*perDelayQueue, "a.message")
	v.awaitQueue("a.message", "shows its expired messages", split.HasExpiredMessages)
}

func delayedLetters() (all []letter) {
	for _, queue := range delayQueues {
		expiration := ""
		if queue == "a.message" {
			expiration = fmt.Sprint(keptDelay.Milliseconds())
		}
		all = append(all, letters(perDelayQueue, "delay", queue, expiration)...)
	}
	for i := range all {
		all[i].Timestamp = time.Now()
	}
	return all
}

// awaitDelayed returns the exchange from which each message came into the queue where it expired, and the longest delay.
func (v *tenant) awaitDelayed() (exchanges map[string]string, longest time.Duration) {
	exchanges = map[string]string{}
	until(v.t, "the delayed messages arrive", func() bool {
		for _, d := range v.take("a.due", nil) {
			death := d.Headers["x-death"].([]any)[0].(amqp.Table)
			exchanges[d.MessageId] = death["exchange"].(string)
			longest = max(longest, death["time"].(time.Time).Sub(d.Timestamp))
		}
		return len(exchanges) == perDelayQueue*len(delayQueues) || !sleep(v.t.Context(), time.Second)
	})
	return exchanges, longest
}

func (s *delayScene) keepsTheSourceUntilAConsumerAppears() {
	s.warns("until about")
	retired := meta.IsStatusConditionTrue(s.object.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved)
	if waiting := s.from.ready("a.long"); retired || waiting != perDelayQueue {
		s.t.Fatalf("the source has %d delayed messages, and its retirement is %t", waiting, retired)
	}

	channel, done := s.on("a", s.from).channel()
	defer done()
	deliveries, err := channel.Consume("a.long", "", true, false, false, false, nil)
	must(s.t, err)
	for i := range perDelayQueue {
		select {
		case <-deliveries:
		case <-time.After(patience):
			s.t.Fatalf("the consumer got %d messages", i)
		}
	}
}
