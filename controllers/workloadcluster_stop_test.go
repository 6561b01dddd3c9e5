//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func setHas(t *testing.T, c *v1alpha1.WorkloadCluster, nodes int32) func() error {
	return func() error {
		set := &appsv1.StatefulSet{}
		if err := get(t, c.Namespace, c.Name, set); err != nil {
			return err
		}
		if *set.Spec.Replicas != nodes {
			return fmt.Errorf("the StatefulSet has %d replicas", *set.Spec.Replicas)
		}
		return nil
	}
}

func removePods(t *testing.T, c *v1alpha1.WorkloadCluster) {
	t.Helper()
	for i := range 3 {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: desired.PodName(c.Name, i)}}
		must(t, kube.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
	}
}

// B5: with replicas 0 all nodes stop together, which is said and is no error; whatever number is wanted then, as many come back as there were.
func TestStoppedClusterComesBackAsItWas(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	p := newPolicy(c, "orders")
	must(t, kube.Create(t.Context(), p))
	readyPolicy(t, p)
	config := &corev1.ConfigMap{}
	must(t, get(t, c.Namespace, desired.ConfigMapName(c.Name), config))

	edit(t, c, func() { c.Spec.Replicas = new(int32(0)) })
	eventually(t, "the StatefulSet has no nodes", setHas(t, c, 0))
	must(t, get(t, c.Namespace, c.Name, c))
	if c.Status.Stopped == nil || c.Status.Stopped.Nodes != 3 {
		t.Fatalf("status.stopped is %+v", c.Status.Stopped)
	}
	removePods(t, c)
	eventually(t, "the status says so", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		for _, condition := range c.Status.Conditions {
			if condition.Type == v1alpha1.ConditionReady && condition.Reason == v1alpha1.ReasonStopped && strings.Contains(condition.Message, "set replicas to 3 to start the cluster again") {
				return nil
			}
		}
		return fmt.Errorf("%+v", c.Status.Conditions)
	})
	policyIs(t, p, v1alpha1.ConditionReady, metav1.ConditionUnknown, v1alpha1.ReasonStopped)
	now := &corev1.ConfigMap{}
	must(t, get(t, c.Namespace, config.Name, now))
	for file, text := range config.Data { // another node may have become the one that empty nodes join
		if file != "05-cluster-size.conf" && now.Data[file] != text {
			t.Errorf("%s has changed: %s, was %s", file, now.Data[file], text)
		}
	}
	before := writes.of(c.Namespace)
	throughout(t, "nothing is written", func() error {
		if now := writes.of(c.Namespace); len(now) != len(before) {
			return fmt.Errorf("%v", now[len(before):])
		}
		return nil
	})

	edit(t, c, func() { c.Spec.Replicas = new(int32(1)) })
	eventually(t, "all that stopped start", setHas(t, c, 3))
	throughout(t, "all of them stay until they are back", setHas(t, c, 3))
	edit(t, c, func() { c.Spec.Replicas = new(int32(3)) })
	playKubelet(t, c, server)
	eventually(t, "the cluster is ready again", func() error { return readyAgain(t, c) })
	eventually(t, "what was recorded is forgotten", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if c.Status.Stopped != nil {
			return errors.New("status.stopped is still there")
		}
		return nil
	})
	readyPolicy(t, p)
}

// The pods of a namespace that is deleted as a whole are stopped before Kubernetes comes to them.
func TestPodsGoWithTheirNamespace(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	must(t, kube.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: c.Namespace}}))
	eventually(t, "the pods are gone", func() error {
		for i := range 3 {
			if err := get(t, c.Namespace, desired.PodName(c.Name, i), &corev1.Pod{}); !apierrors.IsNotFound(err) {
				return fmt.Errorf("pod %d: %v", i, err)
			}
		}
		return nil
	})
	before := writes.of(c.Namespace)
	throughout(t, "nothing more is written there", func() error {
		if now := writes.of(c.Namespace); len(now) != len(before) {
			return fmt.Errorf("%v", now[len(before):])
		}
		return nil
	})
}
