package links_test

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

// ofFirstRelease returns a split with relays and federation whose links all lack their mark, and how many those are.
func ofFirstRelease(t *testing.T) (w *relaytest.World, links int) {
	w = relaytest.New(t, false)
	w.Cluster("a").Federation = true
	w.Subscribe("a", "amq.gen-1", "order.*")
	w.Settle()

	unmarked := broker.Remote{Connects: true}
	for _, c := range w.Clusters {
		v := w.On(c.Key)
		for name, shovel := range v.Shovels {
			shovel.Remote = unmarked
			v.Shovels[name] = shovel
		}
		for name := range v.Upstreams {
			v.Upstreams[name] = unmarked
		}
		links += len(v.Shovels) + len(v.Upstreams)
	}
	w.Restart()
	return w, links
}

func TestEveryOutdatedLinkIsReplacedOnce(t *testing.T) {
	w, links := ofFirstRelease(t)
	replaced := map[string]int{}
	for range 5 * links {
		w.Step()
		if len(w.Last.Link) > links/4 || len(w.Last.Unlink) > 0 {
			t.Fatalf("of %d links, %d are replaced at once, and %d removed", links, len(w.Last.Link), len(w.Last.Unlink))
		}
		for _, l := range w.Last.Link {
			replaced[l.Name]++
		}
	}

	if len(replaced) != links || len(w.On("a").Upstreams) == 0 {
		t.Errorf("%d of %d links were replaced", len(replaced), links)
	}
	for name, times := range replaced {
		if times != 1 {
			t.Errorf("link %s was replaced %d times", name, times)
		}
	}
}

func TestNoFurtherLinkIsReplacedWhileTheLastOneIsDown(t *testing.T) {
	w, _ := ofFirstRelease(t)
	w.Step()
	first := w.Last.Link[0]

	w.Keep(func(w *relaytest.World) {
		for _, l := range w.Last.Link {
			if l.Name != first.Name {
				t.Fatalf("link %+v is replaced too", l)
			}
		}
		w.StopLink(first.Queue, first.From, first.To)
	})
}

func TestALinkIsNotReplacedByOneThatCannotVerifyItsPeer(t *testing.T) {
	w, _ := ofFirstRelease(t)
	w.Cluster("b").Untrusted = map[string]string{relay.Source: "the CA certificate is missing"}
	w.Settle()

	for name, shovel := range w.On("b").Shovels {
		if shovel.Remote.Generation != "" {
			t.Errorf("link %s was replaced", name)
		}
	}
}

func TestOnlyTheLinksToAPeerWithProvenTLSChangeOver(t *testing.T) {
	w := relaytest.New(t, false)
	w.MoveAll()
	w.Cluster("a").ProvenTLS = map[string]bool{"b": true}
	w.Settle()

	for _, runner := range w.Clusters {
		for _, peer := range w.Clusters {
			sample, _ := relay.EncryptionSample(w.Split, runner, peer, encryption.Offer{})
			proven := runner.ProvenTLS[peer.Key]
			if runner != peer && (sample.Declared.TLS != proven || (proven && sample.Declared.Plain)) {
				t.Errorf("%s has these links to %s: %+v", runner.Name, peer.Name, sample.Declared)
			}
		}
	}
}

func TestAMissingLinkAsksForItsTrial(t *testing.T) {
	w := relaytest.New(t, false)
	if len(w.Last.Unlinked) > 0 {
		t.Errorf("with all links running, these are needed: %v", w.Last.Unlinked)
	}

	clear(w.On("b").Shovels)
	w.Cluster("b").Untrusted = map[string]string{relay.Source: "Warren is checking TLS"}
	w.Step()
	if len(w.Last.Link) > 0 || !w.Last.Unlinked[encryption.Pair{Runner: "b", Peer: relay.Source}] {
		t.Errorf("created are %v, and needed %v", w.Last.Link, w.Last.Unlinked)
	}
}
