package desired

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Needs are the settings of a cluster that a ClusterSplit relies on.
//
// A client-side apply replaces spec.config and spec.plugins whole, and a GitOps tool would revert whatever Warren wrote back. So the
// needs stand in an annotation, which an apply leaves alone, and are added to the spec only in memory.
type Needs struct {
	Config  []v1alpha1.ConfigLine `json:"config,omitempty"`
	Plugins []string              `json:"plugins,omitempty"`
}

// NeedsOf returns the recorded needs of a cluster. A malformed annotation records none.
func NeedsOf(c *v1alpha1.WorkloadCluster) Needs {
	var needs Needs
	if json.Unmarshal([]byte(c.Annotations[v1alpha1.AnnotationSplitNeeds]), &needs) != nil {
		return Needs{}
	}
	return needs
}

// AddNeeds adds the recorded needs that the spec of a cluster omits.
func AddNeeds(c *v1alpha1.WorkloadCluster) {
	needs := NeedsOf(c)

	// Plugins come first, because a line may belong to one.
	for _, name := range needs.Plugins {
		if !slices.Contains(c.Spec.AllPlugins(), name) {
			next := *c
			next.Spec.Plugins = append(slices.Clone(c.Spec.Plugins), name)
			takeIfValid(c, &next)
		}
	}

	for _, line := range needs.Config {
		// The API server does not validate an annotation.
		wellFormed := line.Value != "" && !strings.ContainsAny(line.Key, " \t\r\n=#") && !strings.ContainsAny(line.Value, "\r\n")
		if wellFormed && ConfigValue(c.Spec.Config, line.Key) == "" {
			next := *c
			next.Spec.Config = append(slices.Clone(c.Spec.Config), line)
			takeIfValid(c, &next)
		}
	}
}

// takeIfValid gives a cluster the next spec, unless that has a new fault. A need thus never blocks an upgrade to a version without it, or
// a field that replaces it.
func takeIfValid(c, next *v1alpha1.WorkloadCluster) {
	if len(NewFaults(c, next)) == 0 {
		c.Spec = next.Spec
	}
}

// NewFaults returns the faults that a change of a cluster's spec adds.
func NewFaults(before, after *v1alpha1.WorkloadCluster) []string {
	_, known := Resolve(before, VersionPlaceholder)
	_, faults := Resolve(after, VersionPlaceholder)
	return slices.DeleteFunc(faults, func(fault string) bool { return slices.Contains(known, fault) })
}

// ConfigValue returns the value of a key; "" if no line has it.
func ConfigValue(lines []v1alpha1.ConfigLine, key string) string {
	for _, line := range lines {
		if line.Key == key {
			return line.Value
		}
	}
	return ""
}
