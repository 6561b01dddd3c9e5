package split

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The deprecated features that clients can need.
const (
	FeatureOldAddresses = "amqp_address_v1"
	FeatureOldFilters   = "amqp_filter_set_bug"
	FeatureOldLocator   = "queue_master_locator"
)

// AcceptClients gives a cluster that is about to be created from a template the protocols of the source, and the deprecated features
// that its clients need. A key that the template sets itself is kept.
func (p *Plan) AcceptClients(c *v1alpha1.WorkloadCluster) {
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	if len(faults) > 0 {
		return
	}
	can := resolved.Capabilities
	for _, family := range p.Protocols {
		if !can.Speaks(family, c.Spec.AllPlugins()) {
			c.Spec.Plugins = append(c.Spec.Plugins, can.PluginFor(family))
		}
	}
	for _, feature := range deniedBy(c, can) {
		if slices.Contains(p.Features, feature) {
			enable(c, broker.PermitKey(feature))
		}
	}
}

// deniedBy returns the deprecated features that clients can need, and that a cluster is known to reject.
func deniedBy(c *v1alpha1.WorkloadCluster, can broker.Capabilities) []string {
	return slices.DeleteFunc([]string{FeatureOldAddresses, FeatureOldFilters, FeatureOldLocator}, func(feature string) bool {
		denied, _ := can.Denies(feature)
		return !denied || desired.MayPermit(c, feature)
	})
}
