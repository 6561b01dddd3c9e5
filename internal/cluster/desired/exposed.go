package desired

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ExposureFaults rejects the settings that hold a password or a key outside a Secret.
func ExposureFaults(spec v1alpha1.WorkloadClusterSpec, sources Sources) []string {
	names := exposedIn(spec, sources)
	if len(names) == 0 {
		return nil
	}
	return []string{"a password or key is readable outside a Secret (" + strings.Join(names, ", ") +
		"): move it to a Secret that configFrom or advancedConfigFrom names"}
}

func exposedIn(spec v1alpha1.WorkloadClusterSpec, sources Sources) []string {
	var lines []broker.ConfigLine
	for _, line := range spec.Config {
		lines = append(lines, broker.ConfigLine{Key: line.Key, Value: line.Value})
	}
	advanced := []string{spec.AdvancedConfig}
	for _, source := range sources.Advanced {
		if text, err := source.entry(keyAdvanced); err == nil && !source.Secret {
			advanced = append(advanced, text)
		}
	}
	for _, source := range sources.Config {
		if !source.Secret {
			read, _ := source.lines(broker.Capabilities{}) // Sources.Read reports the faults
			lines = append(lines, read...)
		}
	}

	var names []string
	for _, line := range lines {
		if broker.HoldsPassword(line) {
			names = append(names, line.Key)
		}
	}
	for _, text := range advanced {
		names = append(names, broker.AdvancedPasswords(text)...)
	}
	return names
}
