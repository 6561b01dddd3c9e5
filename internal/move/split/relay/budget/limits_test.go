package budget_test

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestHowAClassicRelayOverflows(t *testing.T) {
	dropsHead := map[string]any{"x-overflow": "drop-head"}
	for _, c := range []struct {
		name                  string
		arguments, home, want map[string]any
	}{
		{"it dead-letters", nil, map[string]any{"max-length": int64(9), "overflow": "reject-publish-dlx"},
			map[string]any{"overflow": "reject-publish-dlx"}},
		{"only the home drops", nil, map[string]any{"max-length": int64(9)}, map[string]any{"overflow": "reject-publish"}},
		{"a limit as an argument", map[string]any{"x-max-length": int64(9)}, map[string]any{}, map[string]any{"overflow": "reject-publish"}},
		{"an argument would drop at the budget", dropsHead, map[string]any{"max-length": int64(1e9)}, map[string]any{"max-length": nil}},
		{"an argument would drop what the home keeps", dropsHead, map[string]any{}, map[string]any{"max-length": nil}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := relaytest.New(t, false)
			w.Redeclare("b.q", c.arguments)
			w.Queue(relay.Source, "b.q").EffectiveDefinition = c.home
			w.Pass(time.Minute)

			w.LimitsAre("a", "b.q", c.want)
		})
	}
}

func TestWhenARelayIsClosed(t *testing.T) {
	const closed = "the relays of b.q reject messages"
	full := func(w *relaytest.World) {
		w.Queue(relay.Source, "b.q").EffectiveDefinition = map[string]any{"max-length-bytes": int64(1000), "overflow": "reject-publish"}
		w.Fill(relay.Source, "b.q", 100, 10)
		w.Pass(time.Minute)
	}
	shrinks := func(queueType broker.QueueType, messages int64) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.Queue(relay.Source, "b.q").Type = queueType
			w.Fill(relay.Source, "b.q", messages, 10)
		}
	}

	relaytest.Run(t, []relaytest.Case{
		{Name: "an empty relay", Want: "warning: " + closed, Do: (*relaytest.World).Step},
		{Name: "a relay with messages", Want: "problem: " + closed, Do: func(w *relaytest.World) { w.Fill("a", "b.q", 1, 10) }},
		{Name: "a classic queue with some room", Not: closed, Do: shrinks(broker.Classic, 90)},
		{Name: "a quorum queue with some room", Want: closed, Do: shrinks(broker.Quorum, 90)},
		{Name: "a quorum queue with much room", Not: closed, Do: shrinks(broker.Quorum, 70)},
		{Name: "a stream", Not: closed, Do: shrinks(broker.Stream, 100)},
	}, full)
}

func TestSharesThatAreTooSmallAreReported(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "for the largest message", Want: "warning: classic relays on a reject or drop messages above their share", Do: func(w *relaytest.World) {
			w.Redeclare("b.q", nil)
			w.Split.Spec.MaxMessageSize = new(resource.MustParse("800Mi"))
		}},
		{Name: "until it grew", Want: "warning: messages for queue b.q were rejected or dropped on a", Do: func(w *relaytest.World) {
			w.Fill("a", "b.q", w.Limits("a", "b.q")["max-length-bytes"].(int64)>>20, 1<<20)
		}},
		{Name: "for subscribers", Want: "rejects or drops messages for the subscribers of other clusters", Do: func(w *relaytest.World) {
			w.Cluster("b").Unreadable = "down"
			buffer := w.Declare(relay.Source, "federation: events -> b:"+w.Names().Fixture(snapshot.HelperSuffix)).Name
			w.Step()
			w.LimitsAre(relay.Source, buffer, map[string]any{"ha-mode": "all", "dead-letter-exchange": nil, "overflow": nil})
			w.Fill(relay.Source, buffer, 2000, 1<<20)
		}},
	})
}

func TestMessagesOnTheirWayIntoAnOutboxCountForIt(t *testing.T) {
	w := relaytest.New(t, false)
	w.Redeclare("b.q", map[string]any{"x-expires": int64(86_400_000)})
	w.Settle()
	w.Fill("a", "b.q", 1, 1<<20)
	w.Step()

	if used := *w.Last.Budgets[0].Used; used != 2<<20 {
		t.Errorf("the relay and its outbox use %d bytes", used)
	}
}

func TestAClassicRelayRejectsNoDeadLetter(t *testing.T) {
	for name, route := range map[string]map[string]any{
		"by a binding":           {"x-dead-letter-exchange": "events"},
		"by its name":            {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "b.q"},
		"by the key it has kept": {"x-dead-letter-exchange": ""},
	} {
		w := relaytest.New(t, false)
		w.Redeclare("a.q", route)
		w.Redeclare("b.q", nil)
		w.MoveAll()

		// Only the home of a.q dead-letters.
		onHome, onOther := w.Limits("a", "b.q")["max-length"], w.Limits(relay.Source, "b.q")["max-length"]
		if onHome != nil || onOther == nil {
			t.Errorf("%s: the limit is %v beside the queue that dead-letters, and %v elsewhere", name, onHome, onOther)
		}
	}
}
