package cutover

import (
	"slices"
	"time"
)

const (
	// mostAway is by how many the connections of all clusters together may fall within awayFor. A client that stays away for longer may
	// never return, and does not delay the others as long as leastReturning of them do in that time.
	mostAway       = 400
	leastReturning = 20
	awayFor        = 10 * time.Second
	// largestWave is how many connections are closed between two counts.
	largestWave = 200
)

// Pace lets a cutover close connections as fast as the clusters accept the clients again. The zero value has closed none.
type Pace struct {
	counts []connectionCount
	closed int
}

type connectionCount struct {
	at time.Time
	// open are the connections of all clusters, and closed those that the cutover has closed so far.
	open, closed int
}

// With adds a count of the connections of all clusters. It keeps one count that is at least awayFor old, however rare the counts are.
func (p Pace) With(open int, now time.Time) Pace {
	counts := slices.Concat(p.counts, []connectionCount{{at: now, open: open, closed: p.closed}})
	for len(counts) > 1 && now.Sub(counts[1].at) >= awayFor {
		counts = counts[1:]
	}
	return Pace{counts: counts, closed: p.closed}
}

// After notes a wave.
func (p Pace) After(closed int) Pace {
	p.closed += closed
	return p
}

// Wave is how many connections may be closed after the last count.
func (p Pace) Wave() int {
	if len(p.counts) == 0 {
		return 0
	}

	first := p.counts[0]
	last := p.counts[len(p.counts)-1]
	away := first.open - last.open
	returned := last.closed - first.closed - away

	// The new home may be rejecting its clients.
	if last.at.Sub(first.at) >= awayFor && returned < leastReturning {
		return 0
	}
	return min(max(mostAway-away, 0), largestWave)
}
