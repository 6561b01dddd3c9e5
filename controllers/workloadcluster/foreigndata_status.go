package workloadcluster

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// foreignData describes the first pod that does not start because of the data of another node; "" if there is none.
func foreignData(c *v1alpha1.WorkloadCluster, pods []corev1.Pod) string {
	for _, pod := range pods {
		if check := desired.DataCheckOf(pod); check.Foreign != "" && !check.Passed {
			return fmt.Sprintf("pod %s cannot start: PersistentVolumeClaim %s holds the data of another RabbitMQ node in the directory %s. Warren "+
				"never deletes this claim. Give this WorkloadCluster another name and move the queues with a QueueMigration, or delete the claim and "+
				"the pod if the data is not needed", pod.Name, desired.ClaimOfPod(c, pod.Name), check.Foreign)
		}
	}
	return ""
}
