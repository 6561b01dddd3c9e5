package desired

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func targetOf(p v1alpha1.AdditionalPort) int32 { return cmp.Or(p.TargetPort, p.Port) }

func additionalPorts(spec v1alpha1.ClientServiceSpec) (out []corev1.ServicePort) {
	for _, p := range spec.AdditionalPorts {
		out = append(out, corev1.ServicePort{Name: p.Name, Port: p.Port, TargetPort: intstr.FromInt32(targetOf(p)), Protocol: corev1.ProtocolTCP})
	}
	return out
}

// additionalTargets are the ports that additionalPorts open to clients. Those of management and Prometheus keep their own rules.
func additionalTargets(in Input) (out []networkingv1.NetworkPolicyPort) {
	spec := in.Cluster.Spec
	others := slices.Concat(policyPorts(openTo(spec, ways{plain: true, tls: true}, forManagement, forMonitoring)),
		configuredPorts(in.Configuration.files, forManagement), configuredPorts(in.Configuration.files, forMonitoring))
	for _, p := range spec.Service.AdditionalPorts {
		if !slices.ContainsFunc(others, func(o networkingv1.NetworkPolicyPort) bool { return o.Port.IntVal == targetOf(p) }) {
			out = append(out, policyPort(corev1.ProtocolTCP, targetOf(p)))
		}
	}
	return out
}

// betweenNodes reports whether a port is that of epmd, the Erlang distribution, the CLI tools or stream replication.
func betweenNodes(port int32) bool {
	return port == portEpmd || port == portDistribution || port >= 35672 && port <= 35682 || port >= 6000 && port <= 6500
}

// AdditionalPortFault is why the client Service cannot have a port; "" if it can. RabbitMQ's own ports are reserved with and without
// TLS, since the Service has both while tls changes.
func AdditionalPortFault(spec v1alpha1.WorkloadClusterSpec, p v1alpha1.AdditionalPort) string {
	for _, l := range openTo(spec, ways{plain: true, tls: true}, forClients, forManagement, forMonitoring) {
		if l.name == p.Name || l.port == p.Port {
			return fmt.Sprintf("%s (%d) conflicts with RabbitMQ's port %s (%d): choose another name and number", p.Name, p.Port, l.name, l.port)
		}
	}
	ofSidecar := slices.ContainsFunc(spec.Pod.Containers, func(c v1alpha1.ExtraContainer) bool {
		return slices.ContainsFunc(c.Ports, func(own corev1.ContainerPort) bool { return own.ContainerPort == targetOf(p) })
	})
	if betweenNodes(targetOf(p)) && !ofSidecar {
		return fmt.Sprintf("%s would expose port %d, which only the RabbitMQ nodes may reach: remove it", p.Name, targetOf(p))
	}
	return ""
}

func additionalPortFaults(spec v1alpha1.WorkloadClusterSpec) (faults []string) {
	for _, p := range spec.Service.AdditionalPorts {
		if fault := AdditionalPortFault(spec, p); fault != "" {
			faults = append(faults, "service.additionalPorts: "+fault)
		}
	}
	return faults
}
