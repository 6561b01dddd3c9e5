//go:build e2e

package e2e_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/platform"
)

// behindMirror gives a cluster an image that does not exist, and serves a webhook that rewrites it to one that the nodes have. In a
// StatefulSet, the webhook also raises the CPU request and adds a toleration. The API server has to reach this machine's loopback.
func behindMirror(t *testing.T, c *v1alpha1.WorkloadCluster, resources ...string) {
	t.Helper()
	const upstream, mirror = "upstream.invalid/", "localhost/warren/"
	c.Spec.Image = upstream + "rabbitmq:" + c.Spec.Version + "-management"
	rewrite := func(pod *corev1.PodSpec) {
		for _, containers := range [][]corev1.Container{pod.InitContainers, pod.Containers} {
			for i := range containers {
				containers[i].Image = strings.Replace(containers[i].Image, upstream, mirror, 1)
			}
		}
	}
	platform.Serve(t, k.Client, c.Namespace, func(object client.Object) {
		switch o := object.(type) {
		case *corev1.Pod:
			rewrite(&o.Spec)
		case *appsv1.StatefulSet:
			pod := &o.Spec.Template.Spec
			rewrite(pod)
			pod.Containers[0].Resources.Requests[corev1.ResourceCPU] = quantity("150m")
			if own := (corev1.Toleration{Key: "platform", Operator: corev1.TolerationOpExists}); !slices.Contains(pod.Tolerations, own) {
				pod.Tolerations = append(pod.Tolerations, own)
			}
		}
	}, resources...)
}

// TestAnUpdateRollsOutBehindAWebhook checks that a cluster whose StatefulSet admission changes becomes Ready, and restarts for a new limit.
func TestAnUpdateRollsOutBehindAWebhook(t *testing.T) {
	if k.Kind != "local" {
		t.Skip("the API server cannot reach the test's webhook")
	}
	t.Parallel()
	r := k.Rabbit("e2e-admission", "orders")
	ownNamespace(t, r.Namespace)
	explainFailure(t, r.Namespace)
	c := single(r.Namespace, r.Name, "4.3")
	behindMirror(t, c, "pods", "statefulsets")
	createAll(t, c)
	waitCluster(t, c.Namespace, c.Name)
	declareClassic(t, r, 10, "kept")
	patch(t, c.Namespace, c.Name, `{"resources": {"limits": {"memory": "2Gi"}}}`)
	eventually(t, patience, "the pod has the new limit and the webhook's request", func(ctx context.Context) (string, error) {
		pods, err := r.Pods(ctx)
		if len(pods) != 1 {
			return "there is no pod", err
		}
		if has := pods[0].Spec.Containers[0].Resources; has.Limits.Memory().String() != "2Gi" || has.Requests.Cpu().String() != "150m" {
			return has.String(), err
		}
		return "", err
	})
	waitCluster(t, c.Namespace, c.Name)
	wantBacklog(t, r, 10, "kept")
}
