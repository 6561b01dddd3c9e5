package clustersplit

import (
	"errors"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

func TestTheSourceOfASplitIsReadWithoutThePlanningLock(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "split"}}
	s.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "absent"}
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(s).WithStatusSubresource(s).Build()
	r := &Reconciler{Options: reconciler.Options{
		Reader: observe.Reader{Cached: api, Direct: api, Snapshots: observe.NewSnapshots(time.Now, time.Minute)},
		Writer: apply.Writer{Client: api}, Events: events.NewFakeRecorder(10), Now: time.Now, PollInterval: time.Minute,
	}}
	r.planning.Lock() // as by another split
	_, err := r.Reconcile(t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(s)})
	if err = errors.Join(err, api.Get(t.Context(), client.ObjectKeyFromObject(s), s)); err != nil || len(s.Status.Conditions) == 0 {
		t.Errorf("the absent source is not reported: %v, %+v", err, s.Status)
	}
}
