package topology

import "regexp/syntax"

// requirement is a list of texts, of which every matching name contains at least one.
type requirement []string

func (m Matcher) requirements() []requirement {
	if m.exact != nil {
		var names requirement
		for name := range m.exact {
			names = append(names, name)
		}
		return []requirement{names}
	}
	if m.expression == nil {
		return nil
	}

	parsed, err := syntax.Parse(m.expression.String(), syntax.Perl)
	if err != nil {
		return nil
	}
	return requirementsOf(parsed)
}

func requirementsOf(expression *syntax.Regexp) (all []requirement) {
	switch expression.Op { //nolint:exhaustive // the others require no text
	case syntax.OpLiteral:
		return []requirement{{bytesOf(expression.Rune)}}
	case syntax.OpCapture, syntax.OpPlus, syntax.OpConcat:
		for _, part := range expression.Sub {
			all = append(all, requirementsOf(part)...)
		}
	case syntax.OpAlternate:
		var either requirement
		for _, alternative := range expression.Sub {
			texts := rarest(requirementsOf(alternative), nil)
			if texts == nil {
				return nil
			}
			either = append(either, texts...)
		}
		return []requirement{either}
	}
	return all
}

// bytesOf is the inverse of Latin1.
func bytesOf(runes []rune) string {
	text := make([]byte, len(runes))
	for i, r := range runes {
		text[i] = byte(r)
	}
	return string(text)
}

// rarest returns the requirement that the fewest patterns share, or else the one with the longest texts; nil for none.
func rarest(all []requirement, uses map[string]int) (best requirement) {
	var bestUses, bestLength int
	for _, texts := range all {
		mostUses, leastLength := 0, MaxPattern
		for _, text := range texts {
			mostUses = max(mostUses, uses[text])
			leastLength = min(leastLength, len(text))
		}

		better := mostUses < bestUses || (mostUses == bestUses && leastLength > bestLength)
		if best == nil || better {
			best, bestUses, bestLength = texts, mostUses, leastLength
		}
	}
	return best
}
