package desired

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// RecordVersions are the changes by which each volume claim says which version of RabbitMQ runs on it: a cluster that is made
// anew on kept volumes has no other memory of it. Nodes say it some seconds after they have started, and the one that answers says it
// at once: a cluster that is deleted in between has left its version too.
//
// A claim without a version gets that of the answering node meanwhile, because the annotation also shows that its node is a member.
// The answering node's own claim has the same version, so this changes no check of an upgrade.
func RecordVersions(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim, nodes []broker.Node, answers broker.Overview) []object.Edit {
	var edits []object.Edit
	for i := range claims {
		claim := &claims[i]
		pod := strings.TrimPrefix(claim.Name, DataVolume(c)+"-")
		unrecorded := claim.Annotations[v1alpha1.AnnotationDataVersion] == ""
		for _, node := range nodes {
			version := node.RabbitMQVersion
			if version == "" && (node.Name == answers.Node || unrecorded) {
				version = answers.RabbitMQVersion
			}
			if node.Name != NodeName(c.Namespace, c.Name, pod) || !node.Running || version == "" || !claim.DeletionTimestamp.IsZero() ||
				claim.Annotations[v1alpha1.AnnotationDataVersion] == version {
				continue
			}
			after := claim.DeepCopy()
			if after.Annotations == nil {
				after.Annotations = map[string]string{}
			}
			after.Annotations[v1alpha1.AnnotationDataVersion] = version
			edits = append(edits, object.Edit{Before: claim, After: after})
		}
	}
	return edits
}

// DataVersions are what the claims of the wanted nodes say of the version that last ran on them.
func DataVersions(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) map[string]broker.Version {
	out := map[string]broker.Version{}
	for _, claim := range ClaimsOfNodes(c, claims) {
		if v, err := broker.ParseVersion(claim.Annotations[v1alpha1.AnnotationDataVersion]); err == nil && claim.DeletionTimestamp.IsZero() {
			out[claim.Name] = v
		}
	}
	return out
}

// ImageOf is the image of the RabbitMQ container in a StatefulSet's template; "" if there is none.
func ImageOf(containers []corev1.Container) string {
	for _, container := range containers {
		if container.Name == ContainerName {
			return container.Image
		}
	}
	return ""
}
