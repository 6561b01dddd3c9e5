package workloadcluster

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// observeBootError describes why the first crashing node does not start; "" if none crashes, or the cause is unknown.
func observeBootError(ctx context.Context, r observe.Reader, s *state, now time.Time) string {
	for i := range s.Pods {
		pod := &s.Pods[i]
		if said := gate.InitError(pod, desired.OwnershipContainerName); said != "" && s.Object.Spec.Storage.Ownership != "" {
			return fmt.Sprintf("pod %s cannot set the ownership of its volume: %s. If the storage does not let root change owners, as NFS "+
				"with root_squash, give the volume to user and group 999 on the server", pod.Name, said)
		}
		if r.Logs == nil || !gate.Crashed(pod, now) {
			continue
		}
		log, err := r.Logs(ctx, pod.Namespace, pod.Name, desired.ContainerName)
		if err != nil || !gate.FailedToBoot(log) { // the condition still has the command that reads the log
			return ""
		}
		return bootError(s, *pod, log)
	}
	return ""
}

// bootError quotes a log only if the pod is known to read no configuration from Secrets: a node logs the values that it rejects.
func bootError(s *state, pod corev1.Pod, log string) string {
	out := ""
	if is := s.Configuration; is.Revision != "" && desired.RevisionOf(pod) == is.Revision && !is.HasSources() {
		if said := gate.Said(log, hidden(s)...); said != "" {
			out = fmt.Sprintf("the node in pod %s reports: %s", pod.Name, said)
		}
	}
	if !gate.DeniedItsData(log) {
		return out
	}
	if out != "" {
		out += ". "
	}
	out += "RabbitMQ has no permission to write to the volume of pod " + pod.Name
	switch spec := s.Object.Spec; {
	case spec.Pod.RunAs == v1alpha1.RunAsPlatform:
		return out + ": make the volume writable for the user or group that the platform assigns"
	case spec.Storage.Ownership != v1alpha1.OwnershipInitContainer:
		return out + ": if the storage ignores fsGroup, as NFS and hostPath do, set storage.ownership to InitContainer"
	}
	return out
}
