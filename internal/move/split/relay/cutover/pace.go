package cutover

import (
	"slices"
	"time"
)

const (
	// mostAway is by how many the connections of all clusters together may fall within awayFor. A client that stays away for longer may
	// never return, and no longer delays the others.
	mostAway = 400
	awayFor  = 10 * time.Second
	// largestWave is how many connections are closed between two counts.
	largestWave = 200
)

// Pace lets a cutover close connections as fast as the clusters accept the clients again. The zero value has closed none.
type Pace struct{ counts []connectionCount }

type connectionCount struct {
	at   time.Time
	open int
}

// With adds a count of the connections of all clusters. It keeps one count that is at least awayFor old, however rare the counts are.
func (p Pace) With(open int, now time.Time) Pace {
	counts := slices.Concat(p.counts, []connectionCount{{at: now, open: open}})
	for len(counts) > 1 && now.Sub(counts[1].at) >= awayFor {
		counts = counts[1:]
	}
	return Pace{counts: counts}
}

// Wave is how many connections may be closed after the last count.
func (p Pace) Wave() int {
	if len(p.counts) == 0 {
		return 0
	}
	away := p.counts[0].open - p.counts[len(p.counts)-1].open
	return min(max(mostAway-away, 0), largestWave)
}
