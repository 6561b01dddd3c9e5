package execution

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// rebuilds reports whether a plan only sets up an empty layout. The hash in the manifests of a finished split is that of a move which
// cannot happen again, so any approval covers such a plan. kept is the stored approved plan; nil for none.
func rebuilds(s *v1alpha1.ClusterSplit, kept, now *split.Plan) bool {
	isNew := kept == nil && len(s.Status.Classes) == 0
	return isNew && !split.HasSource(s.Spec) && len(now.Queues) == 0
}

// DroppedEarly returns why a split that was created again cannot do without its source; "" if it can. approved is nil for none.
// A split with a status has dropped its source in an update, which the API server accepts only after the retirement.
func DroppedEarly(s *v1alpha1.ClusterSplit, approved *split.Plan) string {
	dropped := !split.HasSource(s.Spec) && split.HadSource(s.Spec, approved)
	if !dropped || approved.Relays.SourceRetired || len(s.Status.Classes) > 0 {
		return ""
	}
	return fmt.Sprintf("the relays are not maintained, because spec.source is missing and the source %s has not retired: restore "+
		"spec.source until the condition OldQueuesRemoved is True. If all clusters of that split are gone, delete the ConfigMaps %s and %s",
		approved.Source, split.PageName(s.Name, split.Approved, 0), split.PageName(s.Name, split.Copies, 0))
}

// NoteRetirement returns the approved plan with relays, amended by whether its source has retired; nil if it has that right.
func NoteRetirement(s *v1alpha1.ClusterSplit, approved *split.Plan, now time.Time) *split.Plan {
	if len(s.Status.Classes) == 0 || !split.HadSource(s.Spec, approved) {
		return nil
	}

	emptied := approved.Relays.SourceRetired || !split.HasSource(s.Spec) ||
		meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved)
	retired := emptied && relay.Retiring(s, approved, now)[relay.Source]
	if retired == approved.Relays.SourceRetired {
		return nil
	}

	amended := amendable(approved)
	amended.Relays.SourceRetired = retired
	return amended
}

// Recognize returns the approved plan with the UIDs of the WorkloadClusters that were created again and have the relays of the split;
// nil if there are none. source is nil unless it is a WorkloadCluster.
func Recognize(s *v1alpha1.ClusterSplit, approved *split.Plan, in *split.Input, source *v1alpha1.WorkloadCluster) *split.Plan {
	owner := relay.Owner(s)
	ours := func(name string) bool { return strings.HasPrefix(name, owner) }
	amended := amendable(approved)

	// A source from a backup has the relays too, but with the queues and messages of an earlier time.
	sameSource := source != nil && source.Status.Restore == nil && in.Source.Name == approved.Source
	if sameSource && hasRelays(&in.Source.Has, ours) {
		amended.Relays.Source = in.Source.Identity
	}
	changed := amended.Relays.Source != approved.Relays.Source

	for i := range amended.Targets {
		planned := &amended.Targets[i]
		running := in.Targets[planned.Key]
		recreated := planned.Identity != "" && planned.Identity != running.Identity
		if recreated && hasRelays(running.Has, ours) {
			planned.Identity = running.Identity
			changed = true
		}
	}

	if !changed {
		return nil
	}
	return amended
}

// amendable copies a plan far enough to change its relays and targets.
func amendable(plan *split.Plan) *split.Plan {
	out := *plan
	out.Relays = new(*plan.Relays)
	out.Targets = slices.Clone(plan.Targets)
	return &out
}
