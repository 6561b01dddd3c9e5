package desired

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Keys of the ConfigMap, and the names of the files they become.
const (
	keySizeHint = "05-cluster-size.conf"
	keyConfig   = "10-warren.conf"
	keyPlugins  = "enabled_plugins"
	keyAdvanced = "advanced.config"
	// keySources are the lines of configFrom. They stand in a Secret, wherever they came from.
	keySources = "15-sources.conf"
	// keySecretAdvanced is that of advancedConfigFrom, and keySecretEnv the variables of envFrom; both stand in the Secret, too.
	keySecretAdvanced = "secret-advanced.config"
	keySecretEnv      = "secret-env.json"
	// keyEnv is read by nobody in the pod: it is there so that the variables of a revision are known when it comes back.
	keyEnv = "env.json"
	// keyFlags holds erlang.additionalFlags for the same purpose: a flag with which Erlang does not start is rolled back.
	keyFlags = "erlang-flags"
)

// plugins that every node has: Warren itself needs the first three.
func plugins(spec v1alpha1.WorkloadClusterSpec) []string {
	needed := []string{"rabbitmq_management", "rabbitmq_peer_discovery_k8s", "rabbitmq_prometheus"}
	for _, name := range slices.Sorted(slices.Values(spec.AllPlugins())) { // their order means nothing, so it restarts nobody
		if !slices.Contains(needed, name) {
			needed = append(needed, name)
		}
	}
	return needed
}

func configMap(in Input) *corev1.ConfigMap {
	metadata := meta(in, ConfigMapName(in.Cluster.Name))
	if size := in.SizeAsMade; size != nil && size.Cmp(in.Cluster.Spec.Storage.Size) != 0 {
		metadata.Annotations = map[string]string{v1alpha1.AnnotationVolumeSize: size.String()}
	}
	data := map[string]string{keySizeHint: sizeHint(in)}
	maps.Copy(data, in.Configuration.stored(false))
	if base := in.Configuration.base; base != "" {
		metadata.Annotations = with(metadata.Annotations, map[string]string{v1alpha1.AnnotationBaseConfig: base})
	}
	return &corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metadata,
		Data:       data,
	}
}

// filesOf are the files that the spec means.
func filesOf(in Input) files {
	spec := in.Cluster.Spec
	out := files{
		keyConfig:  render(withLines(in.Capabilities, without(config(in), in.Lines), effectiveConfig(in.Cluster))),
		keyPlugins: pluginsFile(plugins(spec)),
	}
	if spec.AdvancedConfig != "" {
		out[keyAdvanced] = strings.TrimSpace(spec.AdvancedConfig) + "\n"
	}
	if len(in.Lines) > 0 {
		out[keySources] = render(in.Lines)
	}
	if in.Advanced != "" {
		out[keySecretAdvanced] = in.Advanced
	}
	if len(spec.Env) > 0 {
		out[keyEnv] = environmentText(spec.Env)
	}
	if flags := spec.Erlang.AdditionalFlags; len(flags) > 0 {
		out[keyFlags] = strings.Join(flags, " ")
	}
	if len(in.Env) > 0 {
		out[keySecretEnv] = environmentText(in.Env)
	}
	return out
}

func environmentText(lines []v1alpha1.EnvironmentLine) string {
	sorted := slices.SortedFunc(slices.Values(lines), func(a, b v1alpha1.EnvironmentLine) int { return strings.Compare(a.Name, b.Name) })
	text, err := json.Marshal(sorted)
	if err != nil {
		panic(err) // names and values are texts
	}
	return string(text)
}

func environmentLines(text string) (lines []v1alpha1.EnvironmentLine) {
	if json.Unmarshal([]byte(text), &lines) != nil {
		return nil
	}
	return lines
}

// withoutReferences is a text as a variable or a command of a pod: Kubernetes would replace $(NAME) in it, and $$ by $.
func withoutReferences(value string) string { return strings.ReplaceAll(value, "$", "$$") }

// variables of the revision, for the container.
func (c Configuration) variables(cluster string) (out []corev1.EnvVar) {
	for name, folder := range map[string]string{keyAdvanced: pluginsFolder, keySecretAdvanced: configFolder} { // there is one at most
		if _, found := c.files[name]; found {
			out = append(out, corev1.EnvVar{Name: "RABBITMQ_ADVANCED_CONFIG_FILE", Value: folder + "/" + keyAdvanced})
		}
	}
	for _, line := range environmentLines(c.files[keyEnv]) {
		out = append(out, corev1.EnvVar{Name: line.Name, Value: withoutReferences(line.Value)})
	}
	for _, line := range environmentLines(c.files[keySecretEnv]) {
		out = append(out, corev1.EnvVar{Name: line.Name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{
			LocalObjectReference: corev1.LocalObjectReference{Name: ConfigSecretName(cluster)},
			Key:                  variableKey(line.Name, c.slot),
		}}})
	}
	return out
}

// sizeHint is apart from the rest because running nodes need no restart when it changes.
func sizeHint(in Input) string {
	lines := []broker.ConfigLine{{Key: "cluster_formation.target_cluster_size_hint", Value: strconv.Itoa(int(in.Cluster.Spec.Nodes()))}}
	lines = append(lines, memberLines(in)...)
	if privateEventsByDefault(in.Cluster) {
		lines = append(lines, privateEventsLine)
	}
	return render(lines)
}

func config(in Input) []broker.ConfigLine {
	c, name := in.Capabilities, in.Cluster.Name
	lines := []broker.ConfigLine{
		{Key: "cluster_name", Value: name},
		{Key: "cluster_formation.peer_discovery_backend", Value: c.KubernetesPeerDiscovery},
	}
	if c.PeerDiscoveryNeedsAPI {
		lines = append(lines,
			broker.ConfigLine{Key: "cluster_formation.k8s.host", Value: "kubernetes.default.svc"},
			broker.ConfigLine{Key: "cluster_formation.k8s.address_type", Value: "hostname"},
			broker.ConfigLine{Key: "cluster_formation.k8s.service_name", Value: NodesServiceName(name)},
			broker.ConfigLine{Key: "cluster_formation.k8s.hostname_suffix", Value: hostnameSuffix(in)},
		)
	}
	if c.PartitionHandling {
		lines = append(lines, broker.ConfigLine{Key: keyPartitions, Value: cmp.Or(in.partitions, partitionHandling(in.Cluster.Spec.Nodes()))})
	}
	lines = append(lines, c.LeaderLocatorConfig)
	if c.AnonymousLogin { // nodes have no guest, but imported definitions may bring one
		lines = append(lines, broker.ConfigLine{Key: "anonymous_login_user", Value: "none"})
	}
	if c.MembershipReconciliation {
		lines = append(lines, broker.ConfigLine{Key: "quorum_queue.continuous_membership_reconciliation.enabled", Value: "true"})
	}
	lines = append(lines, broker.ConfigLine{Key: "log.console", Value: "true"})
	// Plain bytes: units mean different numbers in different versions, and a value that cannot be read is ignored.
	if n := in.Tuning.MemoryHighWatermark; n != nil {
		lines = append(lines, broker.ConfigLine{Key: "vm_memory_high_watermark.absolute", Value: strconv.FormatInt(*n, 10)})
	}
	if n := in.Tuning.DiskFreeLimit; n != nil {
		lines = append(lines, broker.ConfigLine{Key: "disk_free_limit.absolute", Value: strconv.FormatInt(*n, 10)})
	}
	if n := in.Tuning.WALSize; n != nil {
		lines = append(lines, broker.ConfigLine{Key: c.WALSizeKey, Value: strconv.FormatInt(*n, 10)})
	}
	return withAddresses(in, slices.Concat(lines, in.Kept, in.Tuning.Lines, in.TLS.lines(in.Cluster.Spec, c), publicLines(in.Cluster.Spec)))
}

// withLines adds the lines of the spec, in an order of their own. Where one has a key that is Warren's default, it takes its place.
func withLines(c broker.Capabilities, lines []broker.ConfigLine, further []v1alpha1.ConfigLine) []broker.ConfigLine {
	lines = slices.DeleteFunc(lines, func(own broker.ConfigLine) bool {
		return slices.ContainsFunc(further, func(line v1alpha1.ConfigLine) bool { return line.Key == own.Key })
	})
	sorted := slices.SortedFunc(slices.Values(further), func(a, b v1alpha1.ConfigLine) int { return strings.Compare(a.Key, b.Key) })
	for _, line := range sorted {
		text, _ := c.ConfigText(line.Key, line.Value) // Resolve has refused what has none
		lines = append(lines, broker.ConfigLine{Key: line.Key, Value: text})
	}
	return lines
}

// configFaults says which plugins and lines of the spec the version does not take.
func configFaults(cluster *v1alpha1.WorkloadCluster, c broker.Capabilities) []string {
	var faults []string
	spec := cluster.Spec
	for _, name := range spec.Plugins {
		if fault := c.PluginFault(name); fault != "" {
			faults = append(faults, "plugins: "+fault)
		}
	}
	for _, line := range effectiveConfig(cluster) {
		if fault := c.ConfigFault(line.Key, plugins(spec), line.Unchecked); fault != "" {
			faults = append(faults, "config: "+fault)
		}
		if _, fault := c.ConfigText(line.Key, line.Value); fault != "" {
			faults = append(faults, "config: "+fault)
		}
		if fault := c.ValueFault(broker.ConfigLine{Key: line.Key, Value: line.Value}); fault != "" {
			faults = append(faults, "config: "+fault)
		}
	}
	faults = append(faults, connectionFaults(spec, c)...)
	if spec.AdvancedConfig != "" {
		for _, fault := range c.AdvancedFaults(spec.AdvancedConfig) {
			faults = append(faults, "advancedConfig: "+fault)
		}
	}
	if spec.Erlang.InetConfig != "" {
		for _, fault := range broker.InetConfigFaults(spec.Erlang.InetConfig) {
			faults = append(faults, "erlang.inetConfig: "+fault)
		}
	}
	for _, flag := range spec.Erlang.AdditionalFlags {
		if fault := broker.ErlangFlagFault(flag); fault != "" {
			faults = append(faults, "erlang.additionalFlags: "+fault)
		}
	}
	for _, line := range spec.Env {
		if fault := broker.EnvironmentFault(line.Name); fault != "" {
			faults = append(faults, "env: "+fault)
		}
	}
	return faults
}

// connectionFaults says which limits the version does not have, and which lines say the same again.
func connectionFaults(spec v1alpha1.WorkloadClusterSpec, c broker.Capabilities) []string {
	if spec.Connections == nil {
		return nil
	}
	var faults []string
	for _, own := range tuning.Decide(spec).Lines {
		if c.ConfigFault(own.Key, nil, false) != "" {
			faults = append(faults, fmt.Sprintf("connections: RabbitMQ %s does not support %s: remove the field, or use a later version", c.Version, own.Key))
		}
		if slices.ContainsFunc(spec.Config, func(line v1alpha1.ConfigLine) bool {
			return line.Key == own.Key || line.Key == laterNames[own.Key]
		}) {
			faults = append(faults, fmt.Sprintf("config: %s is set by connections: remove one of the two", own.Key))
		}
	}
	return faults
}

// laterNames are other names that later versions have for a key.
var laterNames = map[string]string{"connection_max": "max_connections", "channel_max": "max_channels_per_connection"}

const keyPartitions = "cluster_partition_handling"

// partitionHandling: the minority pauses. Of two nodes the one that is left is no majority, so with pause_minority each
// restart of one of them would stop both.
func partitionHandling(nodes int32) string {
	if nodes == 2 {
		return "autoheal"
	}
	return "pause_minority"
}

func hostnameSuffix(in Input) string {
	return fmt.Sprintf(".%s.%s", NodesServiceName(in.Cluster.Name), in.Cluster.Namespace)
}

func render(lines []broker.ConfigLine) string {
	var b strings.Builder
	for _, line := range lines {
		fmt.Fprintf(&b, "%s = %s\n", line.Key, line.Value)
	}
	return b.String()
}
