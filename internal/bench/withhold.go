package bench

import (
	"fmt"
	"slices"
	"strings"
)

// assumedLink is the least speed, in bytes per second, of a link whose speed is not given: 1 Gbit/s.
const assumedLink = 125e6

// withhold makes a verdict Unknown if a resource that was not measured could overturn it. A full window or prefetch, flow control
// and slow writes are also symptoms of an exhausted resource, so they name a cause only when those resources are known to have room.
// The rule that matched becomes the first of Others, and keeps its evidence and counter-experiment.
func (g *signals) withhold(v Verdict) Verdict {
	if !slices.Contains([]Bottleneck{DiskBound, QueueProcessBound, ConfirmWindowBound, PrefetchBound}, v.Bottleneck) {
		return v
	}
	unmeasured := g.unmeasured()
	if len(unmeasured) == 0 {
		return v
	}
	v.Summary = fmt.Sprintf("The bottleneck is unknown: the evidence fits %q, but also a limit of the broker's %s, which was not measured. "+
		"Add the missing metrics.", v.Bottleneck.Text(), strings.Join(unmeasured, " or "))
	v.Bottleneck, v.Others = UnknownBound, append([]Bottleneck{v.Bottleneck}, v.Others...)
	return v
}

// unmeasured lists the resources that the load could have exhausted unnoticed.
func (g *signals) unmeasured() (resources []string) {
	if g.networkUse == nil && g.payloadBytesPerSecond >= networkLimit*assumedLink {
		resources = append(resources, "network")
	}
	if g.cpuUse == nil && g.schedulerUse == nil {
		resources = append(resources, "CPU")
	}
	queues := g.s.Queues.Type
	writes := g.s.Message.Persistent || queues == QuorumQueue || queues == StreamQueue
	fastCommits := queues == QuorumQueue && g.raftCommit != nil && *g.raftCommit < raftCommitLimit
	if writes && !fastCommits && !g.diskMeasured() {
		resources = append(resources, "disk")
	}
	return resources
}

// diskMeasured counts the latency of writes only where the rule of the disk can decide by it.
func (g *signals) diskMeasured() bool {
	switch {
	case g.diskBusy != nil || g.ioPressure != nil:
		return true
	case g.diskAwait == nil:
		return false
	case g.s.Queues.Type == QuorumQueue:
		// Fast writes clear the disk. Slow ones decide only together with the commit latency.
		return *g.diskAwait < diskAwaitLimit || g.raftCommit != nil
	default:
		return g.publishersWaitForWrites()
	}
}
