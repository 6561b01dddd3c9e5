package copies_test

import (
	"maps"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestHowAMissingCopyIsDeclared(t *testing.T) {
	limited := map[string]any{"x-delivery-limit": int64(3)}
	for _, c := range []struct {
		name, on string
		// arguments are those of the quorum queue at home.
		arguments, wantArguments map[string]any
		want                     broker.QueueType
	}{
		{name: "the source gets the type that it had", on: relay.Source, want: broker.Classic},
		{name: "unless an argument needs a quorum queue", on: relay.Source, arguments: limited, want: broker.Quorum, wantArguments: limited},
		{name: "a target gets the planned type", on: "b", want: broker.Quorum},
	} {
		w := relaytest.New(t, false)
		w.MoveAll()
		w.Queue("a", "a.q").Arguments = c.arguments
		w.Fill("a", "a.q", 1, 1)
		w.Drop(c.on, "a.q")

		w.Step()

		if got := w.Queue(c.on, "a.q"); got.Type != c.want || !maps.Equal(got.Arguments, c.wantArguments) {
			t.Errorf("%s: got a %s queue with %v", c.name, got.Type, got.Arguments)
		}
	}
}

func TestACopyHasThePlannedTypeAndNoArgumentThatItsClusterRejects(t *testing.T) {
	w := relaytest.New(t, false)
	w.Plan.Queues[0].TargetType = broker.Classic
	w.Queue(relay.Source, "a.q").Arguments = map[string]any{"x-queue-version": int64(1)}
	w.Fill(relay.Source, "a.q", 1, 1)
	w.Drop("a", "a.q")

	w.Step()

	if got := w.Queue("a", "a.q"); got.Type != broker.Classic || len(got.Arguments) > 0 {
		t.Errorf("got a %s queue with %v", got.Type, got.Arguments)
	}
}

func TestAPlannedQueueWithALeaseIsStillConverted(t *testing.T) {
	w := relaytest.New(t, false)
	w.Redeclare("a.q", map[string]any{"x-expires": int64(86_400_000)})
	w.Step()
	w.Drop("a", "a.q")

	w.Step()

	if got := w.Queue("a", "a.q"); got == nil || got.Type != broker.Quorum {
		t.Errorf("the relay is %+v", got)
	}
}

func TestWhichDeclarationAllClustersFollow(t *testing.T) {
	for _, c := range []struct {
		name     string
		declared map[string]int64
		want     int64
	}{
		{"the only one, on a relay", map[string]int64{"b": 5}, 5},
		{"of two, the one at home", map[string]int64{relay.Source: 5, "a": 7}, 7},
	} {
		w := relaytest.New(t, false)
		w.MoveAll()
		for key, limit := range c.declared {
			w.Queue(key, "a.q").Arguments = map[string]any{"x-max-length": limit}
		}

		w.Settle()

		for _, cluster := range w.Clusters {
			if got := w.Queue(cluster.Key, "a.q").Arguments["x-max-length"]; got != c.want {
				t.Errorf("%s: %s has the limit %v", c.name, cluster.Name, got)
			}
		}
	}
}

func TestTheOutboxOfAMirroredRelayDeadLettersAsItsQueueDoes(t *testing.T) {
	w := relaytest.New(t, false)
	w.Redeclare("a.q", map[string]any{"x-dead-letter-exchange": "dead", "x-max-priority": int64(3)})
	w.Cluster(relay.Source).Shovelling = true
	w.On("a").Capabilities.ShovelsCancelOnFailover = false

	w.MoveAll()

	if got := w.Queue(relay.Source, w.Names().Outbox("a.q")).Arguments; !maps.Equal(got, map[string]any{"x-dead-letter-exchange": "dead"}) {
		t.Errorf("the outbox has %v", got)
	}
}
