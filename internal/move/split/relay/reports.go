package relay

import (
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

func reportMissingVHosts(snap *snapshot.Snapshot, out *effects.List) {
	for _, v := range snap.VHosts {
		for _, s := range v.Members() {
			clusterResponds := s.Cluster.Unreadable == ""
			if s.ReplacingIn(v.Name) {
				out.Fail("cannot read vhost %q of %s: %s", v.Name, s.Name, snapshot.WhyReplacing)
			} else if clusterResponds && !s.Readable() {
				out.Fail("%s has no vhost %q: create it", s.Name, v.Name)
			}
		}
	}
}

func reportUnreadable(snap *snapshot.Snapshot, out *effects.List) {
	for _, c := range snap.Clusters {
		if c.Unreadable == "" || snap.Retires(c) {
			continue
		}

		advice := ""
		if Vacated(snap.Split, snap.Plan, c.Key) {
			advice = " (if you removed it on purpose, set spec.sourceRetention to 0s)"
		}
		out.Fail("cannot read %s: %s%s", c.Name, c.Unreadable, advice)
	}
}

func reportUnrelayed(v *snapshot.VHost, out *effects.List) {
	for _, q := range v.Unrelayed {
		report := out.Problem
		if q.Foreign {
			report = out.Warn
		}
		report("queue %s has no relays, so messages that are published on other clusters miss it: %s", v.Describe(q.Name), q.Why)
	}
}

// countQueues returns Decision.Queues.
func countQueues(plan *split.Plan) map[string]int {
	counts := map[string]int{}
	for i := range plan.Queues {
		q := &plan.Queues[i]
		if q.Fate != split.Moves {
			continue
		}
		if q.From == q.Target {
			counts[""]++
		} else {
			counts[q.Class]++
		}
	}
	return counts
}
