//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/platform"
)

const mirror = "mirror.example/hub/"

// asPlatform changes objects as platforms do: it raises the CPU, rewrites the registry, adds a toleration, overrides a label,
// and adds a key to the Secrets and ConfigMaps of applications.
func asPlatform(object client.Object) {
	rewrite := func(containers []corev1.Container) {
		for i := range containers {
			containers[i].Image = mirror + strings.TrimPrefix(containers[i].Image, mirror)
		}
	}
	switch o := object.(type) {
	case *corev1.Pod:
		rewrite(o.Spec.Containers)
	case *appsv1.StatefulSet:
		pod := &o.Spec.Template.Spec
		rewrite(pod.InitContainers)
		rewrite(pod.Containers)
		if own := (corev1.Toleration{Key: "platform", Operator: corev1.TolerationOpExists}); !slices.Contains(pod.Tolerations, own) {
			pod.Tolerations = append(pod.Tolerations, own)
		}
		pod.Containers[0].Resources.Requests[corev1.ResourceCPU] = resource.MustParse("8")
		pod.Containers[0].Resources.Limits[corev1.ResourceCPU] = resource.MustParse("8")
	default:
		if labels := o.GetLabels(); labels != nil {
			labels["app.kubernetes.io/name"] = "platform"
		}
	}
	if secret, is := object.(*corev1.Secret); is && strings.HasSuffix(secret.Name, "-binding") {
		secret.Data["platform"] = []byte("added")
	}
	if routes, is := object.(*corev1.ConfigMap); is && routes.Labels[v1alpha1.LabelRoutes] != "" {
		routes.Data["PLATFORM"] = "added"
	}
}

func nothingIsSent(t *testing.T, namespace string) {
	t.Helper()
	sent := len(writes.of(namespace))
	throughout(t, "nothing is sent, not even a dry run", func() error {
		if all := writes.of(namespace); len(all) > sent {
			return fmt.Errorf("%v", all[sent:])
		}
		return nil
	})
}

func TestAdmissionCausesNoWritesToWhatApplicationsRead(t *testing.T) {
	t.Parallel()
	c := oneNodeCluster(newNamespace(t), "runtime")
	platform.Serve(t, kube, c.Namespace, asPlatform, "pods", "configmaps", "secrets")
	server := startCluster(t, c, brokertest.V4)
	outside(t, c.Namespace, "outside", brokertest.V3).AddQueue(broker.Queue{VHost: "/", Name: "runtime.a", Durable: true})
	must(t, kube.Create(t.Context(), connectionSecret(c.Namespace, "outside."+c.Namespace+".svc:15671", "secret")))
	must(t, kube.Create(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "login"},
		StringData: map[string]string{"username": "old", "password": "p"}}))
	u, s := newWorkloadUser(c.Namespace, "app", c), newSplit(c.Namespace, func(s *v1alpha1.ClusterSplit) {
		s.Spec.Classes = s.Spec.Classes[:1]
		s.Spec.Classes[0].LoginSecretRef = &v1alpha1.LocalSecretReference{Name: "login"}
	})
	must(t, errors.Join(kube.Create(t.Context(), u), kube.Create(t.Context(), s)))
	userIs(t, u, v1alpha1.ReasonReady)
	eventually(t, "the routes and the binding exist", func() error { return get(t, c.Namespace, s.Name+"-runtime-binding", &corev1.Secret{}) })
	for range 2 { // the next planning that sees the two objects sends one dry run for each
		edit(t, s, func() { s.Spec.Migration.Quiet.Duration += time.Second })
		eventually(t, "the split is planned again", func() error {
			if must(t, get(t, s.Namespace, s.Name, s)); s.Status.ObservedGeneration != s.Generation {
				return fmt.Errorf("generation %d is not observed", s.Generation)
			}
			return nil
		})
	}
	throughout(t, "the cluster stays ready", func() error { return ready(t, c) })
	nothingIsSent(t, c.Namespace)

	first := publishedIsOn(t, c.Namespace, "app-binding", server)
	edit(t, u, func() { u.Spec.Password.Rotation = "2" })
	if userIs(t, u, v1alpha1.ReasonReady); publishedIsOn(t, c.Namespace, "app-binding", server) == first {
		t.Error("the password was not rotated")
	}
}

func TestAdmissionCausesNoWritesAndHoldsNothingUp(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Scheduling.Tolerations = []corev1.Toleration{{Key: "own", Operator: corev1.TolerationOpExists}}
	})
	platform.Serve(t, kube, c.Namespace, asPlatform, "pods", "statefulsets", "services", "configmaps", "secrets", "serviceaccounts",
		"poddisruptionbudgets", "networkpolicies")
	startCluster(t, c, brokertest.V4)
	clusterSays(t, c, v1alpha1.ConditionTuned, metav1.ConditionTrue, v1alpha1.ReasonLimitsOverridden, "resources.limits.cpu")
	pinnedTo(t, c, "")
	eventually(t, "the pods have the rendered image on record", func() error {
		var pods corev1.PodList
		must(t, kube.List(t.Context(), &pods, clusterPods(c)...))
		for _, pod := range pods.Items {
			if image := pod.Annotations[v1alpha1.AnnotationImage]; image != c.Status.Image {
				return fmt.Errorf("pod %s has %q", pod.Name, image)
			}
		}
		return nil
	})
	throughout(t, "the cluster stays ready", func() error { return ready(t, c) })
	applies := operatorLog.where(func(l logLine) bool { return l.Namespace == c.Namespace && l.Object == "StatefulSet "+c.Name })
	if len(applies) != 1 {
		t.Errorf("the StatefulSet was written %d times: %v", len(applies), applies)
	}
	nothingIsSent(t, c.Namespace)

	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Name}}
	edit(t, service, func() { service.Spec.Selector[v1alpha1.LabelCluster] = "other" })
	eventually(t, "drift is still corrected", func() error {
		if must(t, get(t, c.Namespace, c.Name, service)); service.Spec.Selector[v1alpha1.LabelCluster] != c.Name {
			return fmt.Errorf("%v", service.Spec.Selector)
		}
		return nil
	})

	before := podUIDs(t, c)
	allow(t, c, 1)
	edit(t, c, func() { c.Spec.Resources.Limits.Memory = resource.MustParse("5Gi") })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "")
	seen(t, c, "two")
	goes(t, c, "runtime-2", before)
}

func TestARewrittenImageIsNoVersionChange(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	platform.Serve(t, kube, c.Namespace, asPlatform, "pods")
	startCluster(t, c, brokertest.V4)
	pods := []string{"runtime-0", "runtime-1", "runtime-2"}
	for _, name := range pods {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: name}}
		editStatus(t, pod, func() { pod.Status.ContainerStatuses[0].ImageID = mirror + "rabbitmq@" + digestOf("a") })
	}
	pinnedTo(t, c, "rabbitmq:4.3@"+digestOf("a"))
	seen(t, c, "pinned")
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })

	setCPU(t, c, "4") // the pods are outdated, and their image is the same
	seen(t, c, "two")
	throughout(t, "the outdated pods keep their recorded image", func() error {
		pod := &corev1.Pod{}
		must(t, get(t, c.Namespace, "runtime-0", pod))
		if image := pod.Annotations[v1alpha1.AnnotationImage]; !strings.HasPrefix(image, "rabbitmq:4.3") {
			return fmt.Errorf("it is %q", image)
		}
		return nil
	})
	pinnedTo(t, c, "rabbitmq:4.3@"+digestOf("a"))
}

func TestALoweredMemoryLimitAndMaintenanceModeAreNamed(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "runtime-1"}}
	resize := func(limit string) {
		editStatus(t, pod, func() {
			pod.Status.ContainerStatuses[0].Resources.Limits[corev1.ResourceMemory] = resource.MustParse(limit)
		})
	}
	resize("1Gi")
	clusterSays(t, c, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonLimitsOverridden, "set resources.limits.memory to")
	resize("8Gi")
	clusterSays(t, c, v1alpha1.ConditionTuned, metav1.ConditionTrue, v1alpha1.ReasonLimitsOverridden, "resources.limits.memory")

	nodes := nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2"})
	nodes[1].BeingDrained = new(true)
	server.SetNodes(nodes...)
	editStatus(t, pod, func() {
		container := &pod.Status.ContainerStatuses[0]
		pod.Status.Conditions[0].Status, container.Ready, container.Started = corev1.ConditionFalse, false, new(true)
		container.State.Running = &corev1.ContainerStateRunning{}
	})
	says(t, c, v1alpha1.ReasonNodeNotReady, "rabbitmq-upgrade revive")
}
