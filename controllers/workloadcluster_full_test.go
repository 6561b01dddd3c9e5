//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// Pods with the readiness probe of an older operator turn unready when their nodes are full.
func TestUnreadyNodesThatServeAreReplacedOneAtATime(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	before := podUIDs(t, c)
	allow(t, c, 0)
	for name := range before {
		pod := &corev1.Pod{}
		must(t, get(t, c.Namespace, name, pod))
		pod.Status.Conditions[0].Status, pod.Status.Conditions[0].LastTransitionTime = corev1.ConditionFalse,
			metav1.NewTime(time.Now().Add(-time.Hour))
		container := &pod.Status.ContainerStatuses[0]
		container.Ready, container.Started, container.State.Running = false, new(true), &corev1.ContainerStateRunning{}
		must(t, kube.Status().Update(t.Context(), pod))
	}
	setCPU(t, c, "4")
	set := seen(t, c, "two")
	for _, name := range []string{"runtime-2", "runtime-1", "runtime-0"} {
		goes(t, c, name, before)
		delete(before, name)
		stay(t, c, before)
		pod := podOf(set, name)
		pod.Labels[appsv1.ControllerRevisionHashLabelKey] = "two"
		createPod(t, pod)
	}
}

func TestAFullNodeIsReportedAndStaysReady(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: new(int32(20))}
	})
	server := startCluster(t, c, brokertest.V4)
	must(t, conditionIs(c.Status.Conditions, v1alpha1.ConditionConnectionsAvailable, metav1.ConditionUnknown, v1alpha1.ReasonUnknown))
	reports := func(plain, secure int64, status metav1.ConditionStatus, reason string) {
		var connections []broker.Connection
		for port, count := range map[int]int64{desired.PortAMQP: plain, desired.PortAMQPS: secure} {
			for i := range count {
				name := fmt.Sprintf("10.0.0.1:%d -> 10.0.0.2:%d", i, port)
				connections = append(connections, broker.Connection{Name: name, Node: desired.NodeAt(c, 0), Protocol: "AMQP 0-9-1"})
			}
		}
		open := plain + secure
		server.SetConnections(connections)
		server.SetRuntime(broker.Runtime{Schedulers: new(2), SchedulersOnline: new(2), Connections: &open})
		eventually(t, reason, func() error {
			return errors.Join(ready(t, c), conditionIs(c.Status.Conditions, v1alpha1.ConditionConnectionsAvailable, status, reason))
		})
	}
	reports(20, 0, metav1.ConditionFalse, v1alpha1.ReasonConnectionLimitReached)
	reports(19, 19, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
	reports(1, 20, metav1.ConditionFalse, v1alpha1.ReasonConnectionLimitReached)
	reports(19, 0, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
}

func TestAPodMovesToAPoolThatScalesFromZero(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	before := podUIDs(t, c)
	allow(t, c, 1)
	edit(t, c, func() { c.Spec.Scheduling.NodeSelector = map[string]string{"pool": c.Namespace} })
	setCPU(t, c, "4")
	seen(t, c, "two")
	says(t, c, v1alpha1.ReasonRollingUpdate, "set scheduling.nodesOnDemand")
	edit(t, c, func() { c.Spec.Scheduling.NodesOnDemand = true })
	eventually(t, "the first pod goes", func() error {
		seen(t, c, "two")
		if podUIDs(t, c)["runtime-2"] != "" {
			mendEviction(t, c, "runtime-2")
			must(t, get(t, c.Namespace, c.Name, c))
			return errors.New("it is there; " + nodesReadySays(c))
		}
		return nil
	})
	delete(before, "runtime-2")
	stay(t, c, before)
}
