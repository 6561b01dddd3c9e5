package advise

import "slices"

// overloadRules report a node that lacks CPU, memory or disk for its load.
var overloadRules = []string{"stale-statistics", "memory-headroom", "disk-headroom", "cpu-throttling", "run-queue", "cpu-headroom"}

// Overload answers in one sentence whether a node is overloaded.
func (r Report) Overload() string {
	for _, f := range r.Findings {
		if slices.Contains(overloadRules, f.Rule) && f.Severity != Notice {
			return "A node is overloaded, or close to it (" + f.Rule + ")."
		}
	}

	// Every node that reports statistics reports its memory and its disk.
	if !slices.Contains(r.Passed, "memory-headroom") && !slices.Contains(r.Passed, "disk-headroom") {
		return "It is unknown whether a node is overloaded."
	}
	return "No overload was found."
}
