//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func clusterSays(t *testing.T, c *v1alpha1.WorkloadCluster, name string, want metav1.ConditionStatus, reason, text string) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s is %s %s: %s", name, want, reason, text), func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		is := meta.FindStatusCondition(c.Status.Conditions, name)
		if is == nil || is.ObservedGeneration != c.Generation || is.Status != want || is.Reason != reason || !strings.Contains(is.Message, text) {
			return fmt.Errorf("%+v", is)
		}
		return nil
	})
}

func imageOf(t *testing.T, c *v1alpha1.WorkloadCluster) string {
	t.Helper()
	set := &appsv1.StatefulSet{}
	must(t, get(t, c.Namespace, c.Name, set))
	return desired.ImageOf(set.Spec.Template.Spec.Containers)
}

// makeClaim makes the volume claim of a node.
func makeClaim(t *testing.T, c *v1alpha1.WorkloadCluster, index int32) *corev1.PersistentVolumeClaim {
	t.Helper()
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: desired.ClaimName(c, index), Labels: desired.SelectorLabels(c.Name)}}
	claim.Labels[object.LabelManagedBy] = object.ManagedBy
	claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: c.Spec.Storage.Size}
	must(t, kube.Create(t.Context(), claim))
	return claim
}

// runs makes the broker one of another version.
func runs(server *brokertest.Server, version string) {
	server.SetOverview(broker.Overview{ClusterName: "fake", Node: "rabbit@fake-0", RabbitMQVersion: version, ErlangVersion: "27.3"})
}

// aheadIs the next version line, with just that in its way; "" for none.
func aheadIs(t *testing.T, c *v1alpha1.WorkloadCluster, to string, inTheWay ...string) {
	t.Helper()
	eventually(t, "the status says what is in the way of "+to, func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		is := c.Status.Upgrade
		if is == nil {
			is = &v1alpha1.UpgradeStatus{}
		}
		if is.To != to || len(is.InTheWay) != len(inTheWay) || is.Possible != (to != "" && len(inTheWay) == 0) {
			return fmt.Errorf("%+v", is)
		}
		for i, word := range inTheWay {
			if !strings.Contains(is.InTheWay[i], word) {
				return fmt.Errorf("%+v", is)
			}
		}
		return nil
	})
}

// A cluster goes one step of the way that RabbitMQ allows; before it nothing may be in the way, and its feature flags are enabled. A
// refusal names what is in the way, and changes nothing.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.2.9", func(c *v1alpha1.WorkloadCluster) { c.Spec.Update.FeatureFlags = v1alpha1.FeatureFlagsKeep })
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	runs(server, "4.2.9")
	server.SetFeatureFlags(broker.FeatureFlag{Name: "rabbitmq_4.2.0", Enabled: true, Stability: "stable"}, broker.FeatureFlag{Name: "khepri_db", Stability: "stable"})
	server.SetDeprecated("queue_master_locator", "ram_node_type")
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	claim := makeClaim(t, c, 0)
	clusterSays(t, c, v1alpha1.ConditionFeatureFlagsEnabled, metav1.ConditionFalse, v1alpha1.ReasonFlagsDisabled, "khepri_db")
	eventually(t, "the volume claim says what runs on it", func() error {
		must(t, get(t, c.Namespace, claim.Name, claim))
		if got := claim.Annotations[v1alpha1.AnnotationDataVersion]; got != "4.2.9" {
			return fmt.Errorf("it says %q", got)
		}
		return nil
	})
	eventually(t, "the cluster is ready although a feature flag is disabled", func() error {
		if err := ready(t, c); err != nil {
			return err
		}
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionFeatureFlagsEnabled, metav1.ConditionFalse, v1alpha1.ReasonFlagsDisabled)
	})

	aheadIs(t, c, "4.3", "ram_node_type", "khepri_db") // the upgrade permits the other feature
	if got := c.Status.DeprecatedFeaturesUsed; len(got) != 2 || got[0] != "queue_master_locator" {
		t.Errorf("the status names %q as deprecated and in use", got)
	}
	edit(t, c, func() { c.Spec.Version = "4.1" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "cannot be downgraded from 4.2 to 4.1")
	edit(t, c, func() { c.Spec.Version = "4.3" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "ram_node_type")
	server.SetDeprecated("queue_master_locator")
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeWaits, "khepri_db")
	if image := imageOf(t, c); image != "rabbitmq:4.2.9" {
		t.Fatalf("the nodes get %s", image)
	}
	edit(t, c, func() { c.Spec.Update.FeatureFlags = v1alpha1.FeatureFlagsEnable })
	gets := func(want string) {
		t.Helper()
		eventually(t, "the nodes get "+want, func() error {
			if image := imageOf(t, c); image != want {
				return fmt.Errorf("they have %s", image)
			}
			return nil
		})
	}
	gets("rabbitmq:4.3")
	clusterSays(t, c, v1alpha1.ConditionFeatureFlagsEnabled, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "")
	aheadIs(t, c, "4.3")

	nodes := nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2"})
	nodes[2].Running = false // its image is not to be had, and is corrected
	server.SetNodes(nodes...)
	edit(t, c, func() { c.Spec.Version = "4.3.6" })
	gets("rabbitmq:4.3.6")
	nodes[2].Running = true
	server.SetNodes(nodes...)
	runs(server, "4.3.6")
	aheadIs(t, c, "")
	edit(t, c, func() { c.Spec.Version = "4.2" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "cannot be downgraded from 4.3 to 4.2")
}

func TestAnUpgradeKeepsOrNamesWhatRabbitMQChanges(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "3.13.7")
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	runs(server, "3.13.7")
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	claim, api := makeClaim(t, c, 0), admin(t, server)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
	declare(t, api, "/", "jobs", broker.Quorum)
	declare(t, api, "/", "capped", broker.Quorum)
	must(t, api.PutOperatorPolicy(t.Context(), broker.Policy{
		VHost: "/", Name: "cap", Pattern: "^capped$", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": 5},
	}))
	limitIs := func(want int64) func() error {
		return func() error {
			q, err := api.Queue(t.Context(), "/", "jobs")
			if got := q.EffectiveDefinition["delivery-limit"]; err == nil && !broker.EqualValues(got, want) {
				return fmt.Errorf("the delivery limit is %v, want %d", got, want)
			}
			return err
		}
	}

	edit(t, c, func() { c.Spec.Version = "4.2.5" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "capped")
	aheadIs(t, c, "4.2", "capped")
	if first := c.Status.Upgrade.Changes[0]; first.Name != broker.ChangeDeliveryLimit || first.Kept || len(first.Affected) != 2 {
		t.Errorf("the first change is %+v", first)
	}
	edit(t, c, func() {
		c.Annotations = map[string]string{v1alpha1.AnnotationAcceptChanges: broker.ChangeDeliveryLimit}
	})
	eventually(t, "the nodes keep the size limit", func() error {
		config := &corev1.ConfigMap{}
		must(t, errors.Join(get(t, c.Namespace, desired.ConfigMapName(c.Name), config), get(t, c.Namespace, claim.Name, claim)))
		if !strings.Contains(fmt.Sprint(config.Data), "max_message_size = 134217728") ||
			claim.Annotations[v1alpha1.AnnotationUpgradedFrom] != "3.13" {
			return fmt.Errorf("the configuration is %v, and the claim has %v", config.Data, claim.Annotations)
		}
		return nil
	})
	throughout(t, "nodes of 3.13 keep the interim limit", limitIs(broker.InterimDeliveryLimit))

	edit(t, c, func() { c.Spec.Version = "3.13.7" })
	eventually(t, "the reverted upgrade leaves nothing", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		policies, err := api.OperatorPolicies(t.Context(), "/")
		if err == nil && (len(policies) != 1 || len(c.Status.KeptConfig) > 0) {
			return fmt.Errorf("the operator policies are %v, and the kept lines %v", policies, c.Status.KeptConfig)
		}
		return err
	})
}

func TestARejectedCheckOfUpgradedQueuesIsReported(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	must(t, admin(t, server).PutOperatorPolicy(t.Context(), gate.InterimPolicy("/")))
	claim := makeClaim(t, c, 0)
	edit(t, claim, func() { metav1.SetMetaDataAnnotation(&claim.ObjectMeta, v1alpha1.AnnotationUpgradedFrom, "3.13") })
	exceedQuota(t, awaitJob(t, c, "upgraded"))
	eventually(t, "an event reports it", func() error { return hasEvent(t, c.Namespace, c.Name, "QueuesNotUpgraded") })
}

// Kept volumes of another version are found before a node would start on them.
func TestKeptVolumesOfAnotherVersion(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Paused = true })
	must(t, kube.Create(t.Context(), c))
	claim := makeClaim(t, c, 1)
	claim.Annotations = map[string]string{v1alpha1.AnnotationDataVersion: "3.10.8"}
	must(t, kube.Update(t.Context(), claim))
	edit(t, c, func() { c.Spec.Paused = false })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "PersistentVolumeClaim data-runtime-1 holds data of RabbitMQ 3.10.8")
	throughout(t, "no node is made", func() error {
		if err := get(t, c.Namespace, c.Name, &appsv1.StatefulSet{}); err == nil {
			return fmt.Errorf("there is a StatefulSet")
		}
		return nil
	})
}
