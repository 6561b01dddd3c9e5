package desired

import (
	"cmp"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// InitialQuorumSize is the number of members that the nodes give a new quorum queue; 0 for RabbitMQ's default. It reads the spec itself,
// because the configuration of a paused cluster is not planned.
func (c Configuration) InitialQuorumSize(spec v1alpha1.WorkloadClusterSpec) int {
	lines, _ := configText(keySources, c.files[keySources]) // the operator has rendered them
	for _, line := range spec.Config {
		lines = append(lines, broker.ConfigLine{Key: line.Key, Value: line.Value})
	}
	return broker.InitialQuorumSize(lines, cmp.Or(spec.AdvancedConfig, c.files[keySecretAdvanced]))
}
