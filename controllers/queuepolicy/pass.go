package queuepolicy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split/queuepolicies"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/policy/rollout"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// decisionAge is how old what a write is decided on may be.
const decisionAge = 5 * time.Second

// visit is the pass over one cluster.
type visit struct {
	r      *Reconciler
	object *v1alpha1.QueuePolicy
	target target.Target
	api    observe.Broker
	want   policy.Rendered
	seen   *topology.Vhost
	mine   policy.Claim
	rivals []policy.Claim
	owned  v1alpha1.OwnedPolicy
	out    *PolicyOn

	capabilities broker.Capabilities
	// reported is the vhost with its exemptions, which are folded in seen.
	reported *topology.Vhost
	// splits has the QueuePolicy as it is stored. On a target of a split, object is adapted to that cluster.
	splits queuepolicies.Input
}

// visit does the pass over one cluster. What goes wrong there is said there: the others go on.
func (r *Reconciler) visit(ctx context.Context, splits queuepolicies.Input, target target.Target) PolicyOn {
	p := splits.Policy
	out := PolicyOn{Cluster: target.Key, Owned: policy.Owned(p, target.Key), Rollout: policy.RolloutOf(p, target.Key), LeftBehind: policy.LeftBehindAt(p, target.Key)}
	if target.Reason != "" {
		out.Unasked = &status.Problem{Reason: target.Reason, Message: target.Message}
		return out
	}
	err := r.attempt(ctx, splits, target, &out, false)
	if broker.KindOf(err) == broker.Unauthorized {
		err = r.attempt(ctx, splits, target, &out, true) // the Secret may have changed since it was read
	}
	if err != nil {
		out.Unasked = problemOf(err, p)
	}
	return out
}

func (r *Reconciler) attempt(ctx context.Context, splits queuepolicies.Input, at target.Target, out *PolicyOn, fresh bool) error {
	api, err := r.Reader.Open(ctx, splits.Policy.Namespace, at, fresh)
	out.NoSecret = errors.Is(err, target.ErrNoSecret)
	if err != nil {
		return err
	}
	v := visit{r: r, object: splits.Policy, splits: splits, target: at, api: api, out: out}
	return v.pass(ctx)
}

// pass looks at the broker, decides, and carries the decision out if the status already records that the policy is
// ours: a crash after the record repeats the write, a crash before it has written nothing.
func (v *visit) pass(ctx context.Context) error {
	if err := v.render(ctx); err != nil || v.out.Refused != nil {
		return err
	}
	defer v.turn()()
	if err := v.observe(ctx); err != nil {
		return err
	}
	if !v.stands() {
		return nil
	}
	v.overlaps()
	decision, before, err := v.decide(ctx)
	switch {
	case err != nil:
		return err
	case v.out.Refused != nil || v.out.Overlap != nil && v.out.Overlap.First:
		return v.maintain(ctx, before)
	case v.recordFirst(before):
		return nil
	}
	v.out.Rollout = decision.State
	v.out.LookAgain = decision.LookAgain
	v.out.Why, v.out.WhyReason = decision.Message, decision.Reason
	exemptions := v.exemptions(v.owned.Operator, decision.Actions)
	v.noteWaiting(exemptions)
	v.out.Actions = slices.Concat(before, exemptions.Before, decision.Actions, exemptions.After, v.question(decision))
	if v.object.Spec.Paused {
		v.out.Actions = nil
	}
	if done, err := v.carryOut(ctx); !done || err != nil {
		return err
	}
	v.finish(decision, len(v.out.Actions) > 0)
	return v.tidy(ctx)
}

// question asks the broker, once for each spec, whether a pattern that nobody else can read is one.
func (v *visit) question(decision rollout.Decision) []broker.Action {
	if decision.Reason != v1alpha1.ReasonCannotStage || policy.Says(v.object, v.target.Key, decision.Reason) {
		return nil
	}
	return rollout.Ask(v.want.Policy)
}

// render says what is wanted of this broker.
func (v *visit) render(ctx context.Context) error {
	capabilities, err := v.api.Capabilities(ctx)
	if err != nil {
		return err
	}
	// The settings of an external broker are unknown, so it decides itself.
	capabilities.PermitsMasterLocator = v.target.Cluster == nil || desired.MayPermit(v.target.Cluster, "queue_master_locator")
	v.capabilities = capabilities
	adapted, omitted := policy.Adapted(v.object, policy.FollowedTo(v.object, v.target.Key), capabilities)
	v.object = adapted
	if v.want, err = policy.Render(v.object, capabilities); err != nil {
		v.out.Refused = problemOf(err, v.object)
		return nil
	}
	v.out.Warnings = slices.Clone(v.want.Warnings)
	if len(omitted) > 0 {
		v.out.Warnings = append(v.out.Warnings, "the policy omits what this target's version or queue type does not support: "+strings.Join(omitted, ", "))
	}
	if v.target.Secret != "" && v.api.Plain() {
		v.out.Warnings = append(v.out.Warnings, "managementUri of the connection Secret uses http, so the password is sent unencrypted: use https")
	}
	return nil
}

// observe reads everything that the pass decides on.
func (v *visit) observe(ctx context.Context) (err error) {
	if v.want.Neighbours, err = v.r.Reader.Neighbours(ctx, v.object, v.target); err != nil {
		return err
	}
	if err := v.look(ctx); err != nil {
		return err
	}
	v.out.ReadAt = v.seen.ReadAt
	v.mine = policy.ClaimOf(v.object, v.api.UID)
	if v.rivals, err = v.r.Reader.Rivals(ctx, v.object, v.target, v.api.UID); err != nil {
		return err
	}
	return v.inherit(ctx)
}

// look reads what the pass needs of the vhost. What nothing has to be written for costs two bulk reads that all policies of
// the vhost share; before a write everything is read that the decision depends on, and lately.
func (v *visit) look(ctx context.Context) error {
	owned := policy.Owned(v.object, v.target.Key)
	ownsOperator := owned != nil && owned.Operator
	hardLimits := v.want.Operator != nil || ownsOperator || policy.BringsHardLimitsBack(v.object, v.out.Rollout)
	parts := observe.Parts{Operators: hardLimits || v.want.NeedsOperatorPolicies(v.capabilities)}
	parts.Topology = policy.NeedsOf(v.want).Topology // what was made before is looked at when all else is done
	notOlderThan, lately := v.r.notOlderThan(v.object, v.api.UID), v.r.Now().Add(-min(decisionAge, v.r.PollInterval))
	if owned == nil && notOlderThan.Before(lately) {
		notOlderThan = lately // whether it is there already decides whether it is written
	}
	if err := v.read(ctx, parts, notOlderThan); err != nil {
		return err
	}
	if v.want.In(v.seen, ownsOperator) && policy.RolloutOver(v.out.Rollout) && !v.exemptions(ownsOperator, nil).Pending() {
		return nil
	}
	if notOlderThan.Before(lately) {
		notOlderThan = lately
	}
	return v.lookCloser(ctx, parts, notOlderThan)
}

// lookCloser reads what a write depends on.
func (v *visit) lookCloser(ctx context.Context, parts observe.Parts, notOlderThan time.Time) (err error) {
	vhost := v.object.Spec.VHost
	if written := v.r.memory.vhostWritten(v.api.UID, vhost); v.staging() && notOlderThan.Before(written) {
		notOlderThan = written
	}
	if !parts.Operators { // hard limits of somebody else may count for queues that change
		parts.Operators = true
		if err := v.read(ctx, parts, notOlderThan); err != nil {
			return err
		}
	}
	parts.Needs = policy.NeedsToWrite(v.object, v.want, v.seen)
	parts.Counts = parts.Counts || rollout.NeedsCounts(v.object, v.out.Rollout)
	parts.Bytes = parts.Bytes || rollout.NeedsTaken(v.want, v.out.Rollout)
	if v.hasExemptions() {
		parts.Counts = true
		parts.Bytes = true
	}
	return v.read(ctx, parts, notOlderThan)
}

// staging: a rollout is on its way. Those of one vhost take turns, and see what the others wrote: together they bring no more
// queues to synchronise at once than each may.
func (v *visit) staging() bool { return v.out.Rollout != nil && !policy.RolloutOver(v.out.Rollout) }

// turn waits until this pass may look at the vhost, and answers what ends its turn.
func (v *visit) turn() (end func()) {
	if v.moved() {
		v.out.Rollout = nil // it was about the other broker
	}
	if !v.staging() {
		return func() {}
	}
	return v.r.memory.turn(v.api.UID, v.object.Spec.VHost)
}

// moved: what is recorded is of another broker, that the same Secret or name stood for before.
func (v *visit) moved() bool { return v.out.Owned != nil && v.out.Owned.ClusterUID != v.api.UID }

// stands judges whether this object may write at all.
func (v *visit) stands() bool {
	name := v.object.BrokerPolicyName()
	v.out.Standing = policy.Judge(v.mine, v.rivals)
	owned := policy.Owned(v.object, v.target.Key)
	if v.out.Standing.Owner && !v.mine.Owns && len(v.want.Policy.Definition) > 0 {
		have := topology.Find(v.seen.Policies, name)
		if s := v.foreign("policy", &v.want.Policy, have); s != nil && !v.want.Adopts(v.object, have) {
			v.out.Standing = *s
		}
	}
	if v.out.Standing.Owner && (!v.mine.Owns || owned == nil || !owned.Operator) {
		if s := v.foreign("operator policy", v.want.Operator, topology.Find(v.seen.OperatorPolicies, name)); s != nil {
			v.out.Standing = *s
		}
	}
	if v.out.Standing.Owner {
		if others := v.out.Standing.Contested(); others != "" {
			v.out.Warnings = append(v.out.Warnings, others)
		}
		v.owned = v.recordable(owned)
		return true
	}
	if !v.mine.Owns || v.out.Standing.Reason == v1alpha1.ReasonOtherQueuePolicy {
		v.out.Owned, v.out.Rollout = nil, nil
	}
	return false
}

// recordable is the record that the next write needs.
func (v *visit) recordable(owned *v1alpha1.OwnedPolicy) v1alpha1.OwnedPolicy {
	name := v.object.BrokerPolicyName()
	there := topology.Find(v.seen.OperatorPolicies, name) != nil
	remains := there || len(policy.ExemptionsOf(name, v.reported.OperatorPolicies)) > 0
	mineToo := v.mine.Owns && owned != nil && owned.Operator && remains
	comesBack := !there && policy.BringsHardLimitsBack(v.object, v.out.Rollout)
	out := v1alpha1.OwnedPolicy{
		ClusterUID: v.api.UID, VHost: v.object.Spec.VHost, Name: name, Operator: v.want.Operator != nil || mineToo || comesBack,
		Written: v.written(owned),
	}
	if former := v.former(); former != nil {
		out.Operator, out.DeadLetters = out.Operator || former.Owned.Operator, former.Owned.DeadLetters
	}
	return out
}

// former is what the owner of before had in this broker, while this object takes the policy over from it; nil else. All of that becomes this
// object's, and is treated as after an edit: what this spec does not say goes.
func (v *visit) former() *v1alpha1.ClusterPolicyStatus {
	if v.mine.Owns {
		return nil
	}
	return policy.HandedOver(v.rivals)
}

// written is the digest of the spec if the broker once had all of it, and nothing else was asked for since.
func (v *visit) written(owned *v1alpha1.OwnedPolicy) string {
	digest := policy.Digest(v.splits.Policy)
	if v.mine.Owns && owned != nil && (owned.Written == digest || v.settled()) {
		return digest
	}
	return ""
}

// settled: the last pass saw the brokers have what this spec wants.
func (v *visit) settled() bool {
	return status.IsTrue(v.object.Status.Conditions, v1alpha1.ConditionInSync, v.object.Generation)
}

// recordFirst records what is not recorded yet; the write comes in the next pass.
func (v *visit) recordFirst(before []broker.Action) bool {
	recorded := v.out.Owned
	if recorded != nil && !v.moved() {
		v.owned.DeadLetters = recorded.DeadLetters
	}
	v.owned.DeadLetters = policy.RecordDeadLetters(v.owned.DeadLetters, v.want.DeadLetter, before)
	if v.moved() && v.target.Secret != "" {
		v.r.tellLeftBehind(v.object, v.target.Secret, *recorded)
		v.out.LeftBehind = policy.LeaveBehind(v.out.LeftBehind, *recorded, v.r.Now())
	}
	v.out.LeftBehind = policy.StillBehind(v.out.LeftBehind, v.api.UID, v.object.Annotations)
	v.out.Owned = &v.owned
	complete := len(before) == 0 || recorded != nil && reflect.DeepEqual(recorded.DeadLetters, v.owned.DeadLetters)
	if v.mine.Owns && recorded != nil && (recorded.Operator || !v.owned.Operator) && complete {
		return false
	}
	if former := v.former(); former != nil && former.Rollout != nil {
		v.out.Rollout = former.Rollout.DeepCopy()
		v.out.Rollout.ObservedGeneration = 0 // that was of another object
	}
	v.out.Why, v.out.LookAgain = "recording ownership before the policy is applied", reconciler.CacheDelay
	return true
}

// overlaps looks for other policies of the same priority on the same queues.
func (v *visit) overlaps() {
	var contenders []policy.Contender
	for _, other := range v.want.Neighbours {
		if other.Spec.Priority == v.object.Spec.Priority {
			contenders = append(contenders, policy.ContenderOf(other, v.api.UID, v.seen.Capabilities))
		}
	}
	rolledOut := func(name string) bool {
		return slices.ContainsFunc(v.want.Neighbours, func(other *v1alpha1.QueuePolicy) bool { return other.BrokerPolicyName() == name })
	}
	v.out.Overlap = policy.Contest{Mine: v.mine, Again: v.owned.Written != "", Contenders: contenders, RolledOut: rolledOut}.Overlap(v.want, v.seen)
}

// decide what to write; before are the objects that the policy points at. What is dangerous refuses it, unless the broker has
// it already or it is being taken back.
func (v *visit) decide(ctx context.Context) (decision rollout.Decision, before []broker.Action, err error) {
	earlier, err := v.earlier(ctx)
	if err != nil {
		return decision, nil, err
	}
	has := v.want.In(v.seen, v.owned.Operator)
	judge := policy.DangersOf
	if !has && v.owned.Written != "" {
		judge = policy.DangersOfRepair
	}
	dangers := judge(v.object, v.want, *v.seen)
	decision = rollout.Next(rollout.Input{
		Object: v.object, Rendered: v.want, Vhost: v.seen, State: v.out.Rollout, Waits: dangers.Waits,
		Settled: v.mine.Owns && v.settled(), OwnsOperator: v.owned.Operator, Earlier: earlier, Now: v.r.Now(),
	})
	v.out.Warnings = append(v.out.Warnings, decision.Warnings()...)
	v.out.Warnings = append(v.out.Warnings, dangers.Warnings...)
	v.out.Loss = dangers.Ongoing
	refusals := dangers.Refusals
	if v.seen.Exchanges != nil && !v.vacated() {
		dead := policy.PlanDeadLetters(v.object, v.want, *v.seen)
		v.out.Warnings = append(v.out.Warnings, dead.Warnings...)
		refusals = append(dead.Refusals, refusals...)
		before = dead.Actions
		v.out.Loss = cmp.Or(dead.Ongoing, v.out.Loss)
		if has {
			for _, r := range dead.Refusals {
				v.out.Warnings = append(v.out.Warnings, r.Message)
			}
		}
	}
	if len(refusals) > 0 && !has && !policy.GoesBack(v.object, decision.State) {
		v.out.Refused = &status.Problem{Reason: refusals[0].Reason, Message: refusals[0].Message}
	}
	return decision, before, nil
}

// earlier are the QueuePolicies of lower waves on this cluster that are not done.
func (v *visit) earlier(ctx context.Context) ([]string, error) {
	if v.object.Spec.Rollout == nil || v.object.Spec.Rollout.Wave == 0 {
		return nil, nil
	}
	others, err := v.r.Reader.PoliciesAt(ctx, v.target)
	if err != nil {
		return nil, err
	}
	return policy.EarlierWaves(v.object, others, v.target, v.api.UID), nil
}

// finish says what is true after all was carried out.
func (v *visit) finish(decision rollout.Decision, wrote bool) {
	v.out.Wrote = wrote
	staged := v.object.Spec.Rollout != nil || decision.State != nil && !policy.RolloutOver(decision.State)
	v.out.Done = decision.Written || wrote && !staged && decision.Reason == ""
	switch {
	case v.out.Done:
		v.owned.Written = policy.Digest(v.splits.Policy)
	case policy.GoesBack(v.object, decision.State):
		v.owned.Written = ""
	}
	if v.out.Done && (!wrote || policy.OnlyReplicas(v.out.Actions)) {
		effect := policy.EffectIn(v.object, v.want, v.seen)
		v.out.Effect = &effect
	}
	if wrote && v.out.LookAgain == 0 {
		v.out.LookAgain = settleInterval
	}
}

// settleInterval is how soon is looked at what a write did.
const settleInterval = time.Second

// carryOut does what was decided, in its order. What the broker refuses ends it.
func (v *visit) carryOut(ctx context.Context) (done bool, err error) {
	for i, action := range slices.Clone(v.out.Actions) {
		err := v.r.act(ctx, v.api, v.object, action)
		if err != nil && policy.Optional(action) {
			v.out.Warnings = append(v.out.Warnings, policy.Skipped(action, err))
			v.out.Actions = slices.DeleteFunc(v.out.Actions, policy.Optional)
			continue
		}
		v.r.wrote(v.object, v.api.UID)
		if broker.IsInvalid(err) {
			v.out.Refused = problemOf(err, v.object)
			return false, nil
		}
		if err != nil {
			if i > 0 {
				v.out.Why = fmt.Sprintf("%d of %d writes were applied", i, len(v.out.Actions))
			}
			return false, err
		}
	}
	return true, nil
}
