//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// limitedQueues have arguments that would drop the messages of a relay. On one broker, their consumers keep them below the limits.
var limitedQueues = map[string]map[string]any{
	"b.length":   {"x-max-length": 10},
	"b.drophead": {"x-max-length": 10, "x-overflow": "drop-head"},
	"b.ttl":      {"x-message-ttl": 5000},
	"b.dead":     {"x-max-length": 10},
}

// confirmedScene is a split with default settings, beside an untouched vhost with the same queues.
type confirmedScene struct {
	*mesh
	from, untouched *tenant
}

// Each message that a cluster of the split confirms reaches its queue, as on the untouched broker.
func TestVersionsOfWhatASplitConfirms(t *testing.T) {
	versionsLong(t)
	for i, version := range []string{"3.13.7", "4.1.3", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			name := fmt.Sprint("confirms-", i)
			class := func(name string) v1alpha1.SplitClass {
				return v1alpha1.SplitClass{Name: name, Queues: []string{"^" + name + `\.`}, QueueType: v1alpha1.SplitToClassic}
			}
			clusters := layout{source: version, target: version, plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins}
			s := confirmedScene{mesh: clusters.start(t, name, class("a"), class("b"))}

			s.from, s.untouched = s.declare(name), s.declare(name+"-untouched")
			for i := range s.object.Spec.Classes {
				s.object.Spec.Classes[i].VHosts = []string{name}
			}
			s.apply()
			s.approve()
			s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

			s.reachesQueuesByName()
			s.relaysLaterQueues()
			s.copiesBindingsWithoutEvents()
			s.outlastsAnOutage()
			s.recoversFromACrashedPlugin()
			s.rollsBackUnderAnotherName()
			s.outlivesItsDeletion()
			s.retiresAfterItsShovels()
			s.refusesLatePublishers()
		})
	}
}

// declare fills a vhost in which no binding crosses.
func (s confirmedScene) declare(vhost string) *tenant {
	v := newTenant(s.t, s.brokers[source], vhost)
	must(s.t, v.api.PermitAll(s.t.Context(), s.brokers[source].Username, vhost))

	v.queue("a.jobs", nil)
	v.queue("a.work", map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "b.dead"})
	v.queue("b.jobs", nil)
	v.queue("stays", nil) // so the source cannot be closed
	v.queue("b.deleted", nil, "amq.fanout", "")
	for name, arguments := range limitedQueues {
		v.queue(name, arguments)
	}
	return v
}

func (s confirmedScene) reachesQueuesByName() {
	s.on("b", s.from).queue("unclassed", nil)
	s.untouched.queue("unclassed", nil)
	s.awaitQueue("unclassed", true, "a", source)

	homes := map[string]string{"a.jobs": "a", "b.jobs": "b", "unclassed": "b"}
	for queue := range homes {
		var all []letter
		for cluster := range s.brokers {
			sent := lettersFrom(cluster, queue, 20)
			s.on(cluster, s.from).send(sent)
			all = append(all, sent...)
		}
		s.untouched.send(all)
	}
	for queue, home := range homes {
		s.untouched.gets(queue, 60, queue)
		s.on(home, s.from).gets(queue, 60, queue)
	}
	s.awaitTrue(v1alpha1.ConditionReady)
}

// relaysLaterQueues declares a stream, and a queue with its consumer, on another cluster than that of their class.
func (s confirmedScene) relaysLaterQueues() {
	const stream, stray = "a.log", "a.stray"
	elsewhere := s.on("b", s.from)
	got, want := &tally{}, &tally{}

	// The consumer has to be there when Warren first sees its queue.
	s.operator.Kill()
	for v, into := range map[*tenant]*tally{elsewhere: got, s.untouched: want} {
		v.queue(stream, map[string]any{"x-queue-type": "stream"})
		v.queue(stray, nil)
		v.consume(stray, into)
	}
	elsewhere.awaitQueue(stray, "reports its consumer", func(q *broker.Queue) bool { return q.Consumers != nil && *q.Consumers > 0 })
	s.program.start()
	s.awaitQueue(stream, true, "a", source)
	s.awaitQueue(stray, true, "a", source)

	for cluster := range s.brokers {
		sent := slices.Concat(lettersFrom(cluster, stream, 20), lettersFrom(cluster, stray, 20))
		s.on(cluster, s.from).send(sent)
		s.untouched.send(sent)
	}
	for v, received := range map[*tenant]*tally{elsewhere: got, s.untouched: want} {
		until(s.t, "the consumer has all messages", func() bool { return len(received.of("sent")) == 60 })
		v.awaitQueue(stream, "has all messages", func(q *broker.Queue) bool { return q.Messages != nil && *q.Messages == 60 })
	}
	s.awaitTrue(v1alpha1.ConditionReady)
}

// outlivesItsDeletion deletes the ClusterSplit, and then binds a new queue. The remaining steps run on the deleted split.
func (s confirmedScene) outlivesItsDeletion() {
	must(s.t, lab.Kube.Delete(s.t.Context(), s.object))
	s.awaitCondition(v1alpha1.ConditionDeletionBlocked, metav1.ConditionTrue, v1alpha1.ReasonRelaysNeeded)

	home, away := s.on("b", s.from), s.on("a", s.from)
	for _, v := range []*tenant{home, s.untouched} {
		v.queue("b.deployed", nil, "amq.topic", "deployed")
	}
	until(s.t, "the binding is copied", func() bool {
		bindings, err := away.api.BindingsTo(s.t.Context(), away.vhost, "b.deployed")
		return err == nil && len(bindings) > 0
	})

	for publisher, consumer := range map[*tenant]*tenant{away: home, s.untouched: s.untouched} {
		publisher.send(letters(20, "amq.topic", "deployed", ""))
		consumer.gets("b.deployed", 20, "deployed")
	}
}

// lettersFrom are messages for a queue by its name, whose IDs differ from those of other senders.
func lettersFrom(sender, queue string, n int) []letter {
	all := letters(n, "", queue, "")
	for i := range all {
		all[i].MessageId = fmt.Sprint("sent-", sender, "-", all[i].MessageId)
	}
	return all
}

func (s confirmedScene) awaitQueue(name string, exists bool, clusters ...string) {
	s.t.Helper()
	for _, cluster := range clusters {
		until(s.t, fmt.Sprintf("queue %s exists on %s: %t", name, cluster, exists), func() bool {
			_, err := admin(s.t, s.brokers[cluster]).Queue(s.t.Context(), s.from.vhost, name)
			if exists {
				return err == nil
			}
			return broker.IsNotFound(err) // while it is being deleted, the broker can answer with status 500
		})
	}
}

// copiesBindingsWithoutEvents logs how long a new binding takes to reach another cluster.
func (s confirmedScene) copiesBindingsWithoutEvents() {
	var delays []time.Duration
	for i := range 10 {
		key := fmt.Sprint("jobs-", i)
		s.on("b", s.from).queue("b.jobs", nil, "amq.direct", key)
		began := time.Now()

		api := s.on("a", s.from).api
		must(s.t, wait.PollUntilContextTimeout(s.t.Context(), 50*time.Millisecond, patience, true, func(ctx context.Context) (bool, error) {
			bindings, err := api.BindingsTo(ctx, s.from.vhost, "b.jobs")
			return len(bindings) > i, err
		}))
		delays = append(delays, time.Since(began).Round(100*time.Millisecond))
		sleep(s.t.Context(), time.Duration(i)*300*time.Millisecond) // so that the bindings meet the listings at different times
	}
	s.t.Logf("without events, bindings were copied after %v", delays)
	s.awaitTrue(v1alpha1.ConditionReady)
}

// outlastsAnOutage cuts the links from cluster a. Meanwhile an application deletes a queue whose relay has a backlog.
func (s confirmedScene) outlastsAnOutage() {
	away, home := s.on("a", s.from), s.on("b", s.from)
	got, want := &tally{}, &tally{}
	for queue := range limitedQueues {
		home.consume(queue, got)
		s.untouched.consume(queue, want)
	}

	s.lines["a"].Cut()
	_, err := s.brokers["a"].Run("rabbitmqctl", "close_all_connections", "--vhost", away.vhost, "an outage")
	must(s.t, err)
	confirmed, confirmedUntouched := away.offerToLimited(), s.untouched.offerToLimited()
	away.send(letters(20, "amq.fanout", "", ""))
	must(s.t, home.api.DeleteQueue(s.t.Context(), home.vhost, "b.deleted"))
	s.awaitQueue("b.deleted", false, "a", source) // this takes longer than the TTL
	s.lines["a"].Mend()

	until(s.t, "the confirmed messages arrive", func() bool { return len(got.of("sent")) >= confirmed })
	s.t.Logf("%d of %d confirmed messages arrived, and %d of %d on the untouched broker", len(got.of("sent")), confirmed,
		len(want.of("sent")), confirmedUntouched)

	// Only the relay without an outbox has to refuse messages.
	refusable := func(message string) bool { return strings.Contains(message, "b.length") }
	for _, message := range slices.DeleteFunc(slices.Collect(maps.Keys(want.of("sent"))), refusable) {
		if got.of("sent")[message] == 0 {
			s.t.Errorf("message %s has not arrived", message)
		}
	}
	s.awaitTrue(v1alpha1.ConditionReady)
}

// offerToLimited sends 30 messages for each limited queue, one at a time, and counts the confirms. Those for b.dead are dead letters.
func (v *tenant) offerToLimited() (confirmed int) {
	channel, done := v.channel()
	defer done()
	must(v.t, channel.Confirm(false))

	for _, queue := range []string{"b.length", "b.drophead", "b.ttl", "a.work"} {
		for _, l := range lettersFrom("a", queue, 30) {
			if queue == "a.work" {
				l.Expiration = "0"
			}

			if confirms(v.t, channel, l) {
				confirmed++
			}
		}
	}
	return confirmed
}

// recoversFromACrashedPlugin runs the command of the Job that a WorkloadCluster gets, since no Job runs here.
func (s confirmedScene) recoversFromACrashedPlugin() {
	b := s.brokers["b"]
	_, err := b.Run("rabbitmqctl", "eval", "exit(whereis(rabbit_shovel_dyn_worker_sup_sup), kill).")
	must(s.t, err)

	var stopped []string
	until(s.t, "the node reports that the plugin has stopped", func() bool {
		nodes, err := admin(s.t, b).Nodes(s.t.Context())
		must(s.t, err)
		stopped = gate.Stopped(broker.ShovelPlugin, nodes)
		return len(stopped) > 0
	})
	s.on(source, s.from).send(lettersFrom("crash", "b.jobs", 20))

	_, err = b.Run(desired.EnablePlugins(stopped, desired.Configuration{}).Commands[0]...)
	must(s.t, err)
	s.on("b", s.from).gets("b.jobs", 20, "b.jobs")
	s.awaitTrue(v1alpha1.ConditionReady)
}

func (s confirmedScene) rollsBackUnderAnotherName() {
	s.on("a", s.from).send(lettersFrom("rename", "a.jobs", 20))
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].Name, o.Spec.Classes[0].RollBack = "renamed", true })
	s.await("there is a new plan", func(is *v1alpha1.ClusterSplitStatus) bool { return is.Plan.Hash != s.object.Spec.ApprovedPlan })
	s.approve()
	s.awaitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)
	s.from.gets("a.jobs", 20, "a.jobs")

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RollBack = false })
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
}

// retiresAfterItsShovels feeds the source by a shovel of another vhost, which only its connection shows.
func (s confirmedScene) retiresAfterItsShovels() {
	must(s.t, admin(s.t, s.brokers[source]).Disconnect(s.t.Context(), s.from.target.Username))
	s.untouched.queue("outgoing", nil)
	definition := fmt.Sprintf(`{"src-uri": "amqp:///%s", "src-queue": "outgoing", "dest-uri": "amqp:///%s", "dest-queue": "b.jobs"}`,
		s.untouched.vhost, s.from.vhost)
	_, err := s.brokers[source].Run("rabbitmqctl", "set_parameter", "-p", s.untouched.vhost, "shovel", "import", definition)
	must(s.t, err)

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.SourceRetention = &metav1.Duration{} })
	s.await("the status names the shovel", func(is *v1alpha1.ClusterSplitStatus) bool {
		c := meta.FindStatusCondition(is.Conditions, v1alpha1.ConditionOldQueuesRemoved)
		return c != nil && strings.Contains(c.Message, "import")
	})

	// The relays would be gone by then.
	sleep(s.t.Context(), 3*s.object.Spec.Migration.Quiet.Duration+time.Second)
	s.untouched.send(lettersFrom("shovel", "outgoing", 20))
	s.on("b", s.from).gets("b.jobs", 20, "b.jobs")

	must(s.t, s.untouched.api.DeleteShovel(s.t.Context(), s.untouched.vhost, "import"))
	s.awaitPlaceholder("b.jobs", source)
}

func (s confirmedScene) awaitPlaceholder(name, cluster string) {
	until(s.t, "queue "+name+" is a placeholder on "+cluster, func() bool {
		q, err := admin(s.t, s.brokers[cluster]).Queue(s.t.Context(), s.from.vhost, name)
		return err == nil && broker.IsPlaceholder(q)
	})
}

// refusesLatePublishers publishes on the retired source until its relays are back, and on a target after all relays are removed.
func (s confirmedScene) refusesLatePublishers() {
	channel, done := s.from.channel()
	must(s.t, channel.Confirm(false))

	var confirmed []string
	refused := 0
	for i := 0; len(confirmed) < 200 && sleep(s.t.Context(), 5*time.Millisecond); i++ {
		if id := fmt.Sprint("late-", i); confirms(s.t, channel, letter{"amq.direct", "jobs-0", amqp.Publishing{MessageId: id}}) {
			confirmed = append(confirmed, id)
		} else {
			refused++
		}
	}
	done()
	s.t.Logf("the retired source refused %d messages before its relays were back", refused)

	home := s.on("b", s.from)
	until(s.t, "the confirmed messages of the late publisher arrive", func() bool {
		for _, d := range home.take("b.jobs", nil) {
			confirmed = slices.DeleteFunc(confirmed, func(id string) bool { return id == d.MessageId })
		}
		return len(confirmed) == 0
	})

	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
	})
	s.awaitCondition(v1alpha1.ConditionDeletionBlocked, metav1.ConditionTrue, v1alpha1.ReasonDeadLettersCross, "a.work", "b.dead")
	s.on("a", s.from).drop("a.work")
	s.remove()
	for _, cluster := range []string{source, "a"} {
		s.on(cluster, s.from).refuses(letter{"", "b.jobs", amqp.Publishing{}}, letter{"amq.direct", "jobs-0", amqp.Publishing{}})
	}
}
