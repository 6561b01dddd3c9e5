package links_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestALinkThatCannotDeliverIsReportedWithItsCause(t *testing.T) {
	backlog := func(w *relaytest.World) { w.Queue("b", "a.q").Messages = new(int64(5)) }
	shovels := func(w *relaytest.World, change func(*relay.Shovel)) {
		for name, shovel := range w.On("b").Shovels {
			if shovel.Queue == "a.q" {
				change(&shovel)
				w.On("b").Shovels[name] = shovel
			}
		}
	}
	for want, fault := range map[string]func(w *relaytest.World, step int){
		"has a backlog and delivers nothing: check the log of b": func(w *relaytest.World, _ int) { backlog(w) },
		"has a backlog and delivers nothing: old has a memory alarm": func(w *relaytest.World, _ int) {
			backlog(w)
			w.On(relay.Source).Alarms = []string{"memory alarm"}
		},
		"has a backlog and delivers nothing: the queue on old holds 0 bytes, and rejects messages beyond": func(w *relaytest.World, _ int) {
			backlog(w) // its next message is larger than the limit
			w.Queue(relay.Source, "a.q").EffectiveDefinition = map[string]any{"max-length-bytes": int64(2), "overflow": "reject-publish"}
		},
		`has a backlog and delivers nothing: its shovel terminated with "PRECONDITION_FAILED - too large"`: func(w *relaytest.World, step int) {
			backlog(w)
			shovels(w, func(s *relay.Shovel) {
				if s.State, s.Reason = broker.ShovelRunning, ""; step%2 == 1 {
					s.State, s.Reason = broker.ShovelTerminated, `<<"PRECONDITION_FAILED - too large">>`
				}
			})
		},
		"keeps restarting": func(w *relaytest.World, step int) { shovels(w, func(s *relay.Shovel) { s.Since = fmt.Sprint(step) }) },
	} {
		w := relaytest.New(t, false)
		for step := range 5 {
			fault(w, step)
			if w.Step(); step == 1 && !slices.ContainsFunc(w.Last.Links, func(l relay.LinkState) bool { return l.Doubtful }) {
				t.Errorf("%s: the link is not checked again soon", want)
			}
		}
		if got := w.Last.Problems; len(got) != 1 || !strings.HasPrefix(got[0], "the link of a.q from b to old "+want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestMessagesThatApplicationsHoldAreNoBacklogOfTheLink(t *testing.T) {
	w := relaytest.New(t, false)
	w.Queue("b", "a.q").Messages, w.On("b").Consumers["a.q"] = new(int64(5)), relaytest.App
	w.On(relay.Source).Consumers["a.q"] = relaytest.App
	if w.Pass(2 * time.Minute); len(w.Last.Problems) > 0 {
		t.Errorf("the problems are %q", w.Last.Problems)
	}
	delete(w.On(relay.Source).Consumers, "a.q")
	if w.Step(); len(w.Last.Problems) != 1 || !strings.Contains(w.Last.Problems[0], "consumes from the relay of a.q on b") {
		t.Errorf("without a consumer at home, the problems are %q", w.Last.Problems)
	}
}
