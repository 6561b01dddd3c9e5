//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A binding that an application still uses returns to a cluster that has lost it.
func TestVersionsOfABindingInUse(t *testing.T) {
	versionsLong(t)
	for _, pair := range [][2]string{{"3.10.8", "4.3.6"}, {"3.13.7", "4.1.3"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			namespace := "rebinding-" + strings.ReplaceAll(pair[0], ".", "-")
			clusters := layout{source: pair[0], target: pair[1], plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins}
			m := clusters.start(t, namespace, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, RollBack: true})
			home := newTenant(t, m.brokers[source], namespace)
			must(t, home.api.PermitAll(t.Context(), m.brokers[source].Username, home.vhost))
			home.exchange("ev", "direct", nil)
			home.queue("a.delay"+lasting, nil)
			home.queue("a.rebound", nil)

			m.apply()
			m.approve()
			m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
			away := m.on("a", home)

			m.loseBindingOfDelayQueue(home, away)
			m.bindAgainAndAgain("a.rebound", home, away)
			m.bindAgainAndAgain("a.rebound", away, home)
		})
	}
}

// loseBindingOfDelayQueue leaves a copy as a late renewal does: declared, and without its binding. The publisher binds only once.
func (m *mesh) loseBindingOfDelayQueue(home, away *tenant) {
	q := delayed("a.delay", home)
	q.declare(home)
	copied := func() bool {
		if !home.routesTo(q.name) {
			m.t.Fatal("the publisher's cluster has lost the binding")
		}
		q.publish(home)
		return away.routesTo(q.name)
	}
	until(m.t, "the binding is copied", copied)
	m.use([]*leased{q}, home, home, lease)

	away.stopRoutingTo(q.name)
	until(m.t, "the binding is restored", copied)
	m.collect([]*leased{q}, home, away)
	m.warns("may have expired on")
}

// bindAgainAndAgain keeps binding a queue on one cluster, as some frameworks do for each message, and unbinds it once on the other.
func (m *mesh) bindAgainAndAgain(queue string, binds, unbinds *tenant) {
	channel, done := binds.channel()
	defer done()
	bindFor := func(lasts time.Duration) {
		for end := time.Now().Add(lasts); time.Now().Before(end); sleep(m.t.Context(), 10*time.Millisecond) {
			must(m.t, channel.QueueBind(queue, queue, "ev", false, nil))
		}
	}
	copied := func() bool {
		bindFor(5 * time.Second)
		return unbinds.routesTo(queue)
	}
	until(m.t, "the binding is copied", copied)
	bindFor(5 * time.Second) // the operator reads its own copy

	unbinds.stopRoutingTo(queue)
	until(m.t, "the binding is copied again", copied)
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy)
}

func (v *tenant) routesTo(queue string) bool {
	bindings, err := v.api.Bindings(v.t.Context(), v.vhost)
	must(v.t, err)
	return slices.ContainsFunc(bindings, func(b broker.Binding) bool { return b.Source == "ev" && b.Destination == queue })
}

func (v *tenant) stopRoutingTo(queue string) {
	channel, done := v.channel()
	defer done()
	must(v.t, channel.QueueUnbind(queue, queue, "ev", nil))
}
