package split

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// MessageSizeKey is the setting that limits the size of messages.
const MessageSizeKey = "max_message_size"

// MessageLimit is what the spec of a cluster shows of its max_message_size. The management API does not report it.
type MessageLimit struct {
	// Configured is the value in spec.config; 0 if there is none.
	Configured int64
	// Hidden: other configuration may set it.
	Hidden bool
}

// MessageLimitOf reads the limit from the spec of a cluster.
func MessageLimitOf(c *v1alpha1.WorkloadCluster) *MessageLimit {
	hidden := len(c.Spec.ConfigFrom) > 0 || c.Spec.AdvancedConfigFrom != nil || strings.Contains(c.Spec.AdvancedConfig, MessageSizeKey)
	return &MessageLimit{Configured: configured(c, MessageSizeKey), Hidden: hidden}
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

// AcceptMessages raises max_message_size on a cluster that is about to be created from a template, unless the template may set it.
func (p *Plan) AcceptMessages(c *v1alpha1.WorkloadCluster) {
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	if len(faults) == 0 && *MessageLimitOf(c) == (MessageLimit{}) && resolved.Capabilities.MaxMessageSize < p.MessageSize {
		c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: MessageSizeKey, Value: strconv.FormatInt(p.MessageSize, 10)})
	}
}
