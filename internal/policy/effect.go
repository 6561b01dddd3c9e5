package policy

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Effect is what became of a policy on the queues of its vhost.
type Effect struct {
	// Matched queues by pattern and kind; nil when the pattern cannot be evaluated as the broker does for every queue.
	Matched *int
	// InForce counts the queues that have the policy, all its keys, and the replicas it asks for.
	InForce int
	// NotInForce groups the rest by reason, sorted by reason.
	NotInForce []Group
}

// Group is the queues that share a reason.
type Group struct {
	Reason, Message string
	Queues          []string // sorted
}

// All tells whether every queue that the policy is meant for has it; false also when that is not known.
func (e Effect) All() bool { return e.Matched != nil && len(e.NotInForce) == 0 }

// Faults are the groups that need attention. A policy of higher priority and a queue's own arguments are the usual ways to make an
// exception from a policy, so they are faults only if the policy is in effect nowhere.
func (e Effect) Faults() []Group {
	if e.InForce == 0 {
		return e.NotInForce
	}
	return slices.DeleteFunc(slices.Clone(e.NotInForce), func(g Group) bool {
		return g.Reason == v1alpha1.ReasonMaskedByPriority || g.Reason == v1alpha1.ReasonOverriddenByArgument
	})
}

// Pending tells whether a queue may still do what the policy said before.
func (e Effect) Pending() bool {
	return slices.ContainsFunc(e.NotInForce, func(g Group) bool {
		return g.Reason == v1alpha1.ReasonNotYetApplied || g.Reason == v1alpha1.ReasonUnknown
	})
}

// EffectOf judges every queue. want is the policy as it was sent; policies are all of the vhost's, by which a masking
// policy is named; nodes is the number of running nodes, or 0 if that is not known.
func EffectOf(p *v1alpha1.QueuePolicy, want broker.Policy, policies []broker.Policy, queues []broker.Queue, c broker.Capabilities, nodes int) Effect {
	return EffectIn(p, Rendered{Policy: want}, &topology.Vhost{Policies: policies, Queues: queues, Capabilities: c, RunningNodes: nodes})
}

// EffectIn judges every queue of a vhost: by the policy and, where there are hard limits, by the operator policy, which another may hide just
// as well.
func EffectIn(p *v1alpha1.QueuePolicy, want Rendered, v *topology.Vhost) Effect {
	j, beside := judges(p, want, v)
	matches := v.Matches(j.want.Pattern)
	effect, matched, allKnown := Effect{}, 0, true
	groups := map[string]*Group{}
	for i := range v.Queues {
		q := &v.Queues[i]
		is, known := matches.At(i)
		if known && !is && !j.has(q) || !j.meant(q) {
			continue
		}
		if !j.has(q) && !known {
			allKnown = false
			continue
		}
		matched++
		reason, message := j.faultOf(q, is || !known)
		if reason == "" && beside != nil {
			reason, message = beside.fault(q)
		}
		if reason == "" {
			effect.InForce++
			continue
		}
		if groups[reason] == nil {
			groups[reason] = &Group{Reason: reason, Message: message}
		}
		groups[reason].Queues = append(groups[reason].Queues, q.Name)
	}
	if allKnown {
		effect.Matched = &matched
	}
	for _, g := range groups {
		slices.Sort(g.Queues)
		effect.NotInForce = append(effect.NotInForce, *g)
	}
	slices.SortFunc(effect.NotInForce, func(a, b Group) int { return strings.Compare(a.Reason, b.Reason) })
	return effect
}

// judges of each queue: by the policy, and beside it by the operator policy if there are both.
func judges(p *v1alpha1.QueuePolicy, want Rendered, v *topology.Vhost) (j judge, beside *judge) {
	j = judge{
		want: want.Policy, operator: want.Operator, policies: v.Policies, capabilities: v.Capabilities, nodes: v.RunningNodes,
		copies: copies(p.Spec.Replication), manualSync: p.Spec.Replication.Sync == v1alpha1.SyncManual,
		migrates: p.Spec.Replication.Mode == v1alpha1.ReplicationQuorum, deadLetters: p.Spec.DeadLetter, lifts: liftsDeliveryLimit(p),
	}
	if want.MayLimitDeadLetters(v) {
		j.receivers = unconfirmedReceivers(v)
	}
	if want.Operator == nil {
		return j, nil
	}
	hard := j
	hard.want, hard.policies, hard.hard, hard.copies = *want.Operator, v.OperatorPolicies, true, 0
	if len(want.Policy.Definition) == 0 {
		return hard, nil
	}
	return j, &hard
}

type judge struct {
	want         broker.Policy
	operator     *broker.Policy // of hard limits, that go with want
	hard         bool           // want is an operator policy itself
	policies     []broker.Policy
	capabilities broker.Capabilities
	deadLetters  *v1alpha1.DeadLetterSpec
	receivers    map[string]bool // of dead letters that are sent at most once
	copies       int
	nodes        int
	manualSync   bool
	migrates     bool // a queue of another type is meant too, but has to become a quorum queue first
	lifts        bool // the delivery limit of want is Warren's, and yields to that of an operator policy
}

// meant tells whether the policy is meant for queues of this kind, or may be. Exclusive queues die with their
// connection and are never replicated.
func (j judge) meant(q *broker.Queue) bool {
	switch {
	case j.want.ApplyTo == broker.ApplyToExchanges, q.Exclusive && j.copies > 0, ofSplit(q):
		return false
	case q.Type == "": // the broker did not say
		return true
	}
	switch j.want.ApplyTo {
	case broker.ApplyToClassicQueues:
		return q.Type == broker.Classic
	case broker.ApplyToQuorumQueues:
		return q.Type == broker.Quorum || j.migrates && q.Type == broker.Classic
	case broker.ApplyToStreams:
		return q.Type == broker.Stream
	}
	// On versions that cannot name a type, a mirroring policy is not meant for quorum queues and streams.
	if _, mirrors := j.want.Definition["ha-mode"]; mirrors {
		return q.Type == broker.Classic
	}
	if j.migrates {
		return q.Type != broker.Stream
	}
	return true
}

// inForce is the policy, or for hard limits the operator policy, that the queue has; nil when the broker did not say.
func (j judge) inForce(q *broker.Queue) *string {
	if j.hard {
		return q.OperatorPolicy
	}
	return q.Policy
}

func (j judge) has(q *broker.Queue) bool {
	name := j.inForce(q)
	return name != nil && *name == j.want.Name
}

// faultOf is fault, and that the policy is still in force on a queue that it is not for any more.
func (j judge) faultOf(q *broker.Queue, matches bool) (reason, message string) {
	if reason, message = j.fault(q); reason == "" && !matches {
		return v1alpha1.ReasonNotYetApplied, "the pattern no longer matches the queue, and the broker has not removed the policy from it yet"
	}
	return reason, message
}

// fault answers why the policy is not in force on q, or "".
func (j judge) fault(q *broker.Queue) (reason, message string) {
	switch {
	case q.State == "down" || q.State == "stopped":
		return v1alpha1.ReasonUnknown, "the queue is not running, so no policy is in effect on it: its node is down"
	case j.inForce(q) == nil:
		return v1alpha1.ReasonUnknown, "the broker does not report the queue's policy"
	case q.Type == "":
		return v1alpha1.ReasonUnknown, "the broker does not report the queue's type"
	case !j.has(q):
		return j.absent(q)
	case q.EffectiveDefinition == nil:
		return v1alpha1.ReasonUnknown, "the broker does not report the queue's effective policy definition"
	}
	if key := j.differs(q); key != "" {
		if other := q.OperatorPolicy; !j.hard && other != nil && *other != "" && (j.operator == nil || *other != j.operator.Name) {
			return v1alpha1.ReasonOverriddenByOperatorPolicy, fmt.Sprintf("operator policy %q sets a different %s, and the lower value applies", *other, key)
		}
		return v1alpha1.ReasonNotYetApplied, "the broker has not applied the latest definition to the queue yet"
	}
	if reason, message := j.replicas(q); reason != "" {
		return reason, message
	}
	if reason, message := j.unlimitedByDeadLetters(q); reason != "" {
		return reason, message
	}
	return j.overridden(q)
}

// overridden reports a queue whose own arguments apply in place of a key of the policy.
func (j judge) overridden(q *broker.Queue) (reason, message string) {
	if key, argument, is := broker.Overriding(q.Type, q.Arguments, j.overridable(q)); is {
		return v1alpha1.ReasonOverriddenByArgument, fmt.Sprintf("the queue was declared with %s, which overrides %s of the policy: recreate the queue "+
			"without that argument", argument, key)
	}
	if !j.hard && limitsLength(j.want.Definition) && slices.Contains(q.Exempt, keyOverflow) {
		return v1alpha1.ReasonOverriddenByArgument, "the queue was declared with a length limit that keeps the newest messages, which applies in place " +
			"of the policy's limits: set limits.overflow to apply those too"
	}
	return "", ""
}

// overridable are the keys that an argument of the queue may keep out of force. A lower limit of an argument keeps to a hard one.
func (j judge) overridable(q *broker.Queue) map[string]any {
	overflow, given := j.want.Definition["overflow"]
	switch {
	case !j.hard && j.deadLetters != nil && ownArgument(q, keyExchange) == j.deadLetters.Exchange:
		// The queue names the same exchange as the spec, for which the policy may name a collector.
		keys := maps.Clone(j.want.Definition)
		delete(keys, keyExchange)
		return keys
	case !j.hard:
		return j.want.Definition
	case given:
		return map[string]any{"overflow": overflow}
	}
	return nil
}

// differs names a key that is not in force as it is wanted, or answers "". Our own operator policy may lower it.
func (j judge) differs(q *broker.Queue) string {
	expected := j.want.Definition
	if j.operator != nil && !j.hard && q.OperatorPolicy != nil && *q.OperatorPolicy == j.operator.Name {
		expected = broker.MergeOperator(expected, j.operator.Definition)
	}
	differing := ""
	for key := range j.want.Definition {
		if j.mayDiffer(q, key) {
			continue
		}
		got, ok := q.EffectiveDefinition[key]
		if same := ok && broker.EqualValues(expected[key], got); same || j.hard && ok && lowerOf(got, expected[key]) {
			continue
		}
		if differing == "" || key < differing {
			differing = key
		}
	}
	return differing
}

// mayDiffer reports whether a queue is exempt from a key, or has the delivery limit of an operator policy in place of the lifted one.
func (j judge) mayDiffer(q *broker.Queue, key string) bool {
	_, inEffect := q.EffectiveDefinition[key]
	isLifted := j.lifts && key == keyDeliveryLimit
	yields := isLifted && inEffect && nameOf(q.OperatorPolicy) != ""
	return yields || slices.Contains(q.Exempt, key)
}

// lowerOf tells whether got is a lower number than want: a policy below a hard limit.
func lowerOf(got, want any) bool {
	a, isNumber := got.(int64)
	b, both := want.(int64)
	return isNumber && both && a < b
}

func (j judge) absent(q *broker.Queue) (reason, message string) {
	other := topology.Find(j.policies, *j.inForce(q))
	outranked := other != nil && other.Priority > j.want.Priority
	supported, key := j.capabilities.SupportsDefinition(q.Type, j.want.Definition)
	wrongType := !supported || j.migrates && q.Type == broker.Classic
	if wrongType && !outranked {
		if j.migrates {
			return v1alpha1.ReasonNeedsMigration, "a policy cannot convert classic queues to quorum queues: convert them with a QueueMigration"
		}
		return v1alpha1.ReasonUnsupportedForType, fmt.Sprintf("queues of type %s do not support %q, and RabbitMQ then skips the whole policy", q.Type, key)
	}
	if name := *j.inForce(q); name != "" {
		if other != nil && other.Priority >= j.want.Priority {
			if j.hard {
				return v1alpha1.ReasonMaskedByPriority, fmt.Sprintf("operator policy %q is in effect instead of hardLimits: only the one with the "+
					"highest priority applies, and they are never merged", name)
			}
			return v1alpha1.ReasonMaskedByPriority, fmt.Sprintf("policy %q is in effect instead: only the policy with the highest priority applies, "+
				"and definitions are never merged", name)
		}
	}
	return v1alpha1.ReasonNotYetApplied, "the broker has not applied the policy to the queue yet"
}

func (j judge) replicas(q *broker.Queue) (reason, message string) {
	wanted := j.copies
	if wanted == 0 {
		return "", ""
	}
	if j.migrates {
		return quorumFault(q, wanted)
	}
	if q.Mirrors == nil {
		return v1alpha1.ReasonUnknown, "the broker does not report the queue's mirrors"
	}
	if len(q.Mirrors) < wanted-1 {
		return v1alpha1.ReasonBelowTargetSize, fmt.Sprintf("the queue is on fewer than %d nodes%s", wanted, j.nodesHint(wanted))
	}
	if j.manualSync {
		return "", ""
	}
	if q.SynchronisedMirrors == nil {
		return v1alpha1.ReasonUnknown, "the broker does not report which mirrors are synchronised"
	}
	if len(q.SynchronisedMirrors) < wanted-1 {
		return v1alpha1.ReasonSynchronising, "a mirror is not synchronised yet"
	}
	return "", ""
}

func (j judge) nodesHint(wanted int) string {
	if j.nodes > 0 && j.nodes < wanted {
		return fmt.Sprintf(": only %d are running", j.nodes)
	}
	return ""
}

func quorumFault(q *broker.Queue, wanted int) (reason, message string) {
	switch {
	case q.Members == nil || q.Online == nil:
		return v1alpha1.ReasonUnknown, "the broker does not report the queue's members"
	case len(q.Members) < wanted:
		return v1alpha1.ReasonBelowTargetSize, fmt.Sprintf("the queue has fewer than %d members", wanted)
	case len(q.Online) < wanted:
		return v1alpha1.ReasonSynchronising, "a member of the queue is not online"
	}
	return "", ""
}
