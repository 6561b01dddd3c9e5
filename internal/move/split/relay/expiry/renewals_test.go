package expiry_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestWhenTheHomeIsDeclaredAgain(t *testing.T) {
	const renewed = "DeclareQueue a.q on old"
	relaytest.Run(t, []relaytest.Case{
		{Name: "at once after a restart", Want: renewed, Do: (*relaytest.World).Restart},
		{Name: "not in every reconcile", Not: renewed, Do: func(w *relaytest.World) {
			consumed("a")(w)
			w.Step()
			w.Forget()
		}},
	}, expiring, (*relaytest.World).Settle)
}

func TestWhetherAQueueIsLeftToExpire(t *testing.T) {
	for _, c := range []struct {
		name   string
		before past
		now    changes
		want   bool
	}{
		{"all copies have expired once", past{Stage: "local", Cleared: "old a b"}, nil, true},
		{"one has not", past{Stage: "local", Cleared: "old a"}, nil, false},
		{"one cannot be read", past{Stage: "local", Cleared: "old a b"}, changes{outage}, false},
		{"the home is being restored", past{Stage: "restoring", Cleared: "old a b"}, changes{expired(relay.Source)}, false},
	} {
		result, q, _ := follow(t, c.before, c.now)
		if got := result.Dormant(q); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestWhatIsNoSignOfUseOrOfLoss(t *testing.T) {
	relaytest.Run(t, []relaytest.Case{
		{Name: "an outage of a copy with messages", Not: "expired on b", Do: func(w *relaytest.World) {
			consumed(relay.Source)(w)
			holds("b")(w)
			w.Step()
			outage(w)
		}},
		{Name: "a relay that its intake has kept alive", Not: "a.q:", Do: func(w *relaytest.World) {
			expired(relay.Source)(w)
			w.Pass(lease / 2)
		}},
		{Name: "messages from before a restart", Not: "Warren keeps it", Do: func(w *relaytest.World) {
			holds(relay.Source)(w)
			receives("a")(w)
			w.Restart()
			w.Pass(lease + lease/4)
		}},
	}, expiring, (*relaytest.World).Settle)
}
