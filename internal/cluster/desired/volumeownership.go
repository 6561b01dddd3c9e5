package desired

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

// OwnershipContainerName is the init container of storage.ownership: InitContainer.
const OwnershipContainerName = "volume-ownership"

func setsOwnership(c *v1alpha1.WorkloadCluster) bool {
	return c.Spec.Storage.Ownership == v1alpha1.OwnershipInitContainer
}

// ownershipContainers precede the data check, which has to read the volume. Their capabilities are within the baseline Pod Security
// Standard, and they mount no Secret.
func ownershipContainers(in Input) []corev1.Container {
	c := in.Cluster
	if !setsOwnership(c) {
		return nil
	}
	security := containerSecurity()
	security.RunAsUser, security.RunAsNonRoot = new(int64(0)), new(false)
	security.Capabilities.Add = []corev1.Capability{"CHOWN", "DAC_OVERRIDE"}
	script := nodeops.OwnVolume(dataFolder, NodeName(c.Namespace, c.Name, "$(hostname)"), rabbitUser)
	return []corev1.Container{{
		Name:                     OwnershipContainerName,
		Image:                    in.Image,
		Command:                  []string{"/bin/sh", "-ec", script},
		Resources:                resources(in),
		SecurityContext:          security,
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		VolumeMounts:             []corev1.VolumeMount{{Name: DataVolume(c), MountPath: dataFolder}},
	}}
}

func ownershipFaults(c *v1alpha1.WorkloadCluster) []string {
	taken := func(e v1alpha1.ExtraContainer) bool { return e.Name == OwnershipContainerName }
	if setsOwnership(c) && slices.ContainsFunc(slices.Concat(c.Spec.Pod.InitContainers, c.Spec.Pod.Containers), taken) {
		return []string{"storage.ownership: the container name " + OwnershipContainerName + " is reserved: rename yours"}
	}
	return nil
}
