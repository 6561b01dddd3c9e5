//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/plugin/page"
)

// brokenApplications has what Ready has to report for each application that breakTarget harms.
var brokenApplications = map[string]string{
	"password":   "the publishes of password (user password",
	"permission": "the publishes of permission (user permission",
	"header":     "redelivered without progress: check the log of header (user header",
	"topic":      "the publishes of topic (user topic",
	"channels":   "by channels (user channels",
	"subscriber": "the subscription of user subscriber to exchange notices",
	"brief":      "the messages to a.brief",
}

// The target is broken after all checks have passed, in one way for each application. The first pair has the default poll interval and
// migration.quiet.
func TestVersionsOfABrokenTarget(t *testing.T) {
	versionsLong(t)
	for i, pair := range [][2]string{{"3.13.7", "4.1.3"}, {"4.1.3", "4.3.6"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			s := newTrafficScene(t, "broken-"+strings.ReplaceAll(pair[0], ".", "-"), pair[0], pair[1],
				v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true})
			if i == 0 {
				s.object.Spec.Migration.Quiet.Duration = time.Minute
				s.settings.Poll = 30 * time.Second
				s.restartOperator()
			}
			s.deployFragileApplications()
			s.heldBack.Store(true)
			s.apply()
			s.approve() // before there is a baseline

			s.enters(v1alpha1.CutoverSwitching)
			switched := time.Now()
			s.restartOperator() // which leaves only the stored baseline

			s.enters(v1alpha1.CutoverDraining)
			s.breakTarget()
			broken := time.Now()
			s.heldBack.Store(false)

			message := s.namesBrokenApplications()
			t.Logf("at a poll interval of %s, Ready named all applications %s after the target broke, and %s after the Service changed",
				s.settings.Poll, time.Since(broken).Round(time.Second), time.Since(switched).Round(time.Second))

			s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Migration.Quiet.Duration = 15 * time.Second })
			s.patchAsPrinted(message)
			s.awaitCondition(v1alpha1.ConditionMoved, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)
			s.allWork(slices.Collect(maps.Keys(brokenApplications))...)
			if c := s.object.Status.Traffic.Cutovers[0]; c.Steady == 0 || c.Resumed != c.Steady {
				t.Errorf("after the rollback:\n%s", s.statusPage())
			}
		})
	}
}

func (s *trafficScene) deployFragileApplications() {
	s.from.exchange("ev", "topic", nil)
	s.from.exchange("notices", "topic", nil)
	s.from.queue("a.shared", nil, "ev", "shared")
	s.from.queue("a.brief", nil, "ev", "brief")
	s.from.queue("a.header", nil, "ev", "work")
	s.from.queue("a.channels", nil, "ev", "work")
	s.from.queue("a.nightly", nil, "ev", "nightly")

	for _, name := range []string{"password", "permission", "topic"} {
		s.deploy(name, "a", sendsSteadily("ev", "shared", 1, -1))
	}
	s.deploy("brief", "a", sendsSteadily("ev", "brief", 100, 1))
	s.deploy("header", "a", failsOnDeliveryCount)
	s.deploy("channels", "a", acknowledgesAll("a.channels"))
	s.deploy("subscriber", "a", subscribesOrCarriesOn)

	s.deploy("announcer", "a", sendsSteadily("notices", "news", 1, -1))
	s.deploy("healthy", "a", sendsSteadily("ev", "work", 2, -1))
	s.deploy("worker", "a", acknowledgesAll("a.shared", "a.brief", "a.nightly"))
	s.deploy("occasional", "a", runsNowAndThen)
	s.allWork(slices.Collect(maps.Keys(brokenApplications))...)
}

// runsNowAndThen sends a burst, stays connected for long enough to be counted, and is then away for most of a minute.
func runsNowAndThen(ctx context.Context, connection *amqp.Connection, channel *amqp.Channel, done *atomic.Int64) {
	sendsSteadily("ev", "nightly", 10, 20)(ctx, connection, channel, done)
	sleep(ctx, 10*time.Second)
	_ = connection.Close()
	sleep(ctx, 45*time.Second)
}

// failsOnDeliveryCount requeues some messages once, and cannot decode the header that a quorum queue then adds.
func failsOnDeliveryCount(ctx context.Context, _ *amqp.Connection, channel *amqp.Channel, done *atomic.Int64) {
	_ = channel.Qos(1, 0, false)
	deliveries, err := channel.Consume("a.header", "", false, false, false, false, nil)
	if err != nil {
		return
	}

	for d := range deliveries {
		counted := d.Headers["x-delivery-count"] != nil || d.Headers["x-acquired-count"] != nil
		firstFailure := !d.Redelivered && !counted && d.DeliveryTag%10 == 0
		if firstFailure || (d.Redelivered && counted) {
			sleep(ctx, 100*time.Millisecond)
			_ = d.Nack(false, true)
			continue
		}
		_ = d.Ack(false)
		done.Add(1)
	}
}

// subscribesOrCarriesOn stays connected if its binding is rejected.
func subscribesOrCarriesOn(ctx context.Context, connection *amqp.Connection, channel *amqp.Channel, done *atomic.Int64) {
	closed := connection.NotifyClose(make(chan *amqp.Error, 1))
	q, err := channel.QueueDeclare("", false, true, true, false, nil)
	if err == nil && channel.QueueBind(q.Name, "news", "notices", false, nil) == nil {
		acknowledgesAll(q.Name)(ctx, connection, channel, done)
	}
	<-closed
}

// breakTarget harms all broken applications but header, for which the conversion of its queue is enough.
func (s *trafficScene) breakTarget() {
	vhost := s.from.vhost
	s.put("a", "users/password", `{"password": "another", "tags": ""}`)
	s.put("a", "permissions/"+vhost+"/permission", `{"configure": ".*", "write": "^$", "read": ".*"}`)
	s.put("a", "topic-permissions/"+vhost+"/topic", `{"exchange": "ev", "write": "^other$", "read": ".*"}`)
	s.put("a", "topic-permissions/"+vhost+"/subscriber", `{"exchange": "notices", "write": ".*", "read": "^other$"}`)
	s.put("a", "user-limits/channels/max-channels", `{"value": 0}`)
	s.put("a", "user-limits/brief/max-connections", `{"value": 0}`)
}

func (s *trafficScene) restartOperator() {
	s.operator.Kill()
	s.program.start()
}

func (s *trafficScene) enters(phase v1alpha1.CutoverPhase) {
	s.t.Helper()
	s.await("the class is "+string(phase), func(now *v1alpha1.ClusterSplitStatus) bool {
		return len(now.Classes) > 0 && now.Classes[0].Phase == phase
	})
}

// namesBrokenApplications returns the first message of Ready with the reason ClientsMissing.
func (s *trafficScene) namesBrokenApplications() string {
	var ready *metav1.Condition
	s.await("clients are missing", func(now *v1alpha1.ClusterSplitStatus) bool {
		if now.Classes[0].Phase == v1alpha1.CutoverSettled {
			s.t.Fatalf("the class has settled:\n%s", s.statusPage())
		}
		ready = meta.FindStatusCondition(now.Conditions, v1alpha1.ConditionReady)
		return ready.Status == metav1.ConditionFalse && ready.Reason == v1alpha1.ReasonClientsMissing
	})
	s.t.Log(s.statusPage())

	for _, text := range append(slices.Collect(maps.Values(brokenApplications)), "more logins fail on a", "more messages of announcer") {
		if !strings.Contains(ready.Message, text) {
			s.t.Errorf("Ready does not report %q", text)
		}
	}
	for _, text := range []string{"occasional", "a.nightly", "healthy"} {
		if strings.Contains(ready.Message, text) {
			s.t.Errorf("Ready has a false alarm about %q", text)
		}
	}
	return ready.Message
}

func (s *trafficScene) statusPage() string {
	var text strings.Builder
	must(s.t, page.Split(&text, s.object, time.Now()))
	return text.String()
}

// printed returns the groups of a pattern in a text.
func (s *trafficScene) printed(text, pattern string) []string {
	s.t.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		s.t.Fatalf("%s is not in %q", pattern, text)
	}
	return found[1:]
}

func (s *trafficScene) patchAsPrinted(text string) {
	s.t.Helper()
	patch := s.printed(text, `kubectl -n `+s.object.Namespace+` patch csplit split --type json -p '([^']+)'`)[0]
	must(s.t, lab.Kube.Patch(s.t.Context(), s.object, client.RawPatch(types.JSONPatchType, []byte(patch))))
}

// The operator's plan has the gain and the Services. One publisher ignores them, and another one feeds queues of both classes.
func TestVersionsOfCrossings(t *testing.T) {
	versionsLong(t)
	s := newTrafficScene(t, "crossings", "3.13.7", "4.3.6",
		v1alpha1.SplitClass{Name: "b", Queues: []string{`^mail`, `^audit`}, Service: true, QueueType: v1alpha1.SplitToClassic},
		v1alpha1.SplitClass{Name: "a", Queues: []string{`^orders`}, Service: true, QueueType: v1alpha1.SplitToClassic})
	s.from.exchange("post", "direct", nil)
	s.from.exchange("bus", "fanout", nil)
	s.from.queue("mail", nil, "post", "mail")
	for _, queue := range []string{"orders.new", "orders.index", "audit"} {
		s.from.queue(queue, nil, "bus", "")
	}
	s.deploy("stray", "a", sendsSteadily("post", "mail", 10, -1))
	s.deploy("shop", "a", sendsSteadily("bus", "", 4, -1))
	s.deploy("orders", "a", acknowledgesAll("orders.new", "orders.index"))
	s.deploy("mailer", "b", acknowledgesAll("mail"))
	s.deploy("auditor", "b", acknowledgesAll("audit"))

	s.apply()
	s.forecastsUnderTheSameHash()
	s.approve()
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

	remedies := map[string]string{}
	s.await("both crossings are named", func(now *v1alpha1.ClusterSplitStatus) bool {
		for _, c := range now.Traffic.Crossings {
			remedies[c.Publisher] = c.Remedy
		}
		return remedies["stray (user stray)"] != "" && remedies["shop (user shop)"] != ""
	})
	t.Log(s.statusPage())

	repoint := s.printed(remedies["stray (user stray)"], `^point (\w+) .* at Service split-(\w+)$`)
	s.point(repoint[0], repoint[1])

	move := remedies["shop (user shop)"]
	s.patchAsPrinted(move)
	s.approve()
	s.point("auditor", s.printed(move, `point the consumers at Service split-(\w+)`)[0])
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

	settled := s.object.Status.Classes[1].Since
	s.await("the crossings are measured again", func(now *v1alpha1.ClusterSplitStatus) bool {
		return now.Traffic.CrossingsReadAt != nil && settled.Before(now.Traffic.CrossingsReadAt)
	})
	if len(s.object.Status.Traffic.Crossings) > 0 {
		t.Errorf("messages still cross:\n%s", s.statusPage())
	}
	s.allWork(slices.Collect(maps.Keys(s.apps))...)
}

func (s *trafficScene) forecastsUnderTheSameHash() {
	s.awaitTrue(v1alpha1.ConditionExecutable)
	hash := s.object.Status.Plan.Hash
	s.await("the forecast has both publishers", func(now *v1alpha1.ClusterSplitStatus) bool {
		return now.Traffic != nil && now.Traffic.Forecast != nil && len(now.Traffic.Forecast.Publishers) == 2
	})
	s.t.Log(s.statusPage())
	s.printed(s.statusPage(), `stray .* split-b\nshop .* split-a\n`)

	var stored corev1.ConfigMap
	must(s.t, lab.Kube.Get(s.t.Context(), client.ObjectKey{Namespace: s.object.Namespace, Name: s.object.Status.Plan.ConfigMaps[0]}, &stored))
	plan, err := split.Unpack([][]byte{stored.BinaryData[split.KeyPlan]})
	must(s.t, err)
	if plan.Hash != hash || plan.Load.Forecast == nil {
		s.t.Errorf("plan %s is stored as plan %s with the load %+v", hash, plan.Hash, plan.Load)
	}
}
