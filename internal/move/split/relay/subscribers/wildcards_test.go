package subscribers_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAKeyThatAnotherClusterRejectsIsNotFederated(t *testing.T) {
	w := relaytest.New(t, false)
	w.Cluster(relay.Source).Federation = true
	w.Subscribe(relay.Source, "amq.gen-1", "#.a.#.b.#")
	w.Subscribe(relay.Source, "amq.gen-2", "order.*")
	w.Settle()

	w.Reports(`because a rejects its binding "#.a.#.b.#" from events to amq.gen-1`)
	w.HasFixtures(relay.Source, snapshot.TapSuffix, 1)
}
