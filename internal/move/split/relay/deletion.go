package relay

import (
	"cmp"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// RemovalWaits reports whether the status records that a deleted split keeps its relays for the sake of dead letters.
func RemovalWaits(s *v1alpha1.ClusterSplit) bool {
	blocked := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionDeletionBlocked)
	return blocked != nil && blocked.Reason == v1alpha1.ReasonDeadLettersCross
}

// stranded names the dead letters that the removal of all relays would lose, if that is asked for. A placeholder rejects them as it
// does any message, but a dead letter has no publisher that would send it again.
func stranded(snap *snapshot.Snapshot) (all []string) {
	if snap.Split.Annotations[v1alpha1.AnnotationRemoveRelays] != "true" {
		return nil
	}

	for _, v := range snap.VHosts {
		for _, s := range v.Members() {
			for _, route := range s.DeadLetterCrossings() {
				all = append(all, fmt.Sprintf("%s on %s can dead-letter to %s on %s", v.Describe(route.From), s.Name, route.To, route.To.Usual.Name))
			}

			// A cluster that cannot be read keeps its relays anyway. But its outage must not end a wait that it may have caused.
			if !s.Readable() && !s.Gone && RemovalWaits(snap.Split) {
				all = append(all, fmt.Sprintf("vhost %q of %s cannot be read", v.Name, s.Name))
			}
		}
	}
	return all
}

// postponeDeletion returns the input for a split that goes on as if it were not deleted, except that no class begins to move.
func postponeDeletion(in Input) Input {
	in.Split = in.Split.DeepCopy()
	in.Split.DeletionTimestamp = nil
	in.Obstacle = cmp.Or(in.Obstacle, "the split is being deleted")
	return in
}
