package plugin

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// slowBackup is an API server whose WorkloadBackup becomes Ready at the third read.
type slowBackup struct {
	client.Client
	reads int
}

func (s *slowBackup) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	ready := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Message: "waiting"}
	if s.reads++; s.reads >= 3 {
		ready.Status, ready.Message = metav1.ConditionTrue, "done"
	}
	into.(*v1alpha1.WorkloadBackup).Status.Conditions = []metav1.Condition{ready}
	return nil
}

func TestAwaitBackup(t *testing.T) {
	const soon, late = 1500 * time.Millisecond, time.Minute
	for name, c := range map[string]struct {
		limit, interrupt time.Duration
		printed, err     string
	}{
		"ready":       {late, late, "waiting\ndone\n", "<nil>"},
		"too late":    {soon, late, "waiting\n", "WorkloadBackup b is not Ready after 1.5s, and continues in the background"},
		"interrupted": {late, soon, "waiting\n", "context canceled"},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithCancel(t.Context())
			defer time.AfterFunc(c.interrupt, cancel).Stop()

			var out strings.Builder
			backup := &v1alpha1.WorkloadBackup{ObjectMeta: metav1.ObjectMeta{Name: "b"}}
			err := access{Client: &slowBackup{}}.awaitBackup(ctx, backup, c.limit, &out)
			if out.String() != c.printed || fmt.Sprint(err) != c.err {
				t.Errorf("%s: printed %q, with the error %v", name, &out, err)
			}
		})
	}
}
