package desired

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// UpgradedFrom returns the oldest release series that is known to have run on the data of a cluster, if it is older than the target;
// otherwise "". A cluster that an earlier release of Warren upgraded has no such record, so its pods do not change.
func UpgradedFrom(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim, target broker.Version) string {
	seen := []string{c.Status.UpgradedFrom}
	for i := range claims {
		if claims[i].DeletionTimestamp.IsZero() {
			seen = append(seen, claims[i].Annotations[v1alpha1.AnnotationUpgradedFrom])
		}
	}
	for _, version := range DataVersions(c, claims) {
		seen = append(seen, version.Line())
	}
	for _, series := range broker.Series() {
		if series == target.Line() {
			break
		}
		if slices.Contains(seen, series) {
			return series
		}
	}
	return ""
}

// RecordUpgradedFrom keeps that series with the data, for a cluster that is recreated on its volumes.
func RecordUpgradedFrom(claims []corev1.PersistentVolumeClaim, series string) (edits []object.Edit) {
	for i := range claims {
		claim := &claims[i]
		if series != "" && claim.DeletionTimestamp.IsZero() && claim.Annotations[v1alpha1.AnnotationUpgradedFrom] != series {
			after := claim.DeepCopy()
			after.Annotations = with(after.Annotations, map[string]string{v1alpha1.AnnotationUpgradedFrom: series})
			edits = append(edits, object.Edit{Before: claim, After: after})
		}
	}
	return edits
}

// KeptConfig returns the lines of rabbitmq.conf that keep the defaults of the series that a cluster was upgraded from. It leaves out the
// keys that the user sets.
func KeptConfig(c *v1alpha1.WorkloadCluster, from string, to Resolved) (out []broker.ConfigLine) {
	origin, err := broker.ParseVersion(from)
	if err != nil {
		return nil
	}
	set := slices.Clone(to.Lines)
	for _, line := range c.Spec.Config {
		set = append(set, broker.ConfigLine{Key: line.Key, Value: line.Value})
	}
	for _, change := range broker.ChangesBetween(origin, to.Capabilities.Version) {
		line := change.Config
		if strings.HasPrefix(line.Key, "mqtt.") && !servesMQTT(c) { // the plugin defines these keys
			continue
		}
		if line.Key == broker.KeyMQTTPacketSize {
			line.Value = mqttPacketSize(c, to, slices.Concat(set, out), line.Value)
		}
		if line.Value != "" && !slices.ContainsFunc(set, func(own broker.ConfigLine) bool { return own.Key == line.Key }) {
			out = append(out, line)
		}
	}
	return out
}

func servesMQTT(c *v1alpha1.WorkloadCluster) bool {
	return slices.ContainsFunc(c.Spec.AllPlugins(), func(plugin string) bool { return slices.Contains(withMQTT, plugin) })
}

// mqttPacketSize lowers a size to max_message_size, above which a node does not start. It is "" if no line is needed, or if that limit is
// unknown.
func mqttPacketSize(c *v1alpha1.WorkloadCluster, to Resolved, lines []broker.ConfigLine, wanted string) string {
	i := slices.IndexFunc(lines, func(line broker.ConfigLine) bool { return line.Key == broker.KeyMessageSize })
	if i < 0 || strings.Contains(c.Spec.AdvancedConfig+to.Advanced, broker.KeyMessageSize) {
		return ""
	}
	limit, err := strconv.ParseInt(lines[i].Value, 10, 64)
	if err != nil {
		return ""
	}
	size, _ := strconv.ParseInt(wanted, 10, 64)
	return strconv.FormatInt(min(size, limit), 10)
}

// AwaitUpgradedQueues succeeds once all quorum queues run the code of RabbitMQ 4.
func AwaitUpgradedQueues(c *v1alpha1.WorkloadCluster) Action {
	commands := [][]string{{"rabbitmqctl", "-n", NodeAt(c, 0), "eval", nodeops.QueuesUpgraded}, {"true", string(c.UID)}}
	return Action{Name: "upgraded", Commands: commands}
}
