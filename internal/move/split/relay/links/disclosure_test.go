package links_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

const disclosure = "a user reads the events"

func namesDisclosure(texts []string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, disclosure) })
}

// stepWithoutLinkOn fails if a decision creates a link that one cluster runs.
func stepWithoutLinkOn(t *testing.T, w *relaytest.World, cluster string) {
	t.Helper()
	w.Step()
	for _, l := range w.Last.Link {
		if runner, _ := l.Ends(); runner == cluster {
			t.Fatalf("%s gets the link %+v", cluster, l)
		}
	}
}

func TestALeakedPasswordIsReplacedOnlyOnceTheEventsArePrivate(t *testing.T) {
	w, links := ofFirstRelease(t)
	w.Cluster("a").Discloses = disclosure
	for range 5 * links {
		stepWithoutLinkOn(t, w, w.Cluster("a").Key)
	}
	if len(w.Last.Problems) != 1 || !namesDisclosure(w.Last.Problems) {
		t.Errorf("the problems are %q", w.Last.Problems)
	}

	w.Cluster("a").Discloses = ""
	if w.Step(); len(w.Last.Link) == 0 || len(w.Last.Problems) > 0 {
		t.Errorf("%d links are replaced, and the problems are %q", len(w.Last.Link), w.Last.Problems)
	}
}

func TestAMissingLinkWaitsForPrivateEvents(t *testing.T) {
	w := relaytest.New(t, false)
	w.Cluster("b").Discloses = disclosure
	if w.Step(); len(w.Last.Problems) > 0 || !namesDisclosure(w.Last.Warnings) {
		t.Errorf("with running links, the problems are %q and the warnings %q", w.Last.Problems, w.Last.Warnings)
	}

	clear(w.On("b").Shovels)
	for range 20 {
		stepWithoutLinkOn(t, w, w.Cluster("b").Key)
	}
	if !namesDisclosure(w.Last.Problems) {
		t.Errorf("without links to %s, the problems are %q", relay.Source, w.Last.Problems)
	}
}
