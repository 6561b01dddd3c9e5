package advise

import (
	"math"
	"slices"
)

// maxLagShare of the sample is how far the statistics may be out of step with the clock, if that is more than maxCounterLag.
const maxLagShare = 1.0 / 3

// staleNodes compares the uptime of each node with the clock. The uptime is one of the node's statistics, so it stands still, or jumps,
// when they are collected rarely or late.
func (c *cluster) staleNodes() (subjects []Subject) {
	middle := byKey(c.Middle.Nodes, func(n *Node) string { return n.Name })
	for _, n := range c.nodes {
		readings := slices.DeleteFunc([]Node{n.before, valueOf(middle[n.Name]), *n.Node}, func(n Node) bool { return !n.Uptime.Known })
		lag, tolerated := 0.0, max(maxCounterLag, maxLagShare*n.At.Sub(n.before.At).Seconds())
		for i, later := range readings {
			for _, earlier := range readings[:i] {
				if advanced := (later.Uptime.Value - earlier.Uptime.Value) / 1000; advanced >= 0 {
					lag = max(lag, math.Abs(later.At.Sub(earlier.At).Seconds()-advanced))
				}
			}
		}
		if lag > tolerated {
			subjects = append(subjects, n.subject(lag, "its statistics were at least %.0f s out of date", lag))
		}
	}
	return subjects
}

// checkFreshness keeps a rule from passing on statistics that do not describe the sample.
func (c *check) checkFreshness() {
	if len(c.stale) > 0 {
		c.skip("the broker's statistics are out of date")
	}
	if !slices.Contains(c.rule.needs, Rates) {
		return
	}
	for _, n := range c.nodes {
		if !n.Uptime.Known || !n.before.Uptime.Known {
			c.skip(unreported(n))
		} else if n.Uptime.Value < n.before.Uptime.Value {
			c.skip("node " + n.Name + " restarted during the sample")
		}
	}
}

func staleStatistics(c *check) {
	subjects := slices.Clone(c.stale)
	for _, n := range c.nodes {
		switch {
		case n.Uptime.Known && n.before.Uptime.Known:
		case c.After.Totals.StatisticsOff || !n.before.Running || n.Uptime.Known:
			c.skip(unreported(n))
		default:
			subjects = append(subjects, n.subject(0, "it runs, and reported no statistics"))
		}
	}
	c.report(Finding{
		Severity: Warning, Title: "The broker's statistics are out of date", Subjects: subjects,
		Evidence: "The statistics of " + count(len(subjects), "node") + " did not keep up with the sample. " +
			"Problems can be missing from this report, and consumers can wrongly appear to be stuck.",
		Effect: "The other rules can be checked.",
		Remedy: Remedy{Text: "If collect_statistics_interval is above 5000, run this command with a --sample of more than three times " +
			"that interval, or lower it to 5000 and restart the nodes. Otherwise the nodes are overloaded: run it with --sample 5m, " +
			"and give them more CPU."},
	})
}
