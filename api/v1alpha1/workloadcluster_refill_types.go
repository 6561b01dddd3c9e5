package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// NodeVolume identifies the volume of a RabbitMQ node.
type NodeVolume struct {
	// Name of the pod.
	Name string `json:"name"`
	// UID of the PersistentVolumeClaim or, with ephemeral storage, of the pod. Absent while that object does not exist.
	// +optional
	UID string `json:"uid,omitempty"`
	// FoundEmptyAt is when a starting pod last found no data on the volume.
	// +optional
	FoundEmptyAt *metav1.Time `json:"foundEmptyAt,omitempty"`
	// RefillingSince is when Warren noticed that the node has lost its data. It is removed when the node's members of quorum queues and
	// streams have caught up. Until then the cluster is not Ready, and no pod can be evicted.
	// +optional
	RefillingSince *metav1.Time `json:"refillingSince,omitempty"`
	// UnreplicatedQueues names the durable queues whose only copy is on this volume. Warren checks every ten poll intervals, and when a pod
	// becomes unready.
	// +optional
	UnreplicatedQueues string `json:"unreplicatedQueues,omitempty"`
	// LostQueues names the queues whose only copy was on the volume when the node last lost its data.
	// +optional
	LostQueues string `json:"lostQueues,omitempty"`
}
