package snapshot_test

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAQueueWithoutAClassStaysWhereItWasDeclared(t *testing.T) {
	const toB = "other:a>b other:old>b"
	settled := func(then func(*relaytest.World)) func(*relaytest.World) {
		return func(w *relaytest.World) {
			w.Settle()
			then(w)
		}
	}

	for name, c := range map[string]struct {
		do func(*relaytest.World)
		// links are "" if it gets none.
		links string
	}{
		"at first":           {func(*relaytest.World) {}, toB},
		"after a restart":    {settled((*relaytest.World).Restart), toB},
		"without the record": {settled(func(w *relaytest.World) { w.Record.VHosts = nil }), toB},
		"while it is down":   {settled(func(w *relaytest.World) { w.Cluster("b").Unreadable = "no answer" }), toB},
		"once it is gone": {settled(func(w *relaytest.World) {
			w.Cluster("b").Unreadable = "not found"
			w.Cluster("b").Gone = true
		}), "other:a>old"},
		"where it is consumed": {func(w *relaytest.World) {
			w.Declare("a", "other")
			w.On("b").Consumers["other"] = relaytest.App
		}, toB},
		"unless it has consumers on two clusters": {func(w *relaytest.World) {
			w.Declare("a", "other")
			w.On("a").Consumers["other"] = relaytest.App
			w.On("b").Consumers["other"] = relaytest.App
		}, ""},
		"unless the source may have it": {func(w *relaytest.World) { w.Cluster(relay.Source).Unreadable = "no answer" }, ""},
		"unless its cluster is shared":  {func(w *relaytest.World) { w.Shared = map[string]bool{"b": true} }, ""},
		"unless its vhost has other applications": {func(w *relaytest.World) {
			w.Declare("b", "theirs")
			w.Plan.Relays.Foreign = []split.Object{{VHost: "/", Name: "theirs"}}
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, true)
			w.MoveAll()
			w.Declare("b", "other")

			c.do(w)
			w.Pass(time.Minute)

			if links := w.Links(); !strings.Contains(links, c.links) || strings.Contains(links, "other") != (c.links != "") {
				t.Errorf("the links are %s", links)
			}
		})
	}
}
