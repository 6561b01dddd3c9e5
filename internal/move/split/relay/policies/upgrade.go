package policies

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// upgrading reports whether the quorum queues of a site may run the code of either RabbitMQ 3 or 4. Without a delivery limit, a relay would
// then get the default of 4, and with -1, the code of 3 would drop each message that its link returns.
//
// A WorkloadCluster announces that time with its interim policy, and waits for the relays to follow. On any other cluster, only the
// versions of the nodes show it.
func upgrading(s *snapshot.Site) bool {
	announcement := topology.Find(s.OperatorPolicies, broker.UnlimitedPolicy)
	if announcement != nil && broker.EqualValues(announcement.Definition[deliveryLimit], broker.InterimDeliveryLimit) {
		return true
	}

	return slices.ContainsFunc(s.Nodes, func(node broker.Node) bool {
		version, err := broker.ParseVersion(node.RabbitMQVersion)
		return err == nil && version.Major != s.Capabilities.Version.Major
	})
}
