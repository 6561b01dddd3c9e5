package split

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
)

// HadSource reports whether a split began with a source, which its spec may have dropped since. approved is nil for none.
func HadSource(spec v1alpha1.ClusterSplitSpec, approved *Plan) bool {
	planned := approved != nil && approved.Relays != nil && approved.Relays.Source != ""
	return planned || HasSource(spec)
}

// SourceRef names the WorkloadCluster that is the source of a split, or was until the spec dropped it. It is nil for an external source.
func SourceRef(s *v1alpha1.ClusterSplit) *v1alpha1.PolicyClusterReference {
	if HasSource(s.Spec) || s.Status.Plan == nil {
		return s.Spec.Source.ClusterRef
	}

	// A plan names its source by its key, without the namespace of the split.
	name := s.Status.Plan.Source
	switch {
	case name == "" || strings.HasPrefix(name, target.SecretKey("")):
		return nil
	case strings.Contains(name, "/"):
		return new(RefOfKey(name))
	}
	return &v1alpha1.PolicyClusterReference{Name: name}
}

// SourceCluster is SourceRef, but also names the WorkloadCluster that a connection Secret was seen to lead to.
func SourceCluster(s *v1alpha1.ClusterSplit) *v1alpha1.PolicyClusterReference {
	if ref := SourceRef(s); ref != nil || s.Status.SourceCluster == "" {
		return ref
	}
	return new(RefOfKey(s.Status.SourceCluster))
}

// SourceIsSecret reports whether a split names its source by a connection Secret, or did until the spec dropped it.
func SourceIsSecret(s *v1alpha1.ClusterSplit) bool {
	if HasSource(s.Spec) || s.Status.Plan == nil {
		return s.Spec.Source.ConnectionSecretRef != nil
	}
	return strings.HasPrefix(s.Status.Plan.Source, target.SecretKey(""))
}
