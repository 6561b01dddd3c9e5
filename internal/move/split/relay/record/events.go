package record

import (
	"maps"
	"slices"
	"time"
)

const (
	// eventsLast is how long the status reports a past event.
	eventsLast = time.Hour
	// eventsRenew keeps an event that each reading repeats from rewriting the Record each time.
	eventsRenew = time.Minute
	// mostEvents bounds the size of the Record. The status has room for far fewer.
	mostEvents = 500
)

// Events are descriptions of past events, with their time.
type Events map[string]time.Time

// With returns the events that are still reported, and these new ones; nil for none.
func (e Events) With(texts []string, now time.Time) Events {
	next := Events{}
	for text, at := range e {
		if now.Sub(at) < eventsLast {
			next[text] = at
		}
	}
	for _, text := range texts {
		if now.Sub(next[text]) >= eventsRenew {
			next[text] = now.Truncate(time.Second).UTC()
		}
	}
	if len(next) == 0 {
		return nil
	}

	newestFirst := next.Texts()
	slices.SortStableFunc(newestFirst, func(a, b string) int { return next[b].Compare(next[a]) })
	for _, text := range newestFirst[min(len(next), mostEvents):] {
		delete(next, text)
	}
	return next
}

// Texts returns the sorted descriptions.
func (e Events) Texts() []string { return slices.Sorted(maps.Keys(e)) }
