package cutover_test

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

const classSettled = "class a: Target/Settled"

func connectShop(w *relaytest.World, key string) {
	w.Connect(key, broker.ClientConnection{Name: "shop", User: "shop", Published: 1})
	w.Connect(key, broker.ClientConnection{Name: "worker", User: "worker"}, "a.q")
}

func runShop(w *relaytest.World, key string, rate float64) {
	w.Load(key).Publish("shop", "events", rate, "a.q")
	w.Load(key).Count("a.q", rate, broker.QueueDelivered, broker.QueueAcknowledged)
}

func busyShop(w *relaytest.World) {
	connectShop(w, relay.Source)
	runShop(w, relay.Source, 10)
}

// shopReturns cuts the class over. Its clients connect to the target, where nothing flows yet.
func shopReturns(w *relaytest.World) {
	w.CutOver()
	clear(w.Load(relay.Source).Rates)
	connectShop(w, "a")
}

func acceptMissing(w *relaytest.World, names string) {
	w.Split.Annotations = map[string]string{v1alpha1.AnnotationAcceptMissing: names}
}

// untilReported lets each case run until missing clients and traffic are overdue.
func untilReported(cases []relaytest.Case) []relaytest.Case {
	for i, c := range cases {
		cases[i].Do = func(w *relaytest.World) {
			c.Do(w)
			w.Pass(2 * time.Minute)
		}
	}
	return cases
}

func TestACutoverIsJudgedByItsTraffic(t *testing.T) {
	relaytest.Run(t, untilReported([]relaytest.Case{
		{Name: "all flows again", Want: classSettled, Do: func(w *relaytest.World) { runShop(w, "a", 4) }},
		{Name: "a trickle", Want: "have nearly stopped", Do: func(w *relaytest.World) { runShop(w, "a", 0.4) }},
		{Name: "a silent publisher", Want: "the publishes of shop (user shop at 10.0.0.1) (10/s before) have stopped", Do: (*relaytest.World).Restart},
		{Name: "only a backlog is consumed", Want: "the messages to a.q from shop", Do: func(w *relaytest.World) {
			w.Load("a").Count("a.q", 10, broker.QueueDelivered, broker.QueueAcknowledged)
		}},
		{Name: "the publisher stays on the source", Want: classSettled, Do: func(w *relaytest.World) {
			w.Connect(relay.Source, broker.ClientConnection{Name: "shop", User: "shop"})
			runShop(w, relay.Source, 10)
			w.Load("a").Count("a.q", 10, broker.QueueDelivered, broker.QueueAcknowledged)
		}},
		{Name: "only the link acknowledges", Want: "the acknowledgements of a.q by worker", Do: func(w *relaytest.World) {
			runShop(w, relay.Source, 10)
		}},
		{Name: "all is rejected", Want: "the messages are rejected", Do: func(w *relaytest.World) {
			w.Load("a").Count("a.q", 10, broker.QueueDelivered)
		}},
		{Name: "no statistics", Want: "cannot be measured: none", Not: "have stopped", Do: func(w *relaytest.World) { w.Load("a").Unknown = "none" }},
		{Name: "an accepted publisher releases its queue", Want: classSettled, Do: func(w *relaytest.World) { acceptMissing(w, "shop") }},
		{Name: "an empty queue releases nothing", Want: "the consumer of a.q (user worker)", Do: func(w *relaytest.World) {
			w.Disconnect("a", "worker")
		}},
		{Name: "a rollback expects the first traffic", Want: "have stopped: check the log of old", Do: func(w *relaytest.World) {
			w.Pass(time.Minute)
			w.Disconnect("a", "worker")
			w.Disconnect("a", "shop")
			w.Split.Spec.Classes[0].RollBack = true
			w.Pass(time.Minute)
		}},
		{Name: "the census of an earlier release", Want: classSettled, Do: func(w *relaytest.World) { w.Record.Census["a"].Baseline = nil }},
	}), busyShop, shopReturns)
}

func TestFaultsThatHaveRisenHoldACutover(t *testing.T) {
	faults := map[string]func(*relaytest.Load){
		"redelivered without progress: check the log of worker": func(l *relaytest.Load) {
			l.Count("a.q", 50, broker.QueueDelivered, broker.QueueRedelivered)
		},
		"more messages of shop (user shop at 10.0.0.1) are unroutable": func(l *relaytest.Load) { l.Publish("shop", "other", 1) },
		"more logins fail on a": func(l *relaytest.Load) { l.FailedLogins = 1 },
	}
	for want, fault := range faults {
		arrives := func(w *relaytest.World) {
			shopReturns(w)
			runShop(w, "a", 10)
			fault(w.Load("a"))
			w.Pass(time.Minute)
		}
		relaytest.Run(t, untilReported([]relaytest.Case{
			{Name: "new, across a restart", Want: want, Do: func(w *relaytest.World) {
				arrives(w)
				w.Restart()
			}},
			{Name: "accepted", Want: classSettled, Do: func(w *relaytest.World) {
				arrives(w)
				acceptMissing(w, "a.q, shop, failed-logins")
			}},
			{Name: "as before", Want: classSettled, Do: func(w *relaytest.World) {
				fault(w.Load(relay.Source))
				arrives(w)
			}},
		}), busyShop)
	}
}

func TestWhatACutoverDoesNotWaitFor(t *testing.T) {
	relaytest.Run(t, untilReported([]relaytest.Case{
		{Name: "a batch that has ended", Want: classSettled, Do: func(w *relaytest.World) {
			busyShop(w)
			w.Pass(2 * time.Minute)
			clear(w.Load(relay.Source).Rates)
			w.Pass(10 * time.Second)
			shopReturns(w)
		}},
		{Name: "a job that runs just now", Want: classSettled, Do: func(w *relaytest.World) {
			w.Load(relay.Source)
			w.Pass(3 * time.Minute)
			busyShop(w)
			w.Pass(30 * time.Second)
			w.CutOver()
		}},
		{Name: "a poller that has left", Want: classSettled, Do: func(w *relaytest.World) {
			w.Load(relay.Source)
			w.Pass(time.Minute)
			w.Load(relay.Source).Count("a.q", 10, broker.QueueDelivered)
			w.Queue(relay.Source, "a.q").Polled = new(int64(1))
			w.Queue(relay.Source, "a.q").PolledLately = true
			w.Step()
			w.Reach(v1alpha1.CutoverSwitching)
			w.Queue(relay.Source, "a.q").PolledLately = false
			w.CutOver()
		}},
		{Name: "a backlog that has been worked off", Want: classSettled, Do: func(w *relaytest.World) {
			connectShop(w, relay.Source)
			w.Load(relay.Source).Count("a.q", 10, broker.QueueDelivered, broker.QueueAcknowledged)
			w.Fill(relay.Source, "a.q", 500, 1)
			shopReturns(w)
			w.Fill(relay.Source, "a.q", 0, 1)
		}},
		{Name: "the consumer of a silent queue", Want: "because the queue was empty", Do: func(w *relaytest.World) {
			w.Load(relay.Source)
			w.Connect(relay.Source, broker.ClientConnection{Name: "worker"}, "a.q")
			w.CutOver()
		}},
		{Name: "unless its traffic is unknown", Want: "has not reconnected", Do: func(w *relaytest.World) {
			w.Load(relay.Source).Unknown = "none"
			w.Connect(relay.Source, broker.ClientConnection{Name: "worker"}, "a.q")
			w.CutOver()
		}},
		{Name: "the queue of one process", Want: classSettled, Do: func(w *relaytest.World) {
			const queue = "a.3f2b8c1e-9d4a-4e6b-8a7c-5d1f0e2b3c4d"
			w.Cluster(relay.Source).Shovelling = true
			w.Declare(relay.Source, queue).Arguments = map[string]any{"x-expires": int64(3_600_000)}
			w.Connect(relay.Source, broker.ClientConnection{Name: "worker"}, queue)
			w.Load(relay.Source).Count(queue, 10, broker.QueuePublished, broker.QueueDelivered, broker.QueueAcknowledged)
			shopReturns(w)
		}},
		{Name: "messages that only the source counts", Want: classSettled, Do: func(w *relaytest.World) {
			device := relaytest.Speaking("shop", "MQTT 3.1.1")
			device.Published = 1
			w.Connect(relay.Source, device, "a.q")
			runShop(w, relay.Source, 10)
			shopReturns(w)
			w.Connect("a", device, "a.q")
		}},
		{Name: "events that need no subscriber", Want: classSettled, Do: func(w *relaytest.World) {
			w.DeclareExchange(relay.Source, broker.Exchange{VHost: "/", Name: "celeryev", Type: "topic", Durable: true})
			busyShop(w)
			shopReturns(w)
			runShop(w, "a", 10)
			w.Load("a").Publish("shop", "celeryev", 1)
		}},
	}))
}

func TestNothingHidesABrokenApplication(t *testing.T) {
	relaytest.Run(t, untilReported([]relaytest.Case{
		{Name: "a backlog that is still draining", Want: "the publishes of shop", Do: func(w *relaytest.World) {
			busyShop(w)
			w.Fill(relay.Source, "a.q", 500, 1)
			shopReturns(w)
		}},
		{Name: "a failed cutover just before", Want: "the publishes of shop", Do: func(w *relaytest.World) {
			w.Load(relay.Source)
			w.Pass(3 * time.Minute)
			w.Split.Status.Traffic = &v1alpha1.SplitTrafficStatus{Cutovers: []v1alpha1.CutoverTraffic{{Class: "a"}}}
			busyShop(w)
			w.Step()
			w.Split.Status.Classes[0].Since.Time = w.Now
			shopReturns(w)
		}},
		{Name: "traffic that is not steady", Want: "redelivered without progress", Do: func(w *relaytest.World) {
			busyShop(w)
			w.Pass(10 * time.Second)
			clear(w.Load(relay.Source).Rates)
			shopReturns(w)
			w.Load("a").Count("a.q", 50, broker.QueueDelivered, broker.QueueRedelivered)
		}},
	}))
}

func TestASubscriptionHasToBeBoundAgain(t *testing.T) {
	w := relaytest.New(t, true)
	w.Load(relay.Source)
	w.Connect(relay.Source, broker.ClientConnection{Name: "listener"}, "before a reconnect")
	w.Pass(3 * time.Minute)
	w.Disconnect(relay.Source, "listener")
	w.Subscribe(relay.Source, "first", "k")
	w.Connect(relay.Source, broker.ClientConnection{Name: "listener"}, "first")
	w.CutOver()
	w.Connect("a", broker.ClientConnection{Name: "listener"}, "second")
	w.Pass(3 * time.Minute)
	w.Misses("the subscription of user app to exchange events is not bound")

	w.Bind("a", "events", "second", "another key")
	w.Pass(time.Minute)
	w.Expect(relaytest.Half, relaytest.LinksHalf)
}

func TestAnEarlyApprovalWaitsForABaseline(t *testing.T) {
	w := relaytest.New(t, true)
	busyShop(w)
	w.Move(0)
	w.Pass(30 * time.Second)
	if class := w.Split.Status.Classes[0]; !strings.Contains(class.WaitsFor, "the traffic of old to be measured") {
		t.Fatalf("it does not wait: %+v", class)
	}

	w.Reach(v1alpha1.CutoverDraining)
	if first := w.Last.Cutovers[0].Flows[0]; first.Before != 10 || first.After != nil {
		t.Errorf("before the class has drained: %+v", first)
	}

	shopReturns(w)
	runShop(w, "a", 8)
	w.Reach(v1alpha1.CutoverSettled)
	if c := w.Last.Cutovers[0]; c.Steady != 3 || c.Resumed != 3 || *c.Flows[0].After != 8 {
		t.Errorf("after it has settled: %+v", c)
	}
}

// The old home has counted nothing for most of its history, as after a rollback or a deployment.
func TestTheRateBeforeACutoverLeavesOutAnEarlierSilence(t *testing.T) {
	w := relaytest.New(t, true)
	w.Load(relay.Source)
	w.Pass(3 * time.Minute)
	busyShop(w)
	w.Pass(70 * time.Second)
	w.CutOver()

	flows := w.Record.Census["a"].Baseline.Flows
	if len(flows) != 3 {
		t.Fatalf("got %+v", flows)
	}
	for _, f := range flows {
		if f.Before != 10 || f.Slowest != 10 {
			t.Errorf("got %+v", f)
		}
	}
}

func TestAShortQuietDoesNotShortenTheBaselineOfABusyClass(t *testing.T) {
	for name, begin := range map[string]func(*relaytest.World){
		"a publisher and a consumer": busyShop,
		"an unknown publisher":       func(w *relaytest.World) { w.Load(relay.Source).Count("a.q", 10, broker.QueuePublished) },
	} {
		w := relaytest.New(t, true)
		w.Split.Spec.Migration.Quiet.Duration = 15 * time.Second
		begin(w)
		w.Move(0)

		w.Pass(50 * time.Second)
		if class := w.Split.Status.Classes[0]; !strings.Contains(class.WaitsFor, "to be measured for 1m0s") {
			t.Errorf("with %s, it does not wait: %+v", name, class)
		}
	}
}
