package budget_test

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

// withDelayedBacklog leaves twice the budget to expire on the source, from a.q into b.q.
func withDelayedBacklog(t *testing.T) *relaytest.World {
	w := relaytest.New(t, false)
	w.On(relay.Source).Policies = nil
	w.Redeclare("a.q", map[string]any{"x-message-ttl": time.Hour.Milliseconds(), "x-dead-letter-exchange": "events"})
	w.Plan.Queues[1].TakesDead = true
	w.Fill(relay.Source, "a.q", 2048, 1<<20)
	w.MoveAll()
	return w
}

func TestARelayHasRoomForTheDelayedMessagesOfItsCluster(t *testing.T) {
	w := withDelayedBacklog(t)
	w.Cluster("b").Unreadable = "down"

	for _, expired := range []int64{0, 1000, 2040} {
		w.Fill(relay.Source, "a.q", 2048-expired, 1<<20)
		w.Fill(relay.Source, "b.q", expired, 1<<20)
		w.Pass(15 * time.Second)

		if limit := w.Limits(relay.Source, "b.q")["max-length-bytes"].(int64); limit < 2<<30 {
			t.Errorf("after %d messages, the limit is %d MiB", expired, limit>>20)
		}
	}
}

func TestDelayedMessagesThatALinkFetchesCountForNoBudget(t *testing.T) {
	w := withDelayedBacklog(t)

	w.On("a").Consumers["a.q"] = relaytest.App
	w.Pass(20 * time.Second)
	w.LimitsAre(relay.Source, "b.q", map[string]any{"max-length-bytes": openLimit})

	w.Fill(relay.Source, "a.q", 0, 0)
	w.Pass(20 * time.Second)
	w.LimitsAre(relay.Source, "a.q", map[string]any{"max-length-bytes": openLimit})
}
