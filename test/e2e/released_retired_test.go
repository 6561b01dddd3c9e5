//go:build e2e

package e2e_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/topic"
)

// upgradeAfterRetirement has a split whose source the released operator has retired, and which is deleted. After the upgrade, its two
// classes are merged under applications that are never restarted.
func upgradeAfterRetirement(t *testing.T, upgrade func()) {
	const namespace = "e2e-released-retired"
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	source, orders, billing := k.Rabbit(namespace, "legacy"), k.Rabbit(namespace, "orders"), k.Rabbit(namespace, "billing")
	apps := topic.Applications{Cluster: k, Namespace: namespace, Exchange: "events", LoginSecret: "shop-binding", All: shopApplications}
	_, split := startShop(t, apps, source)
	split.Spec.SourceRetention = &metav1.Duration{}
	createAll(t, split)
	approvePlan(t, split)
	waitSplit(t, split, v1alpha1.ConditionReady, v1alpha1.ConditionOldQueuesRemoved)
	kubectlIn(t, namespace, "delete", "wlc/legacy", "--timeout=3m")
	image, err := k.Image(t.Context(), "application", topic.Program)
	if err == nil {
		err = apps.Start(t.Context(), image)
	}
	if err != nil {
		t.Fatal(err)
	}
	hash, pods := split.Spec.ApprovedPlan, brokerPods(t, orders, billing)

	upgrade()
	reconcileSplit(t, split, v1alpha1.ConditionReady, v1alpha1.ConditionOldQueuesRemoved)
	wantHash(t, split, hash)
	s := &serviceSplit{t: t, key: client.ObjectKeyFromObject(split)}
	s.edit(func(classes []v1alpha1.SplitClass) []v1alpha1.SplitClass {
		classes[1].Target = existing(orders)
		return classes
	})
	s.approve(1)
	s.await("billing can be deleted", func(is *v1alpha1.ClusterSplit) bool {
		return slices.Contains(is.Status.Clusters, v1alpha1.SplitClusterStatus{Name: namespace + "/billing", Deletable: true})
	})
	waitSplit(t, split, v1alpha1.ConditionReady, v1alpha1.ConditionOldQueuesRemoved)
	reports, err := apps.Account(t.Context())
	if err != nil {
		t.Error(err)
	}
	for _, r := range reports {
		if t.Logf("%s: %+v", r.Name, r.Counts); !slices.Equal(r.Clusters, slices.Compact([]string{r.Name, orders.Name})) {
			t.Errorf("application %s connected to %v", r.Name, r.Clusters)
		}
	}
	wantSamePods(t, pods, orders, billing)
}
