//go:build broker

package migration

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

const lease = 15 * time.Second

// leased is a queue with x-expires and no consumer. An application declares it only away from its home.
type leased struct {
	name, arrivesIn string
	arguments       table
	publishers      []*tenant
	sent            int
}

func (q *leased) declare(v *tenant) {
	channel, done := v.channel()
	defer done()
	q.arguments["x-expires"], q.arguments["x-queue-type"] = lease.Milliseconds(), "classic"
	_, err := channel.QueueDeclare(q.name, true, false, false, false, q.arguments)
	must(v.t, err)
	must(v.t, channel.QueueBind(q.name, q.name, "ev", false, nil))
}

func (q *leased) publish(on ...*tenant) {
	for _, v := range on {
		letter := letters(1, "ev", q.name, "")
		letter[0].MessageId, q.sent = fmt.Sprint(q.sent), q.sent+1
		v.send(letter)
	}
}

// Such queues keep all their messages for ten times their lease and through a restart of the operator, wherever those are published.
// Once nobody declares them, they expire everywhere although messages keep coming.
func TestVersionsOfAQueueThatExpires(t *testing.T) {
	versionsLong(t)
	for _, pair := range [][2]string{{"3.10.8", "4.3.6"}, {"3.13.7", "4.1.3"}, {"4.1.3", "3.13.7"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			namespace := "expiry-" + strings.ReplaceAll(pair[0], ".", "-")
			m := layout{source: pair[0], target: pair[1], plugins: split.ShovelPlugins, sourcePlugins: split.ShovelPlugins}.start(t, namespace,
				v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, RollBack: true})
			home := newTenant(t, m.brokers[source], namespace)
			must(t, home.api.PermitAll(t.Context(), m.brokers[source].Username, home.vhost))
			home.exchange("ev", "direct", nil)
			home.queue("a.lasting", nil)
			m.apply()
			m.approve()
			m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
			away := m.on("a", home)
			queues := []*leased{
				{name: "a.away", arrivesIn: "a.away", arguments: table{}, publishers: []*tenant{away}},
				{name: "a.home", arrivesIn: "a.home", arguments: table{}, publishers: []*tenant{home}},
				{name: "a.both", arrivesIn: "a.both", arguments: table{}, publishers: []*tenant{away, home}},
				{name: "a.delay", arrivesIn: "a.lasting", publishers: []*tenant{home},
					arguments: table{"x-message-ttl": int64(5000), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "a.lasting"}},
			}
			m.use(queues, home, away, 3*lease)
			m.operator.Kill()
			m.program.start()
			m.use(queues, home, away, 7*lease)
			m.collect(queues, home, away)
			until(t, "the queues have expired on both clusters", func() bool {
				for _, q := range queues {
					q.publish(q.publishers[0])
				}
				return sleep(t.Context(), time.Second) && !slices.ContainsFunc([]*tenant{home, away}, func(v *tenant) bool {
					left, err := v.api.Queues(t.Context(), v.vhost)
					return err != nil || slices.ContainsFunc(left, func(q broker.Queue) bool { return q.Name != "a.lasting" })
				})
			})
			m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
		})
	}
}

// use declares the queues away from their home, and publishes to each once it is bound at home.
func (m *mesh) use(queues []*leased, home, away *tenant, lasts time.Duration) {
	for end := time.Now().Add(lasts); time.Now().Before(end); sleep(m.t.Context(), time.Second) {
		bindings, err := home.api.Bindings(m.t.Context(), home.vhost)
		must(m.t, err)
		for _, q := range queues {
			if q.declare(away); q.sent > 0 || slices.ContainsFunc(bindings, func(b broker.Binding) bool { return b.RoutingKey == q.name }) {
				q.publish(q.publishers...)
			}
		}
	}
}

// collect polls the queues at home, and reports those that lack messages after a minute.
func (m *mesh) collect(queues []*leased, home, away *tenant) {
	seen := map[*leased]map[string]bool{}
	lacks := func(q *leased) bool { return len(seen[q]) < q.sent }
	for end := time.Now().Add(time.Minute); time.Now().Before(end) && slices.ContainsFunc(queues, lacks); sleep(m.t.Context(), time.Second) {
		for _, q := range queues {
			if q.declare(away); seen[q] == nil {
				seen[q] = map[string]bool{}
			}
			q.declare(home)
			channel, done := home.channel()
			for d, got, err := channel.Get(q.arrivesIn, true); got && err == nil; d, got, err = channel.Get(q.arrivesIn, true) {
				seen[q][d.MessageId] = true
			}
			done()
		}
	}
	for _, q := range queues {
		if m.t.Logf("%d of %d messages of %s have arrived", len(seen[q]), q.sent, q.name); lacks(q) || q.sent == 0 {
			m.t.Errorf("queue %s has lost messages", q.name)
		}
	}
}
