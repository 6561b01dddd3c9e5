package rollout

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A policy that leaves a classic queue may uncover another one with a length limit. That is one change for the queue, in which the limit
// comes before what happens at it, and costs what is above it. So the leaving policy first has the queue refuse publishers at any limit.

// leaves tells by its name whether a policy is among these.
func leaves(leaving []broker.Policy) func(name string) bool {
	return func(name string) bool {
		return slices.ContainsFunc(leaving, func(p broker.Policy) bool { return p.Name == name })
	}
}

// overflowFirst are the classic queues that a removal brings a limit to. What drops messages whatever comes first was accepted, or is refused.
func (f *facts) overflowFirst(removal policy.Removal) []broker.Queue {
	var out []broker.Queue
	for _, u := range policy.Uncovers(f.Vhost, removal) {
		if u.OverflowFirst {
			out = append(out, *u.Queue)
		}
	}
	return out
}

// shelter answers the writes that do so, and why the policies, with an operator policy or nil, cannot leave yet; nothing when they can.
func (f *facts) shelter(leaving []broker.Policy, operator *broker.Policy, removal policy.Removal) (writes []broker.Action, why string) {
	const first = "its queues will fall under the limits of another policy: applying overflow first"
	open := f.unprotected(f.overflowFirst(removal))
	if len(open) == 0 {
		return nil, ""
	}
	for _, p := range leaving {
		if !refusesAtLimit(p.Definition) {
			p.Definition = withOverflow(p.Definition)
			writes = append(writes, broker.Action{Verb: broker.PutPolicy, Policy: p, Why: first})
		}
	}
	if operator != nil && !refusesAtLimit(operator.Definition) && f.Vhost.Capabilities.KnowsOperatorKey("overflow") {
		p := *operator
		p.Definition = withOverflow(p.Definition)
		writes = append(writes, broker.Action{Verb: broker.PutOperatorPolicy, Policy: p, Why: first})
	}
	return writes, fmt.Sprintf("%s will fall under a length limit of another policy: waiting for the broker's statistics to show overflow reject-publish in effect on: %s",
		many(len(open), "queue"), examples(open))
}

// sheltered is what has to happen before the policy of this name, and the hard limits, are written as they are wanted; nil for nothing.
func (f *facts) sheltered() *Decision {
	var leaving []broker.Policy
	var operator *broker.Policy
	removal := policy.Removal{NextOperator: f.Rendered.Operator}
	if f.stored != nil && !policy.Same(f.want, f.stored) {
		leaving = []broker.Policy{*f.stored}
		if f.wanted() {
			removal.Next = &f.want
		}
	}
	if f.OwnsOperator {
		removal.Operator = f.want.Name
		if !f.operatorComplete() {
			operator = f.operator
		}
	}
	if len(leaving) == 0 && operator == nil {
		return nil
	}
	removal.Leaves = leaves(leaving)
	return f.shelterFirst(leaving, operator, removal)
}

func (f *facts) shelterFirst(leaving []broker.Policy, operator *broker.Policy, removal policy.Removal) *Decision {
	writes, why := f.shelter(leaving, operator, removal)
	if why == "" {
		return nil
	}
	d := f.wait(v1alpha1.ReasonOverflowFirst, why, again)
	if d.Actions = writes; len(writes) > 0 {
		d.LookAgain = soon
		if d.State != nil {
			d.State.Since = stamp(f.Now)
		}
	}
	return &d
}

// Departure is what has to happen in a broker so that nothing of a QueuePolicy is left there.
type Departure struct {
	Actions []broker.Action
	// Waits says why not all of it can happen yet; "" when these actions are the last.
	Waits string
}

// Leave decides how a QueuePolicy leaves a broker. The policy itself goes first: removing what stands above it first would show the
// policy of before for a moment. keep leaves the policy itself, but nothing temporary.
func Leave(in Input, keep bool) Departure {
	f := &facts{Input: in, spec: in.Object.Spec.Rollout, state: in.State, want: in.Rendered.Policy}
	f.want.VHost, f.want.Name = in.Object.Spec.VHost, in.Object.BrokerPolicyName()
	f.id = ID(f.want)
	var leaving []broker.Policy
	var out Departure
	remove := func(verb broker.ActionVerb, p broker.Policy) {
		out.Actions = append(out.Actions, broker.Action{Verb: verb, Policy: p, Why: "the QueuePolicy is being deleted"})
	}
	operator := topology.Find(in.Vhost.OperatorPolicies, f.want.Name)
	if keep || !in.OwnsOperator {
		operator = nil
	}
	if stored := topology.Find(in.Vhost.Policies, f.want.Name); stored != nil && !keep {
		leaving = append(leaving, *stored)
	}
	for _, t := range ownTemporaries(f.want.Name, f.id, f.known(), in.Vhost.Policies) {
		leaving = append(leaving, t.policy)
	}
	leaving = append(leaving, f.leavingExemptions(in.Vhost.Policies, keep)...)
	removal := policy.Removal{Leaves: leaves(leaving)}
	if operator != nil {
		removal.Operator = operator.Name
	}
	if loss := policy.LossByLeaving(in.Object, policy.Uncovers(in.Vhost, removal)); loss != nil {
		return Departure{Waits: loss.Message}
	}
	if writes, why := f.shelter(leaving, operator, removal); why != "" {
		return Departure{Actions: writes, Waits: why}
	}
	if operator != nil { // limits go before what happens at them
		remove(broker.DeleteOperatorPolicy, *operator)
	}
	for _, p := range f.leavingExemptions(in.Vhost.OperatorPolicies, keep) {
		remove(broker.DeleteOperatorPolicy, p)
	}
	for _, p := range leaving {
		remove(broker.DeletePolicy, p)
	}
	return out
}

// leavingExemptions are the exemptions that are deleted with the QueuePolicy. A policy that is kept also keeps its exemptions.
func (f *facts) leavingExemptions(policies []broker.Policy, keep bool) []broker.Policy {
	return slices.DeleteFunc(policy.ExemptionsOf(f.want.Name, policies), func(exemption broker.Policy) bool {
		original, _ := policy.OriginalOf(exemption.Name)
		return keep && original == f.want.Name
	})
}
