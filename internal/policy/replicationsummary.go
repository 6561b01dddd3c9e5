package policy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// mostSummarised is how many policies a ReplicationSummary names. More are counted by mode.
const mostSummarised = 5

// ReplicationSummary describes the replication that QueuePolicies have set in a broker.
type ReplicationSummary struct {
	// Text is "none" without such policies, and "" while the broker may differ from their specs.
	Text string
	// Busy: a rollout is in progress, or replicas are synchronising.
	Busy bool
}

// SummariseReplication covers the policies that are recorded in the broker with this UID.
func SummariseReplication(policies []*v1alpha1.QueuePolicy, uid string) (out ReplicationSummary) {
	var named []string
	counts, known := map[string]int{}, true
	for _, p := range policies {
		entry := entryOf(p, uid)
		if entry == nil {
			continue
		}
		rollsOut := !RolloutOver(entry.Rollout) && entry.Rollout.Phase != v1alpha1.RolloutWaiting
		out.Busy = out.Busy || rollsOut || entry.Reason == v1alpha1.ReasonSynchronising
		if p.Spec.Replication.Mode == v1alpha1.ReplicationNone {
			continue
		}
		known = known && status.IsTrue(p.Status.Conditions, v1alpha1.ConditionInSync, p.Generation)
		mode := string(p.Spec.Replication.Mode)
		if size := p.Spec.Replication.Size; size != nil && *size != 3 {
			mode += fmt.Sprintf("/%d", *size)
		}
		counts[mode]++
		named = append(named, p.Name+": "+mode)
	}
	slices.Sort(named)
	if len(named) > mostSummarised {
		named = nil
		for _, mode := range slices.Sorted(maps.Keys(counts)) {
			named = append(named, fmt.Sprintf("%d %s", counts[mode], mode))
		}
	}
	if known {
		out.Text = cmp.Or(strings.Join(named, ", "), "none")
	}
	return out
}
