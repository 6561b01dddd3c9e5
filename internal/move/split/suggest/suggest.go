// Package suggest proposes a first ClusterSplit for a broker. It is pure.
//
// Queues are grouped by vhost, or else by the first word of their names. Groups that one connection consumes from are merged, then groups
// that dead letters or an exchange connect, as long as the result is still a split. The largest sets become classes.
//
// With a sample of the traffic, load.go assigns the groups by their load instead.
package suggest

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Input is what a suggestion is made from.
type Input struct {
	Source split.Source
	// Consumers by queue; nil if they are not known.
	Consumers map[split.Object][]broker.Consumer
	// MaxClasses is at least 2 and at most split.MostClasses.
	MaxClasses int
	// Upgrade asks for the newest release series and quorum queues.
	Upgrade bool
}

// Suggestion is the part of a ClusterSplit that follows from the broker.
type Suggestion struct {
	Classes      []Class
	SharedQueues []string
	Targets      Targets
	// Plugins are those that the types of the exchanges and the keys of the policies need.
	Plugins []string
	// Basis states in sentences what the classes are based on.
	Basis string
	// ByName is true if the classes follow vhosts and queue names, and not the load.
	ByName bool
}

// Class is one suggested class.
type Class struct {
	Name             string
	Patterns, VHosts []string
	// Queues is how many queues it has now, without those that applications recreate.
	Queues int
	// Reasons why it has more than one prefix or vhost; at most three.
	Reasons []string
	// Size is nil if the load is unknown.
	Size *Size
}

// ErrNoQueues is returned for a source that has nothing to split.
var ErrNoQueues = errors.New("there are no queues to split; exclusive, auto-delete and server-named queues need no class")

// Make suggests classes. The result does not depend on the order in which a broker lists its objects.
func Make(in Input) (Suggestion, error) {
	if len(in.Source.Unreadable) > 0 {
		return Suggestion{}, incomplete(in.Source.Unreadable)
	}

	t := topologyOf(in, func(string) bool { return true })
	if len(t.queues) == 0 {
		return Suggestion{}, ErrNoQueues
	}

	var s Suggestion
	if why := whyNoLoad(in.Source); why == "" {
		s = byLoad(in, t)
	} else {
		s = byCount(in, t)
		s.Basis = "The load is unknown, and so is whether a split is needed: " + why + ". " +
			"The classes follow vhosts and queue names, which buys isolation but may buy no capacity."
	}
	s.Targets = targetsOf(in, t.queues)
	s.Plugins = split.PluginsFor(in.Source.Has.Exchanges, in.Source.Has.Policies)
	return s, nil
}

// incomplete names the vhosts that could not be read. Their queues may be most of the broker's.
func incomplete(unreadable map[string]string) error {
	const mostNamed = 10
	names := slices.Sorted(maps.Keys(unreadable))
	return fmt.Errorf("a suggestion needs every vhost, and %s cannot be read: %q (%s); give the user permissions in each",
		split.Counted(len(names), split.AboutVHosts), names[:min(len(names), mostNamed)], unreadable[names[0]])
}

// byCount gives the classes similar numbers of queues.
func byCount(in Input, t *graph) Suggestion {
	vhosts := groupBy(t.queues, func(q *queue) string { return q.VHost })
	s := suggestionOf(t, vhosts, in.MaxClasses, matchVHosts)
	if s.largest()*4 > len(t.queues)*3 { // whole vhosts give no useful classes
		divided := divide(in, vhosts, len(t.temporary) > 0)
		if len(vhosts) == 1 || divided.largest() < s.largest() {
			s = divided
		}
	}
	s.add(t.temporary, 0, in.MaxClasses)
	s.ByName = true
	return s
}

// divide makes classes of the names in the largest vhost, and keeps the others whole. temporary: there are vhosts beside these.
func divide(in Input, vhosts []*group, temporary bool) Suggestion {
	largest := slices.MaxFunc(vhosts, func(a, b *group) int { return len(a.queues) - len(b.queues) })
	t := topologyOf(in, func(vhost string) bool { return vhost == largest.prefix })
	groups := apartFromTheirOrigins(t, byPrefix(t.queues, 0))
	if p := partitionOf(t, groups); len(p.sets()) > maxPatterns {
		groups = p.bundled(func(queues []*queue) float64 { return float64(len(queues)) }, in.MaxClasses)
	}

	s := suggestionOf(t, groups, in.MaxClasses, matchPrefixes)
	for i := range s.Classes {
		if (len(vhosts) > 1 || temporary) && s.Classes[i].Name != restName {
			s.Classes[i].VHosts = []string{largest.prefix}
		}
	}
	others, queues := []string{}, 0
	for _, g := range vhosts {
		if g != largest {
			others, queues = append(others, g.prefix), queues+len(g.queues)
		}
	}
	s.add(others, queues, in.MaxClasses)
	return s
}

// add gives whole vhosts a class of their own. If no place is left, the last class takes all that remains.
func (s *Suggestion) add(vhosts []string, queues, maxClasses int) {
	last, taken := &s.Classes[len(s.Classes)-1], map[string]bool{restName: true}
	switch {
	case len(vhosts) == 0:
	case last.Name != restName && len(s.Classes) < maxClasses && len(vhosts) <= maxVHosts:
		for _, c := range s.Classes {
			taken[c.Name] = true
		}
		s.Classes = append(s.Classes, Class{Name: className(vhosts[0], taken), Patterns: []string{".*"}, VHosts: vhosts, Queues: queues})
	case last.Name != restName && len(s.Classes) < maxClasses:
		s.Classes = append(s.Classes, Class{Name: restName, Patterns: []string{".*"}, Queues: queues})
	default:
		*last = Class{Name: restName, Patterns: []string{".*"}, Queues: last.Queues + queues}
	}
}

func (s Suggestion) largest() (queues int) {
	for _, c := range s.Classes {
		queues = max(queues, c.Queues)
	}
	return queues
}

// matcher returns a class that matches the queues of groups. It has no patterns if they do not fit into a ClusterSplit.
type matcher func(groups []*group) Class

func matchPrefixes(groups []*group) Class {
	var patterns []string
	for _, g := range groups {
		patterns = append(patterns, g.pattern())
	}
	return Class{Patterns: pack(patterns, maxPatterns)}
}

func matchVHosts(groups []*group) Class {
	if len(groups) > maxVHosts {
		return Class{}
	}
	c := Class{Patterns: []string{".*"}}
	for _, g := range groups {
		c.VHosts = append(c.VHosts, g.prefix)
	}
	return c
}

// restName is the last class if there are more sets than classes.
const restName = "rest"

func suggestionOf(t *graph, groups []*group, maxClasses int, match matcher) Suggestion {
	p := partitionOf(t, groups)
	p.absorb(maxClasses, len(t.queues))
	p.balance(maxClasses)
	members := map[int][]*group{}
	for i, g := range groups {
		members[p.root(i)] = append(members[p.root(i)], g)
	}
	var s Suggestion
	sets, classOf, taken := p.sets(), map[int]string{}, map[string]bool{restName: true}
	rest := Class{Name: restName, Patterns: []string{".*"}}
	for i, root := range sets {
		var c Class
		// The last place is left for the rest, unless this set is all that remains.
		if free := maxClasses - len(s.Classes); free > 1 || (i == len(sets)-1 && rest.Queues == 0) {
			c = match(members[root])
		}
		if c.Patterns == nil {
			rest.Queues += p.size[root]
			continue
		}
		largest := slices.MaxFunc(members[root], func(a, b *group) int { return len(a.queues) - len(b.queues) })
		c.Name, c.Queues, c.Reasons = className(largest.prefix, taken), p.size[root], p.reasons[root]
		s.Classes, classOf[root] = append(s.Classes, c), c.Name
	}
	if rest.Queues > 0 {
		s.Classes = append(s.Classes, rest)
	}
	s.SharedQueues = p.sharedPatterns(t, classOf)
	return s
}

// absorb handles the sets that are too many for a class of their own. Each joins a larger one that it is linked to, which it would
// otherwise cross from the last class.
func (p *partition) absorb(maxClasses, total int) {
	sets := p.sets()
	if len(sets) <= maxClasses {
		return
	}
	kept := sets[:maxClasses-1]
	isKept := func(root int) bool { return slices.ContainsFunc(kept, func(k int) bool { return p.root(k) == root }) }
	for _, l := range p.links {
		roots := p.roots(l.groups)
		if first := slices.IndexFunc(roots, isKept); first >= 0 && !slices.ContainsFunc(roots[first+1:], isKept) {
			p.merge(l, total*9/10)
		}
	}
}

// balance moves sets from the last class to the smallest other one while the last would be the largest. Otherwise a broker with many
// similar applications would keep most of them together.
func (p *partition) balance(maxClasses int) {
	sets := p.sets()
	if len(sets) <= maxClasses {
		return
	}
	kept, rest, groups := sets[:maxClasses-1], 0, map[int]int{}
	for i := range p.groups {
		groups[p.root(i)]++
	}
	for _, root := range sets[len(kept):] {
		rest += p.size[root]
	}
	bySize := func(a, b int) int { return p.size[a] - p.size[b] }
	for _, root := range sets[len(kept):] {
		if rest <= p.size[slices.MaxFunc(kept, bySize)] {
			return
		}
		into := slices.MinFunc(kept, bySize)
		if p.size[into]+p.size[root] < rest && groups[into]+groups[root] <= maxPatterns {
			rest -= p.size[root]
			p.merge(link{[]int{into, root}, "the limit on classes (--max-classes)"}, p.size[into]+p.size[root])
			kept[slices.Index(kept, into)], groups[p.root(into)] = p.root(into), groups[into]+groups[root]
		}
	}
}

// sharedPatterns match the shared queues that receive dead letters from another class.
func (p *partition) sharedPatterns(t *graph, classOf map[int]string) []string {
	var patterns []string
	for _, q := range t.queues {
		if slices.ContainsFunc(p.shared[q], func(g int) bool { return classOf[p.root(g)] != classOf[p.root(q.group)] }) {
			patterns = append(patterns, "^"+quote(q.Name)+"$")
		}
	}
	slices.Sort(patterns)
	return pack(slices.Compact(patterns), maxSharedQueues)
}
