package rollout

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// rollsBack tells whether the recorded rollout is to be taken back. What was rolled back stays so until the spec changes or
// rollBack is false.
func (f *facts) rollsBack() bool {
	if f.spec == nil || !f.spec.RollBack || f.state == nil {
		return f.spec != nil && f.spec.RollBack && f.state == nil
	}
	return !f.state.RollBackSpent && !(f.state.Phase == v1alpha1.RolloutRolledBack && f.state.ID != f.id)
}

// back takes a rollout back. While the policy itself is the new one, every queue gets a temporary policy that says the same;
// then the policy becomes what it was before, and the temporary policies go, the last batch first.
func (f *facts) back() Decision {
	if f.state == nil {
		return f.decide(Decision{Reason: v1alpha1.ReasonRollingBack, Message: "there is no recorded rollout to roll back: set spec.rollout.rollBack to false to start one"})
	}
	before, err := f.readBefore(f.state.Before)
	if err != nil {
		return f.wait(v1alpha1.ReasonCannotStage, err.Error(), 0)
	}
	operator, err := f.readBefore(f.state.BeforeOperator)
	if err != nil {
		return f.wait(v1alpha1.ReasonCannotStage, err.Error(), 0)
	}
	switch f.state.Phase {
	case v1alpha1.RolloutRolledBack:
		return f.rolledBack(before, operator)
	case v1alpha1.RolloutRollingBack:
	default:
		return f.record(v1alpha1.RolloutRollingBack, 0, "rolling back the rollout")
	}
	if gate := f.health(); !gate.open() {
		return f.wait(gate.reason, gate.message, again)
	}
	if loss := f.lossBack(before, operator); loss != nil {
		return f.wait(loss.Reason, loss.Message, again)
	}
	if d := f.restore(before, operator); d != nil {
		return *d
	}
	if f.state.Batch == 0 {
		return f.nextRelease(operator)
	}
	return f.release(operator)
}

// lossBack says what it would cost that queues get back what they had, or what others have for them: that is refused as at a deletion.
func (f *facts) lossBack(before, operator *broker.Policy) *status.Problem {
	removal := policy.Removal{Leaves: func(name string) bool { return name == f.want.Name || f.isTemporary(name) }, Next: before, Back: true}
	if f.hardIsBack(operator) {
		return policy.LossByLeaving(f.Object, policy.Uncovers(f.Vhost, removal))
	}
	removal.Operator = f.want.Name
	between := policy.Uncovers(f.Vhost, removal)
	removal.NextOperator = operator
	return policy.LossByLeaving(f.Object, append(between, policy.Uncovers(f.Vhost, removal)...))
}

// beforeWrite is the write that makes the policy what it was before, or nil.
func (f *facts) beforeWrite(before *broker.Policy) *broker.Action {
	switch {
	case before == nil && f.stored == nil:
		return nil
	case before == nil:
		return &broker.Action{Verb: broker.DeletePolicy, Policy: *f.stored, Why: "rolled back: the policy did not exist before"}
	case policy.Same(*before, f.stored):
		return nil
	}
	return &broker.Action{Verb: broker.PutPolicy, Policy: *before, Why: "rolled back to the previous policy", Absent: f.stored == nil}
}

// restore makes the policy what it was before; first every queue that has it gets a temporary policy of the same content, so
// that no queue changes yet. Hard limits go before all that, since they rely on what the policy says happens at them. nil means that it is done.
func (f *facts) restore(before, operator *broker.Policy) *Decision {
	write := f.beforeWrite(before)
	if f.operator != nil && !f.hardIsBack(operator) && (write != nil || len(f.temps) > 0) {
		return f.dropHard()
	}
	if write == nil {
		return nil
	}
	if f.stored == nil {
		return f.bring(*write, nil, policy.Removal{Leaves: leaves(nil), Next: before, Back: true})
	}
	if before == nil || !f.stored.Defines(before.Definition) && !halfWay(*before, f.stored) {
		names, pending := f.bare()
		switch {
		case len(names) > 0:
			d := f.act(f.temporaries(f.lastBatch()+1, names, *f.stored, f.priority()), many(len(names), "queue")+" keep their current settings "+
				"until their batch is rolled back")
			return &d
		case len(pending) > 0:
			d := f.wait(v1alpha1.ReasonNotYetApplied, "the broker has not applied the temporary policies yet: "+examples(pending), again)
			return &d
		}
	}
	// Queues that no temporary policy can name change now.
	leaving := []broker.Policy{*f.stored}
	if d := f.shelterFirst(leaving, nil, policy.Removal{Leaves: leaves(leaving), Next: before}); d != nil {
		return d
	}
	return f.bring(*write, f.stored, policy.Removal{Leaves: leaves(leaving), Next: before, Back: true})
}

// halfWay tells whether the broker has the first of the two steps to a policy of before.
func halfWay(before broker.Policy, have *broker.Policy) bool {
	first, ok := policy.BeforeLimits(before)
	return ok && policy.Same(first, have)
}

// bring carries out a write that brings back a policy, or takes one away: on queues to which its limits are new, what happens at them comes first.
func (f *facts) bring(write broker.Action, have *broker.Policy, removal policy.Removal) *Decision {
	limited := f.overflowFirst(removal)
	write.Drift = f.state.Batch > 0 // it was back already
	var d Decision
	if first, ok := policy.BeforeLimits(write.Policy); len(limited) > 0 && write.Verb != broker.DeletePolicy {
		open := f.unprotected(limited)
		if ok && len(open) > 0 && !policy.Same(first, have) {
			write.Policy = first
			d = f.actAnew([]broker.Action{write}, "applying overflow before the previous limits")
			return &d
		}
		if wait := f.protect(open); wait != nil {
			return wait
		}
	}
	d = f.act([]broker.Action{write}, write.Why)
	return &d
}

// hardIsBack tells whether the operator policy is what it was before, or is not ours to change.
func (f *facts) hardIsBack(before *broker.Policy) bool {
	if !f.OwnsOperator || before == nil {
		return !f.OwnsOperator || f.operator == nil
	}
	return policy.Same(*before, f.operator)
}

// dropHard takes the hard limits away.
func (f *facts) dropHard() *Decision {
	if d := f.shelterFirst(nil, f.operator, policy.Removal{Leaves: leaves(nil), Operator: f.want.Name, Back: true}); d != nil {
		return d
	}
	d := f.act([]broker.Action{{Verb: broker.DeleteOperatorPolicy, Policy: *f.operator, Why: "rolled back: these hard limits were added with the policy"}}, "rolling back the hard "+
		"limits first")
	return &d
}

// hardBack makes the operator policy what it was, when the queues have the policy of before: what happens at limits comes before them.
func (f *facts) hardBack(before *broker.Policy) Decision {
	if before == nil {
		return *f.dropHard()
	}
	write := broker.Action{Verb: broker.PutOperatorPolicy, Policy: *before, Why: "rolled back to the previous hard limits", Absent: f.operator == nil}
	return *f.bring(write, f.operator, policy.Removal{Leaves: leaves(nil), Operator: f.want.Name, NextOperator: before, Back: true})
}

// bare are queues on which the policy itself is in force and that no temporary policy names, at most a batch of them;
// pending are those that a temporary policy names and that do not show it yet.
func (f *facts) bare() (names, pending []string) {
	size, _ := f.limits()
	matcher := topology.NewMatcher(f.stored.Pattern)
	for i := range f.Vhost.Queues {
		q := &f.Vhost.Queues[i]
		_, named := f.named[q.Name]
		matches, known := matcher.Match(q.Name)
		switch {
		case known && !matches:
		case q.Policy == nil:
			pending = append(pending, q.Name)
		case *q.Policy != f.want.Name, q.Exclusive, !topology.Nameable(q.Name):
		case named:
			pending = append(pending, q.Name)
		case len(names) < size:
			names = append(names, q.Name)
		}
	}
	slices.Sort(names)
	return names, pending
}

// groups are the batches whose temporary policies are there, in the order in which they were made: the last goes first.
func (f *facts) groups() [][]temporary {
	var out [][]temporary
	for _, t := range f.temps {
		if n := len(out); n > 0 && out[n-1][0].id == t.id && out[n-1][0].batch == t.batch {
			out[n-1] = append(out[n-1], t)
			continue
		}
		out = append(out, []temporary{t})
	}
	return out
}

// nextRelease records which batch goes next: as many as there are, and with it gone one less. The hard limits of before come last.
func (f *facts) nextRelease(operator *broker.Policy) Decision {
	left := len(f.groups())
	behind := append(f.hardBehind(), f.hardUnreported()...)
	switch {
	case left > 0:
	case !f.hardIsBack(operator) && f.state.Batch > 0:
		return f.record(v1alpha1.RolloutRollingBack, 0, "the previous hard limits remain to be restored")
	case !f.hardIsBack(operator):
		return f.hardBack(operator)
	case len(behind) > 0:
		return f.wait(v1alpha1.ReasonNotYetApplied, many(len(behind), "queue")+" do not report the previous hard limits yet: "+examples(behind), again)
	default:
		d := f.record(v1alpha1.RolloutRolledBack, 0, "")
		d.Reason, d.Message, d.LookAgain = v1alpha1.ReasonRolledBack, rolledBackMessage, 0
		return d
	}
	return f.record(v1alpha1.RolloutRollingBack, left, "left to roll back: "+manyBatches(left))
}

const rolledBackMessage = "rolled back: the queues have their previous settings; change the spec or set spec.rollout.rollBack to false to roll out again"

// release takes the last batch away, and waits until its queues are well with what they had before.
func (f *facts) release(operator *broker.Policy) Decision {
	groups := f.groups()
	if hidden := f.hidden(groups); hidden != nil {
		return f.act(hidden, "deleting unused temporary policies of an earlier change")
	}
	if gate := f.settledBack(); !gate.open() {
		return f.wait(gate.reason, gate.message, again)
	}
	if len(groups) >= int(f.state.Batch) {
		return f.takeAway(groups[len(groups)-1])
	}
	if soaking := f.well("the rolled-back batch"); soaking != nil {
		return *soaking
	}
	return f.nextRelease(operator)
}

// hidden are temporary policies of former IDs whose every queue the present ID names too.
func (f *facts) hidden(groups [][]temporary) []broker.Action {
	for _, group := range groups {
		var out []broker.Action
		for _, t := range group {
			bare := slices.ContainsFunc(f.live(t.names), func(q broker.Queue) bool { _, named := f.named[q.Name]; return !named })
			if t.id != f.current() && !bare && t.names != nil {
				out = append(out, broker.Action{Verb: broker.DeletePolicy, Policy: t.policy, Why: "it applies to no queue"})
			}
		}
		if len(out) > 0 {
			return out
		}
	}
	return nil
}

// takeAway releases the queues of one temporary policy, as many as may synchronise.
func (f *facts) takeAway(group []temporary) Decision {
	t := group[len(group)-1]
	queues := f.live(t.names)
	if len(queues) == 0 {
		return f.act([]broker.Action{{Verb: broker.DeletePolicy, Policy: t.policy, Why: "its queues no longer exist"}}, "rolling back")
	}
	if d := f.protectBack(t); d != nil {
		return *d
	}
	free, busy := f.budget()
	if free == 0 {
		_, most := f.limits()
		return f.wait(v1alpha1.ReasonSynchronising, fmt.Sprintf("%d queues of the vhost are or may be synchronising, and maxUnsynchronised is %d", busy, most), again)
	}
	if free >= len(queues) {
		return f.act([]broker.Action{{Verb: broker.DeletePolicy, Policy: t.policy, Why: fmt.Sprintf("rolling back batch %d", t.batch)}}, "rolling back")
	}
	var rest []string
	for _, q := range queues[:len(queues)-free] {
		rest = append(rest, q.Name)
	}
	p := t.policy
	p.Pattern = topology.ExactPatterns(rest)[0]
	return f.act([]broker.Action{{Verb: broker.PutPolicy, Policy: p, Why: fmt.Sprintf("rolling back %s of batch %d", many(free, "queue"), t.batch)}}, "rolling back")
}

// protectBack: when limits come back into force on a classic queue, what happens at them comes first. nil means go on.
func (f *facts) protectBack(t temporary) *Decision {
	limited := f.overflowFirst(policy.Removal{Leaves: leaves([]broker.Policy{t.policy})})
	if len(limited) == 0 {
		return nil
	}
	open := f.unprotected(limited)
	if len(open) > 0 && !refusesAtLimit(t.policy.Definition) {
		p := t.policy
		p.Definition = withOverflow(p.Definition)
		first, _ := policy.BeforeLimits(p)
		d := f.actAnew([]broker.Action{{Verb: broker.PutPolicy, Policy: first, Why: "limits are being restored: overflow is applied first"}}, "applying overflow before "+
			"the previous limits")
		return &d
	}
	return f.protect(open)
}

func withOverflow(definition map[string]any) map[string]any {
	out := broker.NormalizeDefinition(definition)
	out["overflow"] = "reject-publish"
	return out
}

// settledBack is the gate on queues that a temporary policy named and names no more: they show another policy, and their
// replicas are in step.
func (f *facts) settledBack() fault {
	var late, behind []string
	for _, q := range f.reach {
		if _, named := f.named[q.Name]; named {
			continue
		}
		switch {
		case q.Policy == nil, q.EffectiveDefinition == nil, f.outdated(q):
			late = append(late, q.Name)
		case f.unsynchronised(q):
			behind = append(behind, q.Name)
		}
	}
	switch {
	case len(late) > 0:
		return fault{v1alpha1.ReasonNotYetApplied, many(len(late), "queue") + " do not report their previous settings yet: " + examples(late)}
	case len(behind) > 0:
		return fault{v1alpha1.ReasonSynchronising, "a mirror or member is not synchronised: " + many(len(behind), "queue") + ": " + examples(behind)}
	}
	return fault{}
}

// rolledBack keeps what was in force before. What there was none of before is somebody else's now.
func (f *facts) rolledBack(before, operator *broker.Policy) Decision {
	switch {
	case len(f.temps) > 0:
		return f.record(v1alpha1.RolloutRollingBack, 0, "temporary policies reappeared")
	case before != nil && f.beforeWrite(before) != nil, operator != nil && !f.hardIsBack(operator):
		return f.record(v1alpha1.RolloutRollingBack, 1, "the restored policy was changed outside Warren")
	}
	d := f.decide(Decision{State: f.state.DeepCopy(), Reason: v1alpha1.ReasonRolledBack, Message: rolledBackMessage})
	d.State.WaitsFor = ""
	return d
}
