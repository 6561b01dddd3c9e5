package queuepolicies

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Follow returns the record with which the policy follows a route; nil if the vhost of its target gives no reason to.
func (in Input) Follow(route Route, to *topology.Vhost) *v1alpha1.FollowedPolicy {
	p := in.Policy
	if !route.Certain && !in.hasCopy(to) && !in.hasMovedQueue(route, to) {
		return nil
	}

	// The copy shows whether the approved plan meant the policy for quorum queues.
	followed := &v1alpha1.FollowedPolicy{From: route.root, Converted: route.converts}
	if stored := topology.Find(to.Policies, p.BrokerPolicyName()); stored != nil && route.converts {
		followed.Converted = topology.TakesPart(*stored, to.Capabilities, &broker.Queue{Type: broker.Quorum})
	}

	if in.nothingRemains(followed, route.To.Cluster) {
		return nil
	}
	return followed
}

func (in Input) hasCopy(to *topology.Vhost) bool {
	ours := func(stored broker.Policy) bool {
		original, _ := policy.OriginalOf(stored.Name)
		return policy.OfPolicy(in.Policy.BrokerPolicyName(), original)
	}
	return slices.ContainsFunc(to.Policies, ours) || slices.ContainsFunc(to.OperatorPolicies, ours)
}

// NeedsConsent reports whether following could drop messages without any action of the user. The acceptDataLoss of an unchanged
// spec was not given for queues that have lived on a target without the policy, and may have a backlog by now.
func (in Input) NeedsConsent(to *topology.Vhost) bool {
	p := in.Policy
	edited := p.Generation != p.Status.ObservedGeneration
	annotated := p.Annotations[v1alpha1.AnnotationReplaceCopies] == "true"
	reliesOnOldConsent := p.Spec.AcceptDataLoss && !edited && !annotated
	if !reliesOnOldConsent || in.hasCopy(to) {
		return false
	}

	ofPolicy := to.Matches(p.Spec.Pattern)
	for i := range to.Queues {
		matches, known := ofPolicy.At(i)
		if (matches || !known) && !ownership.OfQueue(&to.Queues[i]).IsMove() {
			return true
		}
	}
	return false
}

// hasMovedQueue reports whether both the policy and a class of the target may match one of its queues.
func (in Input) hasMovedQueue(route Route, to *topology.Vhost) bool {
	for _, pattern := range route.patterns {
		ofClass := to.Matches(pattern)
		ofPolicy := to.Matches(in.Policy.Spec.Pattern)
		for i := range to.Queues {
			moved, _ := ofClass.At(i)
			matches, known := ofPolicy.At(i)
			if moved && (matches || !known) {
				return true
			}
		}
	}
	return false
}

// Adopt returns the ownership of the copy on a target, if that equals what the policy owns where the queues came from; otherwise nil.
// Such a copy need not equal the spec, which may just have been edited, or may render differently for another release series.
func (in Input) Adopt(route Route, from, to *topology.Vhost) *v1alpha1.OwnedPolicy {
	original := policy.Owned(in.Policy, route.From.Key)
	if original == nil {
		return nil
	}

	name := original.Name
	sent, _ := definitions.Map(definitions.Document{Policies: only(from.Policies, name), OperatorPolicies: only(from.OperatorPolicies, name)},
		to.Capabilities)
	stored := topology.Find(to.Policies, name)
	ordinary := isCopy(topology.Find(sent.Policies, name), stored)
	operator := original.Operator && isCopy(topology.Find(sent.OperatorPolicies, name), topology.Find(to.OperatorPolicies, name))

	onlyHardLimits := operator && stored == nil
	if !ordinary && !onlyHardLimits {
		return nil
	}
	return &v1alpha1.OwnedPolicy{ClusterUID: string(route.To.Cluster.UID), VHost: original.VHost, Name: name, Operator: operator}
}

func only(policies []broker.Policy, name string) []broker.Policy {
	if found := topology.Find(policies, name); found != nil {
		return []broker.Policy{*found}
	}
	return nil
}

// isCopy allows for the keys about classic storage, which a plan omits for converted queues.
func isCopy(sent, stored *broker.Policy) bool {
	if sent == nil {
		return false
	}

	converted := *sent
	converted.Definition = maps.Clone(sent.Definition)
	for _, key := range definitions.StoredBy {
		delete(converted.Definition, key)
	}
	return policy.Same(*sent, stored) || policy.Same(converted, stored)
}
