//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// lease has to outlast the time between two renewals, which includes a restart of the operator beside other tests.
const lease = 30 * time.Second

// leased is a queue with x-expires and no consumer. An application declares it only away from its home, or else on keeper.
type leased struct {
	name, arrivesIn string
	arguments       table
	keeper          *tenant
	publishers      []*tenant
	sent            int
}

// lasting ends the name of the queue to which a delay queue passes its messages.
const lasting = ".lasting"

func delayed(name string, publisher *tenant) *leased {
	return &leased{name: name, arrivesIn: name + lasting, publishers: []*tenant{publisher},
		arguments: table{"x-message-ttl": int64(5000), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": name + lasting}}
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

// Such queues keep all their messages for eleven times their lease and through a restart of the operator, wherever those are published.
// Once nobody declares them, they expire everywhere although messages keep coming, and the delay queues without messages.
func TestVersionsOfAQueueThatExpires(t *testing.T) {
	versionsLong(t)
	for _, pair := range [][2]string{{"3.10.8", "4.3.6"}, {"3.13.7", "4.1.3"}, {"4.1.3", "3.13.7"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			namespace := "expiry-" + strings.ReplaceAll(pair[0], ".", "-")
			m := layout{source: pair[0], target: pair[1], plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins}.start(t, namespace,
				v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, RollBack: true})
			home := newTenant(t, m.brokers[source], namespace)
			must(t, home.api.PermitAll(t.Context(), m.brokers[source].Username, home.vhost))
			home.exchange("ev", "direct", nil)
			home.queue("a.delay"+lasting, nil)
			home.queue("a.moving"+lasting, nil)
			m.apply()
			m.approve()
			m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
			away := m.on("a", home)
			moving := delayed("a.moving", home)
			moving.keeper = home
			queues := []*leased{
				{name: "a.away", arrivesIn: "a.away", arguments: table{}, publishers: []*tenant{away}},
				{name: "a.home", arrivesIn: "a.home", arguments: table{}, publishers: []*tenant{home}},
				{name: "a.both", arrivesIn: "a.both", arguments: table{}, publishers: []*tenant{away, home}},
				delayed("a.delay", home), moving,
			}
			m.use(queues, home, away, 3*lease)
			t.Logf("the operator restarts after %d messages of %s", queues[1].sent, queues[1].name)
			m.operator.Kill()
			m.program.start()
			m.use(queues, home, away, 5*lease)
			moving.keeper = nil
			m.use(queues, home, away, 3*lease)
			m.collect(queues, home, away)
			until(t, "the queues have expired on both clusters", func() bool {
				for _, q := range queues[:3] {
					q.publish(q.publishers[0])
				}
				return sleep(t.Context(), time.Second) && !slices.ContainsFunc([]*tenant{home, away}, func(v *tenant) bool {
					left, err := v.api.Queues(t.Context(), v.vhost)
					return err != nil || slices.ContainsFunc(left, func(q broker.Queue) bool { return !strings.HasSuffix(q.Name, lasting) })
				})
			})
			m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
			m.evadeTheTests(home, away)
		})
	}
}

// evadeTheTests declares a queue at home until its other copy has expired, and then only away from its home. The home expires with its
// messages, which has to be a problem.
func (m *mesh) evadeTheTests(home, away *tenant) {
	q := &leased{name: "a.evading", arguments: table{}}
	exists := func(on *tenant) bool {
		bindings, err := on.api.Bindings(m.t.Context(), on.vhost)
		must(m.t, err)
		return slices.ContainsFunc(bindings, func(b broker.Binding) bool { return b.Destination == q.name })
	}
	for _, want := range []bool{true, false, true} {
		until(m.t, fmt.Sprint("the other cluster has a copy: ", want), func() bool {
			q.declare(home)
			q.publish(home)
			return exists(away) == want
		})
	}
	until(m.t, "RelaysHealthy names the copy that expired", func() bool {
		q.declare(away)
		must(m.t, lab.Kube.Get(m.t.Context(), client.ObjectKeyFromObject(m.object), m.object))
		return meta.IsStatusConditionFalse(m.object.Status.Conditions, v1alpha1.ConditionRelaysHealthy)
	})
	m.awaitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded, q.name, "although an application declares it")
	m.warns("only declarations keep it alive")
}

// use declares the queues, and publishes to each once it is bound at home.
func (m *mesh) use(queues []*leased, home, away *tenant, lasts time.Duration) {
	for end := time.Now().Add(lasts); time.Now().Before(end); sleep(m.t.Context(), time.Second) {
		bindings, err := home.api.Bindings(m.t.Context(), home.vhost)
		must(m.t, err)
		for _, q := range queues {
			if q.declare(cmp.Or(q.keeper, away)); q.sent > 0 || slices.ContainsFunc(bindings, func(b broker.Binding) bool { return b.RoutingKey == q.name }) {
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
