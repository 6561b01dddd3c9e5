//go:build e2e

package e2e_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/cluster"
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

// rabbitMQImage is the image that the installed operator uses for a version.
func rabbitMQImage(t *testing.T, version string) string {
	t.Helper()
	args := kubectlIn(t, cluster.Namespace, "get", "deployment", cluster.Release, "-o", "jsonpath={.spec.template.spec.containers[0].args}")
	template := regexp.MustCompile(`--rabbitmq-image=([^"]+)`).FindStringSubmatch(args)
	if template == nil {
		t.Fatalf("the operator's arguments name no image: %s", args)
	}
	return strings.ReplaceAll(template[1], desired.VersionPlaceholder, version)
}
