package split

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// FeatureTransient is the deprecated feature of non-durable, non-exclusive queues.
const FeatureTransient = "transient_nonexcl_queues"

// Declarations is which declarations of the source's clients a target accepts. A setting that may be in configuration which the spec
// only references counts as present.
type Declarations struct {
	// Relaxed: it has relaxed redeclaration checks, for clients that declare a quorum queue without a type or as classic.
	Relaxed bool
	// MaybeRelaxed: its spec.config does not relax them, but other configuration may.
	MaybeRelaxed bool
	// Transient: its configuration permits non-durable, non-exclusive queues.
	Transient bool
}

// DeclarationsOf a cluster by its spec.
func DeclarationsOf(c *v1alpha1.WorkloadCluster, can broker.Capabilities) *Declarations {
	referenced := len(c.Spec.ConfigFrom) > 0 || c.Spec.AdvancedConfigFrom != nil
	out := &Declarations{Relaxed: desired.Sets(c, broker.RelaxedRedeclarationKey, "true"), Transient: desired.MayPermit(c, FeatureTransient)}
	out.MaybeRelaxed = !out.Relaxed && can.RelaxedDeclarations && (referenced || c.Spec.AdvancedConfig != "")
	return out
}

// enable sets a key of rabbitmq.conf to true, unless the cluster sets it.
func enable(c *v1alpha1.WorkloadCluster, key string) {
	if !slices.ContainsFunc(c.Spec.Config, func(line v1alpha1.ConfigLine) bool { return line.Key == key }) {
		c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: key, Value: "true"})
	}
}

// DefaultQueueType returns the default queue type for the vhosts of a target that have none; "" if they need none. Before RabbitMQ 4.0,
// relaxed redeclaration checks cover a declaration without a type only in a vhost that has one. It is the type that such a declaration
// gets anyway.
func DefaultQueueType(c *v1alpha1.WorkloadCluster) broker.QueueType {
	resolved, _ := desired.Resolve(c, desired.VersionPlaceholder)
	can := resolved.Capabilities
	if declarations := DeclarationsOf(c, can); !can.RelaxedDeclarations || can.UntypedIsClassic ||
		(!declarations.Relaxed && !declarations.MaybeRelaxed) {
		return ""
	}
	if at := slices.IndexFunc(c.Spec.Config, func(line v1alpha1.ConfigLine) bool { return line.Key == "default_queue_type" }); at >= 0 {
		return broker.QueueType(c.Spec.Config[at].Value)
	}
	return broker.Classic
}

// KeepClientsWorking adds to a cluster that is about to be created from a template the settings that applications of the source rely
// on. A key that the template sets itself is kept.
func KeepClientsWorking(c *v1alpha1.WorkloadCluster) {
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	if len(faults) > 0 {
		return // the plan reports them
	}
	if resolved.Capabilities.RelaxedDeclarations {
		enable(c, broker.RelaxedRedeclarationKey)
	}
	if !resolved.Capabilities.TransientQueues { // Celery declares such queues for its control messages
		enable(c, broker.PermitKey(FeatureTransient))
	}
}
