package relay_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestOnlyTheUserOfALinkThatIsKnownToBeGoneIsOrphaned(t *testing.T) {
	w := relaytest.New(t, false)
	user := w.Names().Link("a.q", "b", relay.Source)
	if relay.Orphaned(w.Split, w.Clusters, user) || relay.Orphaned(w.Split, w.Clusters, "application") {
		t.Error("a user that is in use is orphaned")
	}

	delete(w.On("b").Shovels, user)
	if !relay.Orphaned(w.Split, w.Clusters, user) {
		t.Error("the user of a removed link stays")
	}

	w.Cluster("b").Unreadable = "it does not respond"
	if relay.Orphaned(w.Split, w.Clusters, user) {
		t.Error("an outage counts as a removal")
	}
}
