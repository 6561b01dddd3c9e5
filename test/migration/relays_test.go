//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Generated topologies are split into two classes under consumers that only reconnect to their Service. At every stage, messages are
// published on each cluster, and must reach the queues that they reach in an untouched vhost.
func TestRelays(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"3.10.8", "4.3.6"} {
		if version == "3.10.8" || *long {
			t.Run(version, func(t *testing.T) { relays(t, version) })
		}
	}
}

var classPatterns = map[string]string{"a": `^(work\.[02]|dead\.0|later|unrouted|new\.a)$`, "b": `^(work\.1|dead\.1|retry|expiring|capped)$`}

func relays(t *testing.T, version string) {
	s := &relayScene{mesh: newMesh(t, "relays-"+version[:1], version, nil,
		v1alpha1.SplitClass{Name: "a", Queues: []string{classPatterns["a"]}, Service: true, RollBack: true},
		v1alpha1.SplitClass{Name: "b", Queues: []string{classPatterns["b"]}, Service: true, RollBack: true, QueueType: v1alpha1.SplitToClassic})}
	ctx, stop := context.WithCancel(context.Background())
	defer s.apps.Wait()
	defer stop()
	s.declare(version)
	s.apply()
	s.approve()
	s.consume(ctx)
	s.settles("a:Source b:Source")
	s.probe("before", source, "a", "b")

	// Class a moves under traffic, while Warren is killed and the source is cut off.
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RollBack = false })
	s.under("move-a", func() {
		s.await("class a switches", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Classes[0].Phase != v1alpha1.CutoverSettled })
		s.killed(ctx, &s.apps)
		s.await("class a has its new home", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Classes[0].Home == v1alpha1.HomeTarget })
		s.lines[source].Cut()
		s.await("a link is reported", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Relays.Running < now.Relays.Links })
		s.lines[source].Mend()
		s.settles("a:Target b:Source")
	})
	s.probe("half", source, "a", "b")

	// The split is deleted in the middle of the cutover of class b, and applied again without its status.
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[1].RollBack = false })
	s.under("move-b", func() {
		s.await("class b has its new home", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Classes[1].Home == v1alpha1.HomeTarget })
		s.orphan()
	})
	s.probe("unmanaged", source, "a", "b")
	s.apply()
	s.settles("a:Target b:Target")
	s.awaitTrue(v1alpha1.ConditionReady)
	s.later()
	s.probe("moved", source, "a", "b")
	s.subscribers()

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[1].RollBack = true })
	s.under("back", func() { s.settles("a:Target b:Source") })
	s.probe("returned", source, "a", "b")

	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Spec.Classes[1].RollBack, o.Spec.SourceRetention = false, &metav1.Duration{}
	})
	s.underOn("again", []string{"a", "b"}, func() { s.settles("a:Target b:Target") }) // the cutover expects the traffic to continue
	s.awaitCondition(v1alpha1.ConditionOldQueuesRemoved, metav1.ConditionFalse, v1alpha1.ReasonRemoving, "-untouched")
	s.await("the source has no links", func(now *v1alpha1.ClusterSplitStatus) bool {
		return meta.IsStatusConditionTrue(now.Conditions, v1alpha1.ConditionReady) &&
			!slices.ContainsFunc(now.Relays.Directions, func(d v1alpha1.RelayDirection) bool { return strings.HasSuffix(d.From, source) })
	})
	s.probe("retired", "a", "b")

	// The relays would stay for dead letters that cross clusters.
	stop()
	s.apps.Wait()
	s.dropDeadLettering()
	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
	})
	s.remove()
	s.nothingLeft()
}

func (s *relayScene) consume(ctx context.Context) {
	for _, p := range s.pairs {
		s.consumeUntouched(ctx, p)
		for class, pattern := range classPatterns {
			s.follow(ctx, p, class, slices.DeleteFunc(p.consumed(), func(name string) bool { return !regexp.MustCompile(pattern).MatchString(name) }))
		}
	}
}

// under publishes on all clusters during a change, and expects every message at least once.
func (s *relayScene) under(stage string, change func()) {
	s.t.Helper()
	s.underOn(stage, []string{source, "a", "b"}, change)
}

// later adds a binding and a queue at home, as applications do, and deletes a relay. Warren has to bring the other clusters in step.
func (s *relayScene) later() {
	p := s.pairs[0]
	home := s.on("a", p.split)
	for _, v := range []*tenant{home, p.untouched} {
		must(s.t, v.api.PutBinding(s.t.Context(), broker.Binding{VHost: v.vhost, Source: "delay", Destination: "unrouted", RoutingKey: "mail.#"}))
	}
	home.exchange("news", "topic", nil)
	home.queue("new.a", nil, "news", "#")
	links := s.object.Status.Relays.Links
	must(s.t, s.on("b", p.split).api.DeleteQueue(s.t.Context(), home.vhost, "work.0"))
	s.await("the new queue has relays", func(now *v1alpha1.ClusterSplitStatus) bool {
		return now.Relays.Running == links+2 && meta.IsStatusConditionTrue(now.Conditions, v1alpha1.ConditionReady)
	})
	s.on(source, p.split).send(letters(3, "news", "old", ""))
	home.gets("new.a", 3, "old")
}

// dropDeadLettering deletes all copies of the queues that have a dead-letter exchange.
func (s *relayScene) dropDeadLettering() {
	for _, p := range s.pairs {
		queues, err := p.untouched.api.Queues(s.t.Context(), p.untouched.vhost)
		must(s.t, err)
		for _, q := range queues {
			if q.Arguments["x-dead-letter-exchange"] != nil || q.EffectiveDefinition["dead-letter-exchange"] != nil {
				s.on("a", p.split).drop(q.Name)
				s.on("b", p.split).drop(q.Name)
			}
		}
	}
}

func (s *relayScene) nothingLeft() {
	for cluster, b := range s.brokers {
		users, err := admin(s.t, b).Users(s.t.Context())
		must(s.t, err)
		if at := slices.IndexFunc(users, func(u broker.User) bool { return ownership.OfName(u.Name) == ownership.Split }); at >= 0 {
			s.t.Errorf("%s still has user %s", cluster, users[at].Name)
		}
		for _, p := range s.pairs {
			v := s.on(cluster, p.split)
			queues, err := v.api.Queues(s.t.Context(), v.vhost)
			must(s.t, err)
			if left := v.helpers(); len(left) > 0 || slices.ContainsFunc(queues, func(q broker.Queue) bool { return ownership.IsRelay(&q) }) {
				s.t.Errorf("%s still has relays in %s: %v", cluster, v.vhost, left)
			}
		}
	}
}

// A split that has moved its queues by QueueMigrations gets relays for the way back.
func TestASplitWithoutRelaysRollsBack(t *testing.T) {
	parallelInTurn(t)
	m := newMesh(t, "way-back", "3.10.8", nil, v1alpha1.SplitClass{Name: "a", Queues: []string{".*"}})
	from := newTenant(t, m.brokers[source], "way-back")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.orders(nil)
	from.send(letters(50, "ev", "order.created", ""))
	m.object.Spec.Relays = v1alpha1.RelaysNever
	m.object.Spec.Migration.Strategy = v1alpha1.StrategyShovel
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved)
	to := m.on("a", from)
	if n := to.ready("q"); n != 50 || m.object.Status.Relays != nil {
		t.Fatalf("%d messages have moved; relays: %+v", n, m.object.Status.Relays)
	}
	reason := func(want string) func(*v1alpha1.ClusterSplitStatus) bool {
		return func(s *v1alpha1.ClusterSplitStatus) bool {
			return meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady).Reason == want
		}
	}
	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Relays, s.Spec.Classes[0].RollBack = v1alpha1.RelaysAuto, true })
	m.await("the new plan needs an approval", reason(v1alpha1.ReasonPlanStale))
	m.approve()
	m.await("the class is back", reason(v1alpha1.ReasonRolledBack))
	from.gets("q", 50, "order.created")
	to.send(letters(5, "ev", "order.paid", ""))
	from.gets("q", 5, "order.paid")
}
