//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

var (
	deploys    = flag.Int("deploys", 12, "how often the consumers of a split are deployed")
	deployPoll = flag.Duration("deploy-poll", 30*time.Second, "the operator's poll interval during those deploys")
	deploySeed = flag.Uint64("deploy-seed", 1, "the seed of those deploys")
)

// deployedQueues differ in what their relays need.
var deployedQueues = map[string]map[string]any{
	"a.classic": nil,
	"a.quorum":  {"x-queue-type": "quorum"},
	"b.single":  {"x-single-active-consumer": true},
	"b.ttl":     {"x-message-ttl": 3_600_000},
	"stays":     nil,
}

// deployment is the consumers of one queue.
type deployment struct {
	stops    []func()
	clusters []string
}

// Consumers start, stop and change their cluster in a random order. Every confirmed message reaches one of them, as on the untouched broker.
func TestVersionsOfConsumersOnAnyCluster(t *testing.T) {
	versionsLong(t)
	for i, version := range []string{"3.13.7", "4.1.3", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			name := fmt.Sprint("visits-", i)
			class := func(class string) v1alpha1.SplitClass {
				return v1alpha1.SplitClass{Name: class, Queues: []string{"^" + class + `\.`}, VHosts: []string{name}, QueueType: v1alpha1.SplitToClassic}
			}
			clusters := layout{source: version, target: version, plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins, poll: *deployPoll}
			m := clusters.start(t, name, class("a"), class("b"))

			from, untouched := newTenant(t, m.brokers[source], name), newTenant(t, m.brokers[source], name+"-untouched")
			for _, v := range []*tenant{from, untouched} {
				must(t, v.api.PermitAll(t.Context(), m.brokers[source].Username, v.vhost))
				for queue, arguments := range deployedQueues {
					v.queue(queue, arguments, "amq.direct", queue)
				}
			}
			m.apply()
			m.approve()
			m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

			m.deployAtRandom(from, untouched)
			m.awaitTrue(v1alpha1.ConditionReady)
		})
	}
}

// Messages follow their consumers to a cluster of three nodes, but never leave it for a single node.
func TestVersionsOfConsumersOnASmallerCluster(t *testing.T) {
	versionsLong(t)
	const name, count = "smaller", 20
	clusters := layout{source: "4.1.3", target: "4.1.3", plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins, moreTargetNodes: 2}
	m := clusters.start(t, name, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, VHosts: []string{name}})

	single := newTenant(t, m.brokers[source], name)
	must(t, single.api.PermitAll(t.Context(), m.brokers[source].Username, single.vhost))
	for _, queue := range []string{"a.replicated", "stays"} {
		single.queue(queue, map[string]any{"x-queue-type": "quorum"}, "amq.direct", queue)
	}
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	three := m.on("a", single)

	followed := &tally{}
	single.send(lettersFrom("backlog", "stays", count))
	three.consumeUntilStopped("stays", followed)
	until(t, "the backlog follows to three nodes", func() bool { return len(followed.of("sent")) == count })

	kept := &tally{}
	three.send(lettersFrom("backlog", "a.replicated", count))
	stop := single.consumeUntilStopped("a.replicated", kept)
	m.awaitCondition(v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded, "fewer replicas", "connect it to")
	if got := len(kept.of("sent")); got > 0 {
		t.Errorf("%d messages have left their replicas", got)
	}

	stop()
	three.consumeUntilStopped("a.replicated", kept)
	until(t, "the backlog is consumed at home", func() bool { return len(kept.of("sent")) == count })
	m.awaitTrue(v1alpha1.ConditionReady)
}

func (m *mesh) deployAtRandom(from, untouched *tenant) {
	chance := rand.New(rand.NewPCG(*deploySeed, 0))
	clusters, queues := slices.Sorted(maps.Keys(m.brokers)), slices.Sorted(maps.Keys(deployedQueues))
	got, want := &tally{}, &tally{}
	deployed := map[string]deployment{}
	for _, queue := range queues {
		untouched.consume(queue, want)
	}

	var longest time.Duration
	for round := range *deploys {
		// What is published while the consumers restart is a backlog that has to follow them.
		for _, queue := range queues {
			for _, stop := range deployed[queue].stops {
				stop()
			}
		}
		m.publishEverywhere(from, untouched, fmt.Sprint(round, "-before"))

		for _, queue := range queues {
			chosen := 1 + chance.IntN(1<<len(clusters)-1)
			var next deployment
			for i, cluster := range clusters {
				if chosen&(1<<i) != 0 {
					next.clusters = append(next.clusters, cluster)
					next.stops = append(next.stops, m.on(cluster, from).consumeUntilStopped(queue, got))
				}
			}
			deployed[queue] = next
			m.t.Logf("round %d: %s is consumed on %v", round, queue, next.clusters)
		}

		began := time.Now()
		sent := m.publishEverywhere(from, untouched, fmt.Sprint(round, "-after"))
		expected := 2 * (round + 1) * sent
		until(m.t, "all messages are consumed", func() bool { return len(got.of("sent")) == expected && len(want.of("sent")) == expected })
		longest = max(longest, time.Since(began))
	}

	m.t.Logf("all %d messages were consumed, and none waited more than %s for a consumer that existed", len(got.of("sent")), longest.Round(time.Second))
	if missing := slices.DeleteFunc(slices.Collect(maps.Keys(want.of("sent"))), func(id string) bool { return got.of("sent")[id] > 0 }); len(missing) > 0 {
		m.t.Errorf("only the untouched broker has delivered %q", missing)
	}
}

// publishEverywhere sends messages for each queue on each cluster, and the same to the untouched broker.
func (m *mesh) publishEverywhere(from, untouched *tenant, stage string) (count int) {
	for cluster := range m.brokers {
		for queue := range deployedQueues {
			sent := lettersFrom(stage+"-"+cluster, queue, 10)
			for i := range sent {
				sent[i].exchange = "amq.direct"
			}
			m.on(cluster, from).send(sent)
			untouched.send(sent)
			count += len(sent)
		}
	}
	return count
}

func (v *tenant) consumeUntilStopped(queue string, into *tally) (stop func()) {
	channel, done := v.channel()
	v.t.Cleanup(done)
	deliveries, err := channel.Consume(queue, "", false, false, false, false, amqp.Table{})
	must(v.t, err)
	into.follow(queue, deliveries)
	return done
}
