package suggest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func numbered(format string, n int) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprintf(format, i+1))
	}
	return names
}

func TestManyUnrelatedNamesGiveBalancedClasses(t *testing.T) {
	thousand := numbered("w%d", 1000)
	for name, in := range map[string]*Input{
		"numbered":         input(thousand...),
		"with a suffix":    input(numbered("%x-jobs", 3000)...),
		"behind one topic": input(numbered("q%d", 3000)...).fanout("events", numbered("q%d", 3000)...),
		"some are tied":    input(thousand...).consumes("one", "w17", "w800"),
		"all busy":         input(thousand...).busy(thousand...),
	} {
		s, err := Make(*in)
		if err != nil {
			t.Fatal(err)
		}

		if even := len(in.Source.Has.Queues) / in.MaxClasses; s.largest() > even*3/2 {
			t.Errorf("%s: a class has %d queues where %d would be even", name, s.largest(), even)
		}
	}
}

func TestABundleMatchesOnlyItsQueues(t *testing.T) {
	word := rapid.SampledFrom([]string{"a", "abc", "B", "7", "1", ".", "_", "ü", "ä", "w", "x", "y", "z"})
	name := rapid.Map(rapid.SliceOfN(word, 1, 4), func(words []string) string { return strings.Join(words, "") })

	rapid.Check(t, func(t *rapid.T) {
		names := rapid.SliceOfNDistinct(name, 150, 200, rapid.ID).Draw(t, "queues")
		in := input(names...).consumes("one", names[0], names[1])

		s, err := Make(*in)
		if err != nil {
			t.Fatal(err)
		}
		checkClasses(t, in, s)
	})
}

func TestTemplatesGetThePluginsOfPolicies(t *testing.T) {
	in := input("a", "b")
	in.Source.Has.Policies = []broker.Policy{{VHost: "/", Name: "p", Pattern: "^news$", Definition: map[string]any{"federation-upstream-set": "all"}}}

	if s, err := Make(*in); err != nil || !slices.Contains(s.Plugins, "rabbitmq_federation") {
		t.Errorf("got the plugins %v, %v", s.Plugins, err)
	}
}
