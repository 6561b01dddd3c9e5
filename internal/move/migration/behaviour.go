package migration

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/movable"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Before a queue changes type or cluster, its effective settings are compared with those that it will have. A difference is carried
// over by a policy for exactly that queue, or it blocks the queue. These policies stay after the migration.

const deliveryLimit = "delivery-limit"

// rankings are the policies and operator policies of a vhost.
type rankings struct {
	vhost           *topology.Vhost
	user, operators *topology.Ranking
}

func rank(v *topology.Vhost) rankings {
	return rankings{v, topology.Rank(v.Policies, v.Capabilities), topology.Rank(v.OperatorPolicies, v.Capabilities)}
}

// applied are the policies that apply to a queue; each is the zero value if there is none.
type applied struct{ user, operator broker.Policy }

func (a applied) definition() map[string]any {
	return broker.MergeOperator(a.user.Definition, a.operator.Definition)
}

// home describes a queue with these policies in a vhost.
func (a applied) home(q *broker.Queue, v *topology.Vhost) movable.Home {
	return movable.Home{Queue: q, Capabilities: v.Capabilities, Nodes: v.RunningNodes, Policy: &a.user, OperatorPolicy: &a.operator}
}

// on returns the policies that apply to q. Where only the broker can tell, it relies on what the broker reports for q.
func (r rankings) on(q *broker.Queue) (out applied, known bool) {
	pick := func(ranking *topology.Ranking, all []broker.Policy, reported *string, into *broker.Policy) bool {
		found, known := ranking.OnQueue(q)
		if !known && reported != nil {
			found, known = topology.Find(all, *reported), true
		}
		if found != nil {
			*into = *found
		}
		return known
	}
	known = pick(r.user, r.vhost.Policies, q.Policy, &out.user) &&
		pick(r.operators, r.vhost.OperatorPolicies, q.OperatorPolicy, &out.operator)
	return out, known
}

// narrowed resolves patterns that only the broker can evaluate, from the policy that it reports for q: that one matches the name, and
// one that would outrank it does not.
func narrowed(all []broker.Policy, reported *string, q *broker.Queue, can broker.Capabilities) (out []broker.Policy) {
	if reported == nil {
		return all
	}
	winner := topology.Find(all, *reported)
	for _, p := range all {
		matching := p
		matching.Pattern = ".*"
		eligible, _ := topology.Rank([]broker.Policy{matching}, can).OnQueue(q)
		switch {
		case p.Name == *reported:
			out = append(out, matching)
		case eligible == nil || (winner != nil && p.Priority <= winner.Priority):
			out = append(out, p)
		}
	}
	return out
}

// transition is one queue before and after its move.
type transition struct {
	old, next     *broker.Queue
	before, after applied
	// effective is the merged definition of the old queue.
	effective map[string]any
}

func (t transition) was() map[string]any {
	return broker.WithArguments(t.old.Type, t.old.Arguments, t.effective)
}

func (t transition) will() map[string]any {
	return broker.WithArguments(t.next.Type, t.next.Arguments, t.after.definition())
}

// masked reports whether the new queue's policy matches the old queue too and is only outranked there. Otherwise it was written for
// quorum queues, and what it adds is intended.
func (t transition) masked(can broker.Capabilities) bool {
	supported, _ := can.SupportsDefinition(t.old.Type, t.after.user.Definition)
	return supported && t.after.user.ApplyTo != broker.ApplyToQuorumQueues
}

// ranked returns the rankings of the source and the target.
func (p *pass) ranked() *[2]rankings {
	if p.rankings == nil {
		p.rankings = &[2]rankings{rank(p.in.Source), rank(p.in.Target)}
	}
	return p.rankings
}

// transitionOf a queue that exists on the source.
func (p *pass) transitionOf(i int) (t transition, known bool) {
	t.old, t.next = p.source[p.name(i)], p.target[p.name(i)]
	if p.in.Object.Spec.InPlace() {
		t.next = new(becomes(t.old, p.in.Source.Capabilities))
	} else if t.next == nil {
		next, _ := onTarget(t.old, p.in.Object.Spec.Queues[i].Type, p.in.Target)
		t.next = &next
	}
	var sure bool
	t.before, sure = p.ranked()[0].on(t.old)
	if t.effective = t.old.EffectiveDefinition; t.effective == nil && sure {
		t.effective = t.before.definition()
	}
	if t.after, known = p.ranked()[1].on(t.next); !known && p.in.Object.Spec.InPlace() {
		v := *p.in.Source
		v.Policies, v.OperatorPolicies = narrowed(v.Policies, t.old.Policy, t.old, v.Capabilities),
			narrowed(v.OperatorPolicies, t.old.OperatorPolicy, t.old, v.Capabilities)
		t.after, known = rank(&v).on(t.next)
	}
	return t, known && t.effective != nil
}

// behaviour returns the policies that a queue needs in order to behave as before, without name and pattern, or why it cannot.
func (p *pass) behaviour(i int) (carry []broker.Action, blocker string) {
	t, known := p.transitionOf(i)
	if !known {
		return nil, "Warren cannot determine which policy will apply to it: two matching policies have the same priority, or a pattern is not RE2 " +
			"syntax. Change the priority or the pattern, or create the queue on the target so that the broker reports its policy"
	}
	if p.carries(t) {
		t.after.user = carried(t, p.in.Target.Capabilities, p.in.Object.Spec.InPlace())
		carry = append(carry, broker.Action{Verb: broker.PutPolicy, Policy: t.after.user, Why: "the queue keeps its settings"})
	}
	was, will := t.was(), t.will()
	if lost := definitions.Lost(was, will, t.next.Type); lost != "" {
		return nil, "it would lose " + lost + ": change the policy that applies to the new queue, or the one of the old queue"
	}
	// A split has checked limits against the depth of the queue when it was approved.
	if drops := definitions.Dropped(t.old, was, will); drops != "" && !p.planned() {
		return nil, "the new queue would drop messages that the old one keeps, because of " + drops + ": change the policy that sets it"
	}
	limit := t.after.home(t.next, p.in.Target).DefaultLimit()
	if limit == movable.NoDefaultLimit || movable.HasDefaultLimit(t.old.Type, p.in.Source.Capabilities) {
		return carry, ""
	}
	if movable.LimitCheckers(p.in.Source.Bindings)[t.old.Name] {
		return nil, fmt.Sprintf("its NServiceBus endpoint would not start with delivery-limit -1, which keeps a queue of RabbitMQ 4 "+
			"unlimited: set delivery-limit to %d in a policy of the new queue, or to -1 for NServiceBus.RabbitMQ before 10.1.5", movable.CheckedLimit)
	}
	if limit == movable.LiftMasked {
		return nil, fmt.Sprintf("the new queue would drop a message after %d deliveries, the default of RabbitMQ 4: set delivery-limit "+
			"(-1 for none) in operator policy %s or in a policy", *p.in.Target.Capabilities.DefaultDeliveryLimit, t.after.operator.Name)
	}
	if limit == movable.LiftLocked {
		return nil, fmt.Sprintf("the new queue would drop a message after %d deliveries, the default of RabbitMQ 4, and the target accepts "+
			"no operator policy that lifts it: set delivery-limit (-1 for none) in a policy", *p.in.Target.Capabilities.DefaultDeliveryLimit)
	}
	unlimited := broker.Policy{Priority: policy.LowestPriority, Definition: map[string]any{deliveryLimit: int64(-1)}}
	return append(carry, broker.Action{Verb: broker.PutOperatorPolicy, Policy: unlimited, Why: "the queue had no delivery limit"}), ""
}

// planned reports whether the migration belongs to a ClusterSplit, whose approved plan has made its own checks.
func (p *pass) planned() bool { return ofSplit(p.in.Object) }

// ofSplit goes by the label too, since a restore from a backup may drop owner references.
func ofSplit(m *v1alpha1.QueueMigration) bool {
	owner := metav1.GetControllerOf(m)
	return (owner != nil && owner.Kind == "ClusterSplit") || m.Labels[v1alpha1.LabelSplit] != ""
}

// carries reports whether the settings of a queue differ and Warren may write a policy for it. On another cluster it neither overrides
// a policy that the user put there nor limits a queue that already holds messages.
func (p *pass) carries(t transition) bool {
	if !p.in.Object.Spec.InPlace() && (t.after.user.Name != "" || holdsMessages(t.next)) {
		return false
	}
	if t.after.user.Name != "" && t.after.user.Defines(carried(t, p.in.Target.Capabilities, true).Definition) {
		return false // a policy cannot do more
	}
	was, will := t.was(), t.will()
	for key := range portable(t, p.in.Target.Capabilities) {
		if _, has := will[key]; !has {
			return true
		}
	}
	return p.in.Object.Spec.InPlace() && slices.ContainsFunc(definitions.MessageKeys, func(key string) bool {
		byOperator := will[key] != nil && broker.EqualValues(will[key], t.after.operator.Definition[key]) // no policy overrides that
		return !broker.EqualValues(was[key], will[key]) && !byOperator && (was[key] != nil || t.masked(p.in.Target.Capabilities))
	})
}

// portable returns the keys of the old queue's policies that the new queue supports.
func portable(t transition, can broker.Capabilities) map[string]any {
	out := map[string]any{}
	for key, value := range t.effective {
		supported, _ := can.SupportsDefinition(t.next.Type, map[string]any{key: value})
		unlimited := key == deliveryLimit && !can.UnlimitedDelivery && broker.EqualValues(value, -1)
		relevant := slices.Contains(definitions.MessageKeys, key) || slices.Contains(otherKeys, key)
		if relevant && supported && !unlimited && can.KnowsPolicyKey(key) {
			out[key] = value
		}
	}
	if out["overflow"] != nil { // an argument wins on a classic queue, and the policy on a quorum queue
		out["overflow"] = t.was()["overflow"]
	}
	return out
}

// otherKeys affect applications without being limits. The remaining keys configure storage, placement or plugins.
var otherKeys = []string{"consumer-timeout", "dead-letter-strategy", deliveryLimit}

// carried is the policy that gives the new queue the settings of the old one. It outranks the policy that would apply otherwise.
// Where possible it stays below the old queue's policy, which therefore takes over again once the new queue supports all of its keys.
func carried(t transition, can broker.Capabilities, inPlace bool) broker.Policy {
	definition := map[string]any{}
	if inPlace {
		// Classic queues skip a policy with this key, so the old queue keeps its own policy until it is replaced. The value is the default.
		definition["dead-letter-strategy"] = "at-most-once"
	}
	maps.Copy(definition, t.after.user.Definition)
	if t.masked(can) {
		maps.DeleteFunc(definition, func(key string, _ any) bool { return slices.Contains(definitions.MessageKeys, key) })
	}
	maps.Copy(definition, portable(t, can))
	priority := t.before.user.Priority - 1
	if t.after.user.Name != "" && priority <= t.after.user.Priority {
		priority = max(t.before.user.Priority, t.after.user.Priority) + 1
	}
	return broker.Policy{Priority: priority, Definition: definition}
}

// carryOver returns the missing policies of some queues. Queues that need the same policy share it.
func (p *pass) carryOver(queues []int) (out []broker.Action) {
	var wanted []broker.Action
	var names [][]string
	for _, i := range queues {
		actions, _ := p.behaviour(i)
		for _, a := range actions {
			at := slices.IndexFunc(wanted, func(b broker.Action) bool {
				return a.Verb == b.Verb && a.Policy.Priority == b.Policy.Priority &&
					broker.EqualDefinitions(a.Policy.Definition, b.Policy.Definition)
			})
			if at < 0 {
				at, wanted, names = len(wanted), append(wanted, a), append(names, nil)
			}
			names[at] = append(names[at], p.name(i))
		}
	}
	for at, a := range wanted {
		for _, pattern := range topology.ExactPatterns(names[at]) {
			a.Policy.VHost, a.Policy.Pattern, a.Policy.ApplyTo = p.in.Object.Spec.VHost, pattern, broker.ApplyToQueues
			a.Policy.Name = policy.CarriedPrefix + short(pattern)
			if a.Verb != broker.PutPolicy || !policy.Same(a.Policy, topology.Find(p.in.Target.Policies, a.Policy.Name)) {
				out = append(out, a)
			}
		}
	}
	return out
}

// uncarried reports what a queue waits for until its settings are safe; "" if they are.
func (p *pass) uncarried(i int) string {
	carry, blocker := p.behaviour(i)
	switch {
	case blocker != "":
		return "a policy change, because for " + p.name(i) + " " + blocker
	case len(carry) > 0:
		return "the policy that keeps the settings of " + p.name(i) + p.spoiled()
	}
	return ""
}

// spoiled names the keys that the target has added to a carried policy, which can keep it from applying; "" if there are none.
func (p *pass) spoiled() string {
	for _, one := range p.in.Target.Policies {
		if len(one.Added) > 0 && strings.HasPrefix(one.Name, policy.CarriedPrefix) {
			return fmt.Sprintf(": the broker added %s to policy %s, so create a policy with those settings that applies to quorum queues only",
				strings.Join(one.Added, " and "), one.Name)
		}
	}
	return ""
}

// deadLettering returns the dead-letter settings of a queue as queue arguments.
func deadLettering(q *broker.Queue) map[string]any {
	out, settled := map[string]any{}, broker.WithArguments(q.Type, q.Arguments, q.EffectiveDefinition)
	if _, given := settled["dead-letter-exchange"]; !given {
		return out
	}
	for _, key := range []string{"dead-letter-exchange", "dead-letter-routing-key"} {
		if value, given := settled[key]; given {
			out["x-"+key] = value
		}
	}
	return out
}

// retypes reports whether a queue of the migration is a classic queue that becomes a quorum queue.
func (p *pass) retypes(i int) bool {
	old := p.source[p.name(i)]
	return old != nil && old.Type == broker.Classic && p.in.Object.Spec.Queues[i].Type == v1alpha1.SplitToQuorum
}
