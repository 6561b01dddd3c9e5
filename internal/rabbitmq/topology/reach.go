package topology

import (
	"iter"
	"slices"
)

// Reach is the set of queues that a route leads to; nil is the empty one. Thousands of routes can lead to thousands of queues through one
// exchange, so they share their parts instead of listing them. A Reach has either Queues or Parts, and is never a part of itself.
type Reach struct {
	// Queues are the destinations of one Fan. A queue can be in several.
	Queues []string
	Parts  []*Reach
}

// Union returns what any of some routes leads to.
func Union(all ...*Reach) *Reach {
	var parts []*Reach
	seen := map[*Reach]bool{nil: true}
	for _, part := range all {
		if !seen[part] {
			seen[part] = true
			parts = append(parts, part)
		}
	}

	switch len(parts) {
	case 0:
		return nil
	case 1:
		return parts[0]
	}
	return &Reach{Parts: parts}
}

// Names lists the queues, sorted. A caller with many routes uses Visited or Summarize instead.
func (r *Reach) Names() []string {
	return slices.Compact(slices.Sorted(Visited{}.Queues(r)))
}

// Visited holds the parts that earlier routes have led to.
type Visited map[*Reach]bool

// Queues yields the queues of the parts that were not visited before.
func (v Visited) Queues(r *Reach) iter.Seq[string] {
	return func(yield func(string) bool) { v.visit(r, yield) }
}

// Add visits all parts.
func (v Visited) Add(r *Reach) {
	v.visit(r, func(string) bool { return true })
}

func (v Visited) visit(r *Reach, yield func(string) bool) (more bool) {
	if r == nil || v[r] {
		return true
	}

	v[r] = true
	for _, name := range r.Queues {
		if !yield(name) {
			return false
		}
	}
	for _, part := range r.Parts {
		if !v.visit(part, yield) {
			return false
		}
	}
	return true
}

// Summarize returns a function that sums up a Reach, and computes each part once. join may change total, which starts as the zero value,
// but not part. It can see a queue more than once.
func Summarize[T any](ofQueue func(name string) T, join func(total, part T) T) func(*Reach) T {
	known := map[*Reach]T{}

	var summary func(*Reach) T
	summary = func(r *Reach) T {
		total, done := known[r]
		if done || r == nil {
			return total
		}

		for _, name := range r.Queues {
			total = join(total, ofQueue(name))
		}
		for _, part := range r.Parts {
			total = join(total, summary(part))
		}
		known[r] = total
		return total
	}
	return summary
}

// Any returns a function that reports whether a Reach has a queue with some property.
func Any(has func(name string) bool) func(*Reach) bool {
	return Summarize(has, func(total, part bool) bool { return total || part })
}

// First returns a function that lists the first queues of a Reach by name, at most limit of them.
func First(limit int) func(*Reach) []string {
	return Summarize(func(name string) []string { return []string{name} }, func(total, part []string) []string {
		for _, name := range part {
			at, listed := slices.BinarySearch(total, name)
			if at == limit {
				break
			}
			if !listed {
				total = slices.Insert(total, at, name)
				total = total[:min(len(total), limit)]
			}
		}
		return total
	})
}
