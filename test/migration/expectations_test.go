//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/retries"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// retryingOnce publishes each task again to the exchange that it came from, and counts the tasks that come back.
func retryingOnce(queue string) behaviour {
	return func(_ context.Context, a *plainApp, channel *amqp.Channel) {
		deliveries, err := channel.Consume(queue, "", true, false, false, false, nil)
		if err != nil {
			return
		}
		for d := range deliveries {
			if d.Type == "retry" {
				a.done.Add(1)
			} else {
				_ = channel.Publish(d.Exchange, d.RoutingKey, false, false, amqp.Publishing{Type: "retry"}) // a failure closes the channel
			}
		}
	}
}

// callingWithExchange gets its replies through an exchange and a queue that only this instance has.
func callingWithExchange(ctx context.Context, a *plainApp, channel *amqp.Channel) {
	// A failure closes the channel.
	name := "bus_" + rand.Text()
	_ = channel.ExchangeDeclare(name, "fanout", false, true, false, false, nil)
	_, _ = channel.QueueDeclare(name, false, true, true, false, nil)
	_ = channel.QueueBind(name, "", name, false, nil)
	calling(name)(ctx, a, channel)
}

func servingBothWays(_ context.Context, _ *plainApp, channel *amqp.Channel) {
	deliveries, err := channel.Consume("a.rpc", "", true, false, false, false, nil)
	if err != nil {
		return
	}
	for d := range deliveries {
		exchange := ""
		if strings.HasPrefix(d.ReplyTo, "bus_") {
			exchange = d.ReplyTo
		}
		_ = channel.Publish(exchange, d.ReplyTo, false, false, amqp.Publishing{}) // a failure closes the channel
	}
}

// listeningWith counts its accepted and its rejected declarations of an exclusive queue.
func listeningWith(arguments amqp.Table) behaviour {
	return func(ctx context.Context, a *plainApp, channel *amqp.Channel) {
		queue, err := channel.QueueDeclare("", false, true, true, false, arguments)
		if err != nil {
			a.missed.Add(1)
			return
		}
		a.done.Add(1)
		retryingOnce(queue.Name)(ctx, a, channel)
	}
}

// reportedLimit is the delivery limit of a queue as an application reads it from RabbitMQ 4.
func (v *tenant) reportedLimit(queue string) string {
	request, err := http.NewRequestWithContext(v.t.Context(), http.MethodGet, v.at.Management+"/api/queues/"+v.vhost+"/"+queue, nil)
	must(v.t, err)
	request.SetBasicAuth(v.at.Username, v.at.Password)
	response, err := http.DefaultClient.Do(request)
	must(v.t, err)
	defer response.Body.Close()

	var reply struct {
		Limit json.RawMessage `json:"delivery_limit"`
	}
	must(v.t, json.NewDecoder(response.Body).Decode(&reply))
	return string(reply.Limit)
}

// expectingScene is a split whose applications expect more of their target than their queues.
type expectingScene struct {
	*wholeScene
	// workers retry their tasks. Each is named after its queue.
	workers map[string]*plainApp
	late    int
}

func newExpectingScene(t *testing.T, from, to string) *expectingScene {
	namespace := strings.ReplaceAll("expects-"+from+"-"+to, ".", "")
	plugins := split.LinkPlugins()
	clusters := layout{source: from, target: to, plugins: plugins, sourcePlugins: plugins}
	s := &expectingScene{workers: map[string]*plainApp{}, wholeScene: &wholeScene{
		mesh: clusters.start(t, namespace, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true})}}
	t.Cleanup(s.running.Wait)

	s.from = newTenant(t, s.brokers[source], namespace)
	must(t, s.from.api.PermitAll(t.Context(), s.brokers[source].Username, s.from.vhost))
	for _, name := range []string{"ev", "tasks", "nsb.v2.delay-delivery"} {
		s.from.exchange(name, "topic", nil)
	}
	s.from.queue("a.rpc", nil)
	s.from.queue("shop", nil, "ev", "shop")
	s.from.queue("a.endpoint", nil, "nsb.v2.delay-delivery", "#.a.endpoint")

	for name, write := range map[string]string{"a.default": `^amq\.default$`, "a.bound": "^tasks$", "a.keyed": "^tasks$", "stays": "^tasks$"} {
		s.from.queue(name, nil, "tasks", name)
		user := s.as(name)
		s.permit(name, write)
		cluster := ""
		if name == "stays" {
			cluster = source
		}
		s.workers[name] = user.start("worker", cluster, retryingOnce(name))
	}
	must(t, s.from.api.PutTopicPermission(t.Context(), "a.keyed", broker.TopicPermission{VHost: namespace, Exchange: "tasks", Write: `^a\.`}))

	s.start("server", "", servingBothWays)
	s.start("direct", "", consuming("shop", calling(directReplyTo)))
	s.start("bus", "", consuming("shop", callingWithExchange))
	s.start("feed", "", func(ctx context.Context, _ *plainApp, channel *amqp.Channel) {
		for sleep(ctx, 200*time.Millisecond) && channel.Publish("ev", "shop", false, false, amqp.Publishing{}) == nil {
		}
	})
	return s
}

func (s *expectingScene) permit(user, write string) {
	must(s.t, s.from.api.PutPermission(s.t.Context(), user, broker.Permission{VHost: s.from.vhost, Write: write, Read: "^" + user + "$"}))
}

func (s *expectingScene) planNames(code split.Code, texts ...string) {
	s.t.Helper()
	s.await(fmt.Sprint(code, " names ", texts), func(now *v1alpha1.ClusterSplitStatus) bool {
		return now.Plan != nil && slices.ContainsFunc(now.Plan.Findings, func(f v1alpha1.SplitFinding) bool {
			missing := func(text string) bool { return !strings.Contains(strings.Join(f.Examples, " "), text) }
			return f.Reason == string(code) && !slices.ContainsFunc(texts, missing)
		})
	})
}

// resolveBlockers applies each fix as the plan prints it.
func (s *expectingScene) resolveBlockers() {
	// The plan blocks exactly if the target rejects the declaration.
	locator := listeningWith(amqp.Table{"x-queue-master-locator": "client-local"})
	trial := (&wholeScene{mesh: s.mesh, from: newTenant(s.t, s.brokers["a"], "trial")}).start("trial", "a", locator)
	until(s.t, "the target answers a declaration", func() bool { return trial.done.Load()+trial.missed.Load() > 0 })
	trial.stop()
	listener := s.start("listener", "", locator)

	// The status keeps the examples of a blocker for minutes, so the first plan has to see the direct replies.
	s.reports(source, func(all map[string]broker.ClientConnection) bool { return all["direct"].UnexplainedWrites > 40 })
	s.apply()
	if trial.missed.Load() > 0 {
		s.planNames(split.DeclarationRejected, "of listener", "queue_master_locator")
		listener.stop()
	}

	alternative := retries.Alternative(s.from.vhost, "a.keyed")
	s.planNames(split.RetriesDenied, "user a.keyed", alternative)
	s.planNames(split.DeliveryLimitChecked, "a.endpoint")
	s.planNames(split.CallersSeparated, "direct (user", "with the reply exchange bus_")

	s.permit("a.keyed", "^tasks$"+alternative)
	s.from.policy("endpoints", "a.endpoint", table{"delivery-limit": 100_000})
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].Queues = []string{`^a\.`, "^shop$"} })
	s.awaitTrue(v1alpha1.ConditionExecutable)
	s.planNames(split.NewCallersFail, "direct (user", "bus (user")
}

func (s *expectingScene) declareLate() {
	s.late++
	s.from.queue(fmt.Sprint("a.late-", s.late), nil, "ev", "late")
}

// approveWhileQueuesAppear approves a plan that was reviewed before a new queue and a restart of the operator.
func (s *expectingScene) approveWhileQueuesAppear() {
	reviewed := *s.object.Status.Plan
	s.declareLate()
	s.operator.Kill()
	s.program.start()
	s.await("the plan has the new queue", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Plan.Move > reviewed.Move })
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.ApprovedPlan = reviewed.Hash })

	var declared time.Time
	s.await("the class is switching", func(now *v1alpha1.ClusterSplitStatus) bool {
		if ready := meta.FindStatusCondition(now.Conditions, v1alpha1.ConditionReady); ready.Reason == v1alpha1.ReasonPlanStale {
			s.t.Fatal(ready.Message)
		}
		if time.Since(declared) > 20*time.Second {
			s.declareLate()
			declared = time.Now()
		}
		return len(now.Classes) > 0 && now.Classes[0].Phase == v1alpha1.CutoverSwitching
	})
}

func (s *expectingScene) checkAfterwards() {
	target := s.on("a", s.from)
	until(s.t, "only the endpoint's queue has a limit", func() bool {
		return target.reportedLimit("a.endpoint") == "100000" && target.reportedLimit("a.rpc") == `"unlimited"`
	})

	for queue, worker := range s.workers {
		away := s.from
		if queue == "stays" {
			away = target
		}
		away.send(letters(8, "tasks", queue, ""))
		until(s.t, "all relayed tasks of "+queue+" survive their retry", func() bool { return worker.done.Load() == 8 })
	}

	s.from.send(letters(3, "ev", "late", ""))
	for i := range s.late {
		target.gets(fmt.Sprint("a.late-", i+1), 3, "late")
	}

	// A new instance is answered from its first call on, but only beside its server.
	for name, call := range map[string]behaviour{"direct": calling(directReplyTo), "bus": callingWithExchange} {
		beside := s.start(name, "", consuming("shop", call))
		until(s.t, name+" is answered", func() bool { return beside.done.Load() > 2 })
		if missed := beside.missed.Load(); missed > 0 {
			s.t.Errorf("%s has %d unanswered calls", name, missed)
		}
		beside.stop()
	}
	apart := s.start("apart", source, calling(directReplyTo))
	until(s.t, "a caller on another cluster is not answered", func() bool { return apart.missed.Load() > 0 })
}

func TestATargetMeetsWhatApplicationsExpect(t *testing.T) {
	t.Parallel()
	for from, to := range map[string]string{"3.13.7": "4.1.3", "4.1.3": "4.3.6"} {
		t.Run(from+"-"+to, func(t *testing.T) {
			parallelInTurn(t)
			s := newExpectingScene(t, from, to)
			s.resolveBlockers()
			s.approveWhileQueuesAppear()
			s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
			s.checkAfterwards()
		})
	}
}
