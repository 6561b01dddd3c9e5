package desired

import (
	"slices"
	"strconv"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
)

// Repeats reports whether a line of rabbitmq.conf has a key that Warren reserves, with the value that this cluster has anyway. Such a
// line is accepted and never rendered, so adding or removing it restarts no pod.
func Repeats(c *v1alpha1.WorkloadCluster, key, value string) bool {
	return slices.Contains(reservedValues(c, key), value)
}

// reservedValues are the spellings of the value that a reserved key has in this cluster. They do not depend on the RabbitMQ version, so
// that an upgrade to one that ignores the key rejects no line.
func reservedValues(c *v1alpha1.WorkloadCluster, key string) []string {
	switch key {
	case "log.console":
		return []string{"true"}
	case "cluster_name":
		return []string{c.Name}
	case "cluster_formation.peer_discovery_backend":
		return []string{"kubernetes", "k8s", "rabbit_peer_discovery_k8s"}
	case "cluster_formation.k8s.host":
		return []string{"kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc.cluster.local"}
	case "cluster_formation.k8s.address_type":
		return []string{"hostname"}
	case "cluster_formation.k8s.service_name":
		return []string{NodesServiceName(c.Name)}
	case "cluster_formation.k8s.hostname_suffix":
		return []string{hostnameSuffix(Input{Cluster: c})}
	case "cluster_formation.target_cluster_size_hint":
		return byNodes(c.Spec, func(nodes int32) string { return strconv.Itoa(int(nodes)) })
	case keyPartitions:
		return byNodes(c.Spec, partitionHandling)
	case "vm_memory_high_watermark.absolute":
		return byteValue(tuning.Decide(c.Spec).MemoryHighWatermark)
	case "disk_free_limit.absolute":
		return byteValue(tuning.Decide(c.Spec).DiskFreeLimit)
	}
	if value, found := listenerValues(c.Spec.TLS)[key]; found {
		return []string{value}
	}
	return nil
}

// byNodes is the value for the number of nodes. A stopped cluster accepts that of any size: the line must not block the stop.
func byNodes(spec v1alpha1.WorkloadClusterSpec, value func(nodes int32) string) (out []string) {
	if !spec.Stopped() {
		return []string{value(spec.Nodes())}
	}
	for nodes := range int32(v1alpha1.MaxReplicas) {
		out = append(out, value(nodes+1))
	}
	return out
}

func byteValue(n *int64) []string {
	if n == nil {
		return nil
	}
	return []string{strconv.FormatInt(*n, 10)}
}

func listenerValues(tls *v1alpha1.TLSSpec) map[string]string {
	out := map[string]string{}
	if tls != nil {
		out["listeners.ssl.default"] = strconv.Itoa(PortAMQPS)
		out["management.ssl.port"] = strconv.Itoa(PortManagementTLS)
		out["prometheus.ssl.port"] = strconv.Itoa(PortPrometheusTLS)
	}
	if tls != nil && tls.Required {
		out["listeners.tcp"] = "none"
		return out
	}
	out["listeners.tcp.default"] = strconv.Itoa(PortAMQP)
	out["management.tcp.port"] = strconv.Itoa(PortManagement)
	out["prometheus.tcp.port"] = strconv.Itoa(PortPrometheus)
	return out
}

// effectiveConfig is spec.config without the lines that repeat Warren's own.
func effectiveConfig(c *v1alpha1.WorkloadCluster) []v1alpha1.ConfigLine {
	return slices.DeleteFunc(slices.Clone(c.Spec.Config), func(line v1alpha1.ConfigLine) bool { return Repeats(c, line.Key, line.Value) })
}
