package execution

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// Surroundings is what else is being deleted, or is gone, when a ClusterSplit is deleted.
type Surroundings struct {
	// NamespaceEnds: the split's namespace is being deleted.
	NamespaceEnds bool
	// Gone are the keys of the members whose WorkloadCluster or connection Secret is.
	Gone map[string]bool
}

// DeletionBlocker is why the deletion of a split waits, and how it can continue.
const DeletionBlocker = "the deletion waits, because new queues and bindings would miss the messages of other clusters without this " +
	"ClusterSplit. Merge the classes into one cluster and let the others retire, or set the annotation " + v1alpha1.AnnotationRemoveRelays +
	"=true to remove the relays, or " + v1alpha1.AnnotationOrphan + "=true to leave them unmanaged"

// RemovalRemedy is how the removal of relays can continue while dead letters need them.
const RemovalRemedy = "Merge the classes of these queues into one cluster and let the others retire, or change the dead-letter routes. " +
	"To leave the relays running unmanaged instead, set the annotation " + v1alpha1.AnnotationOrphan + "=true"

// DeletionWaits reports whether a deleted split has to stay, and go on as before, for the sake of its relays. approved may be nil.
func DeletionWaits(s *v1alpha1.ClusterSplit, approved *split.Plan, around Surroundings) bool {
	// While a removal waits, the split has to be planned and executed, so that its classes can be merged.
	removing := s.Annotations[v1alpha1.AnnotationRemoveRelays] == "true" && !relay.RemovalWaits(s)
	decided := removing || s.Annotations[v1alpha1.AnnotationOrphan] == "true"
	relayed := approved != nil && approved.Relays != nil && len(s.Status.Classes) > 0
	if decided || !relayed || around.NamespaceEnds {
		return false
	}

	// A user who deletes the home of a class takes the whole layout down. That does not hold for the source, which is often deleted
	// together with the split after the move.
	if slices.ContainsFunc(approved.Targets, func(t split.Sent) bool { return around.Gone[t.Key] }) {
		return false
	}

	sourceInUse := split.HasSource(s.Spec) && !approved.Relays.SourceRetired && !around.Gone[split.SourceKey]
	previousHomeInUse := slices.ContainsFunc(s.Status.Clusters, func(c v1alpha1.SplitClusterStatus) bool { return c.WaitsFor != "" })
	return len(approved.Targets) > 1 || sourceInUse || previousHomeInUse
}

// argoOptions is the annotation that Argo CD reads from a live object.
const argoOptions = "argocd.argoproj.io/sync-options"

// Retained returns the annotations that keep a split with relays when its Argo CD Application is deleted; nil if it has such options
// already. The Application would otherwise wait for the split, and could not be created again.
func Retained(s *v1alpha1.ClusterSplit) map[string]string {
	if _, chosen := s.Annotations[argoOptions]; chosen {
		return nil
	}
	return map[string]string{argoOptions: "Delete=false"}
}
