package execution

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestClaimedPolicies(t *testing.T) {
	can, err := broker.CapabilitiesOf(broker.Version{Major: 4, Minor: 1})
	if err != nil {
		t.Fatal(err)
	}
	target := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "new", UID: "1"}}
	planned := []broker.Policy{{VHost: "/", Name: "scans", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"dead-letter-exchange": "failures"}}}
	rollingOut := v1alpha1.ClusterPolicyStatus{
		Owned:   &v1alpha1.OwnedPolicy{ClusterUID: "1", VHost: "/", Name: "scans"},
		Rollout: &v1alpha1.RolloutStatus{},
	}

	for name, c := range map[string]struct {
		change          func(*v1alpha1.QueuePolicy)
		copied, awaited int
	}{
		"the same":        {func(*v1alpha1.QueuePolicy) {}, 1, 0},
		"another pattern": {func(p *v1alpha1.QueuePolicy) { p.Spec.Pattern = "^scans$" }, 0, 1},
		"paused":          {func(p *v1alpha1.QueuePolicy) { p.Spec.Paused = true }, 0, 1},
		"being deleted":   {func(p *v1alpha1.QueuePolicy) { p.DeletionTimestamp = new(metav1.Unix(1, 0)) }, 0, 1},
		"in a rollout":    {func(p *v1alpha1.QueuePolicy) { p.Status.Clusters = append(p.Status.Clusters, rollingOut) }, 0, 1},
		"another vhost":   {func(p *v1alpha1.QueuePolicy) { p.Spec.VHost = "other" }, 0, 0},
		"another cluster": {func(p *v1alpha1.QueuePolicy) { p.Spec.ClusterRef.Name = "other" }, 0, 0},
	} {
		claim := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "scans"}, Spec: v1alpha1.QueuePolicySpec{
			ClusterRef: &v1alpha1.PolicyClusterReference{Name: "new"}, VHost: "/", Pattern: ".*",
			Definition: &runtime.RawExtension{Raw: []byte(`{"dead-letter-exchange": "failures"}`)},
		}}
		c.change(claim)

		got := Claimed(planned, []*v1alpha1.QueuePolicy{claim}, target, can)
		if len(got.Copied) != c.copied || len(got.Awaited) != c.awaited {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
