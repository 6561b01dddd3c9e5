package tuning

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestTheWALFitsTheMemoryAlarmAndTheDiskLimitFitsTheWAL(t *testing.T) {
	for _, limit := range []string{"256Mi", "512Mi", "1Gi", "4Gi", "64Gi"} {
		for _, volume := range []string{"200Mi", "1Gi", "5Gi", "1Ti"} {
			s := Decide(spec(memory(limit, 0.6), func(s *v1alpha1.WorkloadClusterSpec) { s.Storage.Size = resource.MustParse(volume) }))
			if wal := *s.WALSize; wal <= 0 || wal > 512*mebi || 3*wal > *s.MemoryHighWatermark || 2*wal > *s.DiskFreeLimit {
				t.Errorf("%s, %s: WAL %d, memory alarm %d, disk limit %d", limit, volume, wal, *s.MemoryHighWatermark, *s.DiskFreeLimit)
			}
		}
	}
}

func TestAWALSizeOfTheSpecWins(t *testing.T) {
	s := Decide(spec(func(s *v1alpha1.WorkloadClusterSpec) {
		s.Config = []v1alpha1.ConfigLine{{Key: broker.KeyRaftWALSize, Value: "1073741824"}}
	}))
	if *s.WALSize != gi || *s.DiskFreeLimit != 2*gi || len(s.Warnings) != 1 {
		t.Errorf("WAL %d, disk limit %d, warnings %q", *s.WALSize, *s.DiskFreeLimit, s.Warnings)
	}
}
