package links_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestLinksIntoAQueueThatDeadLettersRejectionsDeliverPortions(t *testing.T) {
	w := relaytest.New(t, false)
	home := w.Queue(relay.Source, "a.q")
	home.EffectiveDefinition = map[string]any{"max-length": int64(100_000), "overflow": "reject-publish-dlx", "dead-letter-exchange": "dlx"}
	w.Settle()
	w.Expect(relaytest.Before, relaytest.LinksBefore)
	home.Ready, w.Queue("a", "a.q").Messages = new(int64(99_995)), new(int64(15))
	if w.Step(); len(w.Last.Link) != 1 || w.Last.Link[0].Most != 5 || len(w.Last.Unlink) != 1 {
		t.Fatalf("links %+v, removed %+v", w.Last.Link, w.Last.Unlink)
	}
	w.Reports("queue a.q has overflow reject-publish-dlx and little room")
	home.Ready = new(int64)
	w.Step()
	if w.Expect(relaytest.Before, relaytest.LinksBefore); len(w.Last.Link) != 2 || w.Last.Link[0].Most != 0 {
		t.Errorf("links %+v", w.Last.Link)
	}
}
