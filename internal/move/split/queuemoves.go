package split

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// MovesBetweenTargets lists the clusters other than the source that the queues of each target come from.
func (r *Relays) MovesBetweenTargets() (moves []v1alpha1.SplitMove) {
	for _, class := range r.Classes {
		for _, origin := range r.MoveOf(class.Name).Origins {
			move := v1alpha1.SplitMove{From: origin, To: class.Target}
			if origin != SourceKey && !slices.Contains(moves, move) {
				moves = append(moves, move)
			}
		}
	}
	return moves
}
