package rollout

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
)

func TestALimitWaitsForFreshStatistics(t *testing.T) {
	since := time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		vhost   policy.Vhost
		elapsed time.Duration
		want    bool
	}{
		"the default interval":      {policy.Vhost{}, settle, true},
		"an unknown interval":       {policy.Vhost{StatisticsUnmeasured: true}, time.Hour, false},
		"one slow interval":         {policy.Vhost{SlowStatistics: time.Minute}, time.Minute, false},
		"two of the slow intervals": {policy.Vhost{SlowStatistics: time.Minute}, 2 * time.Minute, true},
	} {
		f := &facts{state: &v1alpha1.RolloutStatus{ProtectedSince: stamp(since)}}
		f.Vhost, f.Now = &c.vhost, since.Add(c.elapsed)
		if done, _ := f.settled(); done != c.want || f.protected(nil) != c.want {
			t.Errorf("%s: settled %t, protected %t, want %t", name, done, f.protected(nil), c.want)
		}
	}
}
