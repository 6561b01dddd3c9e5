package suggest

import (
	"fmt"
	"math"
	"slices"

	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	headroom = 1.3
	// The messages per second for one CPU of each node, on the slowest brokers that were measured; see docs/design/traffic.md.
	replicatedPerCPU   = 1700
	unreplicatedPerCPU = 3400
	// leastStorageGiB is the default volume of a WorkloadCluster.
	leastStorageGiB = 10
	// usableStorage is the share of a volume that the disk alarm and the relay budget leave to queues.
	usableStorage = 0.65

	// alarmShare of a memory limit is below the default memory alarm.
	alarmShare = 0.48
	// logBytes is the most that a write-ahead log keeps in memory.
	logBytes = 512 << 20
	// relayBytes covers one end of a link, with the replicas of its queue.
	relayBytes = 1 << 20
)

// Size is what each node of a class's target needs for the sample, with 30% headroom.
type Size struct {
	// Share is the class's part of today's load.
	Share float64
	CPUs  int
	// MemoryGiB is 0 if the source does not report its memory.
	MemoryGiB int
	// StorageGiB is 0 if the size of a backlog is unknown.
	StorageGiB int
}

// sizer has the totals of the source, of which each class gets a part.
type sizer struct {
	queues  int
	targets Targets
	load    rates
	// memory is what all its nodes use together, and backlog the size of all messages.
	memory, backlog broker.Number
}

func sizerOf(in Input, all []*queue, load rates) sizer {
	s := sizer{queues: len(all), targets: targetsOf(in, all), load: load, backlog: backlogOf(all)}
	for _, node := range in.Source.Nodes {
		if node.MemoryUsed == nil {
			s.memory = broker.Number{}
			break
		}
		s.memory = broker.Known(s.memory.Value + float64(*node.MemoryUsed))
	}
	return s
}

func backlogOf(queues []*queue) broker.Number {
	bytes := 0.0
	for _, q := range queues {
		empty := q.Messages != nil && *q.Messages == 0
		if q.MessageBytes != nil {
			bytes += float64(*q.MessageBytes)
		} else if !empty {
			return broker.Number{}
		}
	}
	return broker.Known(bytes)
}

func (s sizer) of(queues []*queue, forecast flow.Forecast, cluster int) *Size {
	today, after := forecast.Shares(cluster)
	size := &Size{Share: today, CPUs: max(1, int(math.Ceil(s.cpusOf(queues, forecast, cluster))))}

	backlog := backlogOf(queues)
	if backlog.Known {
		size.StorageGiB = max(leastStorageGiB, gibibytes(headroom*backlog.Value/usableStorage))
	}
	if !s.memory.Known {
		return size
	}

	// The sample does not show what takes the memory, so the class gets the largest of its shares.
	share := max(after, float64(len(queues))/float64(s.queues))
	if s.backlog.Value > 0 {
		share = max(share, backlog.Value/s.backlog.Value)
	}

	// A target has a relay for every queue, and for its own ones a link from each other cluster.
	linkEnds := s.queues + len(queues)*(len(forecast.After)-1)
	perNode := (share*s.memory.Value + float64(linkEnds)*relayBytes) / float64(s.targets.Nodes)
	size.MemoryGiB = gibibytes((headroom*perNode + logBytes) / alarmShare)
	return size
}

// fill gives a size to classes that were not chosen by their load.
func (s sizer) fill(in Input, classes []Class, all []*queue) {
	units := make([]unit, len(classes))
	clusters := make([]int, len(classes))
	left := all
	for i, class := range classes {
		clusters[i] = i
		units[i].queues, left = class.take(left)
	}

	forecast := newSearch(in, units, all, s.load).evaluate(clusters, len(classes)).forecast
	for i := range classes {
		classes[i].Size = s.of(units[i].queues, forecast, i)
	}
}

// take divides queues into those that the class matches and the others.
func (c Class) take(queues []*queue) (matching, others []*queue) {
	var patterns split.Patterns
	for _, pattern := range c.Patterns {
		patterns = append(patterns, topology.NewMatcher(pattern))
	}

	for _, q := range queues {
		byName, _ := patterns.Match(q.Name)
		if byName && (c.VHosts == nil || slices.Contains(c.VHosts, q.VHost)) {
			matching = append(matching, q)
		} else {
			others = append(others, q)
		}
	}
	return matching, others
}

// cpusOf returns the CPUs that the busiest node of a cluster needs, with headroom.
func (s sizer) cpusOf(queues []*queue, forecast flow.Forecast, cluster int) float64 {
	return headroom * forecast.After[cluster] * s.cpuPerMessage(queues)
}

// cpuPerMessage returns the CPU seconds of the busiest node for an average message of some queues. A replicated queue loads every node.
// The others spread over the nodes, but each stays on one.
func (s sizer) cpuPerMessage(queues []*queue) float64 {
	nodes := s.targets.Nodes
	var replicated, unreplicated, busiest float64
	for _, q := range queues {
		rate := s.load[q.key()]
		if s.targets.Upgraded || split.Replicas(q.Queue, q.definition, nodes) > 1 {
			replicated += rate
		} else {
			unreplicated += rate
			busiest = max(busiest, rate)
		}
	}

	if replicated+unreplicated == 0 { // the load is that of temporary queues
		return 1.0 / unreplicatedPerCPU
	}
	onBusiestNode := max(busiest, unreplicated/float64(nodes))
	return (replicated/replicatedPerCPU + onBusiestNode/unreplicatedPerCPU) / (replicated + unreplicated)
}

func gibibytes(bytes float64) int { return int(math.Ceil(bytes / (1 << 30))) }

// fields continues the spec of a template. A nil Size has none.
func (s *Size) fields() string {
	if s == nil {
		return ""
	}

	limits := fmt.Sprintf(`cpu: "%d"`, s.CPUs)
	if s.MemoryGiB > 0 {
		limits += fmt.Sprintf(", memory: %dGi", s.MemoryGiB)
	}

	fields := ", resources: {limits: {" + limits + "}}"
	if s.StorageGiB > 0 {
		fields += fmt.Sprintf(", storage: {size: %dGi}", s.StorageGiB)
	}
	return fields
}

// comment continues the comment on a class.
func (s *Size) comment() string {
	if s == nil {
		return "; its load is unknown, so set resources.limits yourself, or each node gets 2 CPUs and 4Gi"
	}

	comment := fmt.Sprintf(", %.0f%% of the load", 100*s.Share)
	if s.StorageGiB == 0 {
		comment += "; its backlog is unknown, so set storage.size yourself"
	}
	if s.MemoryGiB == 0 {
		comment += "; its memory use is unknown, so the limit keeps its default"
	}
	return comment
}
