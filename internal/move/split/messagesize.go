package split

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Findings on the size of messages.
const (
	MessagesTooLarge   Code = "MessagesTooLarge"
	MessageSizeDiffers Code = "MessageSizeDiffers"
)

const messageSizeKey = "max_message_size"

func init() {
	meanings[MessagesTooLarge] = meaning{clusters, Blocks, "These targets reject messages that the source accepts, and one such " +
		"message stops its queue's shovel. Add the named setting to their spec.config, which restarts their nodes. If all messages are " +
		"smaller, set the ClusterSplit's spec.maxMessageSize instead, such as 16Mi."}
	meanings[MessageSizeDiffers] = meaning{clusters, Notes, "The max_message_size of these targets may differ from that of the source. " +
		"A message that one cluster accepts and another rejects stops its queue's shovel, also in a rollback. Keep messages below both " +
		"limits."}
}

// MessageLimit is what the spec of a cluster shows of its max_message_size. The management API does not report it.
type MessageLimit struct {
	// Configured is the value in spec.config; 0 if there is none.
	Configured int64
	// Hidden: other configuration may set it.
	Hidden bool
}

// MessageLimitOf reads the limit from the spec of a cluster.
func MessageLimitOf(c *v1alpha1.WorkloadCluster) *MessageLimit {
	hidden := len(c.Spec.ConfigFrom) > 0 || c.Spec.AdvancedConfigFrom != nil || strings.Contains(c.Spec.AdvancedConfig, messageSizeKey)
	return &MessageLimit{Configured: configured(c, messageSizeKey), Hidden: hidden}
}

// Bytes is the limit on a version; 0 if it is unknown.
func (l MessageLimit) Bytes(can broker.Capabilities) int64 {
	if l.Hidden {
		return l.Configured
	}
	return cmp.Or(l.Configured, can.MaxMessageSize)
}

// configured is the lowest positive number that spec.config has for one of the keys; 0 if it has none.
func configured(c *v1alpha1.WorkloadCluster, keys ...string) (least int64) {
	for _, line := range slices.Concat(c.Spec.Config, c.Status.KeptConfig) {
		if n, _ := strconv.ParseInt(line.Value, 10, 64); n > 0 && slices.Contains(keys, line.Key) {
			least = min(cmp.Or(least, n), n)
		}
	}
	return least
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
		if t.yetToBeCreated() && *t.MessageLimit == (MessageLimit{}) { // AcceptMessages raises it
			has = max(has, largest)
		}
		example := fmt.Sprintf("%s (accepts %d bytes; needs %s = %d)", sent.Name, has, messageSizeKey, largest)
		switch {
		case has == 0:
			p.find(MessageSizeDiffers, fmt.Sprintf("%s (check that its configuration has %s = %d)", sent.Name, messageSizeKey, largest))
		case has < largest && (p.underWay(i) || p.drains()):
			p.find(MessageSizeDiffers, example)
		case has < largest:
			p.find(MessagesTooLarge, example)
		case has > max(accepted, largest) && p.plan.Relays != nil:
			p.find(MessageSizeDiffers, fmt.Sprintf("%s (accepts %d bytes, and the source %d)", sent.Name, has, accepted))
		}
	}
}

// drains reports whether the plan has no shovel that a large message could stop.
func (p *planner) drains() bool { return p.plan.Relays == nil && !p.in.Options.Shovel }

// underWay reports whether a queue of target number i is approved or has begun to move. A limit that changes afterwards does not stop
// such a move.
func (p *planner) underWay(i int) bool {
	if p.newEdit() && slices.ContainsFunc(p.plan.Queues, func(q Queue) bool { return q.target == i && !q.stays() }) {
		return false
	}
	return slices.ContainsFunc(p.plan.Queues, func(q Queue) bool {
		at := Object{q.VHost, q.Name}
		return q.target == i && (p.in.Begun[at] || p.in.Accepted[at])
	})
}

// AcceptMessages raises max_message_size on a cluster that is about to be created from a template, unless the template may set it.
func (p *Plan) AcceptMessages(c *v1alpha1.WorkloadCluster) {
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	if len(faults) == 0 && *MessageLimitOf(c) == (MessageLimit{}) && resolved.Capabilities.MaxMessageSize < p.MessageSize {
		c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: messageSizeKey, Value: strconv.FormatInt(p.MessageSize, 10)})
	}
}
