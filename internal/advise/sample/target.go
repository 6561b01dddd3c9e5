package sample

import (
	"slices"
	"strconv"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/cluster/tuning"
)

// TargetOf holds the limits that the spec gives each node.
func TargetOf(c *v1alpha1.WorkloadCluster) advise.Target {
	t := advise.Target{Cluster: c.Name, Namespace: c.Namespace, FromSpec: true}
	settings := tuning.Decide(c.Spec)
	t.Bound = map[string]bool{advise.AllNodes: settings.BindFlag != "u"}
	if settings.CPULimit != nil {
		t.CPUs = settings.CPULimit.AsApproximateFloat64()
	}
	if settings.MemoryLimit != nil {
		t.MemoryBytes = settings.MemoryLimit.Value()
	}
	if !c.Spec.Storage.Ephemeral {
		t.VolumeBytes = c.Spec.Storage.Size.Value()
	}
	if c.Spec.Connections != nil && c.Spec.Connections.MaxPerNode != nil {
		t.MaxConnections = int64(*c.Spec.Connections.MaxPerNode)
	}
	if i := slices.IndexFunc(settings.Values, func(v tuning.Value) bool { return v.Name == tuning.WALSize }); i >= 0 {
		t.WALBytes, _ = strconv.ParseInt(settings.Values[i].Text, 10, 64) // 0 is unknown
	}
	return t
}
