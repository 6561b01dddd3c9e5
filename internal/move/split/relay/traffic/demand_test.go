package traffic_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

const idle = "a.idle"

// withIdleRelay returns a split with so many planned queues that the relay of one on cluster b has no policy.
func withIdleRelay(t *testing.T) *relaytest.World {
	w := relaytest.New(t, false)
	w.Plan.Relays.OnDemand = true
	w.MoveAll()

	planned := w.Plan.Queues[0]
	for i := range split.ManyQueues { // these have been deleted since
		planned.Name = fmt.Sprint("a.zz", i)
		w.Plan.Queues = append(w.Plan.Queues, planned)
	}
	planned.Name = idle
	w.Plan.Queues = append(w.Plan.Queues, planned)
	w.Declare("a", idle)
	w.Settle()

	if w.Queue("b", idle) == nil || len(w.PoliciesOf("b", idle)) > 0 {
		t.Fatalf("the relay is %+v, with the policies %v", w.Queue("b", idle), w.PoliciesOf("b", idle))
	}
	return w
}

func addPolicy(w *relaytest.World, definition map[string]any) {
	v := w.On("b")
	v.Policies = append(v.Policies, broker.Policy{VHost: "/", Name: "own", Pattern: "idle", ApplyTo: broker.ApplyToQueues, Definition: definition})
}

func TestAnIdleRelayOfALargeVHostGetsItsPolicyWithItsFirstMessage(t *testing.T) {
	w := withIdleRelay(t)

	w.Fill("b", idle, 1, 1)
	w.Pass(10 * time.Second)

	if !strings.Contains(w.Links(), idle+":b>a") || len(w.PoliciesOf("b", idle)) == 0 {
		t.Errorf("the links are %s, and the policies %v", w.Links(), w.PoliciesOf("b", idle))
	}
}

func TestAnIdleRelayIsProtectedFromTheLimitsOfUsers(t *testing.T) {
	w := withIdleRelay(t)

	addPolicy(w, map[string]any{"message-ttl": int64(1000)})
	w.Pass(10 * time.Second)

	if relay := w.Queue("b", idle); !w.Names().OwnsPolicy(relay.Policy) {
		t.Errorf("the relay is %+v", relay)
	}
}

func TestAnIdleRelayThatExpiresIsNoDeletion(t *testing.T) {
	w := withIdleRelay(t)

	addPolicy(w, map[string]any{"expires": int64(1000)})
	w.Drop("b", idle)
	w.Pass(2 * time.Minute)

	if w.Queue("a", idle) == nil || w.Queue("b", idle) == nil {
		t.Errorf("the queue is %+v, and its relay %+v", w.Queue("a", idle), w.Queue("b", idle))
	}
}
