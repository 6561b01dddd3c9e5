package topology

import (
	"bytes"
	"iter"
	"slices"
	"strings"
)

// Index finds, among thousands of patterns, the few that may match a name. Most patterns match only names that contain some text.
type Index struct {
	matchers []*prepared
	// texts is a trie of those texts in lower case.
	texts textNode
	// always are the patterns without such a text. beyondASCII also has those that only the broker can evaluate for other names.
	always, beyondASCII []int
}

type textNode struct {
	// next has a node for each of letters.
	letters []byte
	next    []*textNode
	// patterns are those whose text ends here.
	patterns []int
}

func (n *textNode) after(letter byte) *textNode {
	if at := bytes.IndexByte(n.letters, lower(letter)); at >= 0 {
		return n.next[at]
	}
	return nil
}

func (n *textNode) add(text string, pattern int) {
	for i := range len(text) {
		if n.after(text[i]) == nil {
			n.letters = append(n.letters, lower(text[i]))
			n.next = append(n.next, &textNode{})
		}
		n = n.after(text[i])
	}
	n.patterns = append(n.patterns, pattern)
}

// Patterns prepares each pattern once, for a caller that meets it in several vhosts or clusters.
type Patterns map[string]*prepared

type prepared struct {
	Matcher
	required []requirement
}

func (p Patterns) prepare(pattern string) *prepared {
	if p[pattern] == nil {
		matcher := NewMatcher(pattern)
		p[pattern] = &prepared{Matcher: matcher, required: matcher.requirements()}
	}
	return p[pattern]
}

// Matcher returns that of a pattern.
func (p Patterns) Matcher(pattern string) Matcher { return p.prepare(pattern).Matcher }

// Index returns that of some patterns, which it knows by their place in the list.
func (p Patterns) Index(patterns []string) *Index {
	x := &Index{}

	uses := map[string]int{}
	for i, pattern := range patterns {
		x.matchers = append(x.matchers, p.prepare(pattern))
		for _, text := range slices.Concat(x.matchers[i].required...) {
			uses[text]++
		}
	}

	for i, matcher := range x.matchers {
		if len(matcher.required) == 0 {
			x.always = append(x.always, i)
		}
		if len(matcher.required) == 0 || matcher.group || matcher.classes {
			x.beyondASCII = append(x.beyondASCII, i)
		}
		for _, text := range rarest(matcher.required, uses) {
			x.texts.add(text, i)
		}
	}
	return x
}

// Matching yields, in their order, the patterns that match a name or for which only the broker can tell, and whether each surely does.
func (x *Index) Matching(name string) iter.Seq2[int, bool] {
	return func(yield func(int, bool) bool) {
		for i := range x.candidates(name) {
			matches, known := x.matchers[i].Match(name)
			if (matches || !known) && !yield(i, known) {
				return
			}
		}
	}
}

// candidates yields, in their order, all patterns but those that surely do not match.
func (x *Index) candidates(name string) iter.Seq[int] {
	switch {
	case strings.ContainsAny(name, "\n\v"):
		return func(yield func(int) bool) {
			for i := range x.matchers {
				if !yield(i) {
					return
				}
			}
		}
	case !ascii(name):
		return merged(x.withTextIn(name), x.beyondASCII)
	}
	return merged(x.withTextIn(name), x.always)
}

// withTextIn returns the patterns whose text a name contains, sorted.
func (x *Index) withTextIn(name string) (found []int) {
	for start := range len(name) {
		node := &x.texts
		for i := start; i < len(name); i++ {
			if node = node.after(name[i]); node == nil {
				break
			}
			found = append(found, node.patterns...)
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// merged yields the numbers of two sorted lists in order, and each once.
func merged(a, b []int) iter.Seq[int] {
	return func(yield func(int) bool) {
		for len(a)+len(b) > 0 {
			if len(a) == 0 || (len(b) > 0 && b[0] < a[0]) {
				a, b = b, a
			}
			if len(b) > 0 && b[0] == a[0] {
				b = b[1:]
			}
			if !yield(a[0]) {
				return
			}
			a = a[1:]
		}
	}
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c - 'A' + 'a'
	}
	return c
}
