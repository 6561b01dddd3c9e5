package relay

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
)

func TestALinkThatCannotDeliverIsReportedWithItsCause(t *testing.T) {
	backlog := func(w *world) { w.queue("b", "a.q").Messages = new(int64(5)) }
	shovels := func(w *world, change func(*Shovel)) {
		for name, shovel := range w.on("b").Shovels {
			if shovel.Queue == "a.q" {
				change(&shovel)
				w.on("b").Shovels[name] = shovel
			}
		}
	}
	for want, fault := range map[string]func(w *world, step int){
		"has a backlog and delivers nothing: check the log of b": func(w *world, _ int) { backlog(w) },
		"has a backlog and delivers nothing: old has a memory alarm": func(w *world, _ int) {
			backlog(w)
			w.on(Source).Alarms = []string{"memory alarm"}
		},
		"has a backlog and delivers nothing: the queue on old holds 0 bytes, and rejects messages beyond": func(w *world, _ int) {
			backlog(w) // its next message is larger than the limit
			w.queue(Source, "a.q").EffectiveDefinition = map[string]any{"max-length-bytes": int64(2), "overflow": "reject-publish"}
		},
		`has a backlog and delivers nothing: its shovel terminated with "PRECONDITION_FAILED - too large"`: func(w *world, step int) {
			backlog(w)
			shovels(w, func(s *Shovel) {
				if s.State, s.Reason = broker.ShovelRunning, ""; step%2 == 1 {
					s.State, s.Reason = broker.ShovelTerminated, `<<"PRECONDITION_FAILED - too large">>`
				}
			})
		},
		"keeps restarting": func(w *world, step int) { shovels(w, func(s *Shovel) { s.Since = fmt.Sprint(step) }) },
	} {
		w := newWorld(t, false)
		for step := range 5 {
			fault(w, step)
			if w.step(); step == 1 && !slices.ContainsFunc(w.last.Links, func(l LinkState) bool { return l.Doubtful }) {
				t.Errorf("%s: the link is not checked again soon", want)
			}
		}
		if got := w.last.Problems; len(got) != 1 || !strings.HasPrefix(got[0], "the link of a.q from b to old "+want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestMessagesThatApplicationsHoldAreNoBacklogOfTheLink(t *testing.T) {
	w := newWorld(t, false)
	w.queue("b", "a.q").Messages, w.on("b").Consumers["a.q"] = new(int64(5)), app
	w.on(Source).Consumers["a.q"] = app
	if w.pass(2 * time.Minute); len(w.last.Problems) > 0 {
		t.Errorf("the problems are %q", w.last.Problems)
	}
	delete(w.on(Source).Consumers, "a.q")
	if w.step(); len(w.last.Problems) != 1 || !strings.Contains(w.last.Problems[0], "consumes from the relay of a.q on b") {
		t.Errorf("without a consumer at home, the problems are %q", w.last.Problems)
	}
}

func TestTheHomeChangesAfterTheSingleActiveConsumerHasLeft(t *testing.T) {
	w := newWorld(t, true)
	for _, c := range w.Clusters {
		w.queue(c.Key, "a.q").Arguments = map[string]any{"x-single-active-consumer": true}
	}
	w.on(Source).Consumers["a.q"] = app
	w.move(0)
	w.settle()
	w.expect("Source/Switching Source/Settled", linksBefore)
	if w.reports("single active consumer, to leave old: connection c1"); len(w.closed) == 0 {
		t.Error("the consumer is not closed")
	}
	delete(w.on(Source).Consumers, "a.q")
	w.step()
	if w.step(); len(w.last.Link) == 0 || slices.ContainsFunc(w.last.Link, func(l Link) bool { return !l.Shovel().First }) ||
		w.Split.Status.Classes[0].Home != v1alpha1.HomeTarget {
		t.Errorf("the new links are %+v in %+v", w.last.Link, w.Split.Status.Classes[0])
	}
}
