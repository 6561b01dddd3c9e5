package cutover_test

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAnUnsafeCutoverDoesNotBegin(t *testing.T) {
	for _, c := range []struct {
		name, waitsFor string
		fault          func(*relaytest.World)
	}{
		{"paused", "spec.paused to be unset", func(w *relaytest.World) { w.Split.Spec.Paused = true }},
		{"outside the window", "the next window starts at 2026-01-01T12:00:00Z", func(w *relaytest.World) {
			w.Split.Spec.Migration.Window = &v1alpha1.MaintenanceWindow{Cron: "0 12 * * *", Duration: metav1.Duration{Duration: time.Hour}}
		}},
		{"unknown alarms", "the nodes of a to report their alarms", func(w *relaytest.World) { w.On("a").AlarmsKnown = false }},
		{"an alarm", "the end of the disk alarm", func(w *relaytest.World) { w.On("a").Alarms = []string{"disk alarm"} }},
		{"a stopped queue", "queue a.q to run on a", func(w *relaytest.World) { w.Queue("a", "a.q").State = "down" }},
		{"a queue without statistics", "queue a.q to run on a", func(w *relaytest.World) { w.Queue("a", "a.q").Consumers = nil }},
		{"a global prefetch limit", "connection c1 of user app consumes a.q with a global prefetch limit", func(w *relaytest.World) {
			w.On("a").Capabilities.GlobalQoS = true
			w.On(relay.Source).GlobalQoS = map[string]broker.Consumer{"a.q": relaytest.App[0]}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.Move(0)
			w.Keep(c.fault)

			w.Expect(relaytest.Before, relaytest.LinksBefore)
			w.Reports(c.waitsFor)
		})
	}
}

func TestTheHomeDoesNotChangeWhileThatIsUnsafe(t *testing.T) {
	for _, c := range []struct {
		name, waitsFor string
		fault          func(*relaytest.World)
	}{
		{"paused", "spec.paused to be unset", func(w *relaytest.World) { w.Split.Spec.Paused = true }},
		{"an alarm", "the end of the disk alarm", func(w *relaytest.World) { w.On("a").Alarms = []string{"disk alarm"} }},
		{"a Service that is not updated", "the Service of the class to be updated", func(w *relaytest.World) { w.ServicesStuck = true }},
		{"a binding that cannot be written", "the queues, bindings and policies of a", func(w *relaytest.World) {
			later := relaytest.Bound("a.q", "later")
			w.Unbind(w.On("a"), later)
			w.Unbind(w.On(relay.Source), later)
			w.On(relay.Source).Bindings = append(w.On(relay.Source).Bindings, later)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.Reach(v1alpha1.CutoverSwitching)
			w.Keep(c.fault)

			w.Expect(relaytest.Switching, relaytest.LinksBefore)
			w.Reports(c.waitsFor)
		})
	}
}

func TestAClassDoesNotSettleWhileMessagesMayBeLeftBehind(t *testing.T) {
	for _, c := range []struct {
		name, waitsFor string
		fault          func(*relaytest.World)
	}{
		{"an unknown backlog", "the backlog of a.q to leave old", func(w *relaytest.World) { w.Queue(relay.Source, "a.q").Ready = nil }},
		{"a stopped relay", "the backlog of a.q to leave old", func(w *relaytest.World) { w.Queue(relay.Source, "a.q").State = "down" }},
		{"a link that does not start", "the links from old to run", func(w *relaytest.World) {
			for name, shovel := range w.On("a").Shovels {
				shovel.State = broker.ShovelStarting
				w.On("a").Shovels[name] = shovel
			}
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := relaytest.New(t, false)
			w.Reach(v1alpha1.CutoverDraining)
			w.Keep(c.fault)

			w.Expect(relaytest.Draining, relaytest.LinksHalf)
			w.Reports(c.waitsFor)
		})
	}
}

func TestAPausedSplitClosesNoConnection(t *testing.T) {
	w := relaytest.New(t, true)
	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	w.Reach(v1alpha1.CutoverDraining)

	w.Split.Spec.Paused = true
	w.Settle()
	w.HasClosed()

	w.Split.Spec.Paused = false
	w.Step()
	w.HasClosed("c1")
}
