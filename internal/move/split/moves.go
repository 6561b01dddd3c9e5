package split

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// SourceKey is the key of the source among the clusters of a split.
const SourceKey = ""

// Move is where a class comes from, and where a rollback returns it to.
type Move struct {
	// Number tells it from the earlier moves of the class; 0 for the one from the source.
	Number int32 `json:"number,omitempty"`
	// From is the cluster of the class's Service, and of queues that are not in the plan.
	From string `json:"from"`
	// Origins are all clusters that the class or one of its queues leaves.
	Origins []string `json:"origins,omitempty"`
	// Continues names the class that has made this move, if an edit has given its queues to a new class on the same cluster.
	Continues string `json:"continues,omitempty"`
}

// MoveOf returns the move of a class.
func (r *Relays) MoveOf(class string) Move {
	if m, edited := r.Moves[class]; edited {
		return m
	}
	return Move{From: SourceKey, Origins: []string{SourceKey}}
}

// Home is the home of the class before the move.
func (m Move) Home() v1alpha1.SplitHome {
	if m.From == SourceKey {
		return v1alpha1.HomeSource
	}
	return v1alpha1.HomePrevious
}

// Origin returns the cluster that a queue of the class comes from. planned is nil for a queue that was declared after the approval.
func (m Move) Origin(planned *Queue) string {
	if planned == nil {
		return m.From
	}
	return planned.From
}

// IsTarget reports whether a cluster is the target of a class.
func (r RelayRules) IsTarget(key string) bool {
	return slices.ContainsFunc(r.Classes, func(c RelayClass) bool { return c.Target == key })
}

// Members are the keys of the clusters that a plan with relays may have relays on: the source, the targets, and the earlier ones.
func (p *Plan) Members() []string {
	out := []string{SourceKey}
	for _, t := range p.Targets {
		out = append(out, t.Key)
	}
	return slices.Concat(out, p.Relays.Previous, p.Relays.Former)
}

// Class returns nil for a class that the rules do not have.
func (r RelayRules) Class(name string) *RelayClass {
	if at := slices.IndexFunc(r.Classes, func(c RelayClass) bool { return c.Name == name }); at >= 0 {
		return &r.Classes[at]
	}
	return nil
}

// Rules are those of the spec.
func (in Input) Rules() RelayRules {
	out := RelayRules{SharedQueues: in.Options.SharedQueues}
	for _, c := range in.Classes {
		out.Classes = append(out.Classes, c.Rules())
	}
	return out
}

// Edits reports whether the rules of a spec differ from approved ones.
func (r RelayRules) Edits(approved RelayRules) bool {
	return !r.Extends(approved) || !approved.Extends(r)
}

// Extends reports whether the rules are the earlier ones, with the same or more patterns.
func (r RelayRules) Extends(earlier RelayRules) bool {
	return slices.Equal(r.SharedQueues, earlier.SharedQueues) && slices.EqualFunc(r.Classes, earlier.Classes, func(is, was RelayClass) bool {
		all := r.patternsOf(is)
		return is.Name == was.Name && is.Target == was.Target && slices.Equal(is.VHosts, was.VHosts) && is.QueueType == was.QueueType &&
			is.Service == was.Service &&
			!slices.ContainsFunc(earlier.patternsOf(was), func(pattern string) bool { return !slices.Contains(all, pattern) })
	})
}

func (r RelayRules) patternsOf(c RelayClass) []string {
	out := slices.Clone(c.Patterns)
	for _, added := range r.Added {
		if added.Class == c.Name {
			out = append(out, added.Pattern)
		}
	}
	return out
}

// MoveAgain is the way to move a queue of a split without relays once more.
const MoveAgain = "To move a queue again, retire the source and delete this ClusterSplit, which keeps the clusters and queues. Then " +
	"create a new one whose source is the cluster that the queue is on."
