package convert

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

var policyTargets = map[string]v1alpha1.PolicyTarget{
	"all": v1alpha1.TargetAll, "queues": v1alpha1.TargetQueues, "exchanges": v1alpha1.TargetExchanges, "streams": v1alpha1.TargetStreams,
	"classic_queues": v1alpha1.TargetClassicQueues, "quorum_queues": v1alpha1.TargetQuorumQueues,
}

// policy keeps the definition as it is: the typed fields of a QueuePolicy have other defaults, such as for the overflow.
func (c *conversion) policy(object *node) []Manifest {
	spec := object.get("spec")
	if why := c.hazard(spec.get("definition")); why != "" {
		c.note(NotCarried, object, "%s", why)
		return nil
	}
	definition := c.policyDefinition(spec.get("definition"))
	if definition == nil {
		c.note(NotCarried, object, "its definition has no key that RabbitMQ %s supports", c.can.Version)
		return nil
	}
	p := &v1alpha1.QueuePolicy{TypeMeta: typeMeta("QueuePolicy")}
	p.Name = object.get("metadata.name").text()
	c.identity(object, "the QueuePolicy "+p.Name)
	p.Spec = v1alpha1.QueuePolicySpec{
		PolicyName:  c.name(spec.get("name"), "spec.policyName"),
		VHost:       cmp.Or(c.name(spec.get("vhost"), "spec.vhost"), "/"),
		Pattern:     c.name(spec.get("pattern"), "spec.pattern"),
		Priority:    *cmp.Or(c.integer(spec.get("priority"), "spec.priority"), new(int32(0))),
		ApplyTo:     policyTargets[cmp.Or(c.name(spec.get("applyTo"), "spec.applyTo"), "all")],
		Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone},
		Definition:  definition,
	}
	if pattern := spec.get("pattern"); pattern != nil && pattern.value == "" { // it matches every name
		p.Spec.Pattern = ".*"
		c.note(Carried, pattern, "spec.pattern")
	}
	if p.Spec.ApplyTo == "" {
		c.note(Blocker, spec.get("applyTo"), "it must be queues, classic_queues, quorum_queues, streams, exchanges or all")
	}
	if p.Namespace, p.Spec.ClusterRef = c.reference(object); p.Spec.ClusterRef.Namespace != "" {
		c.spec.Access.PolicyNamespaces = appendNew(c.spec.Access.PolicyNamespaces, p.Namespace)
	}
	c.acceptPolicy(p, spec.get("definition"))
	return []Manifest{p}
}

// policyDefinition is nil if no key is left.
func (c *conversion) policyDefinition(n *node) *runtime.RawExtension {
	keys := map[string]any{}
	for _, key := range n.entries() {
		if strings.HasPrefix(key.key, "ha-") && !c.can.MirroredQueues {
			c.note(NotCarried, key, "RabbitMQ %s has no mirrored queues: set queueType: Quorum in the ClusterSplit", c.can.Version)
			continue
		}
		keys[key.key] = key.plain()
		c.note(Carried, key, "spec.definition")
	}
	raw, err := json.Marshal(keys)
	if err != nil || len(keys) == 0 {
		return nil
	}
	return &runtime.RawExtension{Raw: raw}
}

// acceptPolicy sets the confirmations that Warren requires for what the old policy already does, and reports each.
func (c *conversion) acceptPolicy(p *v1alpha1.QueuePolicy, definition *node) {
	if mode := definition.get("ha-mode"); c.can.MirroredQueues && slices.Contains([]string{"all", "nodes"}, mode.text()) {
		p.Spec.AcceptMirrorAll = true
		c.note(Action, mode, "acceptMirrorAll is set to keep it: check any node names, and consider replication mode HATwo instead")
	}
	rendered, err := policy.Render(p, c.can)
	if err != nil {
		c.note(Blocker, definition, "%v", err)
		return
	}
	c.checkBehaviour(p, rendered, definition)
	for _, refusal := range policy.DangersOf(p, rendered, topology.Vhost{Name: p.Spec.VHost, Capabilities: c.can, Counted: true}).Refusals {
		switch {
		case refusal.Reason == v1alpha1.ReasonNeedsAcceptDataLoss && !p.Spec.AcceptDataLoss:
			p.Spec.AcceptDataLoss = true
			c.note(Action, definition, "acceptDataLoss is set, because this policy drops messages or queues: "+
				"check that you still want that")
		case refusal.Reason == v1alpha1.ReasonNeedsRollout:
			p.Spec.Rollout = &v1alpha1.RolloutSpec{}
			c.note(Changed, definition, "spec.rollout is set, which Warren requires for a limit on every queue of a vhost")
		}
	}
}

// checkBehaviour reports what keeps a converted policy from working as the user expects.
func (c *conversion) checkBehaviour(p *v1alpha1.QueuePolicy, rendered policy.Rendered, definition *node) {
	for _, key := range slices.Sorted(maps.Keys(rendered.Policy.Definition)) {
		if definition.field(key) == nil {
			c.note(Blocker, definition, "Warren would add %s: %v, which changes what the queues do. Add that key to the Policy, "+
				"or leave the Policy out of the input, so that it stays as it is", key, rendered.Policy.Definition[key])
		}
	}

	// The new cluster is empty until the split is approved.
	empty := topology.Vhost{Name: p.Spec.VHost, Capabilities: c.can, Exchanges: []broker.Exchange{}}
	refusals := policy.PlanDeadLetters(p, rendered, empty).Refusals
	if len(refusals) > 0 && !c.options.Adopt {
		c.remark(Action, "QueuePolicy "+p.Name, "it reports %s until you approve the ClusterSplit, which copies the policy together with "+
			"its exchanges and queues", refusals[0].Reason)
	}
}
