package desired

import (
	"strconv"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
)

func TestLinesThatRepeatWarrensChangeNoObject(t *testing.T) {
	for _, name := range []string{"minimal", "legacy"} {
		c := read(t, name)
		for key, value := range map[string]string{
			"log.console":  "true",
			"cluster_name": c.Name,
			"cluster_formation.peer_discovery_backend":   "rabbit_peer_discovery_k8s",
			"cluster_formation.k8s.host":                 "kubernetes.default",
			"cluster_formation.k8s.address_type":         "hostname",
			"cluster_formation.k8s.service_name":         c.Name + "-nodes",
			"cluster_formation.k8s.hostname_suffix":      "." + c.Name + "-nodes." + c.Namespace,
			"cluster_formation.target_cluster_size_hint": strconv.Itoa(int(c.Spec.Nodes())),
			"cluster_partition_handling":                 "pause_minority",
			"listeners.tcp.default":                      "5672",
			"management.tcp.port":                        "15672",
			"prometheus.tcp.port":                        "15692",
			"disk_free_limit.absolute":                   strconv.FormatInt(*tuning.Decide(c.Spec).DiskFreeLimit, 10),
			"vm_memory_high_watermark.absolute":          strconv.FormatInt(*tuning.Decide(c.Spec).MemoryHighWatermark, 10),
		} {
			t.Run(name+"/"+key, func(t *testing.T) {
				with := func(value string) func(*v1alpha1.WorkloadCluster) {
					return func(c *v1alpha1.WorkloadCluster) {
						c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: key, Value: value})
					}
				}
				if asJSON(t, build(t, name, with(value))) != asJSON(t, build(t, name)) {
					t.Error("the line changes an object")
				}
				_, faults := Resolve(read(t, name, with("1234")), template)
				if got := strings.Join(faults, "; "); !strings.Contains(got, key+" is set by Warren") {
					t.Errorf("another value is not rejected: %q", got)
				}
			})
		}
	}
}

func TestRepeatsFollowTheSpec(t *testing.T) {
	optional, required := &v1alpha1.TLSSpec{}, &v1alpha1.TLSSpec{Required: true}
	for _, c := range []struct {
		nodes      int32
		tls        *v1alpha1.TLSSpec
		key, value string
		want       bool
	}{
		{2, nil, keyPartitions, "autoheal", true},
		{2, nil, keyPartitions, "pause_minority", false},
		{3, nil, keyPartitions, "autoheal", false},
		{0, nil, keyPartitions, "autoheal", true},
		{0, nil, keyPartitions, "ignore", false},
		{0, nil, "cluster_formation.target_cluster_size_hint", "3", true},
		{0, nil, "cluster_formation.target_cluster_size_hint", "32", true},
		{3, nil, "listeners.ssl.default", "5671", false},
		{3, optional, "listeners.ssl.default", "5671", true},
		{3, optional, "listeners.tcp", "none", false},
		{3, required, "listeners.tcp", "none", true},
		{3, required, "listeners.tcp.default", "5672", false},
		// Not reserved, and rendered by earlier releases: leaving it out would restart the clusters that have it.
		{3, nil, "queue_leader_locator", "balanced", false},
	} {
		cluster := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Replicas: &c.nodes, TLS: c.tls}}
		if got := Repeats(cluster, c.key, c.value); got != c.want {
			t.Errorf("%d nodes, TLS %v, %s = %s: got %t", c.nodes, c.tls, c.key, c.value, got)
		}
	}
}

func TestRepeatsInConfigFromAreLeftOut(t *testing.T) {
	in := input(t, read(t, "minimal"))
	in.Cluster.Spec.ConfigFrom = make([]v1alpha1.ConfigSource, 1)
	source := Source{Name: "old", Data: map[string]string{"rabbitmq.conf": "log.console = true\nheartbeat = 30\n"}}
	lines, faults := SourceLines(in.Cluster.Spec, in.Capabilities, []Source{source})
	if got := render(lines); len(faults) > 0 || got != "heartbeat = 30\n" {
		t.Errorf("lines %q, faults %q", got, faults)
	}
}
