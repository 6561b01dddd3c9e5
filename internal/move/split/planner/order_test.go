package planner

import (
	"regexp"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
)

func TestFindingsAreOrderedByHowMuchTheyMatter(t *testing.T) {
	want := []split.Finding{
		{Code: split.Unassigned, Count: 9}, {Code: split.Ambiguous, Count: 1}, {Code: split.TooSmall, Count: 1},
		{Code: split.SubscriberElsewhere, Count: 1}, {Code: split.LosesMirrors, Count: 4}, {Code: split.BecomesQuorum, Count: 500}, {Code: split.Exclusive, Count: 900},
	}
	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, compareFindings)
	if !slices.EqualFunc(got, want, func(a, b split.Finding) bool { return a.Code == b.Code }) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestEveryNoteAndNoBlockerHasARank(t *testing.T) {
	var notes []split.Code
	for code, m := range meanings {
		if m.weight == split.Notes {
			notes = append(notes, code)
		}
	}
	slices.Sort(notes)
	if ranked := slices.Sorted(slices.Values(noteOrder)); !slices.Equal(ranked, notes) {
		t.Errorf("noteOrder has %v, and the notes are %v", ranked, notes)
	}
}

// The status and the JSON show a message without the heading that the text and the page give it.
func TestMessagesAreSentencesThatNameTheirSubject(t *testing.T) {
	sentence, pronoun := regexp.MustCompile(`^[A-Z].*\.$`), regexp.MustCompile(`^(They|Their|Those|It|Its)\b`)
	for code, m := range meanings {
		if !sentence.MatchString(m.text) || pronoun.MatchString(m.text) {
			t.Errorf("%s: %q", code, m.text)
		}
	}
}
