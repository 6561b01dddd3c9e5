package backup

import (
	"errors"
	"reflect"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

func TestAScheduleStaysUnreadyWhilePruningFails(t *testing.T) {
	failure, now := errors.New("forbidden"), time.Unix(100, 0)
	schedule := &v1alpha1.WorkloadBackup{}
	status.Setter{Conditions: &schedule.Status.Conditions, Now: now}.Set(v1alpha1.ConditionReady, status.Failed(failure))
	later := now.Add(time.Minute)
	ready := *schedule.Status.DeepCopy()
	setReady(&ready, schedule, nil, "the latest backup is a", later)

	if got := AfterPruning(schedule, ready, failure, later); !reflect.DeepEqual(got, schedule.Status) {
		t.Errorf("after another failure: %+v", got)
	}
	if got := AfterPruning(schedule, ready, nil, later); !reflect.DeepEqual(got, ready) {
		t.Errorf("after a success: %+v", got)
	}
}
