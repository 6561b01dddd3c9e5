package desired

import (
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Every container requests ephemeral-storage, because a platform may otherwise choose a limit: GKE Autopilot makes the request the limit,
// and assumes 1Gi without one. The operator sets no limit itself.
const (
	// JobStorage is for the log of a Job's pod.
	JobStorage = "256Mi"
	// nodeStorage is for a node's logs, temporary files and copied plugins.
	nodeStorage = 1 << 30
	// largestPortableStorage is the largest request that GKE Autopilot admits by default, and also the default of storage.size.
	largestPortableStorage = 10 << 30
)

// localStorage is the request of ephemeral-storage for a broker pod.
func localStorage(storage v1alpha1.StorageSpec) resource.Quantity {
	if !storage.Ephemeral {
		return *resource.NewQuantity(nodeStorage, resource.BinarySI)
	}

	// The size of ephemeral storage is immutable, so the room for logs must not be the reason why a pod is rejected.
	data := storage.Size.Value()
	withLogs := min(data+nodeStorage, largestPortableStorage)
	return *resource.NewQuantity(max(data, withLogs), resource.BinarySI)
}
