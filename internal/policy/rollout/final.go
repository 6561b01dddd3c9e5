package rollout

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// lastWrites are the writes that make the broker's policy, and operator policy, what is wanted. bounded are the queues that
// limits among them may reach.
func (f *facts) lastWrites() (writes []broker.Action, bounded []broker.Queue) {
	if f.idle() {
		return nil, nil
	}
	writes, risky := f.lastOfPolicy()
	operator := f.Rendered.Operator
	switch {
	case operator == nil && len(f.lifted()) > 0:
	case operator == nil && f.operator != nil && f.OwnsOperator:
		writes = append(writes, broker.Action{Verb: broker.DeleteOperatorPolicy, Policy: *f.operator, Why: "hardLimits was removed"})
	case operator != nil && !policy.Same(*operator, f.operator):
		writes = append(writes, f.put(broker.PutOperatorPolicy, *operator, f.operator))
		_, bounds := policy.BeforeLimits(broker.Policy{Definition: withOverflow(operator.Definition)})
		risky = risky || bounds && (refusesAtLimit(f.want.Definition) || refusesAtLimit(operator.Definition))
	}
	if risky {
		bounded = f.bounded()
	}
	return writes, bounded
}

// lifted takes our hard limits away before the policy leaves queues, or its overflow goes, that these limits rely on: the oldest messages
// would be dropped at them until the operator policy follows.
func (f *facts) lifted() []broker.Action {
	if f.stored == nil || !refusesAtLimit(f.stored.Definition) {
		return nil
	}
	if f.wanted() && f.want.Pattern == f.stored.Pattern && f.want.ApplyTo == f.stored.ApplyTo && f.want.Priority >= f.stored.Priority {
		return f.liftedFor(f.want.Definition)
	}
	return f.liftedFor(nil)
}

// liftedFor is lifted before queues get a definition.
func (f *facts) liftedFor(definition map[string]any) []broker.Action {
	if f.operator == nil || !f.OwnsOperator || refusesAtLimit(f.operator.Definition) || refusesAtLimit(definition) {
		return nil
	}
	return []broker.Action{{Verb: broker.DeleteOperatorPolicy, Policy: *f.operator, Why: "its overflow behaviour depended on the previous policy"}}
}

// lastOfPolicy are those of lastWrites that are about the policy itself; risky: limits are among them.
func (f *facts) lastOfPolicy() (writes []broker.Action, risky bool) {
	switch {
	case !f.wanted() && f.stored != nil:
		return append(f.lifted(), broker.Action{Verb: broker.DeletePolicy, Policy: *f.stored, Why: "only its operator policy is still needed"}), false
	case f.wanted() && !policy.Same(f.want, f.stored):
		_, limited := inSteps(f.want)
		return append(f.lifted(), f.put(broker.PutPolicy, f.want, f.stored)), limited
	}
	return nil, false
}

func (f *facts) put(verb broker.ActionVerb, want broker.Policy, have *broker.Policy) broker.Action {
	change := policy.Plan(&want, have, true, f.Settled)
	return broker.Action{Verb: verb, Policy: want, Why: change.Why, Drift: change.Drift, Absent: change.Absent}
}

// bounded are the queues that limits among the last writes may reach.
func (f *facts) bounded() []broker.Queue {
	var out []broker.Queue
	for _, q := range slices.Concat(f.reach, f.tied) {
		out = append(out, *q)
	}
	out = append(out, f.live(f.unknown)...)
	return out
}

// firstWrites are lastWrites without what has to follow on these queues.
func (f *facts) firstWrites(bounded []broker.Queue) []broker.Action {
	var out []broker.Action
	if f.wanted() && !policy.Same(f.want, f.stored) {
		if first, _ := f.initial(bounded); !policy.Same(first, f.stored) {
			out = append(f.lifted(), f.put(broker.PutPolicy, first, f.stored))
		}
	}
	if operator := f.Rendered.Operator; operator != nil && !policy.Same(*operator, f.operator) {
		if first, ok := policy.BeforeLimits(*operator); ok && !policy.Same(first, f.operator) {
			out = append(out, f.put(broker.PutOperatorPolicy, first, f.operator))
		}
	}
	for i := range out {
		out[i].Why += "; the rest follows once it is in effect"
	}
	return out
}

// overflow carries out the step before the final policy: the same without its limits, or with the exchange before at-least-once.
func (f *facts) overflow() Decision {
	if f.spec != nil {
		if gate := f.health(); !gate.open() {
			return f.wait(gate.reason, gate.message, again)
		}
	}
	writes, bounded := f.lastWrites()
	if len(writes) == 0 {
		return f.record(v1alpha1.RolloutFinal, 0, "the broker has the policy")
	}
	if d := f.sheltered(); d != nil {
		return *d
	}
	if first := f.firstWrites(bounded); len(first) > 0 {
		return f.actAnew(first, "applying the first of two steps")
	}
	if wait := f.protect(f.unready(bounded)); wait != nil {
		if begins := f.state.ProtectedSince == nil && wait.State.ProtectedSince != nil; begins && f.guessed {
			// A queue that was passed over looks like one that the pattern does not match.
			wait.Actions = f.matchAnew("only the broker can evaluate the pattern: making it re-evaluate its policies before the limit is applied")
		}
		return *wait
	}
	d := f.record(v1alpha1.RolloutFinal, 0, "the first step is in effect: the rest follows")
	d.State.ProtectedSince = f.state.ProtectedSince
	return d
}

// finish writes the policy itself and waits until it is in force.
func (f *facts) finish() Decision {
	if repairs := f.repairs(); len(repairs) > 0 {
		return f.actAnew(repairs, "a temporary policy was changed outside Warren")
	}
	if raised := f.raise(); raised != nil {
		return *raised
	}
	if f.spec != nil {
		if gate := f.health(); !gate.open() {
			return f.wait(gate.reason, gate.message, again)
		}
	}
	writes, bounded := f.lastWrites()
	switch open := f.needFirst(bounded); {
	case len(open) > 0 && !f.protected(bounded):
		return f.record(v1alpha1.RolloutOverflow, 0, f.toFollow(open))
	case len(writes) > 0:
		if f.sheltered() != nil {
			return f.record(v1alpha1.RolloutOverflow, 0, "queues will fall under the limits of another policy: applying overflow first")
		}
		return f.act(writes, "applying the final policy")
	case len(f.temps) > 0:
		return f.record(v1alpha1.RolloutCleanup, 0, "deleting the temporary policies")
	}
	if gate := f.released(); f.spec != nil && !gate.open() {
		return f.wait(gate.reason, gate.message, again)
	}
	return f.finished()
}

// released is the gate on the queues that no temporary policy names.
func (f *facts) released() fault {
	if !f.wanted() {
		return fault{}
	}
	named := map[string]bool{}
	for _, t := range f.temps {
		for _, name := range t.names {
			named[name] = true
		}
	}
	var queues []broker.Queue
	for _, q := range f.reach {
		if !named[q.Name] {
			queues = append(queues, *q)
		}
	}
	return f.inForce(f.want, queues)
}

// cleanup removes the temporary policies, one batch at a time: the policy itself takes their place.
func (f *facts) cleanup() Decision {
	writes, _ := f.lastWrites()
	switch gate := f.released(); {
	case len(writes) > 0:
		return f.record(v1alpha1.RolloutFinal, 0, "the policy was changed outside Warren: reapplying it first")
	case len(f.temps) == 0 && f.spec == nil:
		return f.finished()
	case !gate.open():
		return f.wait(gate.reason, gate.message, again)
	case len(f.temps) == 0:
		return f.finished()
	}
	if gate := f.health(); f.spec != nil && !gate.open() {
		return f.wait(gate.reason, gate.message, again)
	}
	one := f.temps[0]
	var out []broker.Action
	var leaving []broker.Policy
	for _, t := range f.temps {
		if t.id == one.id && t.batch == one.batch {
			leaving = append(leaving, t.policy)
			out = append(out, broker.Action{Verb: broker.DeletePolicy, Policy: t.policy, Why: fmt.Sprintf("batch %d has the final policy", t.batch)})
		}
	}
	if d := f.shelterFirst(leaving, nil, policy.Removal{Leaves: leaves(leaving), Next: f.stored}); d != nil {
		return *d
	}
	return f.act(out, "temporary policies left to remove: "+strconv.Itoa(len(f.temps)))
}

// finished is the end: nothing of the rollout is left.
func (f *facts) finished() Decision {
	if f.spec == nil {
		return f.decide(Decision{Written: true})
	}
	d := f.record(v1alpha1.RolloutDone, 0, "")
	d.State.Done, d.State.Total, d.State.ObservedGeneration = int32(len(f.reach)), int32(len(f.reach)), f.Object.Generation
	d.Reason, d.LookAgain, d.Written = "", 0, true
	return d
}

// done keeps the policy as it is: what differs is somebody else's work.
func (f *facts) done() Decision {
	if len(f.temps) > 0 {
		return f.record(v1alpha1.RolloutCleanup, 0, "temporary policies reappeared")
	}
	if f.spec == nil {
		return f.beginAtOnce()
	}
	writes, bounded := f.lastWrites()
	switch open := f.needFirst(bounded); {
	case len(open) > 0:
		return f.record(v1alpha1.RolloutOverflow, 0, f.toFollow(open))
	case len(writes) > 0:
		if f.sheltered() != nil {
			return f.record(v1alpha1.RolloutOverflow, 0, "queues will fall under the limits of another policy: applying overflow first")
		}
		d := f.act(writes, "")
		d.Reason = ""
		return d
	}
	return f.decide(Decision{State: f.state.DeepCopy(), Written: true})
}
