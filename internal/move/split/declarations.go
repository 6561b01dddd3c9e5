package split

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// transientFeature is the deprecated feature of non-durable, non-exclusive queues.
const transientFeature = "transient_nonexcl_queues"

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

// declarationsOf a cluster by its spec.
func declarationsOf(c *v1alpha1.WorkloadCluster, can broker.Capabilities) *Declarations {
	referenced := len(c.Spec.ConfigFrom) > 0 || c.Spec.AdvancedConfigFrom != nil
	out := &Declarations{Relaxed: sets(c, broker.RelaxedRedeclarationKey, "true"), Transient: mayPermit(c, transientFeature)}
	out.MaybeRelaxed = !out.Relaxed && can.RelaxedDeclarations && (referenced || c.Spec.AdvancedConfig != "")
	return out
}

func sets(c *v1alpha1.WorkloadCluster, key, value string) bool {
	lines := slices.Concat(c.Spec.Config, c.Status.KeptConfig)
	return slices.ContainsFunc(lines, func(line v1alpha1.ConfigLine) bool { return line.Key == key && line.Value == value })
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
	if declarations := declarationsOf(c, can); !can.RelaxedDeclarations || can.UntypedIsClassic ||
		(!declarations.Relaxed && !declarations.MaybeRelaxed) {
		return ""
	}
	if at := slices.IndexFunc(c.Spec.Config, func(line v1alpha1.ConfigLine) bool { return line.Key == "default_queue_type" }); at >= 0 {
		return broker.QueueType(c.Spec.Config[at].Value)
	}
	return broker.Classic
}

// declarations blocks a queue that becomes a quorum queue on a target that would reject its applications.
func (v *vhost) declarations(q *Queue) {
	t := v.in.Targets[q.Target]
	exempt := slices.ContainsFunc(v.in.Classes, func(c Class) bool { return c.Name == q.Class && c.DeclaresQuorum })
	if q.Type == q.TargetType || exempt || v.in.Accepted[Object{q.VHost, q.Name}] || t.Declarations == nil || t.Declarations.MaybeRelaxed {
		return
	}
	advice := "set " + broker.RelaxedRedeclarationKey + " = true" // the split gives each vhost a DefaultQueueType
	if !t.Capabilities.RelaxedDeclarations {
		advice = t.Capabilities.RedeclarationAdvice()
	}
	if !t.Declarations.Relaxed {
		v.block(q, RedeclarationRejected, "on "+t.Name+", "+advice)
	}
}

// transient checks that the target of a non-durable, non-exclusive queue accepts it, whether Warren or an application declares it there.
func (v *vhost) transient(q *Queue, has *broker.Queue) {
	if has.Durable || has.Exclusive || q.target < 0 || q.TargetType == broker.Quorum {
		return
	}
	t := v.in.Targets[q.Target]
	denied := t.deniesTransient()
	at := Object{q.VHost, q.Name}
	switch {
	case q.Fate == Stays:
		// Such queues come and go, so the queue itself is not blocked: that would change the hash.
		if denied && v.in.Accepted == nil {
			v.find(TransientDenied, v.named(q.Name)+" (on "+t.Name+")")
		}
	case denied && !v.in.Accepted[at] && !v.in.Begun[at]:
		v.block(q, TransientDenied, "on "+t.Name)
	case t.Capabilities.DeprecatedFeatures:
		v.note(q, TransientKept, "")
	}
}

func (t Target) deniesTransient() bool {
	denied, _ := t.Capabilities.Denies(transientFeature)
	return denied && (t.Declarations == nil || !t.Declarations.Transient)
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
		enable(c, broker.PermitKey(transientFeature))
	}
}
