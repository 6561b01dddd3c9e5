package links_test

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestALinkThatNothingIsExpectedToUseStartsOnDemand(t *testing.T) {
	const link = "a.new:b>a"
	message := func(w *relaytest.World) {
		w.Fill("b", "a.new", 1, 1)
		w.Step()
		w.Fill("b", "a.new", 0, 0)
	}
	declared := func(argument string, value any) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.Redeclare("a.new", map[string]any{argument: value, "x-dead-letter-exchange": "dlx"})
			w.Settle()
		}
	}

	for name, c := range map[string]struct {
		do     func(*relaytest.World)
		linked bool
	}{
		"no message": {func(*relaytest.World) {}, false},
		"a message":  {message, true},
		"a message that has expired": {func(w *relaytest.World) {
			w.Queue("b", "a.new").Published = new(int64(1))
		}, true},
		"a restart after a message": {func(w *relaytest.World) {
			message(w)
			w.Restart()
			w.Settle()
		}, true},
		"an hour after a message": {func(w *relaytest.World) {
			message(w)
			w.Pass(relay.IdleAfter + time.Minute)
		}, false},
		"a binding":                {func(w *relaytest.World) { w.Bind("a", "events", "a.new", "k") }, true},
		"a TTL":                    {declared("x-message-ttl", int64(9)), true},
		"a length limit":           {declared("x-max-length", int64(9)), true},
		"a single active consumer": {declared("x-single-active-consumer", true), true},
		"the split is deleted":     {func(w *relaytest.World) { w.Split.DeletionTimestamp = new(metav1.NewTime(w.Now)) }, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, false)
			w.MoveAll()
			w.Declare("a", "a.new")
			w.Settle()

			c.do(w)
			w.Step()

			if w.Queue("b", "a.new") == nil || strings.Contains(w.Links(), link) != c.linked {
				t.Errorf("the links are %s, and the relay is %+v", w.Links(), w.Queue("b", "a.new"))
			}
		})
	}
}

func TestInACrowdedSplitBoundQueuesGetTheirLinksOnDemand(t *testing.T) {
	w := relaytest.New(t, false)
	w.Plan.Relays.OnDemand = true
	w.MoveAll()
	w.Declare("a", "a.zz")
	w.Bind("a", "events", "a.zz", "k")
	w.Settle()
	if links := w.Links(); strings.Contains(links, "a.zz:") || strings.Count(links, ":old>") != len(w.Plan.Relays.Classes) {
		t.Fatalf("without a message, the links are %s", links)
	}

	w.Fill("b", "a.zz", 1, 1)
	w.Step()
	if !strings.Contains(w.Links(), "a.zz:b>a") {
		t.Fatalf("after a message, the links are %s", w.Links())
	}

	w.Fill("b", "a.zz", 0, 0)
	w.Pass(10 * time.Minute)
	if strings.Contains(w.Links(), "a.zz:") {
		t.Errorf("ten minutes later, the links are %s", w.Links())
	}
}
