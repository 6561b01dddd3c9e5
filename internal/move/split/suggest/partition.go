package suggest

import (
	"cmp"
	"fmt"
	"slices"
)

// link ties groups together. If they end up in different classes, it is a crossing.
type link struct {
	groups []int
	// reason completes "Kept together by".
	reason string
}

// partition merges groups into sets, each of which becomes a class. It is a union-find over the indexes of groups.
type partition struct {
	groups []*group
	parent []int
	// size in queues and the reasons for merges are kept at the root of a set.
	size    []int
	reasons [][]string
	// links are all that were considered.
	links []link
	// shared are dead-letter queues that every cluster can have a copy of, with the groups that send to each.
	shared map[*queue][]int
}

// maxReasons that a class lists.
const maxReasons = 3

// clientsTogether merges what one connection consumes or calls.
func clientsTogether(t *graph, groups []*group) *partition {
	p := &partition{groups: groups, reasons: make([][]string, len(groups)), shared: sharedQueues(t, groups)}
	for i, g := range groups {
		p.parent, p.size = append(p.parent, i), append(p.size, len(g.queues))
	}
	total := len(t.queues)
	for _, f := range t.connections {
		p.merge(link{groupsOf(f.to), "a connection that consumes from them"}, total)
	}
	for _, f := range t.calls {
		p.merge(link{groupsOf(f.to), "an RPC caller and its server"}, total)
	}
	return p
}

// partitionOf merges what clients tie together, and then, while the result is still a split, what dead letters and exchanges connect.
func partitionOf(t *graph, groups []*group) *partition {
	p := clientsTogether(t, groups)
	total := len(t.queues)
	// A set may grow to three quarters of all queues. One that is larger by itself may still take in small ones.
	limit := min(max(total*3/4, slices.Max(p.size)+total/10), total-1)
	var deadLetters, exchanges []link
	for _, f := range t.deadLetters {
		if to := slices.DeleteFunc(slices.Clone(f.to), func(q *queue) bool { return p.shared[q] != nil }); len(to) > 0 {
			deadLetters = append(deadLetters, link{groupsOf(slices.Concat(f.from, to)), "dead-lettering"})
		}
	}
	for _, f := range t.exchanges {
		exchanges = append(exchanges, link{groupsOf(f.to), fmt.Sprintf("exchange %q", f.name)})
	}
	origin := origins(t, groups)
	for i, g := range groups { // dead-letter queues alone are no class
		if from := g.origins(origin); len(from) == 1 {
			p.merge(link{[]int{from[0], i}, "dead-lettering"}, total)
		}
		if !slices.ContainsFunc(g.queues, func(q *queue) bool { return p.shared[q] == nil }) {
			p.merge(link{append([]int{i}, p.shared[g.queues[0]][0]), "dead-lettering"}, total)
		}
	}
	for _, links := range [][]link{deadLetters, exchanges} {
		slices.SortStableFunc(links, func(a, b link) int { return cmp.Compare(len(a.groups), len(b.groups)) })
		for _, l := range links {
			p.merge(l, limit)
		}
		p.links = append(p.links, links...)
	}
	return p
}

// sharedQueues numbers the queues by group, and finds those that only hold the rejected messages of several groups.
func sharedQueues(t *graph, groups []*group) map[*queue][]int {
	number(groups)
	// senders has the groups of each route, which all of its queues share.
	senders := map[*queue][][]int{}
	for _, f := range t.deadLetters {
		from := groupsOf(f.from)
		for _, q := range f.to {
			if !q.active && q.deadLetters == nil {
				senders[q] = append(senders[q], from)
			}
		}
	}
	shared := map[*queue][]int{}
	for q, routes := range senders {
		if from := distinct(slices.Concat(routes...)); len(from) > 1 {
			shared[q] = from
		}
		if len(shared) > maxSharedQueues {
			return nil
		}
	}
	return shared
}

func groupsOf(queues []*queue) []int {
	groups := make([]int, len(queues))
	for i, q := range queues {
		groups[i] = q.group
	}
	return distinct(groups)
}

func distinct(all []int) []int {
	slices.Sort(all)
	return slices.Compact(all)
}

func (p *partition) root(i int) int {
	for p.parent[i] != i {
		p.parent[i] = p.parent[p.parent[i]]
		i = p.parent[i]
	}
	return i
}

func (p *partition) roots(groups []int) []int {
	roots := make([]int, len(groups))
	for i, g := range groups {
		roots[i] = p.root(g)
	}
	return distinct(roots)
}

// merge joins all sets of a link, unless the result would have more than limit queues.
func (p *partition) merge(l link, limit int) {
	roots, size := p.roots(l.groups), 0
	for _, r := range roots {
		size += p.size[r]
	}
	if len(roots) < 2 || size > limit {
		return
	}
	into := slices.MaxFunc(roots, func(a, b int) int { return cmp.Compare(p.size[a], p.size[b]) })
	reasons := []string{l.reason}
	for _, r := range roots {
		p.parent[r], reasons = into, append(reasons, p.reasons[r]...)
	}
	slices.Sort(reasons)
	reasons = slices.Compact(reasons)
	p.size[into], p.reasons[into] = size, reasons[:min(len(reasons), maxReasons)]
}

// sets returns the roots, largest first.
func (p *partition) sets() (roots []int) {
	for i := range p.groups {
		if p.root(i) == i {
			roots = append(roots, i)
		}
	}
	slices.SortStableFunc(roots, func(a, b int) int { return cmp.Compare(p.size[b], p.size[a]) })
	return roots
}
