package relay

import (
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/link"
	"github.com/warren-mq/warren/internal/topology"
)

// test/migration sends messages through helpers, sieves and outboxes on real brokers. These tests cover when they come and go.

const callersKey = "reply.0b0ad1f4-55d9-4c4e-9d0c-1f1f1f1f1f1f"

func (w *world) subscribe(key, queue, routingKey string) {
	q := durable(queue)
	q.Exclusive = true
	w.on(key).Queues, w.on(key).Bindings = append(w.on(key).Queues, q), append(w.on(key).Bindings, bound(queue, routingKey))
}

// fixtures checks how many exchanges with a suffix a cluster has.
func (w *world) fixtures(key, suffix string, want int) {
	w.t.Helper()
	all := slices.DeleteFunc(slices.Clone(w.on(key).Exchanges), func(e broker.Exchange) bool { return !strings.HasSuffix(e.Name, suffix) })
	if len(all) != want {
		w.t.Fatalf("cluster %q has %+v, want %d", key, all, want)
	}
}

func (w *world) leave() {
	w.Split.DeletionTimestamp = &metav1.Time{Time: w.Now}
	w.Split.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
	w.settle()
}

func TestAHelperOutlivesItsSubscribers(t *testing.T) {
	w := newWorld(t, false)
	w.subscribe("a", "amq.gen-1", "order.*")
	w.settle()
	w.reports("the subscribers of exchange events on a get only messages that are published there: it lacks rabbitmq_federation")
	w.cluster("a").Federation = true
	w.settle()
	w.fixtures("a", tapSuffix, 1)
	if w.fixtures("b", helperSuffix, 0); len(w.on("a").Upstreams) != 2 || len(w.last.Subscriptions)+len(w.last.Warnings) > 0 {
		t.Fatalf("upstreams %v after %+v", w.on("a").Upstreams, w.last)
	}
	w.drop("a", "amq.gen-1")
	w.settle()
	w.fixtures("a", tapSuffix, 0)
	w.fixtures("a", helperSuffix, 1)
	v := &vhost{pass: &pass{owner: Owner(w.Split)}}
	helper := v.helperName(&site{Cluster: w.cluster("a")}, &broker.Exchange{Name: "events", Type: "topic"})
	w.on("b").Exchanges = append(w.on("b").Exchanges, broker.Exchange{VHost: "/", Name: "federation: events -> a:" + helper + " A"})
	w.settle()
	w.fixtures("b", " A", 1)
	w.leave()
	w.fixtures("b", " A", 0)
	if w.fixtures("a", helperSuffix, 0); len(w.on("a").Upstreams)+len(w.on("a").Policies) > 0 {
		t.Errorf("a has %v and %+v", w.on("a").Upstreams, w.on("a").Policies)
	}
}

func TestAHelperPrecedesTheSubscribersOfAClass(t *testing.T) {
	w := newWorld(t, true)
	w.cluster(Source).Federation, w.cluster("a").Federation, w.cluster("b").Federation = true, true, true
	w.subscribe(Source, "amq.gen-1", "order.*")
	w.move(0)
	w.pass(30 * time.Second)
	w.expect("Source/Switching Source/Settled", linksBefore)
	w.fixtures("a", helperSuffix, 1)
	w.fixtures("b", helperSuffix, 0)
}

func TestSubscribersThatComeAndGoDoNotHoldACutover(t *testing.T) {
	w := newWorld(t, false)
	w.cluster("a").Federation = true
	w.move(0, 1)
	for i := range 60 {
		w.subscribe("a", "amq.gen-"+strings.Repeat("x", i), "order.*")
		w.step()
	}
	w.expect(moved, linksMoved)
}

func TestAFederationLinkWithoutAConsumerUpstreamIsRestarted(t *testing.T) {
	for slow, after := range map[time.Duration]time.Duration{0: downAfter, time.Minute: link.StatisticsRounds * time.Minute} {
		w := newWorld(t, false)
		w.cluster("a").Federation, w.on("b").SlowStatistics = true, slow
		w.subscribe("a", "amq.gen-1", "order.*")
		w.settle()
		clear(w.on("b").Consumers)
		if w.pass(after); len(w.on("b").Consumers)+len(w.last.Problems) > 0 {
			t.Fatalf("the link did not get %s to start: %+v", after, w.last)
		}
		w.step()
		w.reports("the federation link of exchange events from b to a is down")
		if w.settle(); len(w.last.Problems) > 0 {
			t.Errorf("the link was not restarted: %q", w.last.Problems)
		}
	}
}

func TestTheFederationOfAnEarlierReleaseStaysUntilTheHelpersRun(t *testing.T) {
	w := newWorld(t, false)
	v := &vhost{pass: &pass{owner: Owner(w.Split)}, name: "/"}
	earlier, upstream := v.policyName(digest(8, "earlier")), v.linkName("", "b", "a")
	w.on("a").Policies = append(w.on("a").Policies, broker.Policy{VHost: "/", Name: earlier, Pattern: topology.ExactPatterns([]string{"events"})[0],
		ApplyTo: broker.ApplyToExchanges, Priority: highest, Definition: map[string]any{"federation-upstream-set": "set"}})
	w.cluster("a").Federation, w.on("a").Upstreams[upstream] = true, true
	w.subscribe("a", "amq.gen-1", "order.*")
	for _, stays := range []bool{true, false} {
		w.step()
		if _, linked := w.on("a").Upstreams[upstream]; linked != stays || (topology.Find(w.on("a").Policies, earlier) != nil) != stays {
			t.Fatalf("want them to stay (%t): %v, %+v", stays, w.on("a").Upstreams, w.on("a").Policies)
		}
	}
}

func TestASieveRemembersTheKeysOfCallers(t *testing.T) {
	w := newWorld(t, false)
	keys := func(want ...string) {
		t.Helper()
		w.settle()
		var got []string
		for _, b := range w.on("b").Bindings {
			if strings.HasSuffix(b.Source, replySuffix) && b.RoutingKey != "" {
				got = append(got, b.RoutingKey)
			}
		}
		if !slices.Equal(got, want) {
			t.Fatalf("the sieves pass %q, want %q", got, want)
		}
	}
	w.subscribe("a", "amq.gen-1", "order.created")
	keys()
	w.subscribe("a", "amq.gen-2", callersKey)
	keys("reply.*")
	w.drop("a", "amq.gen-2")
	w.Memory, w.Record = Memory{}, Record{}
	keys("reply.*")
	w.Split.Spec.ReplyExchanges = []string{"events"}
	keys("#")
	w.Split.Spec.ReplyExchanges = nil
	w.subscribe("a", "amq.gen-3", callersKey)
	keys("reply.*")
	w.Split.Spec.ReplyExchanges = []string{"another"}
	keys()
	w.Split.Spec.ReplyExchanges = nil
	keys("reply.*")

	w.on(Source).Bindings = append(w.on(Source).Bindings, broker.Binding{VHost: "/", Source: "all", Destination: "events", ToExchange: true})
	w.on(Source).Exchanges = append(w.on(Source).Exchanges, broker.Exchange{VHost: "/", Name: "all", Type: "fanout", Durable: true})
	keys()
	w.reports("the first replies to a new caller through exchange events can be lost: it gets messages from another exchange")
	if w.expect(before, linksBefore); len(w.on("b").Queues) != 2 {
		t.Errorf("b has %+v", w.on("b").Queues)
	}
}

func TestAQueueThatExpiresHasAConsumerThroughoutItsCutover(t *testing.T) {
	w := newWorld(t, false)
	w.queue(Source, "a.q").Arguments = map[string]any{"x-expires": int64(86_400_000)}
	w.settle()
	w.expect(before, "a.q:a>a a.q:b>b b.q:a>old b.q:b>old out:a>old out:b>old")
	w.drop("b", "a.q") // its intake was down
	w.on(Source).Consumers["a.q"] = app
	w.move(0)
	w.settle()
	w.binds("a.q", 3)
	w.reports("the relay of a.q on old can drop messages because of its x-expires: enable rabbitmq_shovel")

	w.cluster(Source).Shovelling, w.Plan.Relays.Classes[0].Service = true, true
	w.settle()
	w.expect("Target/Draining Source/Settled", "a.q:a>a a.q:b>b a.q:old>old b.q:a>old b.q:b>old out:b>a out:old>a")
	box := (&vhost{pass: &pass{owner: Owner(w.Split)}}).outboxName("a.q")
	w.queue("a", box).Messages = new(int64(3))
	w.on("a").Consumers["a.q"], w.on(Source).Consumers["a.q"] = app, nil
	w.pass(time.Minute)
	w.expect("Target/Draining Source/Settled", "a.q:b>b a.q:old>old b.q:a>old b.q:b>old out:a>a out:b>a out:old>a")
	w.queue("a", box).Messages = new(int64)
	w.settle()
	w.expect(half, "a.q:b>b a.q:old>old b.q:a>old b.q:b>old out:b>a out:old>a")

	w.queue("b", box).Messages = new(int64(3))
	if w.leave(); w.queue("a", box) != nil || w.queue(Source, box) != nil || w.queue("b", "a.q") == nil || w.last.Left == 0 {
		t.Errorf("only b has messages, and is to keep its relay: %+v", w.last)
	}
}

func TestAQueueThatHasExpiredReturnsForTheMessagesOfAnOutbox(t *testing.T) {
	w := newWorld(t, false)
	w.queue(Source, "a.q").Arguments = map[string]any{"x-expires": int64(86_400_000)}
	w.settle()
	box := (&vhost{pass: &pass{owner: Owner(w.Split)}}).outboxName("a.q")
	w.drop(Source, "a.q")
	w.queue("a", box).Messages = new(int64(3))
	if w.settle(); w.queue("a", box) == nil || w.queue(Source, "a.q") == nil {
		t.Errorf("problems %q with %+v", w.last.Problems, w.on("a").Queues)
	}
	w.binds("a.q", 3)
}

func TestAClassWithOutboxesWaitsForTheEndOfAnAlarm(t *testing.T) {
	w := newWorld(t, true)
	w.queue(Source, "a.q").Arguments, w.cluster(Source).Shovelling = map[string]any{"x-expires": int64(86_400_000)}, true
	w.settle()
	w.on(Source).Alarms = []string{"memory alarm on rabbit@old"}
	w.move(0)
	w.settle()
	w.reports("the relay of a.q on old could not be emptied into its outbox before the end of the memory alarm")
}

func TestLinksIntoAQueueThatDeadLettersRejectionsDeliverPortions(t *testing.T) {
	w := newWorld(t, false)
	home := w.queue(Source, "a.q")
	home.EffectiveDefinition = map[string]any{"max-length": int64(100_000), "overflow": "reject-publish-dlx", "dead-letter-exchange": "dlx"}
	w.settle()
	w.expect(before, linksBefore)
	home.Ready, w.queue("a", "a.q").Messages = new(int64(99_995)), new(int64(15))
	if w.step(); len(w.last.Link) != 1 || w.last.Link[0].Most != 5 || len(w.last.Unlink) != 1 {
		t.Fatalf("links %+v, removed %+v", w.last.Link, w.last.Unlink)
	}
	w.reports("queue a.q has overflow reject-publish-dlx and little room")
	home.Ready = new(int64)
	w.step()
	if w.expect(before, linksBefore); len(w.last.Link) != 2 || w.last.Link[0].Most != 0 {
		t.Errorf("links %+v", w.last.Link)
	}
}
