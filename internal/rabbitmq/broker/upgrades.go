package broker

import (
	"fmt"
	"slices"
	"strings"
)

// FeatureFlag of a broker. Once it is enabled it stays so, and the next version line may need it.
type FeatureFlag struct {
	Name    string
	Enabled bool
	// Stability is stable, required or experimental, as the broker says.
	Stability string
}

// steps are the lines that nodes of a line may be upgraded to while they keep their data, the newest first (docs/upgrade.md of
// rabbitmq.com).
var steps = map[string][]string{
	"3.10": {"3.11"},
	"3.11": {"3.12"},
	"3.12": {"3.13"},
	"3.13": {"4.2", "4.1", "4.0"},
	"4.0":  {"4.2", "4.1"},
	"4.1":  {"4.2"},
	"4.2":  {"4.3"},
}

// leastPatch of a line from which the next one can be reached.
var leastPatch = map[string]int{"3.11": 18}

// UpgradeFault says why nodes of one version cannot become nodes of another while they keep their data; "" if they can. Another
// patch of the same line is no upgrade.
func UpgradeFault(from, to Version) string {
	if from.Line() == to.Line() {
		return ""
	}
	if !from.reaches(Version{Major: to.Major, Minor: to.Minor}) {
		path := upgradePath(from.Line(), to.Line())
		switch {
		case path == nil:
			return fmt.Sprintf("there is no known upgrade path from %s to %s", from.Line(), to.Line())
		case len(path) > 1:
			return fmt.Sprintf("the upgrade from %s to %s must go through %s: upgrade to %s next", from.Line(), to.Line(), strings.Join(path[:len(path)-1], ", "), path[0])
		case from.Patch >= 0 && from.Patch < leastPatch[from.Line()]:
			return fmt.Sprintf("the upgrade to %s requires %s.%d or later: upgrade to the newest patch of %s first", to.Line(), from.Line(), leastPatch[from.Line()], from.Line())
		}
		return ""
	}
	return fmt.Sprintf("RabbitMQ cannot be downgraded from %s to %s", from.Line(), to.Line())
}

// NextLine is the newest line that nodes of a version can have next; ok is false if there is none.
func NextLine(from Version) (next Version, ok bool) {
	to := steps[from.Line()]
	if len(to) == 0 {
		return Version{}, false
	}
	next, err := ParseVersion(to[0])
	return next, err == nil
}

// upgradePath are the lines after from, up to and with to, by the fewest steps; nil if there is no way.
func upgradePath(from, to string) []string {
	paths := [][]string{{from}}
	for len(paths) > 0 {
		path := paths[0]
		paths = paths[1:]
		last := path[len(path)-1]
		if last == to {
			return path[1:]
		}
		for _, next := range steps[last] {
			paths = append(paths, append(slices.Clone(path), next))
		}
	}
	return nil
}

// mirroring is what a broker calls mirrored queues among the deprecated features.
const mirroring = "classic_queue_mirroring"

// ramNodes is the deprecated feature of nodes without a metadata store on disk. Like mirroring it is removed, and cannot be permitted.
const ramNodes = "ram_node_type"

// IsMirroring tells whether a deprecated feature is that of mirrored queues.
func IsMirroring(feature string) bool { return feature == mirroring }

// deniedFrom are deprecated features, and the version from which nodes do not start when one is in use and not permitted.
var deniedFrom = map[string]Version{
	mirroring:                  v40,
	"amqp_address_v1":          v43,
	"amqp_filter_set_bug":      v43,
	"global_qos":               v43,
	"queue_master_locator":     v43,
	ramNodes:                   v43,
	"transient_nonexcl_queues": v43,
}

// IsMirrorKey tells whether a policy key is one of mirrored queues.
func IsMirrorKey(key string) bool { return strings.HasPrefix(key, "ha-") }

// PermitKey is the key of rabbitmq.conf by which a deprecated feature is permitted.
func PermitKey(feature string) string { return "deprecated_features.permit." + feature }

// Denies tells whether this version denies a deprecated feature, and whether it can be permitted.
func (c Capabilities) Denies(feature string) (denied, permittable bool) {
	from, known := deniedFrom[feature]
	return known && c.Version.reaches(from), !IsMirroring(feature) && feature != ramNodes
}
