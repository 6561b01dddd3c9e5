package desired

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// B13: where names lead to IPv6 addresses alone, every Erlang is told, also those that come and go; elsewhere none is.
func TestIPv6(t *testing.T) {
	v4, v6 := netip.MustParseAddr("198.18.0.7"), netip.MustParseAddr("2001:db8::7")
	for _, c := range []struct {
		name     string
		families []corev1.IPFamily
		policy   corev1.IPFamilyPolicy
		own      []netip.Addr
		want     bool
	}{
		{"nothing is known", nil, "", nil, false},
		{"IPv6 is asked for", []corev1.IPFamily{corev1.IPv6Protocol}, "", nil, true},
		{"IPv4 is asked for where Warren has both", []corev1.IPFamily{corev1.IPv4Protocol}, "", []netip.Addr{v6, v4}, false},
		{"both are asked for", []corev1.IPFamily{corev1.IPv6Protocol, corev1.IPv4Protocol}, corev1.IPFamilyPolicyRequireDualStack, []netip.Addr{v6, v4}, false},
		{"both are preferred where there is one", nil, corev1.IPFamilyPolicyPreferDualStack, []netip.Addr{v6}, true},
		{"a Kubernetes with IPv4", nil, "", []netip.Addr{v4}, false},
		{"a Kubernetes with IPv6", nil, "", []netip.Addr{v6}, true},
		{"a Kubernetes with IPv6 first", nil, "", []netip.Addr{v6, v4}, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := input(t, read(t, "legacy", func(k *v1alpha1.WorkloadCluster) {
				k.Spec.Network.IPFamilies, k.Spec.Network.IPFamilyPolicy = c.families, c.policy
				k.Spec.Plugins = []string{"rabbitmq_web_mqtt"}
			}))
			in.Manager.IPs = c.own
			objects := Build(in)
			set := find[*appsv1.StatefulSet](t, objects, in.Cluster.Name)
			job := ActionJob(in.Cluster, set, Forget("rabbit@a", "rabbit@b"))
			for what, pod := range map[string]corev1.PodSpec{"node": set.Spec.Template.Spec, "Job": job.Spec.Template.Spec} {
				flags := slices.ContainsFunc(pod.Containers[0].Env, func(e corev1.EnvVar) bool {
					return e.Name == "RABBITMQ_CTL_ERL_ARGS" && e.Value == "-proto_dist inet6_tcp"
				})
				node := slices.ContainsFunc(pod.Containers[0].Env, func(e corev1.EnvVar) bool {
					return e.Name == "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS" && strings.HasSuffix(e.Value, " -proto_dist inet6_tcp")
				})
				if node != (c.want && what == "node") {
					t.Errorf("%s: the node's own flag is there: %t", what, node)
				}
				script := pod.Containers[0].Command
				if len(pod.InitContainers) > 0 {
					script = pod.InitContainers[0].Command
				}
				if file := strings.Contains(strings.Join(script, " "), "{inet6, true}."); flags != c.want || file != c.want || distributionOf(pod).ipv6 != c.want && what == "node" {
					t.Errorf("%s: flags %t, resolver's file %t, wanted %t", what, flags, file, c.want)
				}
			}
			config := find[*corev1.ConfigMap](t, objects, ConfigMapName(in.Cluster.Name)).Data[keyConfig]
			for _, line := range []string{"management.tcp.ip = ::\nmanagement.tcp.port = 15672\n", "prometheus.tcp.ip = ::\nprometheus.tcp.port = 15692\n", "web_mqtt.tcp.ip = ::\nweb_mqtt.tcp.port = 15675\n"} {
				if strings.Contains(config, line) != c.want {
					t.Errorf("wanted %t: %q in\n%s", c.want, line, config)
				}
			}
			for _, name := range []string{ClientServiceName(in.Cluster.Name), NodesServiceName(in.Cluster.Name)} {
				if s := find[*corev1.Service](t, objects, name); !slices.Equal(s.Spec.IPFamilies, c.families) || (s.Spec.IPFamilyPolicy == nil) != (c.policy == "") {
					t.Errorf("Service %s has %v", name, s.Spec.IPFamilies)
				}
			}
		})
	}
}
