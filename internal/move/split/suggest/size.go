package suggest

import (
	"fmt"
	"math"

	"github.com/warren-mq/warren/internal/move/flow"
)

const (
	headroom = 1.3
	// messagesPerCPU is what three nodes with one CPU each carried on a quorum queue; see docs/design/traffic.md.
	messagesPerCPU = 1700
	// leastStorageGiB is the default volume of a WorkloadCluster.
	leastStorageGiB = 10
	// usableStorage is the share of a volume that the disk alarm and the relay budget leave to queues.
	usableStorage = 0.65
)

// Size is what each node of a class's target needs for the sample, with 30% headroom.
type Size struct {
	// Share is the class's part of today's load.
	Share float64
	CPUs  int
	// StorageGiB is 0 if the size of a backlog is unknown.
	StorageGiB int
}

func sizeOf(queues []*queue, forecast flow.Forecast, cluster int) *Size {
	share, _ := forecast.Shares(cluster)
	size := &Size{Share: share, CPUs: max(1, int(math.Ceil(headroom*forecast.After[cluster]/messagesPerCPU)))}

	backlog := 0.0
	for _, q := range queues {
		empty := q.Messages != nil && *q.Messages == 0
		if q.MessageBytes != nil {
			backlog += float64(*q.MessageBytes)
		} else if !empty {
			return size
		}
	}

	size.StorageGiB = max(leastStorageGiB, int(math.Ceil(headroom*backlog/usableStorage/(1<<30))))
	return size
}

// fields continues the spec of a template. A nil Size has none.
func (s *Size) fields() string {
	if s == nil {
		return ""
	}

	fields := fmt.Sprintf(`, resources: {limits: {cpu: "%d"}}`, s.CPUs)
	if s.StorageGiB > 0 {
		fields += fmt.Sprintf(", storage: {size: %dGi}", s.StorageGiB)
	}
	return fields
}

// comment continues the comment on a class.
func (s *Size) comment() string {
	if s == nil {
		return ""
	}

	comment := fmt.Sprintf(", %.0f%% of the load", 100*s.Share)
	if s.StorageGiB == 0 {
		comment += "; its backlog is unknown, so set storage.size yourself"
	}
	return comment
}
