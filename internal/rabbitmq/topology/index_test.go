package topology

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func TestAnIndexAnswersAsItsPatternsDo(t *testing.T) {
	chance := rand.New(rand.NewPCG(1, 2))
	join := func(most int, parts ...string) string {
		var text strings.Builder
		for range 1 + chance.IntN(most) {
			text.WriteString(parts[chance.IntN(len(parts))])
		}
		return text.String()
	}

	patterns := append(ExactPatterns([]string{"ab", "éa"}), Sparing("^a", "ab"), "^(?!ab).*", "")
	for range 500 {
		patterns = append(patterns, join(5, "a", "ab", "B", "é", "É", `\.`, ".", "*", "+", "?", "^", "$", "|", "(a|bb)", "(b|)", "(?i)", `\w`, "[ab]", "{2}", `\1`))
	}
	index := Patterns{}.Index(patterns)

	matched := 0
	for range 300 {
		name := join(5, "a", "b", "A", "B", "ab", "é", "É", ".", "\n")
		want := map[int]bool{}
		for i := range patterns {
			if matches, known := index.matchers[i].Match(name); matches || !known {
				want[i] = known
			}
		}

		var order []int
		for i, sure := range index.Matching(name) {
			if order = append(order, i); sure != want[i] {
				t.Fatalf("%q on %q is sure: %t", patterns[i], name, sure)
			}
		}
		if !slices.Equal(order, slices.Sorted(maps.Keys(want))) {
			t.Fatalf("%q matches %v, want %v", name, order, slices.Sorted(maps.Keys(want)))
		}
		matched += len(order)
	}
	if matched == 0 {
		t.Error("no pattern matched")
	}
}

func TestAnIndexTriesFewOfManyPatterns(t *testing.T) {
	for _, form := range []string{`^orders\.q%d$`, `^orders\..*\.%d$`, `(?i)^(Orders\.Q%d|other)$`, `q%d(\.dead)?$`} {
		var patterns []string
		for i := range 2000 {
			patterns = append(patterns, fmt.Sprintf(form, i))
		}
		if tried := slices.Collect(Patterns{}.Index(patterns).candidates("orders.q1234.1234")); len(tried) > 4 {
			t.Errorf("%d patterns of the form %s are tried", len(tried), form)
		}
	}
}
