package findings_test

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func movedWorld(t *testing.T) *relaytest.World {
	w := relaytest.New(t, true)
	w.Split.Spec.Classes[0].Queues = []string{"^a"}
	w.Split.Spec.Classes[1].Queues = []string{"^b"}
	w.MoveAll()
	return w
}

func TestEachCrossingHasItsRemedy(t *testing.T) {
	publish := func(w *relaytest.World, key string, rate float64, queues ...string) {
		w.Connect(key, broker.ClientConnection{Name: "shop"})
		w.Load(key).Publish("shop", "events", rate, queues...)
	}

	for name, c := range map[string]struct {
		do func(*relaytest.World)
		// want is empty for no crossing.
		want string
	}{
		"at home":         {func(w *relaytest.World) { publish(w, "a", 10, "a.q") }, ""},
		"a few messages":  {func(w *relaytest.World) { publish(w, "a", 0.06, "b.q") }, ""},
		"another Service": {func(w *relaytest.World) { publish(w, "a", 10, "b.q") }, "point shop (user app) at Service s-b"},
		"the source":      {func(w *relaytest.World) { publish(w, relay.Source, 10, "a.q") }, "point shop (user app) at Service s-a"},
		"short connections": {func(w *relaytest.World) { w.Load("a").Publish("gone", "events", 10, "b.q") },
			"find the publishers of these queues, and point those that send mostly to them at Service s-b"},
		"to an earlier class": {func(w *relaytest.World) { publish(w, "a", 10, "a.q", "b.q") },
			`{"op":"test","path":"/spec/classes/0/queues","value":["^a"]},{"op":"replace"`},
		"a whole pattern": {func(w *relaytest.World) {
			w.Split.Spec.Classes[0].Queues = []string{"^a", "it's"}
			publish(w, "b", 10, "a.q", "b.q")
		}, `{"op":"replace","path":"/spec/classes/0/queues","value":["it'"'"'s"]}`},
		"the only pattern": {func(w *relaytest.World) { publish(w, "b", 10, "a.q", "b.q") },
			"put these queues into a class on b, because the same messages also go to queues on b"},
		"dead letters": {func(w *relaytest.World) {
			w.Redeclare("b.q", map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "a.q"})
			w.Load("b").Count("a.q", 10, broker.QueueDelivered)
		}, "put these queues into a class on b, because they receive dead letters from queues on b"},
		"a consumer, to a queue that is busier at home": {func(w *relaytest.World) {
			w.Connect("a", broker.ClientConnection{Name: "shop/2"}, "a.q")
			publish(w, "a", 10, "b.q")
			publish(w, "b", 100, "b.q")
		}, "a second connection for these messages, to Service s-b"},
	} {
		t.Run(name, func(t *testing.T) {
			w := movedWorld(t)
			c.do(w)
			w.Pass(30 * time.Second)

			found := w.Last.Findings
			if !found.Measured || len(found.Crossings) != min(1, len(c.want)) {
				t.Fatalf("got %+v", found)
			}
			for _, crossing := range found.Crossings {
				if crossing.Rate != 10 || !strings.Contains(crossing.Remedy, c.want) {
					t.Errorf("got %+v", crossing)
				}
			}
		})
	}
}

func TestALightCrossingIsListed(t *testing.T) {
	w := movedWorld(t)
	w.Connect("a", broker.ClientConnection{Name: "shop"})
	w.Load("a").Publish("shop", "events", 6, "a.q")
	w.Load("a").Publish("shop", "events", 0.8, "a.q", "b.q")
	w.Pass(30 * time.Second)

	if got := w.Last.Findings.Crossings; len(got) != 1 || got[0].Rate != 0.8 {
		t.Errorf("got %+v", got)
	}
}

func TestABacklogWithoutAConsumerIsNamed(t *testing.T) {
	w := movedWorld(t)
	expect := func(after time.Duration, named bool) {
		t.Helper()
		w.Pass(after)
		got := strings.Join(w.Last.Findings.Unconsumed, "; ")
		if named != strings.Contains(got, "a.q has a backlog and no consumer on a: point its consumers and its autoscaler at Service s-a") {
			t.Fatalf("got %q", got)
		}
	}

	w.Fill("a", "a.q", 5, 1)
	expect(6*time.Minute, false)
	w.Fill("a", "a.q", 6, 1)
	expect(time.Second, true)

	w.Queue("a", "a.q").Consumers = nil
	expect(time.Second, false)
	w.Queue("a", "a.q").Consumers = new(int64)
	w.Fill("a", "a.q", 1000, 1)
	expect(30*time.Second, false)
	expect(time.Minute, true)

	w.Queue("b", "b.q").Arguments = map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "a.q"}
	expect(time.Second, false)
}
