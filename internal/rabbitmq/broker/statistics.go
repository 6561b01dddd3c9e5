package broker

import (
	"cmp"
	"time"
)

// slowStatistics is the longest interval that still counts as RabbitMQ's default of 5 s on a busy node.
const slowStatistics = 7 * time.Second

// StatisticsClock measures collect_statistics_interval, which the management API does not report. A node's uptime is one of its
// statistics: it stands still between two collections, and then advances by the interval. The zero value has measured nothing.
type StatisticsClock struct{ nodes map[string]nodeClock }

type nodeClock struct {
	uptime time.Duration
	// first and last are the reads that returned this uptime.
	first, last time.Time
	// interval is the last one that proved to be slow; 0 for none.
	interval time.Duration
	advanced bool
	// distant counts the consecutive reads that each found a new uptime, and shortest is the least of those steps.
	distant  int
	shortest time.Duration
}

// Observe adds one read of the nodes.
func (c StatisticsClock) Observe(nodes []Node, at time.Time) StatisticsClock {
	out := StatisticsClock{nodes: map[string]nodeClock{}}
	for _, node := range nodes {
		if node.Running && node.Uptime != nil {
			out.nodes[node.Name] = c.nodes[node.Name].observe(time.Duration(*node.Uptime)*time.Millisecond, at)
		}
	}
	return out
}

func (n nodeClock) observe(uptime time.Duration, at time.Time) nodeClock {
	step := uptime - n.uptime
	out := nodeClock{uptime: uptime, first: at, last: at, interval: n.interval, advanced: n.advanced}
	switch {
	case n.first.IsZero() || step < 0: // a restart
	case step == 0:
		out.first = n.first
	case step-at.Sub(n.last) > slowStatistics || n.last.Sub(n.first) > slowStatistics: // the previous read was that stale
		out.interval, out.advanced = step, true
	default: // a step is at least one interval, and a long one between distant reads proves nothing
		out.interval, out.advanced = min(n.interval, step), n.advanced || step <= slowStatistics
		out.distant = n.distant + 1
		out.shortest = min(cmp.Or(n.shortest, step), step)
	}
	return out
}

// Interval is that of the slowest node, or 0 if none is slower than RabbitMQ's default. While statistics stand still it grows with
// the time, so a wait of several intervals does not end. measured is false until every node that has statistics has renewed them.
func (c StatisticsClock) Interval() (interval time.Duration, measured bool) {
	measured = true
	for _, n := range c.nodes {
		if longest := max(n.interval, n.last.Sub(n.first)); longest > slowStatistics {
			interval = max(interval, longest)
		}
		measured = measured && n.advanced
	}
	return interval, measured
}

// distantReads in a row show that the reader is slower than the statistics.
const distantReads = 3

// AtMost bounds the interval for a reader that is too slow to measure it: no step of an uptime is shorter than the interval.
func (c StatisticsClock) AtMost() (interval time.Duration, known bool) {
	interval, _ = c.Interval()
	for _, n := range c.nodes {
		if n.advanced {
			continue
		}
		if n.distant < distantReads {
			return 0, false
		}
		interval = max(interval, n.shortest)
	}
	return interval, true
}
