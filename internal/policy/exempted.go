package policy

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// exemptionInfix separates the name of the original policy from the hash of an exemption's pattern.
const exemptionInfix = "~exempt-"

// OriginalOf returns the name of the policy that an exemption is a copy of; ok is false for any other name.
func OriginalOf(name string) (original string, ok bool) {
	at := strings.LastIndex(name, exemptionInfix)
	if at < 0 || len(name) != at+len(exemptionInfix)+hashDigits {
		return name, false
	}
	return name[:at], true
}

func isExemption(p broker.Policy) bool {
	_, is := OriginalOf(p.Name)
	return is
}

// rootName is the policyName of the QueuePolicy that a policy, a temporary policy or an exemption belongs to.
func rootName(name string) string {
	original, _ := OriginalOf(name)
	if root, _, _, _, temporary := ReadTemporaryName(original); temporary {
		return root
	}
	return original
}

// ExemptionsOf returns the exemptions among the policies that belong to the QueuePolicy with this policyName.
func ExemptionsOf(policyName string, policies []broker.Policy) []broker.Policy {
	var exemptions []broker.Policy
	for _, p := range policies {
		if isExemption(p) && rootName(p.Name) == policyName {
			exemptions = append(exemptions, p)
		}
	}
	return exemptions
}

// FoldExemptions returns the vhost as rollouts, safety checks and the status see it: an exempt queue has the original policy, and lists
// the keys that differ in Exempt. Its effective definition stays what the broker reported.
func FoldExemptions(v *topology.Vhost) *topology.Vhost {
	if !slices.ContainsFunc(v.Policies, isExemption) && !slices.ContainsFunc(v.OperatorPolicies, isExemption) {
		return v
	}

	folded := *v
	folded.Policies = slices.DeleteFunc(slices.Clone(v.Policies), isExemption)
	folded.OperatorPolicies = slices.DeleteFunc(slices.Clone(v.OperatorPolicies), isExemption)
	folded.Queues = slices.Clone(v.Queues)

	policyKeys := exemptKeys(v.Policies)
	operatorKeys := exemptKeys(v.OperatorPolicies)
	operatorExemptions := exemptionsByQueue(v.OperatorPolicies)
	for i := range folded.Queues {
		queue := &folded.Queues[i]

		// Before 4.2, only the statistics name a queue's operator policy. For some seconds after an exemption is written, they still show
		// the original or the previous exemption.
		original, _ := OriginalOf(nameOf(queue.OperatorPolicy))
		if exemption, listed := operatorExemptions[exemptQueue{original, queue.Name}]; listed {
			queue.OperatorPolicy = &exemption
		}

		queue.Exempt = slices.Concat(policyKeys[nameOf(queue.Policy)], operatorKeys[nameOf(queue.OperatorPolicy)])
		queue.Policy = originalName(queue.Policy, policyKeys)
		queue.OperatorPolicy = originalName(queue.OperatorPolicy, operatorKeys)
	}
	return &folded
}

// exemptQueue is a queue that is exempt from the policy with the name original.
type exemptQueue struct{ original, queue string }

// exemptionsByQueue returns the name of the exemption that takes precedence over its original on each queue.
func exemptionsByQueue(policies []broker.Policy) map[exemptQueue]string {
	exemptions := map[exemptQueue]string{}
	for _, exemption := range policies {
		name, is := OriginalOf(exemption.Name)
		if !is {
			continue
		}
		if original := topology.Find(policies, name); original != nil && original.Priority >= exemption.Priority {
			continue
		}

		queues, _ := topology.ExactNames(exemption.Pattern)
		for _, queue := range queues {
			exemptions[exemptQueue{name, queue}] = exemption.Name
		}
	}
	return exemptions
}

// exemptKeys returns, by the name of each exemption, the keys in which it differs from its original.
func exemptKeys(policies []broker.Policy) map[string][]string {
	keys := map[string][]string{}
	for _, exemption := range policies {
		name, is := OriginalOf(exemption.Name)
		if !is {
			continue
		}

		original := inForceNow(name, nil, policies)
		keys[exemption.Name] = slices.DeleteFunc(slices.Clone(combiningKeys), func(key string) bool {
			return same(exemption.Definition, original, key)
		})
	}
	return keys
}

func originalName(reported *string, exemptions map[string][]string) *string {
	if _, exempt := exemptions[nameOf(reported)]; !exempt {
		return reported
	}
	original, _ := OriginalOf(*reported)
	return &original
}

// ExemptFrom reports whether the QueuePolicy with this policyName exempts a queue of a folded vhost from a key.
func ExemptFrom(queue *broker.Queue, policyName, key string) bool {
	if !slices.Contains(queue.Exempt, key) {
		return false
	}
	return rootName(nameOf(queue.Policy)) == policyName || nameOf(queue.OperatorPolicy) == policyName
}

// ExemptKeys returns the keys from which the QueuePolicy with this policyName exempts any queue of a folded vhost.
func ExemptKeys(policyName string, v *topology.Vhost) []string {
	var keys []string
	for _, key := range []string{keyDeliveryLimit, keyOverflow} {
		if slices.ContainsFunc(v.Queues, func(queue broker.Queue) bool { return ExemptFrom(&queue, policyName, key) }) {
			keys = append(keys, key)
		}
	}
	return keys
}
