package flow

import (
	"slices"
	"time"
)

// slowestStatistics still give EnoughIntervals within Remembered.
const slowestStatistics = 65 * time.Second

// WithSlowStatistics returns the history of a broker that renews its counters only so often; 0 stands for the default. Constant traffic
// would otherwise look like bursts.
func (h *History) WithSlowStatistics(every time.Duration) *History {
	switch {
	case h == nil || every == 0:
		return h
	case every > slowestStatistics:
		return &History{Unknown: "its collect_statistics_interval is longer than a minute"}
	}

	coarse := *h
	coarse.grain = every + time.Second
	return &coarse
}

// grains groups intervals, so that the broker has renewed its counters in each group. It leaves out a shorter rest at the beginning.
func (h *History) grains(intervals []interval) (groups [][]interval) {
	end := len(intervals)
	for first := end - 1; first >= 0; first-- {
		if intervals[end-1].to.Sub(intervals[first].from) >= h.grain {
			groups = append(groups, intervals[first:end])
			end = first
		}
	}
	slices.Reverse(groups)
	return groups
}
