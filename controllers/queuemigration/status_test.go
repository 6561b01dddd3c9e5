package queuemigration

import (
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/migration"
)

// What has moved stands in few digits beside the exact figures. What is left is gone when a broker is silent: nobody knows it then.
func TestWhatIsLeftOnOldQueues(t *testing.T) {
	now := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	m := &v1alpha1.QueueMigration{}
	for _, c := range []struct {
		rate *float64
		want string
	}{{new(9800.4), "9.8k/s"}, {new(-120.0), "-120/s"}, {new(-0.2), "0/s"}, {nil, ""}} {
		m.Status = ForMigration(Migration{Object: m, Decision: &migration.Decision{
			Ledger: "FM", InFlight: []v1alpha1.MovingQueue{{Name: "jobs", Held: 4_000_000, Left: 3_104_211}}, Held: 5_000_000, Left: &migration.Left{Messages: 3_104_211, Rate: c.rate},
		}}, now)
		left := m.Status.Left
		if left == nil || left.Messages != 3_104_211 || left.Rate != c.want || m.Status.InFlightCount != 1 || m.Status.Messages.Summary != "1.9M/5.0M" {
			t.Errorf("want a rate of %q; the status is %+v, left %+v", c.want, m.Status, left)
		}
	}
	m.Status = ForMigration(Migration{Object: m, Problem: &status.Problem{Reason: v1alpha1.ReasonUnreachable, Message: "no answer"}}, now)
	if m.Status.Left != nil || m.Status.Messages == nil || m.Status.InFlightCount != 1 || m.Status.Ledger != "FM" {
		t.Errorf("without an answer the status is %+v", m.Status)
	}
}
