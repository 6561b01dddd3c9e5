package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
)

func init() {
	meanings[split.MessagesTooLarge] = meaning{split.AboutClusters, split.Blocks, "These targets reject messages that the source accepts, and one such " +
		"message stops its queue's shovel. Add the named setting to their spec.config, which restarts their nodes. If all messages are " +
		"smaller, set the ClusterSplit's spec.maxMessageSize instead, such as 16Mi."}
	meanings[split.MessageSizeDiffers] = meaning{split.AboutClusters, split.Notes, "The max_message_size of these targets may differ from that of the source. " +
		"A message that one cluster accepts and another rejects stops its queue's shovel, also in a rollback. Keep messages below both " +
		"limits."}
}

// messageSizes checks that each target accepts the largest message of the source.
func (p *planner) messageSizes() {
	accepted := cmp.Or(p.in.Source.MessageSize, p.in.Source.Capabilities.MaxMessageSize)
	largest := cmp.Or(p.in.Options.MessageSize, accepted)
	p.plan.MessageSize = largest
	for i, sent := range p.plan.Targets {
		t := p.in.Targets[sent.Key]
		if t.MessageLimit == nil || (sent.Queues == 0 && sent.Relays == 0) || p.from.is(sent.Key) {
			continue
		}
		has := t.MessageLimit.Bytes(t.Capabilities)
		if yetToBeCreated(t) && *t.MessageLimit == (split.MessageLimit{}) { // AcceptMessages raises it
			has = max(has, largest)
		}
		example := fmt.Sprintf("%s (accepts %d bytes; needs %s = %d)", sent.Name, has, split.MessageSizeKey, largest)
		switch {
		case has == 0:
			p.find(split.MessageSizeDiffers, fmt.Sprintf("%s (check that its configuration has %s = %d)", sent.Name, split.MessageSizeKey, largest))
		case has < largest && (p.underWay(i) || p.drains()):
			p.find(split.MessageSizeDiffers, example)
		case has < largest:
			p.find(split.MessagesTooLarge, example)
		case has > max(accepted, largest) && p.plan.Relays != nil:
			p.find(split.MessageSizeDiffers, fmt.Sprintf("%s (accepts %d bytes, and the source %d)", sent.Name, has, accepted))
		}
	}
}

// drains reports whether the plan has no shovel that a large message could stop.
func (p *planner) drains() bool { return p.plan.Relays == nil && !p.in.Options.Shovel }

// underWay reports whether a queue of target number i is approved or has begun to move. A limit that changes afterwards does not stop
// such a move.
func (p *planner) underWay(i int) bool {
	if p.newEdit() && slices.ContainsFunc(p.plan.Queues, func(q split.Queue) bool { return q.TargetIndex == i && !staysPut(&q) }) {
		return false
	}
	return slices.ContainsFunc(p.plan.Queues, func(q split.Queue) bool {
		at := q.Object()
		return q.TargetIndex == i && (p.in.Begun[at] || p.in.Accepted[at])
	})
}
