package policy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// An exemption is a copy of a policy, one priority above it, for the queues whose arguments a key of Warren's would change. It lists these
// queues by name, because RabbitMQ cannot match arguments. Exemptions follow from the broker's policies and queues, and need no record.

// ExemptionInput is what the exemptions of one QueuePolicy depend on.
type ExemptionInput struct {
	Object *v1alpha1.QueuePolicy
	Want   Rendered
	// Vhost is as the broker reported it, not folded.
	Vhost *topology.Vhost
	// Rollout is nil if there is none.
	Rollout *v1alpha1.RolloutStatus
	// OwnsOperator is true if the operator policy of the same name belongs to the QueuePolicy.
	OwnsOperator bool
	// Watched are the queues that plans have listed as Full for long enough to trust their reported length. A new quorum queue reports
	// no messages for some seconds, however many it has.
	Watched map[string]bool
	// Writes are the changes of policies that this reconcile is about to make.
	Writes []broker.Action
}

// ExemptionPlan surrounds the Writes, so that an exempt queue never has the original policy in between.
type ExemptionPlan struct {
	Before, After []broker.Action
	// Held are the queues that keep an exemption that they no longer need, because a length limit could drop their messages.
	Held []string
	// Full are the quorum queues that get their exemption from the overflow only once they are known to be short.
	Full []string
}

// Pending reports whether an exemption is not yet as it should be.
func (p ExemptionPlan) Pending() bool { return len(p.Before)+len(p.After)+len(p.Held)+len(p.Full) > 0 }

// Problem explains the full queues; nil if there are none.
func (p ExemptionPlan) Problem() *status.Problem {
	if len(p.Full) == 0 {
		return nil
	}
	return &status.Problem{Reason: v1alpha1.ReasonPending, Message: fmt.Sprintf("the policy makes %s reject new messages, although the declared length "+
		"limit keeps the newest; Warren restores that once the broker reports at most 80 %% of the limit, because a fuller quorum queue would block its "+
		"publishers for good: consume or purge the messages", queuesOf(len(p.Full), p.Full[:min(len(p.Full), 3)]))}
}

// Warnings explain the held queues.
func (p ExemptionPlan) Warnings() []string {
	if len(p.Held) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("a length limit could drop messages of %s, so the previous settings stay in effect there: drain the queues, or raise the limit",
		queuesOf(len(p.Held), p.Held[:min(len(p.Held), 3)]))}
}

// PlanExemptions decides which exemptions the broker needs once it has the Writes.
func PlanExemptions(in ExemptionInput) ExemptionPlan {
	var plan ExemptionPlan
	if !slices.ContainsFunc(in.Vhost.Policies, isExemption) && !in.addsKeys() {
		return plan
	}

	folded := FoldExemptions(in.Vhost)
	guard := newArgumentGuard(in.Object, in.Want, folded, in.Rollout)
	guard.watched = in.Watched

	policies := exempter{
		name: in.Want.Policy.Name, vhost: folded, stored: in.Vhost.Policies, reported: policyInForce,
		put: broker.PutPolicy, remove: broker.DeletePolicy, adjust: guard.adjustPolicy,
	}
	policies.addTo(&plan, in.Writes)

	if in.OwnsOperator {
		operators := exempter{
			name: in.Want.Policy.Name, vhost: folded, stored: in.Vhost.OperatorPolicies, reported: operatorInForce,
			put: broker.PutOperatorPolicy, remove: broker.DeleteOperatorPolicy, adjust: guard.adjustOperatorPolicy,
		}
		operators.addTo(&plan, in.Writes)
	}
	return plan
}

// addsKeys reports whether the policies can have a key that the user did not write.
func (in ExemptionInput) addsKeys() bool {
	inSpec := in.Want.DeadLetter != nil || in.Want.Policy.Definition[keyOverflow] != nil || liftsDeliveryLimit(in.Object)
	return inSpec || in.OwnsOperator || GoesBack(in.Object, in.Rollout)
}

// exempter plans the exemptions among either the policies or the operator policies.
type exempter struct {
	name        string
	vhost       *topology.Vhost
	stored      []broker.Policy
	reported    func(*broker.Queue) *string
	put, remove broker.ActionVerb
	adjust      func(*broker.Queue, map[string]any) adjustment
}

// exemptGroup is the queues that need the same exemption.
type exemptGroup struct {
	// template has the name of the original policy.
	template broker.Policy
	queues   map[string]bool
}

func (e exempter) addTo(plan *ExemptionPlan, writes []broker.Action) {
	existing := ExemptionsOf(e.name, e.stored)
	groups, held, full := e.groups(e.policiesAfter(writes), existing)
	plan.Held = append(plan.Held, held...)
	plan.Full = append(plan.Full, full...)

	wanted := map[string]bool{}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		for _, exemption := range groups[key].policies(existing) {
			wanted[exemption.Name] = true
			stored := topology.Find(existing, exemption.Name)
			if !Same(exemption, stored) {
				plan.Before = append(plan.Before, broker.Action{Verb: e.put, Policy: exemption, Absent: stored == nil,
					Why: "these queues must keep the behaviour of their own arguments"})
			}
		}
	}

	for _, exemption := range existing {
		if !wanted[exemption.Name] {
			plan.After = append(plan.After, broker.Action{Verb: e.remove, Policy: exemption, Why: "its queues no longer need it"})
		}
	}
}

// policiesAfter returns the policies after the writes, without exemptions, and the highest priority first.
func (e exempter) policiesAfter(writes []broker.Action) []broker.Policy {
	policies := slices.DeleteFunc(slices.Clone(e.stored), isExemption)
	for _, write := range writes {
		if write.Verb == e.put || write.Verb == e.remove {
			policies = slices.DeleteFunc(policies, func(p broker.Policy) bool { return p.Name == write.Policy.Name })
		}
		if write.Verb == e.put {
			policies = append(policies, write.Policy)
		}
	}

	slices.SortFunc(policies, func(a, b broker.Policy) int {
		return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Name, b.Name))
	})
	return policies
}

// groups sorts the queues that need an exemption by its content, and names those that are held or full.
func (e exempter) groups(policies, existing []broker.Policy) (groups map[string]exemptGroup, held, full []string) {
	current := templatesByQueue(existing)
	groups = map[string]exemptGroup{}

	for i := range e.vhost.Queues {
		queue := &e.vhost.Queues[i]
		previous := current[queue.Name]
		if ofSplit(queue) || (previous == nil && !mayNeedExemption(queue)) {
			continue
		}

		winner := e.winner(policies, i)
		next, isFull := e.templateFor(queue, winner)
		if isFull {
			full = append(full, queue.Name)
		}

		switch {
		case previous != nil && !reportsSettings(queue):
			next = *previous
		case previous != nil && dropsOnChange(queue, next.Definition) && !e.exemptedByOther(queue, winner):
			next = *previous
			held = append(held, queue.Name)
		case winner.Defines(next.Definition):
			continue
		}

		key := fmt.Sprint(next.Name, next.Priority, next.ApplyTo, Describe(next.Definition))
		if groups[key].queues == nil {
			groups[key] = exemptGroup{template: next, queues: map[string]bool{}}
		}
		groups[key].queues[queue.Name] = true
	}
	return groups, held, full
}

// templatesByQueue returns the template of the exemption that names each queue.
func templatesByQueue(exemptions []broker.Policy) map[string]*broker.Policy {
	templates := map[string]*broker.Policy{}
	for _, exemption := range exemptions {
		exemption.Name, _ = OriginalOf(exemption.Name)
		exemption.Definition = exemption.Written()
		names, _ := topology.ExactNames(exemption.Pattern)
		for _, name := range names {
			templates[name] = &exemption
		}
	}
	return templates
}

func mayNeedExemption(queue *broker.Queue) bool {
	combines := dropsAtOwnLimit(queue) || ownArgument(queue, keyExchange) != nil || ownArgument(queue, keyDeliveryLimit) != nil
	return combines && topology.Nameable(queue.Name)
}

// reportsSettings reports whether the broker shows the current settings of a queue of a folded vhost.
func reportsSettings(queue *broker.Queue) bool {
	_, showsDeletedExemption := OriginalOf(nameOf(queue.Policy))
	return queue.Type != "" && queue.EffectiveDefinition != nil && !showsDeletedExemption
}

// winner is the policy that RabbitMQ will apply to the queue at index i; the zero value if there is none.
func (e exempter) winner(policies []broker.Policy, i int) broker.Policy {
	queue := &e.vhost.Queues[i]
	for _, p := range policies {
		matches, known := e.vhost.Matches(p.Pattern).At(i)
		if !known {
			// Only the broker can evaluate this pattern, and its answer holds while the pattern stays the same.
			stored := topology.Find(e.stored, p.Name)
			matches = stored != nil && stored.Pattern == p.Pattern && nameOf(e.reported(queue)) == p.Name
		}
		if matches && topology.TakesPart(p, e.vhost.Capabilities, queue) {
			return p
		}
	}
	return broker.Policy{}
}

// templateFor returns what the queue gets in place of the winning policy, and whether the queue is too full for its exemption.
func (e exempter) templateFor(queue *broker.Queue, winner broker.Policy) (template broker.Policy, full bool) {
	if !OfPolicy(e.name, winner.Name) {
		return winner, false
	}

	adjusted := e.adjust(queue, winner.Written())
	template = winner
	template.Definition = adjusted.definition

	// The exemption is written before its original, whose priority may be about to fall.
	if stored := topology.Find(e.stored, winner.Name); stored != nil {
		template.Priority = max(template.Priority, stored.Priority)
	}
	template.Priority++
	return template, adjusted.full
}

// exemptedByOther reports whether the winning policy is that of another QueuePolicy, which has exempted the queue from its limits.
func (e exempter) exemptedByOther(queue *broker.Queue, winner broker.Policy) bool {
	if OfPolicy(e.name, winner.Name) {
		return false
	}
	theirs := templatesByQueue(ExemptionsOf(rootName(winner.Name), e.stored))[queue.Name]
	return theirs != nil && theirs.Definition[keyOverflow] == dropHead
}

// dropsOnChange reports whether a queue that is exempt from a length limit could drop messages when it gets the definition. A classic
// queue applies a new limit before the overflow that comes with it.
func dropsOnChange(queue *broker.Queue, definition map[string]any) bool {
	if queue.Type != broker.Classic || !rejectsAtLimit(definition) || !slices.Contains(queue.Exempt, keyOverflow) {
		return false
	}

	change := outlook{
		queue: queue,
		now:   broker.WithArguments(queue.Type, queue.Arguments, queue.EffectiveDefinition),
		then:  broker.WithArguments(queue.Type, queue.Arguments, definition),
	}
	return slices.ContainsFunc(lengthKeys, func(key string) bool {
		limit, tighter := change.tighter(key)
		depth := depthOf(queue, key)
		return tighter && (depth == nil || *depth > limit)
	})
}

// policies divides the queues of a group among exemptions. Those that are at least half full stay as they are, so that a new queue costs
// two writes however many queues are exempt.
func (g exemptGroup) policies(existing []broker.Policy) []broker.Policy {
	unplaced := maps.Clone(g.queues)
	var patterns []string

	for _, exemption := range existing {
		names, exact := topology.ExactNames(exemption.Pattern)
		outdated := !exact || slices.ContainsFunc(names, func(name string) bool { return !unplaced[name] })
		if outdated || len(exemption.Pattern) < topology.MaxPattern/2 {
			continue
		}

		patterns = append(patterns, exemption.Pattern)
		for _, name := range names {
			delete(unplaced, name)
		}
	}
	patterns = append(patterns, topology.ExactPatterns(slices.Sorted(maps.Keys(unplaced)))...)

	exemptions := make([]broker.Policy, 0, len(patterns))
	for _, pattern := range patterns {
		exemption := g.template
		exemption.Name += exemptionInfix + shortHash(pattern)
		exemption.Pattern = pattern
		exemption.Added = nil
		exemptions = append(exemptions, exemption)
	}
	return exemptions
}
