package execution

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/split"
)

// Extend applies an edit of the classes to the approved plan of a split whose source has retired. No plan can be made any more, and none
// is needed for a new pattern: it comes after all earlier ones, so it changes the home of no queue that has a class.
//
// Extend returns the extended plan, or nil if there is nothing to add, and why the edit cannot be applied.
func Extend(s *v1alpha1.ClusterSplit, approved *split.Plan) (extended *split.Plan, why string) {
	const rule = ": after the source has retired, a class can only get additional queue patterns; revert that edit"
	relays, in := *approved.Relays, split.Read(s.Spec, s.Namespace)
	if len(in.Classes) != len(relays.Classes) || !slices.Equal(in.Options.SharedQueues, relays.SharedQueues) {
		return nil, "the classes or sharedQueues have changed" + rule
	}
	relays.Added = slices.Clone(relays.Added)
	for _, c := range in.Classes {
		at := slices.IndexFunc(relays.Classes, func(was split.RelayClass) bool {
			is := c.Rules()
			is.Patterns = was.Patterns
			return text(is) == text(was)
		})
		if at < 0 {
			return nil, fmt.Sprintf("class %s differs from the approved plan%s", c.Name, rule)
		}
		for _, pattern := range c.Patterns {
			added := split.AddedPattern{Class: c.Name, Pattern: pattern}
			if !slices.Contains(relays.Classes[at].Patterns, pattern) && !slices.Contains(relays.Added, added) {
				relays.Added = append(relays.Added, added)
			}
		}
	}
	if len(relays.Added) == len(approved.Relays.Added) {
		return nil, ""
	}
	before, after := approved.Relays.Classifier(), relays.Classifier()
	relays.Foreign = slices.DeleteFunc(slices.Clone(relays.Foreign), func(q split.Object) bool {
		was, _ := before(q)
		is, _ := after(q)
		return was == nil && is != nil
	})
	extended = new(*approved)
	extended.Relays = &relays
	extended.As(approved.Hash)
	return extended, ""
}
