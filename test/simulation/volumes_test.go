package simulation

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The bits of the Variant of LoseVolume.
const (
	secondNode = 1 << iota
	// seenDown and seenForgotten: the operator reads the cluster in that state.
	seenDown
	seenForgotten
	// sameVM: the node is reset with rabbitmqctl, so its uptime continues.
	sameVM
	lossVariants
)

// withLostVolumes adds the loss of a volume to two of three sequences.
func withLostVolumes(seed uint64, s Sequence) Sequence {
	chance := rand.New(rand.NewPCG(seed, 2))
	for range chance.IntN(3) {
		loss := Event{Cluster: Clusters[chance.IntN(len(Clusters))], Verb: LoseVolume, Variant: chance.IntN(lossVariants)}
		s.Events = slices.Insert(s.Events, chance.IntN(len(s.Events)), loss)
	}
	return s
}

// loseVolume stops a node, forgets it with its classic queues, and lets it join again.
func (m *model) loseVolume(c *cluster, variant int) {
	node := variant & secondNode
	c.stop(node)
	if variant&seenDown != 0 {
		m.poll()
	}

	for _, q := range slices.Clone(c.Queues) {
		if q.Type == broker.Classic && nodeOf(q.Name) == node {
			c.remove(q.Name)
		}
	}
	if variant&seenForgotten != 0 {
		m.poll()
	}

	m.in.Now = m.in.Now.Add(15 * time.Second)
	c.down[node] = false
	if variant&sameVM != 0 {
		c.resets[node]++
	} else {
		c.booted[node] = m.in.Now
	}
}

// queuesCreated models only that the counter of a node is lower after a reset.
func (c *cluster) queuesCreated(node int) *int64 { return new(int64(1024) >> c.resets[node]) }
