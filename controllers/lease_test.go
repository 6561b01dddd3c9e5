//go:build api

package controllers_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/operator"
)

// TestAReplacedLeaderWritesNothing freezes the leader until its Lease has expired, and gives the Lease to a replica that does no work.
// The old leader then wakes up to a new and a changed QueuePolicy.
func TestAReplacedLeaderWritesNothing(t *testing.T) {
	t.Parallel()
	const namespace, leaseName = "replaced", "warren.rabbitmq.warren.dev"
	l := sharedLab(t)
	server := brokertest.New(t, brokertest.V4)
	must(t, l.Connect(t.Context(), namespace, "outside", server.Target("outside")))
	policy := func(name string, priority int32) *v1alpha1.QueuePolicy {
		p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
		p.Spec.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "outside"}
		p.Spec.Pattern, p.Spec.Priority = "^"+name+"$", priority
		p.Spec.Replication.Mode = v1alpha1.ReplicationNone
		p.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(1000))}
		must(t, l.Kube.Create(t.Context(), p))
		return p
	}
	program := l.start(t, operator.Settings{Namespace: namespace, Arguments: []string{"--leader-elect", "--leader-election-namespace", namespace}})
	applied := policy("applied", 1)
	eventually(t, "the leader has applied a policy", func() error {
		must(t, l.Kube.Get(t.Context(), client.ObjectKeyFromObject(applied), applied))
		if !meta.IsStatusConditionTrue(applied.Status.Conditions, v1alpha1.ConditionReady) {
			return fmt.Errorf("its conditions are %v", applied.Status.Conditions)
		}
		return nil
	})

	must(t, program.Freeze())
	var lease coordinationv1.Lease
	key := client.ObjectKey{Namespace: namespace, Name: leaseName}
	must(t, l.Kube.Get(t.Context(), key, &lease))
	// The pause is the fault: no replica may take a Lease before its duration has passed, and nothing signals that moment.
	time.Sleep(time.Duration(*lease.Spec.LeaseDurationSeconds) * time.Second)
	must(t, l.Kube.Get(t.Context(), key, &lease))
	lease.Spec.HolderIdentity, lease.Spec.LeaseDurationSeconds = new("another replica"), new(int32(3600))
	must(t, l.Kube.Update(t.Context(), &lease))
	policy("added", 2)
	applied.Spec.Limits.MaxLength = new(int64(2000))
	must(t, l.Kube.Update(t.Context(), applied))
	log, err := l.Audit.Now()
	must(t, err)
	sent := len(server.Requests())
	must(t, program.Thaw())
	select {
	case <-program.Ended():
	case <-time.After(patience):
		t.Fatal("the replaced leader does not exit")
	}

	for _, request := range server.Requests()[sent:] {
		if request.Method != "GET" {
			t.Errorf("the replaced leader sent %s %s to the broker", request.Method, request.Path)
		}
	}
	requests, err := log.Requests(operator.User)
	must(t, err)
	for _, request := range requests {
		if request.Namespace == namespace && request.Writes() && request.Code < 300 && !strings.HasPrefix(request.Name, leaseName+".") {
			t.Errorf("the replaced leader did %s", request)
		}
	}
}
