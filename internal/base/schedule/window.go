package schedule

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Outside returns when the next maintenance window begins; "" inside one, and if there is none.
func Outside(window *v1alpha1.MaintenanceWindow, now time.Time) string {
	if window == nil {
		return ""
	}
	times, err := Parse(window.Cron)
	if err != nil {
		return "spec.window.cron: " + err.Error()
	}
	if times != nil && !Open(times, window.Duration.Duration, now) {
		return "the next window starts at " + times.Next(now.UTC()).Format(time.RFC3339)
	}
	return ""
}
