package desired

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ExposedPasswords names the settings that hold a password outside a Secret, and that released versions accepted. Those that the nodes
// already have are kept, since rejecting them would block every other change. So are all of a cluster with nodes or volumes whose
// configuration is unknown, as after a restore.
func ExposedPasswords(c *v1alpha1.WorkloadCluster, sources Sources, set *appsv1.StatefulSet, live map[object.Key]object.Object, hasNodes bool) (kept, added []string) {
	names := exposedIn(c.Spec, sources)
	if len(names) == 0 {
		return nil, nil
	}
	there := storedConfig(c, set, live)
	current, known := there.files(there.current)
	lines, _ := configText("", current[keyConfig]+current[keySources])
	has := passwordNames(lines, current[keyAdvanced], current[keySecretAdvanced])
	for _, name := range names {
		if slices.Contains(has, name) || !known && hasNodes {
			kept = append(kept, name)
		} else {
			added = append(added, name)
		}
	}
	return kept, added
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
	return passwordNames(lines, advanced...)
}

func passwordNames(lines []broker.ConfigLine, advanced ...string) (names []string) {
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

// ExposedMessage is the warning or the rejection for a result of ExposedPasswords.
func ExposedMessage(names []string) string {
	return "a password or key is readable outside a Secret (" + strings.Join(names, ", ") +
		"): move it to a Secret that configFrom or advancedConfigFrom names"
}
