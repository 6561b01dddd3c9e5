package rollout

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// begins tells whether what is wanted is not what the recorded steps are about.
func (f *facts) begins() bool {
	return f.state == nil || f.state.ID != f.id ||
		f.state.Phase == v1alpha1.RolloutRollingBack || f.state.Phase == v1alpha1.RolloutRolledBack
}

// begin records the first step of what is wanted, or does at once what needs no steps.
func (f *facts) begin() Decision {
	if f.spec == nil {
		return f.beginAtOnce()
	}
	if f.complete() {
		f.state = f.beginning()
		return f.finished()
	}
	if refused := f.cannotStage(); refused != nil {
		return *refused
	}
	f.state = f.beginning()
	if len(f.Earlier) > 0 {
		return f.waiting()
	}
	return f.firstStep()
}

// beginAtOnce is for a policy without stages: one write, or two when overflow has to come before a limit.
func (f *facts) beginAtOnce() Decision {
	writes, bounded := f.lastWrites()
	open := f.needFirst(bounded)
	switch {
	case len(f.temps) > 0:
		f.state = f.beginning()
		return f.record(v1alpha1.RolloutFinal, 0, "applying the policy to all queues at once: spec.rollout was removed")
	case len(open) > 0:
		f.state = f.beginning()
		return f.record(v1alpha1.RolloutOverflow, 0, f.toFollow(open))
	case len(writes) > 0:
		if f.sheltered() != nil {
			f.state = f.beginning()
			return f.record(v1alpha1.RolloutOverflow, 0, "queues will fall under the limits of another policy: applying overflow first")
		}
		return f.decide(Decision{Actions: writes, LookAgain: soon})
	}
	return f.decide(Decision{Written: true})
}

// beginning is the state in which nothing is written yet.
func (f *facts) beginning() *v1alpha1.RolloutStatus {
	next := &v1alpha1.RolloutStatus{ID: f.id, Phase: v1alpha1.RolloutWaiting, Since: stamp(f.Now), Before: recordBefore(f.stored)}
	next.ExemptBefore = policy.ExemptKeys(f.want.Name, f.Vhost)
	if f.OwnsOperator {
		next.BeforeOperator = recordBefore(f.operator)
	}
	old := f.state
	for _, t := range f.temps {
		if t.id != f.id && !slices.Contains(next.FormerIDs, t.id) {
			next.FormerIDs = append(next.FormerIDs, t.id)
		}
	}
	if old == nil {
		return next
	}
	// What is on its way to the broker may be missing in what was read.
	if unfinished(old.Phase) && old.ID != f.id && !slices.Contains(next.FormerIDs, old.ID) {
		next.FormerIDs = append(next.FormerIDs, old.ID)
	}
	// A policy that is half way to its limits is nothing to go back to, and neither is what a rollback was leaving.
	if unfinished(old.Phase) && (old.ID == f.id || old.Phase == v1alpha1.RolloutOverflow && old.Batch == 0) {
		next.Before, next.BeforeOperator = old.Before, old.BeforeOperator
		next.ExemptBefore = old.ExemptBefore
	}
	next.RollBackSpent = f.spec != nil && f.spec.RollBack
	return next
}

func unfinished(phase v1alpha1.RolloutPhase) bool {
	return phase != v1alpha1.RolloutDone && phase != v1alpha1.RolloutRolledBack
}

// cannotStage refuses what only the broker could stage.
func (f *facts) cannotStage() *Decision {
	unknown := slices.Concat(f.unknown, f.elsewhere)
	if len(unknown) == 0 {
		return nil
	}
	slices.Sort(unknown)
	d := f.wait(v1alpha1.ReasonCannotStage, fmt.Sprintf("only the broker can evaluate whether the pattern matches %s, so Warren cannot form batches "+
		"(%s): rewrite the pattern in syntax that RE2 and PCRE share, or remove spec.rollout to change all queues at once", many(len(unknown), "queue"), examples(unknown)), 0)
	return &d
}

func (f *facts) waiting() Decision {
	if len(f.Earlier) > 0 {
		f.state.Phase = v1alpha1.RolloutWaiting
		return f.wait(v1alpha1.ReasonWaitingForWave, "waiting for the policies of earlier waves: "+
			strings.Join(slices.Sorted(slices.Values(f.Earlier)), ", "), waveInterval)
	}
	if refused := f.cannotStage(); refused != nil {
		return *refused
	}
	return f.firstStep()
}

// firstStep records the first batch, or the final policy when no queue would change.
func (f *facts) firstStep() Decision {
	f.state.Batches = int32(f.lastBatch())
	return f.nextBatch()
}

// nextBatch records the next batch, or the final policy when no queue is left.
func (f *facts) nextBatch() Decision {
	left := f.uncovered()
	if len(left) == 0 {
		return f.record(v1alpha1.RolloutFinal, 0, "every queue is in a batch: the final policy is next")
	}
	size, most := f.limits()
	if f.replicates() {
		size = min(size, most)
	}
	number := f.lastBatch() + 1
	f.state.Batches = int32(number - 1 + (len(left)+size-1)/size)
	return f.record(v1alpha1.RolloutBatches, number, fmt.Sprintf("batch %d is next", number))
}

// batch carries out a batch: names are chosen, overflow comes before limits, all gates hold, and so for some time.
func (f *facts) batch() Decision {
	if refused := f.cannotStage(); refused != nil {
		return *refused
	}
	number := int(f.state.Batch)
	temps := f.ofBatch(number)
	if repairs := f.repairs(); len(repairs) > 0 {
		return f.actAnew(repairs, "a temporary policy was changed outside Warren")
	}
	if len(temps) == 0 {
		return f.writeBatch(number)
	}
	if raised := f.raise(); raised != nil {
		return *raised
	}
	gate := f.health()
	for _, t := range f.temps {
		if gate.open() && t.id == f.id {
			gate = f.inForce(t.policy, f.live(t.names))
		}
	}
	if !gate.open() {
		return f.wait(gate.reason, gate.message, again)
	}
	if soaking := f.well(fmt.Sprintf("batch %d", number)); soaking != nil {
		return *soaking
	}
	return f.afterBatch()
}

// afterBatch: queues that came during the last batch, and are fewer than a batch, get the policy itself; else new ones that
// come and go would keep a rollout from its end.
func (f *facts) afterBatch() Decision {
	size, _ := f.limits()
	free, _ := f.budget()
	if left := f.uncovered(); len(left) > 0 && len(left) <= min(size, free) && f.state.Batch >= f.state.Batches {
		return f.record(v1alpha1.RolloutFinal, 0, "the last "+many(len(left), "queue")+" get the final policy")
	}
	return f.nextBatch()
}

// writeBatch chooses the names of a batch that the broker does not have yet, and writes it.
func (f *facts) writeBatch(number int) Decision {
	left := f.uncovered()
	if len(left) == 0 {
		return f.nextBatch()
	}
	if gate := f.health(); !gate.open() {
		return f.wait(gate.reason, gate.message, again)
	}
	if f.state.Backlog == nil && f.backlog() != nil {
		// The counts were unknown when the batch was recorded, and no growth shows without them.
		return f.record(v1alpha1.RolloutBatches, number, fmt.Sprintf("batch %d is next", number))
	}
	size, most := f.limits()
	free, busy := f.budget()
	if f.replicates() {
		size = min(size, free)
	} else if busy > most {
		size = 0
	}
	if size == 0 {
		return f.wait(v1alpha1.ReasonSynchronising, fmt.Sprintf("batch %d is waiting: %d queues of the vhost are or may be synchronising, and "+
			"maxUnsynchronised is %d", number, busy, most), again)
	}
	names := left[:min(size, len(left))]
	content := f.want
	queues := f.live(names)
	if first, two := f.initial(queues); two && len(f.needFirst(queues)) > 0 {
		if f.state.Phase != v1alpha1.RolloutOverflow {
			return f.record(v1alpha1.RolloutOverflow, number, fmt.Sprintf("batch %d gets %s", number, f.order()))
		}
		content = first
	}
	writes := append(f.liftedFor(content.Definition), f.temporaries(number, names, content, f.priority())...)
	return f.actAnew(writes, fmt.Sprintf("applying batch %d (%s)", number, many(len(names), "queue")))
}

// replicates tells whether the policy may make queues copy messages.
func (f *facts) replicates() bool {
	_, mirrors := f.want.Definition["ha-mode"]
	return mirrors || f.Object.Spec.Replication.Mode == v1alpha1.ReplicationQuorum
}

// temporaries are the writes of a batch.
func (f *facts) temporaries(number int, names []string, content broker.Policy, priority int) []broker.Action {
	var out []broker.Action
	for i, pattern := range topology.ExactPatterns(names) {
		p := content
		p.Name, p.Pattern, p.Priority = policy.TemporaryName(f.want.Name, f.current(), number, i+1), pattern, priority
		out = append(out, broker.Action{
			Verb: broker.PutPolicy, Policy: p, Absent: topology.Find(f.Vhost.Policies, p.Name) == nil,
			Why: fmt.Sprintf("batch %d/%d", number, f.state.Batches),
		})
	}
	return out
}

// holds tells whether a temporary policy is to say what is wanted. With hard limits alone there may be one that a rematch left: it only has to go.
func (f *facts) holds(t temporary) bool { return t.id == f.id && f.wanted() }

// raise brings batches from their first step to all of the policy; nil when there is none.
func (f *facts) raise() *Decision {
	var queues []broker.Queue
	var writes []broker.Action
	for _, t := range f.temps {
		if !f.holds(t) || t.policy.Defines(f.want.Definition) {
			continue
		}
		queues = append(queues, f.live(t.names)...)
		p := t.policy
		p.Definition = f.want.Definition
		writes = append(writes, broker.Action{Verb: broker.PutPolicy, Policy: p, Why: fmt.Sprintf("batch %d/%d: the first step is in effect, the rest follows", t.batch, f.state.Batches)})
	}
	inOverflow := f.state.Phase == v1alpha1.RolloutOverflow
	if len(writes) == 0 && !inOverflow {
		return nil
	}
	var d Decision
	if len(writes) > 0 {
		if gate := f.health(); f.spec != nil && !gate.open() {
			d = f.wait(gate.reason, gate.message, again)
			return &d
		}
		if wait := f.protect(f.unready(queues)); wait != nil {
			return wait
		}
	}
	if !inOverflow {
		d = f.act(writes, "the first step is in effect, the rest follows")
		return &d
	}
	d = f.record(v1alpha1.RolloutBatches, int(f.state.Batch), fmt.Sprintf("batch %d: the first step is in effect", f.state.Batch))
	d.State.ProtectedSince, d.State.Backlog = f.state.ProtectedSince, f.state.Backlog
	return &d
}

// repairs bring back temporary policies that somebody changed. One whose names are lost is removed: its queues join a batch
// again.
func (f *facts) repairs() []broker.Action {
	priority := f.priority()
	var out []broker.Action
	for _, t := range f.temps {
		if !f.holds(t) {
			continue
		}
		if t.names == nil {
			out = append(out, broker.Action{Verb: broker.DeletePolicy, Policy: t.policy, Why: "its pattern was changed outside Warren", Drift: true})
			continue
		}
		p := t.policy
		p.ApplyTo, p.Priority = f.want.ApplyTo, priority
		if !p.Defines(f.want.Definition) && !f.isFirst(p.Written()) {
			p.Definition = f.want.Definition
			queues := f.live(t.names)
			if first, two := f.initial(queues); two && len(f.needFirst(queues)) > 0 {
				p.Definition = first.Definition
			}
		}
		if !policy.Same(p, &t.policy) {
			out = append(out, broker.Action{Verb: broker.PutPolicy, Policy: p, Why: "a temporary policy was changed outside Warren", Drift: true})
		}
	}
	return out
}
