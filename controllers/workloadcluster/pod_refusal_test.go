package workloadcluster

import (
	"context"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/reconciler/observe"
)

type oneEvent struct {
	client.Reader
	event corev1.Event
}

func (o oneEvent) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	list.(*corev1.EventList).Items = []corev1.Event{o.event}
	return nil
}

func TestAStaleRefusalOfAPodIsNotQuoted(t *testing.T) {
	const deletion = "create Pod r-2 in StatefulSet r failed error: pvc data-r-2 is being deleted"
	at := metav1.Unix(10, 0)

	for name, c := range map[string]struct {
		message    string
		podCreated int64
		deleted    *metav1.Time
		quoted     bool
	}{
		"a claim that is being deleted": {message: deletion, deleted: &at, quoted: true},
		"a replaced claim":              {message: deletion},
		"a pod of the same second":      {message: "exceeded quota", podCreated: 10, quoted: true},
		"a later pod":                   {message: "exceeded quota", podCreated: 11},
	} {
		s := &state{
			StatefulSet: &appsv1.StatefulSet{},
			Pods:        []corev1.Pod{{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: metav1.Unix(c.podCreated, 0)}}},
			Claims:      []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: "data-r-2", DeletionTimestamp: c.deleted}}},
		}
		r := observe.Reader{Direct: oneEvent{event: corev1.Event{Message: c.message, LastTimestamp: at}}}

		got, err := observePodRefusal(t.Context(), r, s)
		if err != nil || (got != "") != c.quoted {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestAStaleWarningOfTheSchedulerIsNotQuoted(t *testing.T) {
	for reason, quoted := range map[string]bool{"FailedScheduling": false, "FailedMount": true} {
		r := observe.Reader{Direct: oneEvent{event: corev1.Event{Reason: reason, Message: "persistentvolumeclaim not found"}}}
		if got := quoteWarning(t.Context(), r, &corev1.Pod{}, "it has not started"); (got != "") != quoted {
			t.Errorf("%s: %q", reason, got)
		}
	}
}
