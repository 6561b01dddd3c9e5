package schedule

import (
	"strings"
	"testing"
	"time"
)

func TestOpen(t *testing.T) {
	sunday, err := Parse("0 3 * * SUN")
	if err != nil {
		t.Fatal(err)
	}
	for at, want := range map[string]bool{
		"2026-12-06T02:59:59Z": false, "2026-12-06T03:00:00Z": true, "2026-12-06T04:59:59Z": true, "2026-12-06T05:00:00Z": false,
		"2026-12-07T03:30:00Z": false, "2026-12-06T05:30:00+02:00": true,
	} {
		now, err := time.Parse(time.RFC3339, at)
		if err != nil {
			t.Fatal(err)
		}
		if got := Open(sunday, 2*time.Hour, now); got != want {
			t.Errorf("at %s open is %t", at, got)
		}
	}
	daily, err := Parse("0 0 * * *")
	if err != nil {
		t.Fatal(err)
	}
	if !Open(daily, 25*time.Hour, time.Date(2026, 1, 1, 23, 59, 0, 0, time.UTC)) {
		t.Error("a window as long as its interval is always open")
	}
}

// What is wrong is named as people know it, also where the same number would be right in another field.
func TestParseNamesWhatIsWrong(t *testing.T) {
	for text, want := range map[string]string{
		"61 4 * * *":       `the minute "61" is wrong, want 0 to 59`,
		"5 24 * * *":       `the hour "24" is wrong, want 0 to 23`,
		"5 4 0 * *":        `the day of the month "0" is wrong, want 1 to 31`,
		"5 4 * JUNE *":     `the month "JUNE" is wrong, want 1 to 12, or JAN to DEC`,
		"5 4 * * 1-9":      `the day of the week "1-9" is wrong, want 0 to 6, or SUN to SAT`,
		"5 4 * * MON/0":    `the day of the week "MON/0" is wrong`,
		"0 4 * *":          "want five fields",
		"0 0 4 * * *":      "want five fields",
		"@daily":           "want five fields",
		" ":                "want five fields",
		"0 0 31 2 *":       "matches no date",
		"TZ=UTC 0 4 * * *": "schedules are in UTC",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
	for _, text := range []string{"", "0 4 * * SUN", "*/5 0-3,22 1 JAN-MAR ?"} {
		if _, err := Parse(text); err != nil {
			t.Errorf("%q: %v", text, err)
		}
	}
}
