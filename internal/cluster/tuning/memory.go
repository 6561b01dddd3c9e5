package tuning

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"
)

// alarmLeast is a tenth more than an empty node of RabbitMQ 4.3 uses.
const alarmLeast = 144 * mebi

func headroomOf(limit int64) int64 { return min(limit/headroomDivisor, headroomMost) }

// AlarmTooLow describes a memory alarm that even an empty node may raise; "" if it is high enough. Such a spec is accepted, because
// older versions use less memory.
func (s Settings) AlarmTooLow() string {
	if s.MemoryHighWatermark == nil || *s.MemoryHighWatermark >= alarmLeast {
		return ""
	}
	return fmt.Sprintf("the memory alarm is at %d MiB, and an empty node uses up to 130 MiB, so the alarm may never clear: "+
		"raise resources.limits.memory or memory.highWatermark until it is at least %d MiB", *s.MemoryHighWatermark/mebi, alarmLeast/mebi)
}

// AlarmAboveLimit describes the first node that would reach its container's memory limit, less the headroom, before its memory alarm;
// "" if there is none. Warren never renders that, so the limit was changed in the pod.
func AlarmAboveLimit(nodes []Observed) string {
	for _, node := range nodes {
		alarm, limit := node.MemoryHighWatermark, node.MemoryLimit
		if alarm != nil && limit != nil && *alarm > *limit-headroomOf(*limit) {
			return fmt.Sprintf("pod %s has a memory limit of %[2]s and its memory alarm at %[3]d MiB, so it can be OOM-killed before publishers "+
				"are blocked: set resources.limits.memory to %[2]s, or stop what changes the limit (for a VerticalPodAutoscaler, set "+
				"controlledValues: RequestsOnly)", node.Node, resource.NewQuantity(*limit, resource.BinarySI), *alarm/mebi)
		}
	}
	return ""
}
