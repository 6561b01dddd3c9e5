package desired

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// KeyQueueType is the key of rabbitmq.conf for the type of queues that are declared without one.
const KeyQueueType = "default_queue_type"

// quorumDefaultLines also make RabbitMQ give each new vhost the operator policy that lifts the default delivery limit, so that no queue
// exists before it. The file cannot express -1, which the operator sets later.
var quorumDefaultLines = []broker.ConfigLine{
	{Key: KeyQueueType, Value: string(broker.Quorum)},
	{Key: "default_policies.operator." + broker.UnlimitedPolicy + ".apply_to", Value: string(broker.ApplyToQuorumQueues)},
	{Key: "default_policies.operator." + broker.UnlimitedPolicy + ".delivery_limit", Value: fmt.Sprint(broker.InterimDeliveryLimit)},
}

// QuorumByDefault reports whether the queues that applications declare without a type are quorum queues. That is decided once, when a
// cluster is created: RabbitMQ rejects such a declaration of an existing queue of the other type.
func QuorumByDefault(c *v1alpha1.WorkloadCluster, to Resolved, claims []corev1.PersistentVolumeClaim, live map[object.Key]object.Object) bool {
	if files, exists := live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(c.Name)}].(*corev1.ConfigMap); exists {
		return strings.Contains(files.Data[keySizeHint], KeyQueueType)
	}
	if c.Status.DefaultQueueType == v1alpha1.DefaultQuorum {
		return true
	}

	hasData := len(claims) > 0 || c.Status.Version != "" || c.Spec.Adopt != nil || c.Spec.Storage.RestoreFrom != nil
	// A target takes over the queues of its source, and imported definitions describe the queues of another broker.
	inheritsQueues := c.Labels[v1alpha1.LabelSplit] != "" || c.Spec.DefinitionsFrom != nil
	settings, _ := effectiveSettings(c, to.Sourced)
	chosen := settings[KeyQueueType] != "" || (c.Spec.Defaults != nil && c.Spec.Defaults.QueueType == v1alpha1.DefaultClassic)
	return SuitsQuorumDefault(c.Spec, to.Capabilities) && !hasData && !inheritsQueues && !chosen
}

// SuitsQuorumDefault reports whether a new cluster can replicate every queue. Before RabbitMQ 4.3, a quorum queue rejects the consumers
// with a global prefetch limit, such as Celery's.
func SuitsQuorumDefault(spec v1alpha1.WorkloadClusterSpec, can broker.Capabilities) bool {
	return spec.Nodes() >= 3 && !can.GlobalQoS
}
