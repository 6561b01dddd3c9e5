package budget_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// The limits in a budget of 1 GiB.
const openLimit, reserve = int64(768 << 20), int64(128 << 20)

func limitOf(w *relaytest.World, queue string) int64 {
	return w.Limits("a", queue)["max-length-bytes"].(int64)
}

func withRelays(t *testing.T, n int) *relaytest.World {
	w := relaytest.New(t, false)
	w.DeclareMany(n)
	w.Step()
	return w
}

func policyWrites(w *relaytest.World, steps int) (writes int) {
	for range steps {
		w.Step()
		for _, action := range w.Last.Actions["a"] {
			if action.Verb == broker.PutPolicy {
				writes++
			}
		}
	}
	return writes
}

func TestOnlyTheClassThatFillsABudgetIsHeldToShares(t *testing.T) {
	w := withRelays(t, 1000)
	if got := limitOf(w, "a.new-000"); got != openLimit {
		t.Fatalf("an empty relay has the limit %d", got)
	}

	for i := range 500 {
		w.Fill("a", fmt.Sprintf("a.new-%03d", i), int64(1+i), 5<<10)
	}
	writes := policyWrites(w, 2)
	t.Logf("the division takes %d policy writes", writes)

	if idle, other := limitOf(w, "a.new-999"), limitOf(w, "b.q"); idle > 1<<20 || other != reserve || writes > 100 {
		t.Errorf("a relay of that class has the limit %d and one of another class %d, after %d writes", idle, other, writes)
	}
}

func TestLimitsDoNotFlap(t *testing.T) {
	w := withRelays(t, 20)
	w.Fill("a", "a.q", 500, 1<<20)
	if writes := policyWrites(w, 3); writes > 0 || !w.Last.Filling {
		t.Errorf("below half the budget, there are %d writes and filling is %t", writes, w.Last.Filling)
	}

	for _, mebibytes := range []int64{520, 300, 300, 300, 0, 520, 0} {
		w.Fill("a", "a.q", mebibytes, 1<<20)
		w.Pass(30 * time.Second)
		if got := limitOf(w, "b.q"); got != reserve {
			t.Fatalf("at %d MiB, the limit is %d", mebibytes, got)
		}
	}

	w.Pass(time.Minute)
	if got := limitOf(w, "b.q"); got != openLimit {
		t.Errorf("in an unused budget, the limit is %d", got)
	}
}

func TestTheSharesOfAnEarlierReleaseAreRaised(t *testing.T) {
	w := relaytest.New(t, false)
	for i, p := range w.On("a").Policies {
		w.On("a").Policies[i].Name = w.Names().Policy("earlier", p.Name)
		p.Definition["max-length-bytes"] = int64(1 << 20)
	}
	w.Record.Rejections = nil
	w.Queue("a", "a.q").Published = new(int64(99))
	w.Restart()

	w.Pass(time.Minute)

	if got := limitOf(w, "a.q"); got != openLimit || len(w.Last.Urgent) > 0 {
		t.Errorf("the limit is %d, with the warnings %q", got, w.Last.Urgent)
	}
}

func TestARelayOfUnknownLengthKeepsItsLimitAndLeavesRoom(t *testing.T) {
	w := withRelays(t, 20)
	w.Queue("a", "a.new-000").Messages = nil
	w.Fill("a", "a.q", 520, 1<<20)

	w.Pass(30 * time.Second)

	if unknown, filling := limitOf(w, "a.new-000"), limitOf(w, "a.q"); unknown != openLimit || filling < 640<<20 {
		t.Errorf("it has the limit %d, and the relay that fills %d", unknown, filling)
	}
}

func TestALowerLimitDropsNothing(t *testing.T) {
	t.Run("a queue that drops keeps room for what is arriving", func(t *testing.T) {
		w := relaytest.New(t, false)
		w.Cluster("b").Unreadable = "down"
		buffer := w.Declare("a", "federation: events -> b:"+w.Names().Fixture(snapshot.HelperSuffix)).Name
		w.Pass(10 * time.Second)

		w.Fill("a", "b.q", 768, 1<<20)
		w.Fill("a", buffer, 200, 1<<20)
		w.Queue("a", buffer).Published = new(int64(100))
		w.Pass(10 * time.Second)

		if got := limitOf(w, buffer); got < 300<<20 || got == openLimit {
			t.Errorf("with 200 MiB, and 100 more in ten seconds, its limit is %d MiB", got>>20)
		}
	})
}

func TestEmptyRelaysAreWatchedIfTheirTrafficCouldFillTheDisk(t *testing.T) {
	for busy, watched := range map[int]bool{2: false, 3: true} {
		w := withRelays(t, 3)
		w.Pass(10 * time.Second)
		for i := range busy {
			w.Queue("a", fmt.Sprintf("a.new-%03d", i)).Published = new(int64(200_000))
		}

		w.Pass(10 * time.Second)

		if w.Last.Filling != watched {
			t.Errorf("with %d busy relays, filling is %t", busy, w.Last.Filling)
		}
	}
}

func TestANewLimitTakesEffectWhileRelaysFill(t *testing.T) {
	w := withRelays(t, 20)
	w.Fill("a", "a.q", 520, 1<<20)

	for mebibytes := int64(8); mebibytes <= 512; mebibytes *= 3 {
		w.Fill("a", "a.new-000", mebibytes, 1<<20)
		w.Step()

		if policies := w.PoliciesOf("a", "a.new-000"); len(policies) > 2 {
			t.Fatalf("the relay keeps replaced policies: %+v", policies)
		}
	}
}
