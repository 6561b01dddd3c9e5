package desired

import (
	"net/netip"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// NodeAddresses maps the NodeHost of each pod to the pod's address in the IP family that its node uses. It omits a pod without one.
func NodeAddresses(c *v1alpha1.WorkloadCluster, pods []corev1.Pod) map[string]netip.Addr {
	addresses := map[string]netip.Addr{}
	for _, pod := range pods {
		ipv6 := distributionOf(pod.Spec).ipv6
		for _, podIP := range pod.Status.PodIPs {
			address, err := netip.ParseAddr(podIP.IP)
			if err == nil && address.Is6() == ipv6 {
				addresses[NodeHost(c.Namespace, c.Name, pod.Name)] = address
			}
		}
	}
	return addresses
}
