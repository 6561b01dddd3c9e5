package workloaduser

import (
	"context"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/users"
)

// oneSplit answers for Kubernetes and for the broker, where only the vhost "intact" has its marker.
type oneSplit struct {
	broker.Topology
	split v1alpha1.ClusterSplit
}

func (o *oneSplit) List(_ context.Context, into client.ObjectList, _ ...client.ListOption) error {
	into.(*v1alpha1.ClusterSplitList).Items = []v1alpha1.ClusterSplit{o.split}
	return nil
}

func (*oneSplit) Get(_ context.Context, _ client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	packed, err := relay.Record{Version: record.Version, Booted: map[string]map[string]time.Time{"n/a": {"node": {}}},
		VHosts: map[string]map[string]*record.Entry{"intact": {}, "emptied": {}, "permitted": {}}}.Encode()
	into.(*corev1.ConfigMap).BinaryData = map[string][]byte{split.KeyCopies: packed}
	return err
}

func (o *oneSplit) Exchanges(_ context.Context, vhost string) ([]broker.Exchange, error) {
	if vhost == "intact" {
		return []broker.Exchange{{Name: relay.Marker(&o.split, "n/a")}}, nil
	}
	return nil, nil
}

func TestNewAccessWaitsForTheRelaysOfAnEmptiedVHost(t *testing.T) {
	world := &oneSplit{}
	world.split.Namespace = "n"
	world.split.Spec.Classes = []v1alpha1.SplitClass{{Name: "a"}}
	world.split.Spec.Classes[0].Target.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "a"}
	world.split.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "a", Home: v1alpha1.HomeTarget}}

	cluster := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "a"}}
	v := &visit{pass: &pass{Reconciler: &Reconciler{}}, target: target.Target{Key: "n/a", Cluster: cluster}}
	v.Reader.Cached = world
	v.Reader.Direct = world
	v.in.Have = &broker.Login{Permissions: []broker.Permission{{VHost: "permitted"}}}

	var plan users.Plan
	for _, vhost := range []string{"intact", "emptied", "permitted", "unsplit"} {
		plan.Actions = append(plan.Actions, broker.LoginAction{Verb: broker.PutPermission, Permission: broker.Permission{VHost: vhost}})
	}
	if got, err := v.emptiedVHosts(t.Context(), world, plan); err != nil || !slices.Equal(got, []string{"emptied"}) {
		t.Errorf("the user waits for %q: %v", got, err)
	}

	world.split.DeletionTimestamp = new(metav1.Unix(1, 0))
	if got, err := v.emptiedVHosts(t.Context(), world, plan); err != nil || got != nil {
		t.Errorf("a deleted split keeps the user out of %q: %v", got, err)
	}
}
