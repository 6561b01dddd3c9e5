// Package schedule reads times that come again and again. It is pure; the time is an argument.
package schedule

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/robfig/cron/v3"
)

// parser takes the five fields and nothing else: words such as @every count from a start, and zones are read from files.
var parser = cron.NewParser(cron.Minute | cron.Hour | cron.Dom | cron.Month | cron.Dow)

// Parse reads five fields, in UTC; it answers nil for "".
func Parse(text string) (cron.Schedule, error) {
	if text == "" {
		return nil, nil
	}
	if strings.Contains(text, "TZ=") {
		return nil, errors.New("schedules are in UTC: remove the time zone")
	}
	schedule, err := parser.Parse(text)
	if err != nil {
		return nil, fault(text, err)
	}
	if schedule.Next(time.Unix(0, 0).UTC()).IsZero() {
		return nil, fmt.Errorf("%q matches no date", text)
	}
	return schedule, nil
}

// fields of a time, with the values that each may have.
var fields = []struct {
	name, values string
	parser       cron.Parser
}{
	{"minute", "0 to 59", cron.NewParser(cron.Minute)},
	{"hour", "0 to 23", cron.NewParser(cron.Hour)},
	{"day of the month", "1 to 31", cron.NewParser(cron.Dom)},
	{"month", "1 to 12, or JAN to DEC", cron.NewParser(cron.Month)},
	{"day of the week", "0 to 6, or SUN to SAT", cron.NewParser(cron.Dow)},
}

// fault names the field that is wrong; the parser tells of its text alone.
func fault(text string, err error) error {
	found := strings.Fields(text)
	if len(found) != len(fields) {
		return fmt.Errorf("%q: want five fields, the minute, hour, day of the month, month and day of the week", text)
	}
	for i, field := range fields {
		if _, err := field.parser.Parse(found[i]); err != nil {
			return fmt.Errorf("%q: the %s %q is wrong, want %s: %w", text, field.name, found[i], field.values, err)
		}
	}
	return err
}

// Open tells whether now is within so long after a time of the schedule.
func Open(schedule cron.Schedule, long time.Duration, now time.Time) bool {
	now = now.UTC()
	return !schedule.Next(now.Add(-long)).After(now)
}
