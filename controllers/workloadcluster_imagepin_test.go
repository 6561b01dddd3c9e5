//go:build api

package controllers_test

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func digestOf(letter string) string { return "sha256:" + strings.Repeat(letter, 64) }

// pulled plays the kubelet, which reports the digests of the pods' images, by index.
func pulled(t *testing.T, c *v1alpha1.WorkloadCluster, digests ...string) {
	t.Helper()
	for i, digest := range digests {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: desired.PodName(c.Name, i)}}
		editStatus(t, pod, func() { pod.Status.ContainerStatuses[0].ImageID = "docker.io/library/rabbitmq@" + digest })
	}
}

func pinnedTo(t *testing.T, c *v1alpha1.WorkloadCluster, want string) {
	t.Helper()
	eventually(t, "the image is pinned to "+want, func() error {
		if err := get(t, c.Namespace, c.Name, c); err != nil {
			return err
		}
		if c.Status.PinnedImage != want || c.Status.Image != "rabbitmq:"+c.Spec.Version {
			return fmt.Errorf("%q is pinned to %q", c.Status.Image, c.Status.PinnedImage)
		}
		return nil
	})
}

func TestPinningRestartsNothingAndAPatchUpgradeRolls(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	allow(t, c, 1)
	before := podUIDs(t, c)
	nodes := nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2"})
	nodes[0].RabbitMQVersion, nodes[1].RabbitMQVersion, nodes[2].RabbitMQVersion = "4.3.5", "4.3.7", "4.3.5"
	server.SetNodes(nodes...)
	clusterSays(t, c, v1alpha1.ConditionFeatureFlagsEnabled, metav1.ConditionUnknown, v1alpha1.ReasonUnknown, "they run different versions")
	server.SetFeatureFlags(broker.FeatureFlag{Name: "of_a_later_patch", Stability: "stable"})
	pulled(t, c, digestOf("a"), digestOf("b"), digestOf("a"))
	pinnedTo(t, c, "rabbitmq:4.3@"+digestOf("b"))
	if pod := seen(t, c, "pinned").Spec.Template.Spec; pod.Containers[0].Image != c.Status.PinnedImage ||
		pod.InitContainers[0].Image != c.Status.PinnedImage {
		t.Errorf("new pods get %s and %s", pod.InitContainers[0].Image, pod.Containers[0].Image)
	}
	eventually(t, "Kubernetes sees no unfinished rollout", func() error {
		var pods corev1.PodList
		must(t, kube.List(t.Context(), &pods, client.InNamespace(c.Namespace),
			client.MatchingLabels{appsv1.ControllerRevisionHashLabelKey: "pinned"}))
		if len(pods.Items) != len(before) {
			return fmt.Errorf("%d pods have the latest revision", len(pods.Items))
		}
		return ready(t, c)
	})
	stay(t, c, before)
	flags, err := admin(t, server).FeatureFlags(t.Context())
	if err != nil || len(flags) != 1 || flags[0].Enabled {
		t.Errorf("with mixed patch releases the feature flags are %+v (%v)", flags, err)
	}

	edit(t, c, func() { c.Spec.Version = "4.3.8" })
	pinnedTo(t, c, "")
	seen(t, c, "patched")
	goes(t, c, "runtime-2", before)
	delete(before, "runtime-2")
	stay(t, c, before)
}

// The volumes are all that is left: the status, the StatefulSet and the pods are gone, and the WorkloadCluster has a new UID.
func TestThePinIsRestoredFromTheVolumes(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	claim := makeClaim(t, c, 0)
	pulled(t, c, digestOf("a"), digestOf("a"), digestOf("a"))
	pinnedTo(t, c, "rabbitmq:4.3@"+digestOf("a"))
	seen(t, c, "pinned")
	eventually(t, "the claim has the pin", func() error {
		must(t, get(t, c.Namespace, claim.Name, claim))
		if !strings.Contains(claim.Annotations[v1alpha1.AnnotationImagePin], digestOf("a")) {
			return fmt.Errorf("annotations are %v", claim.Annotations)
		}
		return nil
	})

	restored := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Paused = true })
	must(t, kube.Create(t.Context(), restored))
	volume := makeClaim(t, restored, 0)
	edit(t, volume, func() { volume.Annotations = claim.Annotations })
	for _, name := range []string{desired.CookieSecretName(c.Name), desired.AdminSecretName(c.Name)} {
		var secret corev1.Secret
		must(t, get(t, c.Namespace, name, &secret))
		secret.ObjectMeta = metav1.ObjectMeta{Namespace: restored.Namespace, Name: name, Labels: secret.Labels}
		must(t, kube.Create(t.Context(), &secret))
	}
	edit(t, restored, func() { restored.Spec.Paused = false })
	pinnedTo(t, restored, c.Status.PinnedImage)
}
