//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The shovels of other vhosts and of files block a plan, and neither the deletion of a relay nor the removal of all loses a message.
func TestVersionsOfDeletions(t *testing.T) {
	versionsLong(t)
	for i, version := range []string{"3.13.7", "4.1.3", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			name := fmt.Sprint("deletions-", i)
			class := func(class string) v1alpha1.SplitClass {
				return v1alpha1.SplitClass{Name: class, Queues: []string{"^" + class + `\.`}, VHosts: []string{name}, QueueType: v1alpha1.SplitToClassic}
			}
			clusters := layout{source: version, target: version, plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins}
			s := confirmedScene{mesh: clusters.start(t, name, class("a"), class("b"))}
			s.from = s.declareForDeletions(name)
			s.untouched = s.declareForDeletions(name + "-untouched")

			s.plansAroundShovels()
			s.approve()
			s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

			s.restoresRelays()
			s.keepsRelaysForDeadLetters()
		})
	}
}

func (s confirmedScene) declareForDeletions(vhost string) *tenant {
	v := newTenant(s.t, s.brokers[source], vhost)
	must(s.t, v.api.PermitAll(s.t.Context(), s.brokers[source].Username, vhost))

	v.exchange("rest", "fanout", nil)
	v.exchange("dlx", "direct", map[string]any{"alternate-exchange": "rest"})
	v.queue("a.work", map[string]any{"x-dead-letter-exchange": "dlx"})
	v.queue("b.dead", nil, "rest", "")
	v.queue("b.jobs", nil, "amq.direct", "jobs")
	v.queue("b.idle", nil)
	return v
}

// plansAroundShovels applies the split while a shovel of another vhost publishes to one of its queues, and a static one consumes another.
func (s confirmedScene) plansAroundShovels() {
	old := s.brokers[source]
	configure := func(shovels string) {
		_, err := old.Run("rabbitmqctl", "eval", "application:set_env(rabbitmq_shovel, shovels, ["+shovels+"]), "+
			"ok = application:stop(rabbitmq_shovel), ok = application:start(rabbitmq_shovel).")
		must(s.t, err)
	}

	// On 4.1.3, a static shovel crashes if its source has no declarations.
	configure(fmt.Sprintf(`{export, [{source, [{protocol, amqp091}, {uris, ["amqp:///%s"]}, {queue, <<"b.idle">>},
		{declarations, [{'queue.declare', [{queue, <<"b.idle">>}, durable]}]}]},
		{destination, [{protocol, amqp091}, {uris, ["amqp:///%s"]}]}]}`, s.from.vhost, s.untouched.vhost))

	at := s.from.target
	definition := fmt.Sprintf(`{"src-uri": "amqp:///%s", "src-queue": "b.idle", "dest-uri": "amqp://%s:%s@%s/%s", "dest-queue": "b.jobs"}`,
		s.untouched.vhost, at.Username, at.Password, at.Hosts, s.from.vhost)
	_, err := old.Run("rabbitmqctl", "set_parameter", "-p", s.untouched.vhost, "shovel", "import", definition)
	must(s.t, err)

	until(s.t, "the static shovel shows its ends", func() bool {
		all, err := admin(s.t, old).StaticShovels(s.t.Context())
		must(s.t, err)
		return len(all) == 1 && all[0].PublishesWithin && all[0].Reaches(s.untouched.vhost)
	})
	s.apply()
	s.await("both shovels block the plan", func(is *v1alpha1.ClusterSplitStatus) bool {
		c := meta.FindStatusCondition(is.Conditions, v1alpha1.ConditionExecutable)
		return c != nil && strings.Contains(c.Message, fmt.Sprintf("%s of vhost %s", "import", s.untouched.vhost)) &&
			strings.Contains(c.Message, fmt.Sprintf("%s of a configuration file", "export"))
	})

	must(s.t, s.untouched.api.DeleteShovel(s.t.Context(), s.untouched.vhost, "import"))
	configure("")
}

// restoresRelays prunes the queues of the source that look empty.
func (s confirmedScene) restoresRelays() {
	home := s.on("b", s.from)
	for _, v := range []*tenant{home, s.untouched} {
		v.send(lettersFrom("before", "b.jobs", 20))
	}
	for _, queue := range []string{"b.jobs", "b.idle"} {
		if !s.from.dropIfEmpty(queue) || s.untouched.dropIfEmpty(queue) != (queue == "b.idle") {
			s.t.Fatalf("only the untouched broker is to refuse the deletion of %s, and only if that has messages", queue)
		}
	}

	s.warns(fmt.Sprintf("To delete it, do so on %s", "b"))
	s.awaitQueue("b.idle", false, "a", "b", source)
	s.awaitTrue(v1alpha1.ConditionReady)
	for publisher, consumer := range map[*tenant]*tenant{s.from: home, s.untouched: s.untouched} {
		consumer.gets("b.jobs", 20, "b.jobs")
		publisher.send(letters(20, "amq.direct", "jobs", ""))
		consumer.gets("b.jobs", 20, "jobs")
	}
}

func (v *tenant) dropIfEmpty(queue string) (deleted bool) {
	channel, done := v.channel()
	defer done()
	_, err := channel.QueueDelete(queue, false, true, false)
	return err == nil
}

// keepsRelaysForDeadLetters asks for the removal of the relays, and then merges the classes as the status advises.
func (s confirmedScene) keepsRelaysForDeadLetters() {
	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
	})
	must(s.t, lab.Kube.Delete(s.t.Context(), s.object))
	s.awaitCondition(v1alpha1.ConditionDeletionBlocked, metav1.ConditionTrue, v1alpha1.ReasonDeadLettersCross, "a.work", "b.dead")

	deadLetters := func(stage, cluster string) {
		expired := lettersFrom(stage, "a.work", 20)
		for i := range expired {
			expired[i].Expiration = "0"
		}
		for publisher, consumer := range map[*tenant]*tenant{s.on(cluster, s.from): s.on("b", s.from), s.untouched: s.untouched} {
			publisher.send(expired)
			consumer.gets("b.dead", 20, "a.work")
		}
	}

	// The relays would be gone by then.
	sleep(s.t.Context(), 3*s.object.Spec.Migration.Quiet.Duration)
	deadLetters("waiting", "a")

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].Target = o.Spec.Classes[1].Target })
	s.await("there is a new plan", func(is *v1alpha1.ClusterSplitStatus) bool { return is.Plan.Hash != s.object.Spec.ApprovedPlan })
	s.approve()
	s.remove()
	deadLetters("merged", "b")

	q, err := admin(s.t, s.brokers["a"]).Queue(s.t.Context(), s.from.vhost, "a.work")
	if err != nil || !broker.IsPlaceholder(q) {
		s.t.Errorf("the previous home has %+v, %v", q, err)
	}
}
