package relay

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// EncryptionSample returns what two clusters show of the links that one runs to the other. It reports false if they share no vhost, and
// so can have no link.
func EncryptionSample(s *v1alpha1.ClusterSplit, runner, peer *Cluster, offer encryption.Offer) (out encryption.Sample, linkable bool) {
	out = encryption.Sample{Pair: encryption.Pair{Runner: runner.Key, Peer: peer.Key}, Offer: offer}
	names := snapshot.Names{Owner: Owner(s)}
	peerHash := snapshot.ClusterHash(peer.Key)
	add := func(name string, remote broker.Remote) {
		if from, to, isLink := names.LinkEnds(name); isLink && (from == peerHash || to == peerHash) {
			out.Declared.Add(remote)
		}
	}

	for _, vhost := range slices.Sorted(maps.Keys(runner.VHosts)) {
		here := runner.VHosts[vhost]
		for name, shovel := range here.Shovels {
			add(name, shovel.Remote)
		}
		for name, remote := range here.Upstreams {
			add(name, remote)
		}

		there := peer.VHosts[vhost]
		if there == nil || linkable {
			continue
		}
		linkable = true

		// The source runs only federation links.
		like := Link{VHost: vhost, From: peer.Key, To: runner.Key, Federation: runner.Key == Source}
		from := rehearsal.Plain(peer.Key, peer.Name, broker.Classic, there.Capabilities)
		to := rehearsal.Plain(runner.Key, runner.Name, broker.Classic, here.Capabilities)
		out.Trial = Scratch(s).Trial(from, to, like.Shovel(), like.Federation)
	}
	return out, linkable
}
