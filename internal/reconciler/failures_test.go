package reconciler

import (
	"context"
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func TestReadyIsWithdrawnOnlyAfterLastingFailures(t *testing.T) {
	name := metav1.ObjectMeta{Namespace: "messaging", Name: "runtime"}
	ready := []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonReady}}
	schedule := &v1alpha1.WorkloadBackup{ObjectMeta: name, Status: v1alpha1.WorkloadBackupStatus{Conditions: ready}}
	schedule.Spec.Schedule = &v1alpha1.BackupSchedule{}
	for kind, test := range map[string]struct {
		object    client.Object
		withdrawn bool
	}{
		"cluster":       {&v1alpha1.WorkloadCluster{ObjectMeta: name, Status: v1alpha1.WorkloadClusterStatus{Conditions: ready}}, true},
		"policy":        {&v1alpha1.QueuePolicy{ObjectMeta: name, Status: v1alpha1.QueuePolicyStatus{Conditions: ready}}, true},
		"user":          {&v1alpha1.WorkloadUser{ObjectMeta: name, Status: v1alpha1.WorkloadUserStatus{Conditions: ready}}, true},
		"benchmark":     {&v1alpha1.Benchmark{ObjectMeta: name, Status: v1alpha1.BenchmarkStatus{Conditions: ready}}, true},
		"schedule":      {schedule, true},
		"single backup": {&v1alpha1.WorkloadBackup{ObjectMeta: name, Status: v1alpha1.WorkloadBackupStatus{Conditions: ready}}, false},
	} {
		t.Run(kind, func(t *testing.T) {
			scheme := runtime.NewScheme()
			if err := v1alpha1.AddToScheme(scheme); err != nil {
				t.Fatal(err)
			}
			kube := fake.NewClientBuilder().WithScheme(scheme).WithObjects(test.object).WithStatusSubresource(test.object).Build()
			recorder, now := events.NewFakeRecorder(10), time.Unix(0, 0)
			options := Options{Events: recorder, PollInterval: 30 * time.Second, Now: func() time.Time { return now }}
			options.Reader.Cached, options.Writer.Client = kube, kube

			var outcome error
			inner := reconcile.Func(func(context.Context, ctrl.Request) (ctrl.Result, error) { return ctrl.Result{}, outcome })
			reporter := options.ReportingFailures(inner, test.object)
			reconcileEvery20s := func(outcomes ...error) {
				for _, outcome = range outcomes {
					now = now.Add(20 * time.Second)
					_, _ = reporter.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(test.object)})
				}
			}
			failure := errors.New("forbidden")

			reconcileEvery20s(failure, nil, failure, failure)
			if len(recorder.Events) > 0 {
				t.Fatalf("after transient failures: %s", <-recorder.Events)
			}

			// The second failure finds the condition stored, so there is one event.
			reconcileEvery20s(failure, failure)
			if withdrawn := len(recorder.Events) == 1; withdrawn != test.withdrawn {
				t.Errorf("%d events after lasting failures", len(recorder.Events))
			}
		})
	}
}
