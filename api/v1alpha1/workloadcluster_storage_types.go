package v1alpha1

import "k8s.io/apimachinery/pkg/api/resource"

// VolumeOwnership selects how a volume becomes writable for RabbitMQ.
// +kubebuilder:validation:Enum=FSGroup;InitContainer
type VolumeOwnership string

// The ways to make a volume writable.
const (
	OwnershipFSGroup       VolumeOwnership = "FSGroup"
	OwnershipInitContainer VolumeOwnership = "InitContainer"
)

// StorageStatus is the observed state of the data volumes.
type StorageStatus struct {
	// ClassName is the StorageClass of the volumes. It is absent until a volume is bound, and then cannot change.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	ClassName string `json:"className,omitempty"`

	// Size is the last storage.size that took effect on all bound volumes, and the lowest value that storage.size accepts. It is absent
	// until a volume is bound.
	// +optional
	Size *resource.Quantity `json:"size,omitempty"`

	// Volumes lists the volume of each RabbitMQ node.
	// +listType=map
	// +listMapKey=name
	// +optional
	Volumes []VolumeStatus `json:"volumes,omitempty"`
}

// VolumeStatus is the observed state of one RabbitMQ node's volume.
type VolumeStatus struct {
	// Name of the PersistentVolumeClaim.
	Name string `json:"name"`
	// Requested size.
	Requested resource.Quantity `json:"requested"`
	// Capacity is the actual size of the volume. Absent until the volume is provisioned.
	// +optional
	Capacity *resource.Quantity `json:"capacity,omitempty"`
	// Resize is the progress of a volume expansion, as the storage driver reports it. Absent if none is in progress.
	// +optional
	Resize string `json:"resize,omitempty"`
}
