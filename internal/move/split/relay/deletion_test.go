package relay_test

import (
	"slices"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// deadLettersOfA declares the exchange dlx, which the policy of every queue names, and gives a.q a dead-letter routing key.
func deadLettersOfA(w *relaytest.World, exchangeArguments map[string]any) {
	w.DeclareExchange("a", broker.Exchange{Name: "dlx", Type: "direct", Durable: true, Arguments: exchangeArguments})
	w.Redeclare("a.q", map[string]any{"x-dead-letter-exchange": "dlx", "x-dead-letter-routing-key": "dead"})
}

func deadLettersToB(w *relaytest.World) {
	deadLettersOfA(w, nil)
	w.Bind("a", "dlx", "b.q", "dead")
}

func TestRelaysAreNotRemovedWhileDeadLettersNeedThem(t *testing.T) {
	const crosses = "a.q on a can dead-letter to b.q on b"
	byAlternate := func(w *relaytest.World) {
		w.DeclareExchange("a", broker.Exchange{Name: "rest", Type: "fanout", Durable: true})
		w.Bind("a", "rest", "b.q", "")
		deadLettersOfA(w, map[string]any{"alternate-exchange": "rest"})
	}

	for name, c := range map[string]struct {
		declare func(*relaytest.World)
		// want is empty if the relays are removed.
		want string
	}{
		"a binding":             {deadLettersToB, crosses},
		"an alternate exchange": {byAlternate, crosses},
		"the name of a queue": {func(w *relaytest.World) {
			w.Redeclare("a.q", map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "b.q"})
		}, crosses},
		"any name": {func(w *relaytest.World) { w.Redeclare("a.q", map[string]any{"x-dead-letter-exchange": ""}) }, crosses},
		"a policy": {func(w *relaytest.World) {
			w.On("a").Policies = append(w.On("a").Policies, broker.Policy{VHost: "/", Name: "dead", Pattern: "^a", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"dead-letter-exchange": "events"}})
		}, crosses},
		"a temporary queue": {func(w *relaytest.World) {
			session := w.Declare("a", "session")
			session.Exclusive = true
			session.Arguments = map[string]any{"x-dead-letter-exchange": "events"}
		}, "session on a can dead-letter to b.q on b"},
		"a copy that is no relay": {func(w *relaytest.World) {
			w.Plan.Queues[0].Relay = split.LocalCopies
			w.Redeclare("a.q", map[string]any{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "b.q"})
		}, "a.q on old can dead-letter to b.q on b"},
		"a queue at the same home": {func(w *relaytest.World) {
			byAlternate(w)
			w.Declare("a", "a.dead")
			w.Bind("a", "dlx", "a.dead", "dead")
		}, ""},
		"a home that is gone": {func(w *relaytest.World) {
			deadLettersToB(w)
			w.Settle()
			w.Cluster("b").Unreadable = "deleted"
			w.Cluster("b").Gone = true
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, false)
			w.MoveAll()
			c.declare(w)
			w.Pass(5 * time.Minute)

			w.Leave()

			removed := w.Queue(relay.Source, "b.q") == nil
			if c.want == "" && (!removed || len(w.Last.Stranded) > 0) {
				t.Errorf("the relays stay: %q", w.Last.Stranded)
			}
			if c.want != "" && (removed || w.Queue("a", "b.q") == nil || !slices.Contains(w.Last.Stranded, c.want)) {
				t.Errorf("the links are %q, and the removal waits for %q", w.Links(), w.Last.Stranded)
			}
		})
	}
}

func TestARemovalOfRelaysContinuesOnceNoDeadLetterCrosses(t *testing.T) {
	w := relaytest.New(t, false)
	w.MoveAll()
	deadLettersToB(w)
	w.Settle()
	w.Leave()
	w.Expect(relaytest.Moved, relaytest.LinksMoved)

	// An outage hides the route, and does not end it.
	w.Split.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionDeletionBlocked, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonDeadLettersCross},
	}
	w.Cluster("a").Unreadable = "down"
	w.Settle()
	w.Binds("b.q", 3)
	w.Binds("a.q", 3)

	w.Cluster("a").Unreadable = ""
	w.Unbind(w.On("b"), broker.Binding{VHost: "/", Source: "dlx", Destination: "b.q", RoutingKey: "dead"})
	w.Settle()
	w.Expect(relaytest.Moved, "")
}

func TestRelaysReturnForDeadLettersThatBeginToCrossDuringTheirRemoval(t *testing.T) {
	w := relaytest.New(t, false)
	w.MoveAll()
	w.Leave()
	w.Expect(relaytest.Moved, "")

	w.Queue("a", "a.q").Arguments = map[string]any{"x-dead-letter-exchange": "events"}
	w.Settle()

	w.Expect(relaytest.Moved, relaytest.LinksMoved)
}
