package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The resident memory of an idle relay's parts, which is what counts towards the memory alarm. It includes what the broker needs to
// list them. make bench-migration checks their sum.
const (
	// queueBytes is one replica of the relay.
	queueBytes = 170 << 10
	// shovelBytes is on the cluster that runs the link, and connectionBytes on the other one.
	shovelBytes     = 340 << 10
	connectionBytes = 300 << 10
	// outboxBytes is a further queue with a shovel, on the cluster of the relay.
	outboxBytes = queueBytes + shovelBytes
)

func init() {
	meanings[split.SourceLacksMemory] = meaning{split.AboutClusters, split.Blocks, "Every link connects to the source at first, which would bring the source " +
		"too close to its memory alarm. Raise its vm_memory_high_watermark, reduce its backlog, or split fewer vhosts at a time."}
}

// relaysAhead reports whether the memory of the relays is still to be checked. Once a split is under way, the clusters' use includes
// its own relays, and links wait for memory step by step instead.
func (p *planner) relaysAhead() bool {
	return p.plan.Relays != nil && !p.in.Relayed && p.in.Accepted == nil && len(p.in.Begun) == 0
}

func hasOutbox(q *split.Queue) bool {
	return slices.ContainsFunc(q.Reasons, func(r split.Reason) bool { return r.Code == split.UsesOutbox })
}

// hasMirrorOutbox reports whether the queue gets an outbox on the source because it is mirrored there.
func hasMirrorOutbox(q *split.Queue) bool {
	return slices.ContainsFunc(q.Reasons, func(r split.Reason) bool { return r.Code == split.MirrorsUseOutbox })
}

// outboxes counts those on all clusters, and those that the source has after the cutovers.
func (p *planner) outboxes() (all, source int64) {
	for at := range p.plan.Queues {
		if q := &p.plan.Queues[at]; hasOutbox(q) {
			if all += int64(linksOn(q, onSource, len(p.plan.Targets))); q.Fate != split.Stays {
				source++
			}
		} else if hasMirrorOutbox(q) {
			all, source = all+1, source+1
		}
	}
	return all, source
}

// relayMemory estimates the memory of all relays, checks that of the source, and returns the estimate in words.
func (p *planner) relayMemory() string {
	r := p.plan.Relays
	outboxes, ofSource := p.outboxes()
	r.MemoryBytes = int64(r.Links)*(queueBytes+shovelBytes+connectionBytes) + int64(p.onDemand)*queueBytes + outboxes*outboxBytes
	if p.relaysAhead() && p.in.Source.Live && r.Links > 0 {
		p.sourceMemory(int64(r.Links)*connectionBytes + ofSource*outboxBytes)
	}
	return fmt.Sprintf("about %d MiB", r.MemoryBytes>>20+1)
}

// sourceMemory checks that the source has room for bytes that are spread evenly: a connection for each link, and its outboxes.
func (p *planner) sourceMemory(bytes int64) {
	spare, _ := split.SpareMemory(p.in.Source.Nodes)
	if spare == nil {
		p.find(split.CapacityUnknown, p.plan.Source+" (memory)")
		return
	}
	var source split.Target
	split.Room(&source, p.in.Source.Nodes)
	if needed := int64(headroom * float64(bytes) / float64(*source.Nodes)); needed > *spare {
		p.find(split.SourceLacksMemory, fmt.Sprintf("%s (needs %d MiB on each node, and has %d MiB)", p.plan.Source, needed>>20+1, *spare>>20))
	}
}

// relayMemoryOn returns what relays and links take on each node of target number i, at the most.
func (p *planner) relayMemoryOn(i int, nodes float64) float64 {
	if !p.relaysAhead() {
		return 0
	}
	total := 0.0
	for at := range p.plan.Queues {
		q, shovels := &p.plan.Queues[at], 1
		if q.Relay == "" || q.Relay == split.LocalCopies || (!relayOn(q, i) && (q.TargetIndex != i || q.Fate == split.Stays)) {
			continue
		}
		if q.Relay == split.Everywhere && !relayOn(q, i) { // its home runs the links from all other clusters
			shovels = len(p.plan.Targets)
		}
		if p.dormant[q.Object()] || (q.Relay == split.SourceAndTarget && relayOn(q, i)) {
			shovels = 0
		}
		replicas := 1.0
		if q.TargetType == broker.Quorum {
			replicas = min(split.QuorumCopies, nodes)
		}
		if total += replicas*queueBytes + float64(shovels)*shovelBytes; hasOutbox(q) {
			total += replicas*queueBytes + shovelBytes
		}
	}
	return headroom * total / nodes
}
