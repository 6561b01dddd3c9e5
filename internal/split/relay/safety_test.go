package relay

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
)

const switching = "Source/Switching Source/Settled"

// reach moves class a until it has just entered a phase.
func (w *world) reach(phase v1alpha1.CutoverPhase) {
	w.t.Helper()
	w.move(0)
	for range 100 {
		w.step()
		if w.Split.Status.Classes[0].Phase == phase {
			return
		}
	}
	w.t.Fatalf("class a does not reach phase %s: %+v", phase, w.Split.Status.Classes[0])
}

// keep runs for three minutes, and repeats a fault before each reconcile.
func (w *world) keep(fault func(*world)) {
	for end := w.Now.Add(3 * time.Minute); w.Now.Before(end); {
		fault(w)
		w.step()
	}
}

func TestAnUnsafeCutoverDoesNotBegin(t *testing.T) {
	for _, c := range []struct {
		name, waitsFor string
		fault          func(*world)
	}{
		{"paused", "spec.paused to be unset", func(w *world) { w.Split.Spec.Paused = true }},
		{"outside the window", "the next window starts at 2026-01-01T12:00:00Z", func(w *world) {
			w.Split.Spec.Migration.Window = &v1alpha1.MaintenanceWindow{Cron: "0 12 * * *", Duration: metav1.Duration{Duration: time.Hour}}
		}},
		{"unknown alarms", "the nodes of a to report their alarms", func(w *world) { w.on("a").AlarmsKnown = false }},
		{"an alarm", "the end of the disk alarm", func(w *world) { w.on("a").Alarms = []string{"disk alarm"} }},
		{"a stopped queue", "queue a.q to run on a", func(w *world) { w.queue("a", "a.q").State = "down" }},
		{"a queue without statistics", "queue a.q to run on a", func(w *world) { w.queue("a", "a.q").Consumers = nil }},
		{"a global prefetch limit", "connection c1 of user app consumes a.q with a global prefetch limit", func(w *world) {
			w.on("a").Capabilities.GlobalQoS = true
			w.on(Source).GlobalQoS = map[string]broker.Consumer{"a.q": app[0]}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, true)
			w.move(0)
			w.keep(c.fault)

			w.expect(before, linksBefore)
			w.reports(c.waitsFor)
		})
	}
}

func TestTheHomeDoesNotChangeWhileThatIsUnsafe(t *testing.T) {
	for _, c := range []struct {
		name, waitsFor string
		fault          func(*world)
	}{
		{"paused", "spec.paused to be unset", func(w *world) { w.Split.Spec.Paused = true }},
		{"an alarm", "the end of the disk alarm", func(w *world) { w.on("a").Alarms = []string{"disk alarm"} }},
		{"a Service that is not updated", "the Service of the class to be updated", func(w *world) { w.servicesStuck = true }},
		{"a binding that cannot be written", "the queues, bindings and policies of a", func(w *world) {
			later := bound("a.q", "later")
			w.unbind(w.on("a"), later)
			w.unbind(w.on(Source), later)
			w.on(Source).Bindings = append(w.on(Source).Bindings, later)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, true)
			w.reach(v1alpha1.CutoverSwitching)
			w.keep(c.fault)

			w.expect(switching, linksBefore)
			w.reports(c.waitsFor)
		})
	}
}

func TestAClassDoesNotSettleWhileMessagesMayBeLeftBehind(t *testing.T) {
	for _, c := range []struct {
		name, waitsFor string
		fault          func(*world)
	}{
		{"an unknown backlog", "the backlog of a.q to leave old", func(w *world) { w.queue(Source, "a.q").Ready = nil }},
		{"a stopped relay", "the backlog of a.q to leave old", func(w *world) { w.queue(Source, "a.q").State = "down" }},
		{"a link that does not start", "the links from old to run", func(w *world) {
			for name, shovel := range w.on("a").Shovels {
				shovel.State = broker.ShovelStarting
				w.on("a").Shovels[name] = shovel
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, false)
			w.reach(v1alpha1.CutoverDraining)
			w.keep(c.fault)

			w.expect(draining, linksHalf)
			w.reports(c.waitsFor)
		})
	}
}

func TestAPausedSplitClosesNoConnection(t *testing.T) {
	w := newWorld(t, true)
	w.on(Source).Consumers["a.q"] = app
	w.reach(v1alpha1.CutoverDraining)

	w.Split.Spec.Paused = true
	w.settle()
	w.hasClosed()

	w.Split.Spec.Paused = false
	w.step()
	w.hasClosed("c1")
}

func TestADeletedQueueIsRestoredForItsConsumers(t *testing.T) {
	w := newWorld(t, false)
	w.on(Source).Consumers["a.q"] = app
	w.drop("b", "a.q")
	w.settle()

	w.binds("a.q", 3)
	w.reports("queue a.q was deleted on one cluster, and is restored there because it is in use on old")
}

func TestTheDeletionOfARelayWaitsUntilItsHomeIsKnownToBeEmpty(t *testing.T) {
	w := newWorld(t, false)
	w.queue(Source, "a.q").Messages = nil
	w.drop("b", "a.q")
	w.pass(time.Minute)
	w.binds("a.q", 2)

	w.queue(Source, "a.q").Messages = new(int64)
	w.settle()
	w.binds("a.q", 0)
}
