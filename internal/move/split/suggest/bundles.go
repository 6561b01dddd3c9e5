package suggest

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// bundled joins groups whose names begin alike, such as w10 to w19, because a class cannot list a pattern for each of thousands.
// It leaves those alone that are tied to others, and keeps each bundle light enough for the classes to be balanced.
func (p *partition) bundled(weigh func([]*queue) float64, maxClasses int) []*group {
	members := map[int]int{}
	total := 0.0
	for i, g := range p.groups {
		members[p.root(i)]++
		total += weigh(g.queues)
	}

	b := bundler{weigh: weigh, most: total / float64(2*maxClasses), tied: map[*group]bool{}}
	for i, g := range p.groups {
		b.tied[g] = members[p.root(i)] > 1
	}

	sorted := slices.SortedFunc(slices.Values(p.groups), func(a, b *group) int { return strings.Compare(a.prefix, b.prefix) })
	return b.bundle(sorted, 0)
}

type bundler struct {
	weigh func([]*queue) float64
	most  float64
	tied  map[*group]bool
}

// bundle takes all groups whose prefixes have the same first n bytes, in the order of their prefixes.
func (b bundler) bundle(groups []*group, n int) (bundles []*group) {
	if len(groups) == 1 {
		return groups
	}

	var queues []*queue
	for _, g := range groups {
		queues = append(queues, g.queues...)
	}
	hasTies := slices.ContainsFunc(groups, func(g *group) bool { return b.tied[g] })
	if n > 0 && !hasTies && b.weigh(queues) <= b.most {
		return []*group{{prefix: groups[0].prefix[:n], queues: queues, open: true}}
	}

	for len(groups) > 0 {
		_, width := utf8.DecodeRuneInString(groups[0].prefix[n:])
		stem := groups[0].prefix[:n+width]
		alike := 1
		for width > 0 && alike < len(groups) && strings.HasPrefix(groups[alike].prefix, stem) {
			alike++
		}

		bundles = append(bundles, b.bundle(groups[:alike], len(stem))...)
		groups = groups[alike:]
	}
	return bundles
}
