package advise

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	defaultWAL = 512 * mebi
	// walsPerWatermark is the least memory that RabbitMQ recommends, in WALs.
	walsPerWatermark = 3
)

func (c *check) usesWAL() bool {
	return slices.ContainsFunc(c.queues, func(q *queue) bool { return q.Type == broker.Quorum })
}

// tooSmallForWAL lists the nodes whose watermark is too low for the WAL of quorum queues, and the setting that would fit all of them.
func (c *check) tooSmallForWAL() (nodes []Subject, setting string) {
	wal, least := cmp.Or(float64(c.target.WALBytes), defaultWAL), math.Inf(1)
	for _, n := range c.nodes {
		if n.MemoryLimit.Known && n.MemoryLimit.Value < walsPerWatermark*wal {
			nodes = append(nodes, n.subject(-n.MemoryLimit.Value, "watermark %s, WAL %s", size(n.MemoryLimit.Value), size(wal)))
			least = min(least, n.MemoryLimit.Value)
		}
	}
	return nodes, fmt.Sprintf("%s = %.0f", c.Capabilities.WALSizeKey, least/4)
}

// beforeQuorumQueues is a sentence for a remedy that would add the first quorum queue to nodes that are too small for it; otherwise "".
func (c *check) beforeQuorumQueues() string {
	if nodes, setting := c.tooSmallForWAL(); len(nodes) > 0 && !c.usesWAL() {
		return " First set " + setting + ", or the write-ahead log of the quorum queues can raise the memory alarm."
	}
	return ""
}

func walSize(c *check) {
	if !c.usesWAL() {
		return
	}
	severity, assumed := c.causeOf(memoryAlarm), ""
	if c.target.WALBytes == 0 {
		c.skip(c.flagged("RabbitMQ does not report "+c.Capabilities.WALSizeKey, "set --wal-size"))
		severity, assumed = Notice, c.flagged(" This assumes the default WAL size", "set --wal-size if you changed it")+"."
	}
	for _, n := range c.nodes {
		if !n.MemoryLimit.Known {
			c.skip(unreported(n))
		}
	}
	subjects, setting := c.tooSmallForWAL()
	c.report(Finding{
		Severity: severity, Title: "The write-ahead log is large for the memory watermark", Subjects: subjects,
		Evidence: "Quorum queues keep the WAL in memory until it is full, and the watermark is less than three times its size." + assumed,
		Effect:   "Avoids a memory alarm that blocks publishers while the queues are empty.",
		Remedy: Remedy{Text: "Set " + setting + ", a quarter of the watermark. " +
			"A WorkloadCluster does so unless its configuration sets that key."},
	})
}
