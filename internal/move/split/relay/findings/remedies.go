package findings

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	// clearlyMore keeps a remedy from being reversed by the next one when two rates are about equal.
	clearlyMore = 1.25
	// longestPatch bounds the command in a remedy, which must not be cut.
	longestPatch = 1000
)

// remedy returns the smallest change that ends a crossing, and makes fewer messages cross.
func (c *crossing) remedy(snap *snapshot.Snapshot, w flow.Window) string {
	if c.queue.Visiting() {
		return "point the consumers of these queues at " + snap.AddressOf(c.queue)
	}

	p := c.publisher

	// The broker counts no publish for a dead letter.
	v := c.queue.VHost
	deadLetters := v.Site(p.from.Key).Series(flow.Received, c.queue.Name, w).Silent() && v.DeadLetters().Receivers[c.queue.Name]

	heaviest := slices.MaxFunc(p.crossings, func(a, b *crossing) int { return cmp.Compare(a.rate, b.rate) })
	if !p.consumes && !deadLetters && heaviest.rate > clearlyMore*p.local {
		// An unknown publisher may send more to the queues of the cluster that it uses.
		if !p.Known() {
			return "find the publishers of these queues, and point those that send mostly to them at " + snap.AddressOf(c.queue)
		}
		return "point " + p.name() + " at " + snap.AddressOf(heaviest.queue)
	}

	for _, m := range c.moves(snap) {
		if m.helps(snap, c, w) && len(m.patch(snap.Split)) <= longestPatch {
			return m.describe(snap.Split)
		}
	}

	switch {
	case deadLetters:
		return fmt.Sprintf("put these queues into a class on %[1]s, because they receive dead letters from queues on %[1]s", p.from.Name)
	case c.fansOut:
		return fmt.Sprintf("put these queues into a class on %[1]s, because the same messages also go to queues on %[1]s", p.from.Name)
	}

	who := cmp.Or(p.name(), "the publishers of these queues")
	return "give " + who + " a second connection for these messages, to " + snap.AddressOf(c.queue)
}

// move is an edit that gives patterns to another class.
type move struct {
	// from and to are indexes of spec.classes.
	from, to int
	patterns []string
}

// moves returns the edits that could bring the queues of a crossing to the cluster of their publisher.
func (c *crossing) moves(snap *snapshot.Snapshot) (all []move) {
	classes := snap.Split.Spec.Classes
	indexOf := func(class *snapshot.Class) int {
		if class == nil || !snapshot.Arrived(snap.Split, snap.Plan, class.Name) {
			return -1
		}
		return slices.IndexFunc(classes, func(listed v1alpha1.SplitClass) bool { return listed.Name == class.Name })
	}
	from := indexOf(c.queue.Class)
	if from < 0 {
		return nil
	}

	names := slices.Sorted(maps.Keys(c.queues))
	matching := slices.DeleteFunc(slices.Clone(classes[from].Queues), func(pattern string) bool { return !matchesAny(pattern, names) })

	for _, class := range snap.Classes {
		// A remedy must not convert the queues as well.
		fits := class.Target == c.publisher.from.Key && class.QueueType == c.queue.Class.QueueType
		if to := indexOf(class); fits && to >= 0 {
			all = append(all, move{from, to, matching}, move{from, to, topology.ExactPatterns(names)})
		}
	}
	return all
}

func matchesAny(pattern string, names []string) bool {
	matcher := topology.NewMatcher(pattern)
	return slices.ContainsFunc(names, func(name string) bool {
		matches, _ := matcher.Match(name)
		return matches
	})
}

// applied returns the classes after the edit.
func (m move) applied(s *v1alpha1.ClusterSplit) (rules split.RelayRules) {
	for _, c := range s.Spec.Classes {
		rules.Classes = append(rules.Classes, split.RelayClass{Name: c.Name, VHosts: c.VHosts, Patterns: slices.Clone(c.Queues)})
	}

	from := &rules.Classes[m.from]
	from.Patterns = slices.DeleteFunc(from.Patterns, func(pattern string) bool { return slices.Contains(m.patterns, pattern) })
	rules.Classes[m.to].Patterns = append(rules.Classes[m.to].Patterns, m.patterns...)
	return rules
}

// helps reports whether the edit moves all queues of a crossing, none of a third class, and saves more crossing messages than it adds.
func (m move) helps(snap *snapshot.Snapshot, c *crossing, w flow.Window) bool {
	rules := m.applied(snap.Split)
	classify := rules.Classifier()
	var saved, added float64
	left := len(c.queues)

	for _, v := range snap.VHosts {
		for _, q := range v.Queues {
			next, _ := classify(q.Object())
			if nameOf(next) == nameOf(snap.Classify(v, q.Name)) {
				continue
			}
			if q.Class != c.queue.Class || nameOf(next) != rules.Classes[m.to].Name {
				return false
			}

			if c.queues[q.Name] == q {
				left--
			}
			saved += v.Site(c.publisher.from.Key).Series(flow.Received, q.Name, w).Rate().Value
			added += max(0, q.Series(flow.Received, w).Rate().Value-q.IntoRelays(w).Rate().Value)
		}
	}

	keepsAPattern := len(rules.Classes[m.from].Patterns) > 0
	return keepsAPattern && left == 0 && saved > clearlyMore*added
}

func nameOf(class *split.RelayClass) string {
	if class == nil {
		return ""
	}
	return class.Name
}

// patch is the edit as a JSON patch, which fails if the classes have changed since.
func (m move) patch(s *v1alpha1.ClusterSplit) string {
	type operation struct {
		Op    string   `json:"op"`
		Path  string   `json:"path"`
		Value []string `json:"value"`
	}

	var operations []operation
	for i, class := range m.applied(s).Classes {
		if current := s.Spec.Classes[i].Queues; !slices.Equal(class.Patterns, current) {
			path := fmt.Sprintf("/spec/classes/%d/queues", i)
			operations = append(operations, operation{"test", path, current}, operation{"replace", path, class.Patterns})
		}
	}
	text, _ := json.Marshal(operations) // strings always encode
	return string(text)
}

func (m move) describe(s *v1alpha1.ClusterSplit) string {
	to := s.Spec.Classes[m.to]
	address := "its cluster"
	if to.Service {
		address = "Service " + split.ServiceName(s.Name, to.Name)
	}
	command := shell.Command("kubectl", "-n", s.Namespace, "patch", "csplit", s.Name, "--type", "json", "-p", m.patch(s))
	return fmt.Sprintf("move %s to class %s, approve the new plan, and point the consumers at %s: %s",
		strings.Join(m.patterns, " and "), to.Name, address, command)
}
