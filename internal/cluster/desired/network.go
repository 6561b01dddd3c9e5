package desired

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Manager is what Warren knows of its own pod. All is empty when it runs outside of a cluster.
type Manager struct {
	Namespace string
	// Labels by which its pods are picked.
	Labels map[string]string
	// IPs of the pod, the one of the first family first.
	IPs []netip.Addr
	// Prometheus scrapes the nodes of all clusters.
	Prometheus Pods
}

// accessOf is who may reach the ports of an audience.
func accessOf(p v1alpha1.NetworkPolicySpec, a audience) v1alpha1.NetworkAccess {
	switch a {
	case forManagement:
		return p.Management
	case forMonitoring:
		return v1alpha1.NetworkAccess{Allow: cmp.Or(p.Monitoring.Allow, v1alpha1.AllowNamespace), From: p.Monitoring.From}
	}
	return p.Clients
}

// networkPolicy lets the cluster's own pods reach one another, and everybody else only the ports that are theirs. What the nodes
// themselves reach is not limited: names, the API server, other brokers and directories.
func networkPolicy(in Input) *networkingv1.NetworkPolicy {
	c := in.Cluster
	policy := c.Spec.Network.Policy
	own := &metav1.LabelSelector{MatchLabels: map[string]string{v1alpha1.LabelCluster: c.Name}}
	rules := []networkingv1.NetworkPolicyIngressRule{{From: []networkingv1.NetworkPolicyPeer{{PodSelector: own}}}}
	open := furtherPorts(c.Spec)
	for _, a := range []audience{forClients, forManagement, forMonitoring} {
		// While nodes are replaced there are some with other ways in than the spec says.
		ports := policyPorts(openTo(c.Spec, ways{plain: true, tls: in.TLS.Certificate != nil}, a))
		ports = append(ports, configuredPorts(in.Configuration.files, a)...)
		if a == forClients {
			ports = append(ports, additionalTargets(in)...)
		}
		access := accessOf(policy, a)
		if cmp.Or(access.Allow, v1alpha1.AllowEveryone) == v1alpha1.AllowEveryone {
			open = append(open, ports...)
			continue
		}
		rules = append(rules, networkingv1.NetworkPolicyIngressRule{Ports: sortedPorts(ports), From: peers(in, access, a)})
	}
	if len(in.Linked) > 0 {
		rules = append(rules, linkRule(in.Linked))
	}
	if len(open) > 0 { // a rule without ports would open all
		rules = append(rules, networkingv1.NetworkPolicyIngressRule{Ports: sortedPorts(open)})
	}
	return &networkingv1.NetworkPolicy{
		TypeMeta:   metav1.TypeMeta{APIVersion: networkingv1.SchemeGroupVersion.String(), Kind: "NetworkPolicy"},
		ObjectMeta: meta(in, c.Name),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: SelectorLabels(c.Name)},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress:     rules,
		},
	}
}

// peers are those that the spec lists, the pods of Benchmarks, and Warren where it has something to ask.
func peers(in Input, access v1alpha1.NetworkAccess, a audience) []networkingv1.NetworkPolicyPeer {
	var out []networkingv1.NetworkPolicyPeer
	if a != forClients {
		out = append(out, Pods{Namespace: in.Manager.Namespace, Labels: in.Manager.Labels}.peers()...)
	}
	if access.Allow == v1alpha1.AllowNamespace {
		out = append(out, defaultScrapers(in.Manager)...)
	}
	out = append(out, networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
		{Key: v1alpha1.LabelBenchmark, Operator: metav1.LabelSelectorOpExists},
	}}})
	for _, p := range access.From {
		peer := networkingv1.NetworkPolicyPeer{PodSelector: p.PodSelector, NamespaceSelector: p.NamespaceSelector}
		if p.IPBlock != nil {
			peer.IPBlock = &networkingv1.IPBlock{CIDR: p.IPBlock.CIDR, Except: p.IPBlock.Except}
		}
		out = append(out, peer)
	}
	return out
}

func policyPorts(from []listener) []networkingv1.NetworkPolicyPort {
	var out []networkingv1.NetworkPolicyPort
	for _, l := range from {
		out = append(out, policyPort(corev1.ProtocolTCP, l.port))
	}
	return out
}

func policyPort(protocol corev1.Protocol, number int32) networkingv1.NetworkPolicyPort {
	port := intstr.FromInt32(number)
	return networkingv1.NetworkPolicyPort{Protocol: &protocol, Port: &port}
}

// sortedPorts has each port once: the order in which they were found means nothing.
func sortedPorts(ports []networkingv1.NetworkPolicyPort) []networkingv1.NetworkPolicyPort {
	slices.SortFunc(ports, func(a, b networkingv1.NetworkPolicyPort) int {
		return cmp.Or(cmp.Compare(a.Port.IntVal, b.Port.IntVal), cmp.Compare(*a.Protocol, *b.Protocol))
	})
	return slices.CompactFunc(ports, func(a, b networkingv1.NetworkPolicyPort) bool {
		return a.Port.IntVal == b.Port.IntVal && *a.Protocol == *b.Protocol
	})
}

// furtherPorts are open to everyone: those that the spec lists, and those of added containers.
func furtherPorts(spec v1alpha1.WorkloadClusterSpec) []networkingv1.NetworkPolicyPort {
	var out []networkingv1.NetworkPolicyPort
	for _, number := range spec.Network.Policy.FurtherPorts {
		out = append(out, policyPort(corev1.ProtocolTCP, number))
	}
	for _, container := range spec.Pod.Containers {
		for _, p := range container.Ports {
			out = append(out, policyPort(cmp.Or(p.Protocol, corev1.ProtocolTCP), p.ContainerPort))
		}
	}
	return out
}

// configuredPorts are those that the nodes' configuration opens for an audience.
func configuredPorts(has files, a audience) []networkingv1.NetworkPolicyPort {
	var out []networkingv1.NetworkPolicyPort
	for key, number := range has.ports {
		whose := forClients
		switch owner, _, _ := strings.Cut(key, "."); owner {
		case "management":
			whose = forManagement
		case "prometheus":
			whose = forMonitoring
		}
		if whose == a {
			out = append(out, policyPort(corev1.ProtocolTCP, number))
		}
	}
	return out
}

// NetworkFaults says what is wrong with who may reach the nodes. A NetworkPolicy would be refused for most of it, but only after the
// objects before it were applied.
func NetworkFaults(c *v1alpha1.WorkloadCluster, own Manager) []string {
	var faults []string
	policy := c.Spec.Network.Policy
	if policy.Mode == v1alpha1.NetworkPolicyNone {
		return nil
	}
	audiences := map[string]v1alpha1.NetworkAccess{"clients": policy.Clients, "management": policy.Management,
		"monitoring": accessOf(policy, forMonitoring)}
	for _, name := range slices.Sorted(maps.Keys(audiences)) {
		access := audiences[name]
		if access.Allow == v1alpha1.AllowListed && name != "clients" && (own.Namespace == "" || len(own.Labels) == 0) {
			faults = append(faults, fmt.Sprintf("network.policy.%s: the operator cannot identify its own pods and would lock itself out: start it with "+
				"--pod-namespace and --pod-labels", name))
		}
		for _, peer := range access.From {
			for _, selector := range []*metav1.LabelSelector{peer.PodSelector, peer.NamespaceSelector} {
				if _, err := metav1.LabelSelectorAsSelector(selector); err != nil {
					faults = append(faults, fmt.Sprintf("network.policy.%s.from: %v", name, err))
				}
			}
			if peer.IPBlock != nil {
				faults = append(faults, blockFaults("network.policy."+name+".from", *peer.IPBlock)...)
			}
		}
	}
	return faults
}

// blockFaults: what is taken out of a range must be in it.
func blockFaults(field string, block v1alpha1.NetworkAddresses) []string {
	whole, err := netip.ParsePrefix(block.CIDR)
	if err != nil {
		return []string{fmt.Sprintf("%s: ipBlock.cidr %q is not a CIDR, such as 10.0.0.0/8", field, block.CIDR)}
	}
	var faults []string
	for _, text := range block.Except {
		part, err := netip.ParsePrefix(text)
		if err != nil || !whole.Contains(part.Addr()) || part.Bits() <= whole.Bits() {
			faults = append(faults, fmt.Sprintf("%s: ipBlock.except %q is not a CIDR within %s", field, text, block.CIDR))
		}
	}
	return faults
}
