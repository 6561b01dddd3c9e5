package topology

import (
	"regexp"
	"strings"
)

// exclusion evaluates a pattern of the form ^(?!EXCLUDED)REST, the usual way to write "every queue except". Go's engine has no look-ahead,
// but at the start of a name both parts can be matched separately.
type exclusion struct {
	excluded, rest Matcher
}

// exclusionOf returns nil for a pattern of any other form.
func exclusionOf(pattern string) *exclusion {
	body, found := strings.CutPrefix(pattern, "^(?!")
	if !found || strings.Contains(body, `\Q`) {
		return nil
	}

	excluded, rest, found := cutOutsideGroups(body, ')')
	if !found || !compiles(rest) {
		return nil
	}

	// Neither the anchor nor the look-ahead would apply to a second alternative.
	if _, _, alternatives := cutOutsideGroups(rest, '|'); alternatives {
		return nil
	}
	return &exclusion{excluded: NewMatcher("^(" + excluded + ")"), rest: NewMatcher("^(" + rest + ")")}
}

// cutOutsideGroups cuts a pattern at the first separator that is not escaped and not within a group or a class. The text before such a
// separator is a whole expression.
func cutOutsideGroups(pattern string, separator byte) (before, after string, found bool) {
	for i := range len(pattern) {
		if pattern[i] == separator && compiles(pattern[:i]) {
			return pattern[:i], pattern[i+1:], true
		}
	}
	return "", "", false
}

func compiles(pattern string) bool {
	_, err := regexp.Compile(Latin1(pattern))
	return err == nil
}

func (e *exclusion) match(name string) (matched, known bool) {
	excluded, excludedKnown := e.excluded.Match(name)
	rest, restKnown := e.rest.Match(name)
	if !excludedKnown || !restKnown {
		return false, false
	}
	return rest && !excluded, true
}
