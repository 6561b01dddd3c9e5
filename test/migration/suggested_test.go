//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"fmt"
	"reflect"
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	planreport "github.com/warren-mq/warren/internal/move/split/report"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	suggestedClass   = "jobs"
	suggestedNext    = "jobs-next"
	suggestedBacklog = 5
)

// The split that --suggest prints leaves queues as they are. The steps in its comments then upgrade and convert the class, and roll that back.
func TestVersionsOfASuggestedSplit(t *testing.T) {
	versionsLong(t)
	for _, version := range []string{"3.13.7", "4.1.3"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			s := newSuggestedScene(t, version)
			untouched := s.behaviour(source)
			s.from.send(letters(suggestedBacklog, "", "jobs.backlog", ""))

			manifest := s.plan(nil, "--suggest")
			var suggestion v1alpha1.ClusterSplit
			must(t, yaml.UnmarshalStrict(manifest, &suggestion))
			s.object.Spec.Classes = suggestion.Spec.Classes
			s.object.Spec.MaxMessageSize = nil
			s.apply()
			s.approvePlanThat("keeps RabbitMQ", "keeps the queue types")
			s.arrives(suggestedClass)
			s.behavesLike(suggestedClass, untouched)

			steps := commentedSteps(t, manifest)
			next := &v1alpha1.WorkloadCluster{}
			must(t, yaml.UnmarshalStrict(steps[0], next))
			next.Namespace = s.object.Namespace
			must(t, lab.Kube.Create(t.Context(), next))
			s.edit(func(o *v1alpha1.ClusterSplit) {
				o.Spec.Classes[0].Target = v1alpha1.SplitTarget{}
				must(t, yaml.UnmarshalStrict(steps[1], &o.Spec.Classes[0]))
			})
			s.approvePlanThat("upgrades RabbitMQ", "from classic to quorum")
			s.arrives(suggestedNext)
			if converted := s.behaviour(suggestedNext)["jobs.untyped"]; converted.Type != broker.Quorum || len(converted.Headers) == 0 {
				t.Errorf("want a quorum queue that adds a header, got %+v", converted)
			}

			s.edit(func(o *v1alpha1.ClusterSplit) { must(t, yaml.UnmarshalStrict(steps[2], &o.Spec.Classes[0])) })
			s.arrives(suggestedClass)
			s.behavesLike(suggestedClass, untouched)
			s.on(suggestedClass, s.from).gets("jobs.backlog", suggestedBacklog, "jobs.backlog")
		})
	}
}

type suggestedScene struct{ wholeScene }

func newSuggestedScene(t *testing.T, version string) *suggestedScene {
	m := layout{
		source: version, target: version, targets: map[string]string{suggestedNext: "4.3.6"},
		plugins: allPlugins, sourcePlugins: allPlugins, uncreated: true,
	}.start(t, "sug-"+nameOf(t), v1alpha1.SplitClass{Name: suggestedClass}, v1alpha1.SplitClass{Name: suggestedNext})

	from := newTenant(t, m.brokers[source], "shop")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	must(t, from.api.PermitAll(t.Context(), from.target.Username, "/"))

	if version < "4" {
		from.policy("mirrors", "jobs.untyped", table{"ha-mode": "exactly", "ha-params": 2})
	}
	from.queue("jobs.backlog", nil)
	for name, kind := range map[string]string{"jobs.untyped": "", "jobs.classic": "classic", "jobs.quorum": "quorum"} {
		arguments := table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs.backlog"}
		if kind != "" {
			arguments["x-queue-type"] = kind
		}
		from.queue(name, arguments)
	}
	return &suggestedScene{wholeScene{mesh: m, from: from}}
}

// commentedSteps returns the three blocks of YAML in the comment at the end of a suggestion.
func commentedSteps(t *testing.T, manifest []byte) (steps [][]byte) {
	t.Helper()
	for _, block := range regexp.MustCompile(`(?m)(^# {6}.*\n)+`).FindAll(manifest, -1) {
		steps = append(steps, regexp.MustCompile(`(?m)^#`).ReplaceAll(block, nil))
	}
	if len(steps) != 3 {
		t.Fatalf("want three steps in\n%s", manifest)
	}
	return steps
}

func (s *suggestedScene) approvePlanThat(series, types string) {
	s.t.Helper()
	s.awaitTrue(v1alpha1.ConditionExecutable)

	var page corev1.ConfigMap
	must(s.t, lab.Kube.Get(s.t.Context(), client.ObjectKey{Namespace: s.object.Namespace, Name: s.object.Status.Plan.ConfigMaps[0]}, &page))
	plan, err := split.Unpack([][]byte{page.BinaryData[split.KeyPlan]})
	must(s.t, err)
	if got := planreport.Changes(plan); !strings.Contains(got, series) || !strings.Contains(got, types) {
		s.t.Errorf("the plan lacks %q or %q: %s", series, types, got)
	}
	s.approve()
}

func (s *suggestedScene) arrives(cluster string) {
	s.t.Helper()
	s.await("the class has settled on "+cluster, func(now *v1alpha1.ClusterSplitStatus) bool {
		switched := s.resolve(s.t.Context(), s.object.Namespace, suggestedClass) == cluster
		return switched && len(now.Classes) > 0 && now.Classes[0].Phase == v1alpha1.CutoverSettled
	})
}

// queueBehaviour is what an application can see of a queue. Headers are those of a message after a nack.
type queueBehaviour struct {
	Type               broker.QueueType
	Arguments, Headers amqp.Table
	Mirroring          string
}

func (s *suggestedScene) behaviour(cluster string) map[string]queueBehaviour {
	s.t.Helper()
	v := s.on(cluster, s.from)
	all := map[string]queueBehaviour{}
	for _, name := range []string{"jobs.untyped", "jobs.classic", "jobs.quorum"} {
		var q broker.Queue
		until(s.t, name+" reports its policy", func() bool {
			var err error
			q, err = v.api.Queue(s.t.Context(), v.vhost, name)
			return err == nil && q.EffectiveDefinition != nil
		})
		all[name] = queueBehaviour{
			Type: q.Type, Arguments: q.Arguments, Headers: v.headersAfterNack(name),
			Mirroring: fmt.Sprint(q.EffectiveDefinition["ha-mode"], q.EffectiveDefinition["ha-params"]),
		}
	}

	s.t.Logf("%s: %+v", cluster, all)
	return all
}

func (s *suggestedScene) behavesLike(cluster string, want map[string]queueBehaviour) {
	s.t.Helper()
	if got := s.behaviour(cluster); !reflect.DeepEqual(got, want) {
		s.t.Errorf("the queues on %s are %+v, want %+v", cluster, got, want)
	}
}

func (v *tenant) headersAfterNack(queue string) amqp.Table {
	v.t.Helper()
	v.send(letters(1, "", queue, ""))
	channel, done := v.channel()
	defer done()

	get := func() (delivery amqp.Delivery) {
		until(v.t, queue+" delivers", func() (delivered bool) {
			var err error
			delivery, delivered, err = channel.Get(queue, false)
			must(v.t, err)
			return delivered
		})
		return delivery
	}

	must(v.t, get().Nack(false, true))
	again := get()
	must(v.t, again.Ack(false))
	return again.Headers
}
