package record

import (
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"
)

func TestEventsAreBoundedInTimeAndNumber(t *testing.T) {
	now := time.Unix(1000, 0)
	var many []string
	for i := range mostEvents {
		many = append(many, strconv.Itoa(i))
	}
	events := Events{}.With(many, now)

	if !maps.Equal(events.With(many, now.Add(time.Second)), events) {
		t.Error("a repeated event changes the record")
	}

	events = events.With([]string{"loss"}, now.Add(time.Minute))
	if len(events) != mostEvents {
		t.Errorf("%d events are kept", len(events))
	}
	if left := events.With(nil, now.Add(time.Hour)).Texts(); !slices.Equal(left, []string{"loss"}) {
		t.Errorf("%q are left after an hour", left)
	}
}
