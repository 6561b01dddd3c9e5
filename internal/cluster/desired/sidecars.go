package desired

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func sidecarSecurity(own *v1alpha1.ContainerSecurity) *corev1.SecurityContext {
	out := containerSecurity()
	if own != nil {
		out.RunAsUser, out.RunAsGroup = own.RunAsUser, own.RunAsGroup
		out.ReadOnlyRootFilesystem = cmp.Or(own.ReadOnlyRootFilesystem, out.ReadOnlyRootFilesystem)
	}
	return out
}

func sidecarProbe(p *v1alpha1.ContainerProbe) *corev1.Probe {
	if p == nil {
		return nil
	}
	out := &corev1.Probe{
		InitialDelaySeconds: p.InitialDelaySeconds, PeriodSeconds: p.PeriodSeconds, TimeoutSeconds: p.TimeoutSeconds,
		SuccessThreshold: p.SuccessThreshold, FailureThreshold: p.FailureThreshold,
	}
	switch {
	case p.Exec != nil:
		out.Exec = &corev1.ExecAction{Command: p.Exec.Command}
	case p.HTTPGet != nil:
		out.HTTPGet = &corev1.HTTPGetAction{Path: p.HTTPGet.Path, Port: p.HTTPGet.Port, Scheme: corev1.URIScheme(p.HTTPGet.Scheme)}
	case p.TCPSocket != nil:
		out.TCPSocket = &corev1.TCPSocketAction{Port: p.TCPSocket.Port}
	case p.GRPC != nil:
		out.GRPC = &corev1.GRPCAction{Port: p.GRPC.Port, Service: &p.GRPC.Service}
	}
	return out
}

// probeFaults lists the probes whose port does not exist. Kubernetes admits an unknown name, and the probe then never succeeds.
func probeFaults(pod v1alpha1.PodAdditions) (faults []string) {
	for _, c := range pod.Containers {
		for _, p := range []*v1alpha1.ContainerProbe{c.StartupProbe, c.LivenessProbe, c.ReadinessProbe} {
			if port := probedPort(p); port != nil && !hasPort(c, *port) {
				faults = append(faults, fmt.Sprintf("pod.containers: a probe of %s has the port %q: use a number from 1 to 65535, or a name in its ports", c.Name, port))
			}
		}
	}
	return slices.Compact(faults)
}

func probedPort(p *v1alpha1.ContainerProbe) *intstr.IntOrString {
	switch {
	case p != nil && p.HTTPGet != nil:
		return &p.HTTPGet.Port
	case p != nil && p.TCPSocket != nil:
		return &p.TCPSocket.Port
	}
	return nil
}

func hasPort(c v1alpha1.ExtraContainer, port intstr.IntOrString) bool {
	if port.Type == intstr.Int {
		return len(validation.IsValidPortNum(port.IntValue())) == 0
	}
	return port.StrVal != "" && slices.ContainsFunc(c.Ports, func(p corev1.ContainerPort) bool { return p.Name == port.StrVal })
}
