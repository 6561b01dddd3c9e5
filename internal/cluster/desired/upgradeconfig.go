package desired

import (
	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ConfigBlockers describes the lines of config and configFrom with which a later version would not start. It quotes no value.
func ConfigBlockers(c *v1alpha1.WorkloadCluster, sources Sources, target broker.Capabilities) (blockers []string) {
	for _, line := range effectiveConfig(c) {
		if fault := target.UpgradeFault(broker.ConfigLine{Key: line.Key, Value: line.Value}); fault != "" {
			blockers = append(blockers, "config: "+fault)
		}
	}
	sourced, _ := SourceLines(c.Spec, target, sources.Config) // its faults do not tell the version from other causes
	for _, line := range sourced {
		if fault := target.UpgradeFault(line); fault != "" {
			blockers = append(blockers, "configFrom: "+fault)
		}
	}
	return blockers
}
