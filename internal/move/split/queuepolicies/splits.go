// Package queuepolicies decides to which targets of splits a QueuePolicy follows its queues. It is pure.
package queuepolicies

import (
	"cmp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/policy"
)

// Input is a QueuePolicy with all splits and clusters.
type Input struct {
	Policy   *v1alpha1.QueuePolicy
	Splits   []v1alpha1.ClusterSplit
	Clusters []*v1alpha1.WorkloadCluster
}

func hasRelays(s *v1alpha1.ClusterSplit) bool { return len(s.Status.Classes) > 0 }

func usesRelays(f v1alpha1.SplitFinding) bool { return f.Reason == string(split.UsesRelays) }

func isFormer(c v1alpha1.SplitClusterStatus) bool { return c.Deletable || c.WaitsFor != "" }

// targetsOf returns the keys of the targets of a split that has begun.
func targetsOf(s *v1alpha1.ClusterSplit) (keys []string) {
	// Before the relays begin, a dead-letter queue on a target would block the plan.
	awaitsRelays := s.Status.Plan != nil && slices.ContainsFunc(s.Status.Plan.Findings, usesRelays)

	switch {
	case hasRelays(s):
		for _, c := range s.Status.Clusters {
			if !isFormer(c) {
				keys = append(keys, c.Name)
			}
		}
	case s.Status.Moved != "" && !awaitsRelays:
		for _, class := range s.Spec.Classes {
			keys = append(keys, split.KeyOf(split.RefOf(class), s.Namespace))
		}
	}
	return keys
}

// awaitsClass reports whether a class of a split with relays is still on the source, and has this target.
func awaitsClass(s *v1alpha1.ClusterSplit, key string) bool {
	return slices.ContainsFunc(s.Spec.Classes, func(class v1alpha1.SplitClass) bool {
		onSource := func(c v1alpha1.SplitClassStatus) bool { return c.Name == class.Name && c.Home == v1alpha1.HomeSource }
		return split.KeyOf(split.RefOf(class), s.Namespace) == key && slices.ContainsFunc(s.Status.Classes, onSource)
	})
}

// sourceOf returns the key that the source of a split has, or had, for the QueuePolicy; "" if the split may not use it.
func (in Input) sourceOf(s *v1alpha1.ClusterSplit) string {
	// A connection Secret can lead to a WorkloadCluster. The source then has two keys, of which a QueuePolicy uses one.
	secret, ref := in.secretOf(s), split.SourceCluster(s)
	usesSecret := secret != "" && (in.specifies(secret) || policy.HasFollowedFrom(in.Policy, secret))
	if ref == nil || usesSecret {
		return secret
	}

	source := target.Named(s.Namespace, *ref, in.Clusters)
	if source.Cluster == nil && cmp.Or(ref.Namespace, s.Namespace) != s.Namespace {
		return ""
	}
	return source.Key
}

// secretOf returns the key of the connection Secret that names the source of a split; "" if the QueuePolicy cannot name such a Secret.
func (in Input) secretOf(s *v1alpha1.ClusterSplit) string {
	switch secret := s.Spec.Source.ConnectionSecretRef; {
	case s.Namespace != in.Policy.Namespace || split.SourceRef(s) != nil:
		return ""
	case secret != nil:
		return target.SecretKey(secret.Name)
	case s.Status.Plan != nil && strings.HasPrefix(s.Status.Plan.Source, target.SecretKey("")):
		return s.Status.Plan.Source // the spec has dropped it
	}
	return ""
}

// IsTarget reports whether a split has copied policies to the cluster with this key.
func (in Input) IsTarget(key string) bool {
	return slices.ContainsFunc(in.Splits, func(s v1alpha1.ClusterSplit) bool { return slices.Contains(targetsOf(&s), key) })
}

// Retired reports whether a split removes, or has removed, the queues of a cluster that its classes have left.
func (in Input) Retired(key string) bool {
	return slices.ContainsFunc(in.Splits, func(s v1alpha1.ClusterSplit) bool {
		if in.sourceOf(&s) == key {
			return sourceRetires(&s)
		}
		return slices.ContainsFunc(s.Status.Clusters, func(c v1alpha1.SplitClusterStatus) bool { return c.Name == key && isFormer(c) })
	})
}

func sourceRetires(s *v1alpha1.ClusterSplit) bool {
	removed := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved)
	if removed == nil {
		return !split.HasSource(s.Spec)
	}
	return removed.Status == metav1.ConditionTrue || removed.Reason == v1alpha1.ReasonRemoving
}

// Replaced reports whether the policy has followed its queues away from an external cluster that no split needs any longer.
func (in Input) Replaced(key string) bool {
	needs := func(s v1alpha1.ClusterSplit) bool { return in.sourceOf(&s) == key && !sourceRetires(&s) }
	return policy.HasFollowedFrom(in.Policy, key) && !slices.ContainsFunc(in.Splits, needs)
}
