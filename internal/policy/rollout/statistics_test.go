package rollout

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func TestALimitWaitsForFreshStatistics(t *testing.T) {
	since := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		vhost   topology.Vhost
		elapsed time.Duration
		want    bool
	}{
		"the default interval":      {topology.Vhost{}, settle, true},
		"an unknown interval":       {topology.Vhost{StatisticsUnmeasured: true}, time.Hour, false},
		"one slow interval":         {topology.Vhost{SlowStatistics: time.Minute}, time.Minute, false},
		"two of the slow intervals": {topology.Vhost{SlowStatistics: time.Minute}, 2 * time.Minute, true},
	} {
		f := &facts{state: &v1alpha1.RolloutStatus{ProtectedSince: stamp(since)}}
		f.Vhost, f.Now = &c.vhost, since.Add(c.elapsed)
		if done, _ := f.settled(); done != c.want || f.protected(nil) != c.want {
			t.Errorf("%s: settled %t, protected %t, want %t", name, done, f.protected(nil), c.want)
		}
	}
}
