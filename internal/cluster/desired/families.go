package desired

import (
	"net/netip"
	"slices"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// ipv6 tells whether the names of the nodes lead to IPv6 addresses alone. Erlang looks for IPv4 addresses unless it is told, and a
// node that finds no other starts a cluster of its own. What the spec does not say is as Kubernetes has it, which shows in Warren's own pod.
func (in Input) ipv6() bool {
	spec, own := in.Cluster.Spec.Network, in.Manager.IPs
	dual := spec.IPFamilyPolicy == corev1.IPFamilyPolicyPreferDualStack || spec.IPFamilyPolicy == corev1.IPFamilyPolicyRequireDualStack
	switch {
	case dual || len(spec.IPFamilies) > 1:
		return len(own) > 0 && !slices.ContainsFunc(own, netip.Addr.Is4)
	case len(spec.IPFamilies) == 1:
		return spec.IPFamilies[0] == corev1.IPv6Protocol
	}
	return len(own) > 0 && own[0].Is6()
}

// FamilyFaults rejects a change of the IP family over which the nodes of a formed cluster communicate. The schema cannot: it does not
// know the default family, and has to accept the revert of a value that was never applied.
func FamilyFaults(c *v1alpha1.WorkloadCluster, own Manager, set *appsv1.StatefulSet) []string {
	hasFormed := set != nil && taken(c, set) == "" && c.Status.Version != ""
	if !hasFormed {
		return nil
	}

	wanted := Input{Cluster: c, Manager: own}
	if wanted.ipv6() == distributionOf(set.Spec.Template.Spec).ipv6 {
		return nil
	}
	return []string{"network.ipFamilies and ipFamilyPolicy would change the IP family over which the nodes communicate, so a restarted " +
		"node could not reach the others: revert the change, or set network.ipFamilies to the family in use"}
}

func familyPolicy(spec v1alpha1.NetworkSpec) *corev1.IPFamilyPolicy {
	if spec.IPFamilyPolicy == "" {
		return nil
	}
	return &spec.IPFamilyPolicy
}

const (
	resolverFile = homeFolder + "/.inetrc"
	hostsFile    = homeFolder + "/.hosts"
	envResolver  = "ERL_INETRC"
	envAddresses = "POD_IPS"
)

// knowsItself continues a script that prepares a node's home folder: Erlang finds the node's own name without DNS, which may not have it yet
// when the node starts, and has it no more when the cluster's Services went first. A command then tries for 54 seconds.
func knowsItself(in Input) string {
	return nodeops.Hosts(peerHost(in.Cluster.Namespace, in.Cluster.Name, "$(hostname)"), envAddresses, in.ipv6(), hostsFile, resolverFile)
}

// addressesVariable has the pod's address in each IP family, for knowsItself.
func addressesVariable() corev1.EnvVar {
	field := &corev1.ObjectFieldSelector{APIVersion: "v1", FieldPath: "status.podIPs"}
	return corev1.EnvVar{Name: envAddresses, ValueFrom: &corev1.EnvVarSource{FieldRef: field}}
}

// withAddresses adds the lines by which listeners that take IPv4 alone take IPv6 as well. An address needs its port beside it.
func withAddresses(in Input, lines []broker.ConfigLine) []broker.ConfigLine {
	if !in.ipv6() {
		return lines
	}
	has := in.TLS.want
	has.plain = has.plain || !has.tls
	for _, l := range openTo(in.Cluster.Spec, has, forClients, forManagement, forMonitoring) {
		prefix := l.http + ".tcp."
		if l.tls {
			prefix = l.http + ".ssl."
		}
		if l.http == "" {
			continue
		}
		lines = append(lines, broker.ConfigLine{Key: prefix + "ip", Value: "::"})
		if !slices.ContainsFunc(lines, func(line broker.ConfigLine) bool { return line.Key == prefix+"port" }) {
			lines = append(lines, broker.ConfigLine{Key: prefix + "port", Value: strconv.Itoa(int(l.port))})
		}
	}
	return lines
}
