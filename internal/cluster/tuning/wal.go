package tuning

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	walDefault = 512 * mebi
	walLeast   = 16 * mebi
	// walsInMemory: a node keeps the messages of the WAL in memory until it is full, also those that were consumed, and those of the
	// previous WAL until that is flushed. An alarm below that blocks publishers for good, because only their messages fill the WAL.
	walsInMemory = 4
	// walsOnDisk: a full WAL is copied to segments before it is deleted, while the next one grows.
	walsOnDisk = 2
)

// decideWAL returns the size that the nodes will have.
func (s *Settings) decideWAL(spec v1alpha1.WorkloadClusterSpec) int64 {
	for _, key := range []string{broker.KeyQuorumWALSize, broker.KeyRaftWALSize} { // RabbitMQ 4.3 gets either value under its own key
		i := slices.IndexFunc(spec.Config, func(line v1alpha1.ConfigLine) bool { return line.Key == key })
		if i < 0 {
			continue
		}
		line := spec.Config[i]
		own, err := strconv.ParseInt(line.Value, 10, 62)
		if err != nil {
			continue
		}
		s.WALSize = &own
		s.choose(WALSize, line.Value, "bytes: the config line "+line.Key)
		if alarm := s.MemoryHighWatermark; alarm != nil && own > *alarm/3 {
			s.Warnings = append(s.Warnings, line.Key+" is more than a third of the memory alarm: quorum queues may block publishers "+
				"while they are empty")
		}
		return own
	}
	size, reason := walDefault, "bytes: RabbitMQ's default"
	if alarm := s.MemoryHighWatermark; alarm != nil && *alarm/walsInMemory < size {
		size = *alarm / walsInMemory
		reason = fmt.Sprintf("bytes: a quarter of the memory alarm of %d, because the WAL is held in memory until it is full", *alarm)
	}
	volume := spec.Storage.Size.Value()
	if fits := max(volume/2/walsOnDisk, walLeast); fits < size {
		size = fits
		reason = fmt.Sprintf("bytes: a quarter of the volume of %d, at least 16Mi, so that the disk alarm leaves room to flush it", volume)
	}
	s.WALSize = &size
	s.choose(WALSize, strconv.FormatInt(size, 10), reason)
	return size
}
