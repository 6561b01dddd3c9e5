//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// newWholeScene has a source of 3.10, and a class a without a Service.
func newWholeScene(t *testing.T, namespace string) *wholeScene {
	s := &wholeScene{mesh: newMesh(t, namespace, "3.10.8", nil,
		v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, QueueType: v1alpha1.SplitToClassic})}
	t.Cleanup(s.running.Wait)
	s.from = newTenant(t, s.brokers[source], namespace)
	must(t, s.from.api.PermitAll(t.Context(), s.brokers[source].Username, s.from.vhost))
	s.from.exchange("ev", "direct", nil)
	for _, name := range []string{"stays", "a.polled", "a.exclusive", "a.rpc"} {
		s.from.queue(name, nil, "ev", name)
	}
	return s
}

func polling(ctx context.Context, a *plainApp, channel *amqp.Channel) {
	for {
		switch _, got, err := channel.Get("a.polled", true); {
		case err != nil:
			return
		case got:
			a.done.Add(1)
		default:
			sleep(ctx, 500*time.Millisecond)
		}
	}
}

func consumingExclusively(_ context.Context, a *plainApp, channel *amqp.Channel) {
	if deliveries, err := channel.Consume("a.exclusive", "", true, true, false, false, nil); err == nil {
		for range deliveries {
			a.done.Add(1)
		}
	}
}

func serving(_ context.Context, _ *plainApp, channel *amqp.Channel) {
	if deliveries, err := channel.Consume("a.rpc", "", true, false, false, false, nil); err == nil {
		for d := range deliveries {
			_ = channel.Publish("", d.ReplyTo, false, false, amqp.Publishing{})
		}
	}
}

// calling waits for replies in a queue, which is a new exclusive one for "".
func calling(replyTo string) behaviour {
	return func(ctx context.Context, a *plainApp, channel *amqp.Channel) {
		queue := amqp.Queue{Name: replyTo}
		if replyTo == "" {
			queue, _ = channel.QueueDeclare("", false, true, true, false, nil)
		}
		replies, err := channel.Consume(queue.Name, "", true, false, false, false, nil)
		request := amqp.Publishing{ReplyTo: queue.Name}
		for err == nil && sleep(ctx, 300*time.Millisecond) && channel.Publish("", "a.rpc", false, false, request) == nil {
			select {
			case _, open := <-replies:
				if open {
					a.done.Add(1)
				}
			case <-time.After(4 * time.Second):
				a.missed.Add(1)
			}
		}
	}
}

const directReplyTo = "amq.rabbitmq.reply-to"

func tellsApart(all map[string]broker.ClientConnection) bool {
	direct, publisher := all["direct"].DirectReplies, all["publisher"].DirectReplies
	return all["poller"].Polls > 0 && all["publisher"].Unconfirmed && direct != nil && *direct && publisher != nil && !*publisher
}

// work checks that the applications of the class are on a cluster, and get all that is sent to them from the other one.
func (s *wholeScene) work(apps map[string]*plainApp, cluster, other string) {
	s.t.Helper()
	before, missed := map[string]int64{}, map[string]int64{}
	for name, a := range apps {
		until(s.t, name+" is on "+cluster, func() bool { return a.cluster.Load() == cluster })
		reason := fmt.Sprint(a.reason.Load())
		if !strings.Contains(reason, "Warren") || !strings.Contains(reason, "ClusterSplit whole/split") {
			s.t.Errorf("%s was closed with %q", name, reason)
		}
		before[name], missed[name] = a.done.Load(), a.missed.Load()
	}
	s.on(other, s.from).send(slices.Concat(letters(20, "ev", "a.polled", ""), letters(20, "ev", "a.exclusive", "")))
	for _, name := range []string{"poller", "exclusive", "caller", "direct"} {
		a := apps[name]
		until(s.t, name+" has 20 more messages", func() bool { return a.done.Load() >= before[name]+20 })
		if a.missed.Load() > missed[name] {
			s.t.Errorf("%s has unanswered calls on %s", name, cluster)
		}
		s.t.Logf("%s on %s: %d received, %d calls unanswered in all", name, cluster, a.done.Load(), a.missed.Load())
	}
}

// All applications have the same user and address. They move from 3.10 to 4.3 and back.
func TestApplicationsMoveWhole(t *testing.T) {
	parallelInTurn(t)
	s := newWholeScene(t, "whole")
	apps := map[string]*plainApp{}
	for name, run := range map[string]behaviour{
		"poller": polling, "exclusive": consumingExclusively, "server": serving, "caller": calling(""), "direct": calling(directReplyTo),
	} {
		apps[name] = s.start(name, "", run)
	}
	apps["server's publisher"] = s.start("server", "", publishing)
	publisher := s.start("publisher", source, publishing)
	s.reports(source, tellsApart)

	s.apply()
	s.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay,
		string(split.CallersSeparated), "caller (user whole", "direct (user whole", "a.rpc, which server (user whole")
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].Service = true })
	s.approve()
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady, v1alpha1.ConditionCallersColocated)
	s.work(apps, "a", source)
	if closes := publisher.closes.Load(); closes != 1 {
		t.Errorf("the publisher that does not use the Service was closed %d times", closes)
	}

	strays := []*plainApp{s.start("stray-poller", source, polling), s.start("stray caller", source, calling(""))}
	s.warns("stray-poller")
	s.warns("a.polled")
	strays[0].stop()
	s.awaitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonCallersSeparated, "stray caller", "a.rpc", "server")
	strays[1].stop()

	publisher = s.start("publisher", "a", publishing)
	s.reports("a", tellsApart)
	publisher.stop()
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RollBack = true })
	(&relayScene{mesh: s.mesh}).settles("a:Source")
	s.work(apps, source, "a")
	for _, a := range apps {
		a.stop()
	}
	s.details()
}

// details switches to rates_mode detailed, in which a broker reports the exchanges and queues of a channel.
func (s *wholeScene) details() {
	for cluster, b := range s.brokers {
		_, err := b.Run("rabbitmqctl", "eval", "application:set_env(rabbitmq_management_agent, rates_mode, detailed), "+
			"application:set_env(rabbitmq_management, rates_mode, detailed), "+
			"[application:stop(A) || A <- [rabbitmq_management, rabbitmq_management_agent]], "+
			"[ok = application:start(A) || A <- [rabbitmq_management_agent, rabbitmq_management]].")
		must(s.t, err)
		s.start("poller", cluster, polling)
		s.start("publisher", cluster, publishing)
		s.reports(cluster, func(all map[string]broker.ClientConnection) bool {
			poller, publisher := all["poller"], all["publisher"]
			return poller.Detailed && slices.Equal(poller.Polled, []string{"a.polled"}) && slices.Equal(publisher.Exchanges, []string{"ev"})
		})
	}
}
