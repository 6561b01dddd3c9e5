package suggest

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// separators end a word of a queue name. The order is that of a character class: a hyphen must be first, and a colon must not be.
const separators = "-._/ :"

func isSeparator(c byte) bool { return strings.IndexByte(separators, c) >= 0 }
func isLower(c byte) bool     { return 'a' <= c && c <= 'z' }
func isUpper(c byte) bool     { return 'A' <= c && c <= 'Z' }
func isDigit(c byte) bool     { return '0' <= c && c <= '9' }

// endsWord reports whether a word ends before name[i], as in orders.new, ordersNew and orders12, but not in s3. It reads nothing
// after name[i], which is why the patterns of different groups never match the same name.
func endsWord(name string, i int) bool {
	switch c := name[i]; {
	case isSeparator(c):
		return !isSeparator(name[i-1])
	case isUpper(c):
		return isLower(name[i-1])
	case isDigit(c):
		return i >= 3 && isLower(name[i-1]) && isLower(name[i-2]) && isLower(name[i-3])
	}
	return false
}

// group is a set of queues that is never divided among classes: those with the same first words, or those of a vhost.
type group struct {
	prefix string
	queues []*queue
	// open: it has every queue whose name begins with the prefix, which need not end a word.
	open bool
}

// byNextWord groups queues whose names have their first n bytes in common by the word that follows.
func byNextWord(queues []*queue, n int) []*group {
	return groupBy(queues, func(q *queue) string {
		for i := n + 1; i < len(q.Name); i++ {
			if endsWord(q.Name, i) {
				return q.Name[:i]
			}
		}
		return q.Name
	})
}

func groupBy(queues []*queue, key func(*queue) string) (groups []*group) {
	members := map[string][]*queue{}
	for _, q := range queues {
		members[key(q)] = append(members[key(q)], q)
	}
	for _, prefix := range slices.Sorted(maps.Keys(members)) {
		groups = append(groups, &group{prefix: prefix, queues: members[prefix]})
	}
	return groups
}

// byPrefix groups queues by their first word. A word that nearly all names start with, such as the company or the environment,
// distinguishes nothing, so the next one is used.
func byPrefix(queues []*queue, n int) []*group {
	groups := byNextWord(queues, n)
	for i, g := range groups {
		if len(g.queues)*5 < len(queues)*4 || len(g.prefix) == n {
			continue
		}
		finer, families := byPrefix(g.queues, len(g.prefix)), 0
		for _, f := range finer {
			if len(f.queues) > 1 {
				families++
			}
		}
		if families > 1 {
			return slices.Replace(groups, i, i+1, finer...)
		}
	}
	return groups
}

// pattern matches the queues of the group and of no other, and queues that are named like them later.
func (g *group) pattern() string {
	if g.open {
		return "^" + quote(g.prefix)
	}

	follows := map[string]bool{}
	for _, q := range g.queues {
		switch rest := q.Name[len(g.prefix):]; {
		case rest == "":
			follows["$"] = true
		case isUpper(rest[0]):
			follows["A-Z"] = true
		case isDigit(rest[0]):
			follows["0-9"] = true
		default:
			follows[rest[:1]] = true
		}
	}
	next := ""
	for _, part := range slices.Insert(strings.Split(separators, ""), 1, "A-Z", "0-9") {
		if follows[part] {
			next += part
		}
	}
	if len(next) > 1 {
		next = "[" + next + "]"
	} else {
		next = quote(next)
	}
	switch {
	case next == "":
		next = "$"
	case follows["$"]:
		next = "(" + next + "|$)"
	}
	return "^" + quote(g.prefix) + next
}

// quote escapes a literal so that Go and RabbitMQ read it alike, and so that it is printable.
func quote(literal string) string {
	var out strings.Builder
	for _, r := range literal {
		if unicode.IsPrint(r) && !strings.ContainsRune(`\{[,`, r) {
			out.WriteString(regexp.QuoteMeta(string(r)))
			continue
		}
		for _, b := range []byte(string(r)) {
			fmt.Fprintf(&out, `\x%02x`, b)
		}
	}
	return out.String()
}

// The limits of the ClusterSplit schema, and one of our own that keeps 32 classes well within the size of a Kubernetes object.
const (
	maxPatterns      = 64
	maxSharedQueues  = 32
	maxVHosts        = 64
	maxPatternLength = 1024
	maxPatternBytes  = 16 << 10
	maxNameLength    = 30 // leaves room for a suffix
)

// pack joins anchored patterns into alternations if there are more than limit. It returns nil if they cannot fit.
func pack(patterns []string, limit int) []string {
	const wrapping = len("^()")
	size := 0
	for _, p := range patterns {
		if size += len(p); len(p)+wrapping > maxPatternLength || size > maxPatternBytes {
			return nil
		}
	}
	if len(patterns) <= limit {
		return patterns
	}
	var packed []string
	for _, p := range patterns {
		// One anchor for all alternatives matches much faster than one for each.
		p = strings.TrimPrefix(p, "^")
		if last := len(packed) - 1; last >= 0 && len(packed[last])+len(p) < maxPatternLength {
			packed[last] = strings.TrimSuffix(packed[last], ")") + "|" + p + ")"
		} else {
			packed = append(packed, "^("+p+")")
		}
	}
	if len(packed) > limit {
		return nil
	}
	return packed
}

var notInNames = regexp.MustCompile(`[^a-z0-9]+`)

// className derives a name from a prefix that is valid for a class and its WorkloadCluster, and adds it to taken.
func className(prefix string, taken map[string]bool) string {
	base := strings.Trim(notInNames.ReplaceAllString(strings.ToLower(prefix), "-"), "-")
	if base == "" || isDigit(base[0]) {
		base = "queues-" + base
	}
	base = strings.TrimRight(base[:min(len(base), maxNameLength)], "-")
	if base == "old" || strings.HasSuffix(base, "-old") {
		base += "-queues"
	}
	name := base
	for i := 2; taken[name]; i++ {
		name = fmt.Sprintf("%s-%d", base, i)
	}
	taken[name] = true
	return name
}
