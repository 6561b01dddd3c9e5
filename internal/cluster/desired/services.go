package desired

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// nodesService gives each node a name before it is ready: nodes must find each other in order to become ready.
func nodesService(in Input) *corev1.Service {
	s := service(in, NodesServiceName(in.Cluster.Name), openTo(in.Cluster.Spec, in.ways(), forNodes, forMonitoring))
	s.Spec.ClusterIP = corev1.ClusterIPNone
	s.Spec.PublishNotReadyAddresses = true
	if !in.ScrapedThroughNodes {
		hideFromScrapers(s)
	}
	return s
}

func clientService(in Input) *corev1.Service {
	s := service(in, ClientServiceName(in.Cluster.Name), openTo(in.Cluster.Spec, in.ways(), forClients, forManagement, forMonitoring))
	spec := in.Cluster.Spec.Service
	s.Labels, s.Annotations = with(spec.Labels, s.Labels), with(spec.Annotations, s.Annotations)
	s.Spec.Type = cmp.Or(spec.Type, corev1.ServiceTypeClusterIP)
	s.Spec.LoadBalancerSourceRanges, s.Spec.ExternalTrafficPolicy = spec.LoadBalancerSourceRanges, spec.ExternalTrafficPolicy
	if class := spec.LoadBalancerClass; class != "" {
		s.Spec.LoadBalancerClass = &class
	}
	s.Spec.Selector = withIntact(s.Spec.Selector, in.OnlyIntact)
	if in.isolated {
		s.Spec.Selector[labelComponent] = "restoring" // no pod has this label
	}
	s.Spec.Ports = append(s.Spec.Ports, additionalPorts(spec)...)
	for i := range s.Spec.Ports {
		for _, own := range spec.NodePorts {
			if own.Name == s.Spec.Ports[i].Name {
				s.Spec.Ports[i].NodePort = own.NodePort
			}
		}
	}
	return s
}

// serviceFaults says which ports are named that the clients' Service does not have.
func serviceFaults(spec v1alpha1.WorkloadClusterSpec) (faults []string) {
	var names []string
	for _, l := range openTo(spec, ways{plain: true, tls: spec.TLS != nil}, forClients, forManagement, forMonitoring) {
		names = append(names, l.name)
	}
	for _, port := range spec.Service.AdditionalPorts {
		names = append(names, port.Name)
	}
	for _, own := range spec.Service.NodePorts {
		if !slices.Contains(names, own.Name) {
			faults = append(faults, fmt.Sprintf("service.nodePorts: the Service has no port %s; it has %s", own.Name, strings.Join(names, ", ")))
		}
	}
	return faults
}

func service(in Input, name string, ports []listener) *corev1.Service {
	var has files // as of the nodes, and not of the spec: a configuration may be taken back
	if in.Configuration != nil {
		has = in.Configuration.files
	}
	return &corev1.Service{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Service"},
		ObjectMeta: meta(in, name),
		Spec: corev1.ServiceSpec{
			Type:           corev1.ServiceTypeClusterIP,
			Selector:       SelectorLabels(in.Cluster.Name),
			Ports:          servicePorts(has, ports),
			IPFamilies:     in.Cluster.Spec.Network.IPFamilies,
			IPFamilyPolicy: familyPolicy(in.Cluster.Spec.Network),
		},
	}
}

// disruptionBudget lets one node go at a time.
func disruptionBudget(in Input) *policyv1.PodDisruptionBudget {
	return &policyv1.PodDisruptionBudget{
		TypeMeta:   metav1.TypeMeta{APIVersion: policyv1.SchemeGroupVersion.String(), Kind: "PodDisruptionBudget"},
		ObjectMeta: meta(in, in.Cluster.Name),
		Spec: policyv1.PodDisruptionBudgetSpec{
			MaxUnavailable: maxUnavailable(in.Refilling),
			Selector:       &metav1.LabelSelector{MatchLabels: SelectorLabels(in.Cluster.Name)},
		},
	}
}
