package migration

import (
	"fmt"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
)

// patience extends a wait that relies on the statistics of the source to their real interval.
func (p *pass) patience(wait time.Duration) time.Duration { return link.Patience(p.in.Source, wait) }

// quiet is how long an old queue must be empty and get no message.
func (p *pass) quiet() time.Duration { return p.patience(p.in.Object.Spec.Quiet.Duration) }

// slowStatistics explains a wait that is longer than spec.quiet; "" if it is not.
func (p *pass) slowStatistics() string {
	if p.quiet() == p.in.Object.Spec.Quiet.Duration {
		return ""
	}
	return fmt.Sprintf(" (the wait is %d times the collect_statistics_interval of %s, which is long or not measured yet)",
		link.StatisticsRounds, p.in.SourceName)
}

// ConnectionsListedAfter is how long a connection may exist before the broker lists it: two statistics intervals and a margin.
func (r Replacement) ConnectionsListedAfter() time.Duration {
	return 2*max(r.SlowStatistics, 5*time.Second) + 2*time.Second
}
