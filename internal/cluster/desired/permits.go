package desired

import (
	"regexp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Sets reports whether spec.config, or the configuration that an upgrade has kept, has a line.
func Sets(c *v1alpha1.WorkloadCluster, key, value string) bool {
	lines := slices.Concat(c.Spec.Config, c.Status.KeptConfig)
	return slices.ContainsFunc(lines, func(line v1alpha1.ConfigLine) bool { return line.Key == key && line.Value == value })
}

// MayPermit reports whether a cluster permits a deprecated feature, or may do so in configuration that its spec only references.
func MayPermit(c *v1alpha1.WorkloadCluster, feature string) bool {
	referenced, key := len(c.Spec.ConfigFrom) > 0 || c.Spec.AdvancedConfigFrom != nil, broker.PermitKey(feature)
	advanced := regexp.MustCompile(`(?m)^[^%\n]*\b` + feature + `'?\s*=>\s*true`) // % begins a comment
	return Sets(c, key, "true") || advanced.MatchString(c.Spec.AdvancedConfig) || (referenced && !Sets(c, key, "false"))
}
