package split

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/policy"
)

// Declarations is how a target treats clients that declare a quorum queue without a type, or as classic.
type Declarations struct {
	// Relaxed: it has relaxed redeclaration checks.
	Relaxed bool
	// Typed are the vhosts that have a default queue type.
	Typed []string
}

// declarationsOf a cluster by its spec; nil if configuration that the spec only references may have the setting.
func declarationsOf(c *v1alpha1.WorkloadCluster, can broker.Capabilities) *Declarations {
	out := &Declarations{Relaxed: slices.ContainsFunc(c.Spec.Config, func(line v1alpha1.ConfigLine) bool {
		return line.Key == broker.RelaxedRedeclarationKey && line.Value == "true"
	})}
	elsewhere := len(c.Spec.ConfigFrom) > 0 || c.Spec.AdvancedConfig != "" || c.Spec.AdvancedConfigFrom != nil
	if !out.Relaxed && elsewhere && can.RelaxedDeclarations {
		return nil
	}
	if c.Spec.Defaults != nil && c.Spec.Defaults.QueueType != "" {
		out.Typed = policy.DefaultVHosts(c)
	}
	return out
}

// declarations blocks a queue that becomes a quorum queue on a target that would reject its applications.
func (v *vhost) declarations(q *Queue) {
	t := v.in.Targets[q.Target]
	exempt := slices.ContainsFunc(v.in.Classes, func(c Class) bool { return c.Name == q.Class && c.DeclaresQuorum })
	if q.Type == q.TargetType || exempt || v.in.Accepted[Object{q.VHost, q.Name}] || t.Declarations == nil {
		return
	}
	// Warren sets the default queue type on the clusters that it creates.
	typed := t.Capabilities.UntypedIsClassic || t.Templated || slices.Contains(t.Declarations.Typed, q.VHost)
	if !t.Declarations.Relaxed || !typed {
		v.block(q, RedeclarationRejected, "on "+t.Name+", "+t.Capabilities.RedeclarationAdvice())
	}
}

// KeepClientsWorking adds to a cluster that is about to be created from a template the settings that applications of the source rely
// on. A key that the template sets itself is kept.
func KeepClientsWorking(c *v1alpha1.WorkloadCluster) {
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	if len(faults) > 0 {
		return // the plan reports them
	}
	add := func(key string) {
		if !slices.ContainsFunc(c.Spec.Config, func(line v1alpha1.ConfigLine) bool { return line.Key == key }) {
			c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: key, Value: "true"})
		}
	}
	if resolved.Capabilities.RelaxedDeclarations {
		add(broker.RelaxedRedeclarationKey)
	}
	if !resolved.Capabilities.TransientQueues { // Celery declares such queues for its control messages
		add(broker.PermitKey("transient_nonexcl_queues"))
	}
}
