//go:build api

package controllers_test

import (
	"fmt"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestABlockedVersionHoldsOnlyWhatDependsOnIt(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	playVolumes(t, c, newClass(t, true))
	before := podUIDs(t, c)
	original := seen(t, c, firstRevision)
	allow(t, c, 1)
	refused := func(text string) {
		t.Helper()
		clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, text)
	}

	edit(t, c, func() {
		c.Spec.Version = "4.2"
		c.Spec.PluginsFrom = []v1alpha1.PluginSource{{Image: "plugins:4.2", Path: "/plugins"}}
	})
	refused("the change of pluginsFrom may be meant for the new version")

	edit(t, c, func() {
		c.Spec.PluginsFrom = nil
		c.Spec.Storage.Size = resource.MustParse("20Gi")
	})
	refused("Other edits are applied on RabbitMQ 4.3")
	eventually(t, "the claims expand", func() error {
		claim := &corev1.PersistentVolumeClaim{}
		must(t, get(t, c.Namespace, desired.ClaimName(c, 2), claim))
		if size := claim.Spec.Resources.Requests.Storage(); !size.Equal(c.Spec.Storage.Size) {
			return fmt.Errorf("the last one requests %s", size)
		}
		return nil
	})
	if set := seen(t, c, firstRevision); set.Generation != original.Generation {
		t.Error("the blocked version has changed the StatefulSet")
	}

	setCPU(t, c, "3")
	set := seen(t, c, "two")
	goes(t, c, "runtime-2", before)
	if image := imageOf(t, c); image != "rabbitmq:4.3" || !set.DeletionTimestamp.IsZero() {
		t.Errorf("the StatefulSet has the image %s, and the deletion timestamp %v", image, set.DeletionTimestamp)
	}
}

func TestABlockedVersionStopsAnUnfinishedUpgrade(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	runs(server, "4.2.9")

	edit(t, c, func() { c.Spec.Version = "4.1" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "unfinished upgrade to 4.3")
}

// startRefusedGrowth returns a cluster whose volumes of 10Gi cannot expand to storage.size.
func startRefusedGrowth(t *testing.T) *v1alpha1.WorkloadCluster {
	t.Helper()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	playVolumes(t, c, newClass(t, false))
	edit(t, c, func() { c.Spec.Storage.Size = resource.MustParse("100Gi") })
	awaitUnreconciled(t, c, v1alpha1.ReasonGrowthRefused)
	return c
}

func TestADiskLimitWaitsForTheExpansionThatItNeeds(t *testing.T) {
	t.Parallel()
	c := startRefusedGrowth(t)

	edit(t, c, func() { c.Spec.Disk.FreeLimit = new(resource.MustParse("20Gi")) })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonGrowthRefused, "disk.freeLimit 20Gi")
	seen(t, c, "two")
	says(t, c, v1alpha1.ReasonRollingUpdate, "on hold")
}

func TestPodsThatAnEarlierWarrenHeldWaitForApproval(t *testing.T) {
	t.Parallel()
	c := startRefusedGrowth(t)
	before := podUIDs(t, c)
	allow(t, c, 0)
	setCPU(t, c, "3")
	seen(t, c, "two")
	says(t, c, v1alpha1.ReasonRollingUpdate, "its eviction is blocked")

	set := &appsv1.StatefulSet{}
	must(t, get(t, c.Namespace, c.Name, set))
	edit(t, set, func() {
		set.Annotations[v1alpha1.AnnotationRendering] = "earlier-" + set.Annotations[v1alpha1.AnnotationRendering]
	})
	clusterSays(t, c, v1alpha1.ConditionUpdatePending, metav1.ConditionTrue, v1alpha1.ReasonWaitingForApproval, "were on hold")
	allow(t, c, 1)
	stay(t, c, before)

	pluginSays(t, c.Namespace, "approved", "approve", "runtime")
	goes(t, c, "runtime-2", before)
}
