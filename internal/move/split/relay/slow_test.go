package relay_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

// slowStep is a reconcile that begins after a wait, and whose reading takes some time.
func slowStep(w *relaytest.World, wait, reading time.Duration) {
	for _, c := range w.Clusters {
		w.On(c.Key).ReadAt = w.Now.Add(wait)
	}
	w.Now = w.Now.Add(wait + reading)
	w.Step()
}

func TestASplitCompletesHoweverSlowItsReadingsAre(t *testing.T) {
	const defaultPoll = 30 * time.Second
	for _, reading := range []time.Duration{45 * time.Second, 10 * time.Minute, 2 * time.Hour} {
		w := relaytest.New(t, true)
		w.Move(0, 1)
		w.Split.Spec.SourceRetention = &metav1.Duration{}

		for i := range 40 {
			slowStep(w, defaultPoll, reading*time.Duration(1+2*(i%2))) // every other reconcile also plans
		}

		w.Expect(relaytest.Moved, "a.q:b>a b.q:a>b")
		if w.Queue(relay.Source, "a.q") != nil || !w.Last.SourceIdle {
			t.Errorf("with readings of %s, the source has not retired: %q", reading, w.Last.Pending)
		}
	}
}

func TestTheTimeOfAReadingDoesNotConfirmARemoval(t *testing.T) {
	w := relaytest.New(t, true)
	w.Unbind(w.On(relay.Source), relaytest.Bound("a.q", "k"))
	w.Step()

	slowStep(w, time.Second, time.Minute)
	w.Binds("a.q", 2)

	slowStep(w, time.Second, time.Minute)
	w.Binds("a.q", 0)
}
