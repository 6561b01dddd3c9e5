//go:build e2e && (!suite || suite_test_upgrade)

package e2e_test

import (
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/topic"
)

// upgradeAfterRetirement has a split whose source the released operator has retired, and which is deleted. A release that can edit
// layouts then moves a queue to the other class. After the upgrade, the two classes are merged under applications that are never restarted.
func upgradeAfterRetirement(t *testing.T, upgrade func()) {
	const namespace, backlog = "e2e-released-retired", 50
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	source, orders, billing := k.Rabbit(namespace, "legacy"), k.Rabbit(namespace, "orders"), k.Rabbit(namespace, "billing")
	apps := topic.Applications{Cluster: k, Namespace: namespace, Exchange: "events", LoginSecret: "shop-binding", All: shopApplications}
	_, split := startShop(t, apps, source)
	if releaseStoresLayouts() {
		declareClassic(t, source, backlog, "billing.audit")
	}
	split.Spec.SourceRetention = &metav1.Duration{}
	createAll(t, split)
	approvePlan(t, split)
	waitSplit(t, split, v1alpha1.ConditionReady, v1alpha1.ConditionOldQueuesRemoved)
	kubectlIn(t, namespace, "delete", "wlc/legacy", "--timeout=3m")
	s := &serviceSplit{t: t, key: client.ObjectKeyFromObject(split)}
	if releaseStoresLayouts() {
		s.moveToFirstClass(`^billing\.audit$`)
		waitSplit(t, split, v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	}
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
	if releaseStoresLayouts() {
		wantBacklog(t, orders, backlog, "billing.audit")
	}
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

// moveToFirstClass gives the first class the pattern of one more queue, and waits until that edit is executed.
func (s *serviceSplit) moveToFirstClass(pattern string) {
	s.t.Helper()
	s.edit(func(classes []v1alpha1.SplitClass) []v1alpha1.SplitClass {
		classes[0].Queues = append(classes[0].Queues, pattern)
		return classes
	})
	s.approve(1)

	s.await("the edit is executed", func(split *v1alpha1.ClusterSplit) bool {
		class := split.Status.Classes[0]
		return class.Move > 0 && class.Home == v1alpha1.HomeTarget && class.Phase == v1alpha1.CutoverSettled
	})
}
