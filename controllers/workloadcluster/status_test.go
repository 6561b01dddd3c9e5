package workloadcluster

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/status/statustest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/limits"
)

var noon = time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)

const gibi = int64(1) << 30

func ptr[T any](v T) *T { return &v }

// healthy is a cluster of three nodes in which all is well, changed by edits.
func healthy(edits ...func(*state)) state {
	object := &v1alpha1.WorkloadCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: "runtime", Generation: 3},
		Spec: v1alpha1.WorkloadClusterSpec{
			WorkloadClass: "runtime", Replicas: ptr(int32(3)), Version: "4.3",
			Resources: v1alpha1.ClusterResources{Limits: v1alpha1.ResourceLimits{CPU: resource.MustParse("2"), Memory: resource.MustParse("4Gi")}},
			Storage:   v1alpha1.StorageSpec{Size: resource.MustParse("10Gi")},
			Memory:    v1alpha1.MemorySpec{HighWatermark: 0.6},
		},
	}
	in := state{
		Object: object, Tuning: tuning.Decide(object.Spec),
		StatefulSet: &appsv1.StatefulSet{Status: appsv1.StatefulSetStatus{Replicas: 3, ReadyReplicas: 3, UpdatedReplicas: 3, CurrentRevision: "r1", UpdateRevision: "r1"}},
		Broker:      Broker{Asked: true, Overview: broker.Overview{RabbitMQVersion: "4.3.6"}},
		Runtime:     map[string]broker.Runtime{},
	}
	in.StatefulSet.Spec.Template.Spec.Containers = []corev1.Container{{Name: "rabbitmq", Image: "rabbitmq:4.3-management"}}
	var figures []tuning.Observed
	for i := range 3 {
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: fmt.Sprintf("runtime-%d", i)}}
		pod.Spec.NodeName = fmt.Sprintf("host-%d", i)
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionTrue}, {Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		in.Pods = append(in.Pods, pod)
		in.Broker.Nodes = append(in.Broker.Nodes, broker.Node{
			Name: "rabbit@" + pod.Name + ".runtime-nodes.messaging", Running: true,
			MemoryUsed: ptr(gibi), MemoryLimit: in.Tuning.MemoryHighWatermark, MemoryAlarm: ptr(false), DiskAlarm: ptr(false),
		})
		in.Runtime[pod.Name] = broker.Runtime{Schedulers: ptr(2), SchedulersOnline: ptr(2)}
		figures = append(figures, tuning.Observed{Node: pod.Name, CPULimit: ptr(int64(2000)), MemoryLimit: ptr(4 * gibi), SchedulersOnline: ptr(2),
			MemoryHighWatermark: in.Tuning.MemoryHighWatermark, DiskFreeLimit: in.Tuning.DiskFreeLimit})
	}
	in.Checks = tuning.Verify(in.Tuning, 3, figures)
	for _, edit := range edits {
		edit(&in)
	}
	return in
}

func notReady(i int) func(*state) {
	return func(in *state) { in.Pods[i].Status.Conditions[1].Status = corev1.ConditionFalse }
}

func waits(i int, reason, message string) func(*state) {
	return func(in *state) {
		in.Pods[i].Status.ContainerStatuses = []corev1.ContainerStatus{{State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}}}
	}
}

// runs: the kubelet said last that the container of a pod runs and is ready.
func runs(i int) func(*state) {
	return func(in *state) {
		in.Pods[i].Status.ContainerStatuses = []corev1.ContainerStatus{{Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	}
}

// fails: the container of a pod runs and is not ready, and the pod has not been since so long after the container began.
func fails(i int, started bool, after time.Duration) func(*state) {
	return all(notReady(i), runs(i), func(in *state) {
		c := &in.Pods[i].Status.ContainerStatuses[0]
		c.Name, c.Ready, c.Started, c.State.Running.StartedAt.Time = "rabbitmq", false, &started, noon.Add(-after)
		in.Pods[i].Status.Conditions[1].LastTransitionTime.Time = noon
	})
}

func problem(reason, message string) func(*state) {
	return func(in *state) { in.Problem = &status.Problem{Reason: reason, Message: message} }
}

func withAdmin(in *state) { in.Object.Spec.Admin = &v1alpha1.AdminSpec{Rotation: "1"} }

func withLimits(plan limits.Plan) func(*state) {
	return func(in *state) { in.Object.Spec.Limits, in.Limits = &v1alpha1.LimitsSpec{}, &Limits{Plan: plan} }
}

func paused(in *state) { in.Object.Spec.Paused = true }

func all(edits ...func(*state)) func(*state) {
	return func(in *state) {
		for _, edit := range edits {
			edit(in)
		}
	}
}

func TestConditionsOfACluster(t *testing.T) {
	const (
		yes     = metav1.ConditionTrue
		no      = metav1.ConditionFalse
		unknown = metav1.ConditionUnknown
	)
	for _, c := range []struct {
		name      string
		edit      func(*state)
		condition string
		Status    metav1.ConditionStatus
		Reason    string
		says      string
	}{
		{"all is well", all(), v1alpha1.ConditionReconciled, yes, v1alpha1.ReasonAsExpected, "match the spec"},
		{"paused", paused, v1alpha1.ConditionReconciled, yes, v1alpha1.ReasonPaused, "spec.paused"},
		{"a name is taken", problem(v1alpha1.ReasonNameTaken, "Service x belongs to y"), v1alpha1.ConditionReconciled, no, v1alpha1.ReasonNameTaken, "Service x belongs to y"},
		{"B11: a Secret is missing", problem(v1alpha1.ReasonSecretMissing, "restore it"), v1alpha1.ConditionReconciled, no, v1alpha1.ReasonSecretMissing, "restore it"},
		{"D5: what is done about credentials that the broker refuses", func(in *state) {
			in.Broker.Err, in.Admin.Mending = &broker.Error{Kind: broker.Unauthorized, Op: "log in"}, "Job x sets them"
		}, v1alpha1.ConditionBrokerReachable, no, v1alpha1.ReasonAuthFailed, "; Job x sets them"},
		{"credentials as wanted", withAdmin, v1alpha1.ConditionCredentialsInForce, yes, v1alpha1.ReasonAsExpected, ""},
		{"D4: credentials that cannot be had", all(withAdmin, func(in *state) {
			in.Admin.Problem = &status.Problem{Reason: v1alpha1.ReasonSecretMissing, Message: "vault"}
		}),
			v1alpha1.ConditionCredentialsInForce, no, v1alpha1.ReasonSecretMissing, "vault"},
		{"credentials that wait", all(withAdmin, func(in *state) { in.Admin.Waits = "until then" }), v1alpha1.ConditionCredentialsInForce, unknown, v1alpha1.ReasonPending, "until then"},
		{"limits in force", withLimits(limits.Plan{}), v1alpha1.ConditionLimitsInForce, yes, v1alpha1.ReasonAsExpected, ""},
		{"limits of nobody", withLimits(limits.Plan{Absent: []string{`user "a"`, `vhost "b"`}}), v1alpha1.ConditionLimitsInForce, no, v1alpha1.ReasonNotFound, `there is no user "a", no vhost "b"`},
		{"limits just written", withLimits(limits.Plan{Recorded: true}), v1alpha1.ConditionLimitsInForce, no, v1alpha1.ReasonNotInForce, ""},
		{"a wrong spec is reported while paused", all(paused, problem(v1alpha1.ReasonInvalidSpec, "bad")), v1alpha1.ConditionReconciled, no, v1alpha1.ReasonInvalidSpec, "bad"},

		{"all have a place", all(), v1alpha1.ConditionSchedulable, yes, v1alpha1.ReasonAsExpected, ""},
		{"A6: the scheduler's words", func(in *state) {
			in.Pods[1].Status.Conditions[0] = corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: "0/3 nodes are available: 3 node(s) didn't match"}
		}, v1alpha1.ConditionSchedulable, no, v1alpha1.ReasonUnschedulable, "pod runtime-1: 0/3 nodes are available: 3 node(s) didn't match"},
		{"what the scheduler tries again by itself", func(in *state) {
			in.Pods[1].Status.Conditions[0] = corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonSchedulerError, Message: "the object has been modified"}
		}, v1alpha1.ConditionSchedulable, yes, v1alpha1.ReasonAsExpected, ""},

		{"all nodes are ready", all(), v1alpha1.ConditionNodesReady, yes, v1alpha1.ReasonAsExpected, "3 nodes ready"},
		{"not made yet", func(in *state) { in.StatefulSet = nil }, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "not created yet"},
		{"the first start is no rolling update", func(in *state) {
			in.Pods, in.StatefulSet.Status = nil, appsv1.StatefulSetStatus{CurrentRevision: "r1", UpdateRevision: "r1"}
		}, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "0 of 3"},
		{"the first start, not seen by its controller yet", func(in *state) {
			in.Pods, in.StatefulSet.Status, in.StatefulSet.Generation = nil, appsv1.StatefulSetStatus{}, 1
		}, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "0 of 3"},
		{"more nodes start", all(notReady(2), func(in *state) { in.StatefulSet.Status.UpdatedReplicas = 2 }), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "2 of 3"},
		{"a rolling update", func(in *state) {
			in.Rollout = gate.Decision{Verb: gate.Wait, Latest: 1, Rolling: true, Pod: "runtime-1", Why: "its node is quorum-critical for: orders"}
		}, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonRollingUpdate, "1 of 3 nodes have the latest revision, 3 ready; pod runtime-1: its node is quorum-critical for: orders"},
		{"a node without one of its plugins speaks before the update that it holds up", func(in *state) {
			in.Rollout = gate.Decision{Verb: gate.Wait, Latest: 1, Rolling: true, Unplugged: true}
			in.Plugins.Missing = "node rabbit@c does not run own"
		}, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonPluginMissing, "node rabbit@c does not run own, because the image does not contain it"},
		{"a StatefulSet that has just been changed may restart nothing", func(in *state) { in.Outdated = true }, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonPending, "3 of 3"},
		{"nor one that its controller has not seen", func(in *state) { in.StatefulSet.Generation = 2 }, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonPending, "3 of 3"},
		{"B1: the broken node speaks before the update that it holds up", all(notReady(2), waits(2, "CrashLoopBackOff", "back-off 5m0s"), func(in *state) { in.Rollout = gate.Decision{Verb: gate.Wait, Rolling: true} }),
			v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeNotReady, "pod runtime-2: CrashLoopBackOff: back-off 5m0s"},
		{"B1: an image that does not exist, without a message", all(notReady(0), waits(0, "ImagePullBackOff", "")), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeNotReady, "pod runtime-0: ImagePullBackOff"},
		{"containers being made are no fault", all(notReady(0), waits(0, "ContainerCreating", "")), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "2 of 3"},
		{"a pod that goes is not ready, and the queues that hold it are named", func(in *state) {
			in.Pods[0].DeletionTimestamp = &metav1.Time{Time: noon}
			in.Rollout = gate.Decision{Verb: gate.Wait, Latest: 3, Pod: "runtime-0", Why: "it waits for orders"}
		}, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeStopping, "2 of 3 nodes ready; pod runtime-0: it waits for orders"},
		{"a host that is silent", all(notReady(1), runs(1)), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeDown,
			"2 of 3 nodes ready; Kubernetes node host-1, which runs pod runtime-1, is unreachable"},
		{"a host that is silent for so long that its pod is to go", all(notReady(1), runs(1), func(in *state) {
			in.Pods[1].DeletionTimestamp = &metav1.Time{Time: noon}
		}), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeDown, "when you delete its Node object"},
		{"a pod that is not ready yet, on a host that speaks", fails(1, false, -time.Second), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "2 of 3 nodes ready; not ready: runtime-1"},
		{"one between its two probes", fails(1, true, -time.Second), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "not ready: runtime-1"},
		{"a container that began anew before the kubelet told of its end", fails(1, false, time.Second), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "not ready: runtime-1"},
		{"a node that has ceased to answer", fails(1, true, time.Hour), v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeNotReady,
			"2 of 3 nodes ready; pod runtime-1: container rabbitmq is running but has failed its readiness probe since 2026-11-30T12:00:00Z"},
		{"maintenance mode is a possible cause if the broker is not asked", all(fails(1, true, time.Hour), func(in *state) { in.Broker = Broker{} }),
			v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeNotReady, "runtime-1 -c rabbitmq -- rabbitmq-upgrade revive"},
		{"it speaks before the update that it holds up", all(fails(1, true, time.Hour), func(in *state) { in.Rollout = gate.Decision{Verb: gate.Wait, Rolling: true} }),
			v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeNotReady, "pod runtime-1: container"},
		{"a node that is drained since its pod goes", all(fails(1, true, time.Hour), func(in *state) { in.Pods[1].DeletionTimestamp = &metav1.Time{Time: noon} }),
			v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodeStopping, "2 of 3"},
		{"pods that the API server refuses", func(in *state) {
			in.Pods = in.Pods[:2]
			in.Rollout = gate.Decision{Verb: gate.Wait, Latest: 2, Why: "2 of 3 pods exist: exceeded quota"}
		}, v1alpha1.ConditionNodesReady, no, v1alpha1.ReasonNodesStarting, "2 of 3 nodes ready; 2 of 3 pods exist: exceeded quota"},

		{"one cluster", all(), v1alpha1.ConditionBrokerReachable, yes, v1alpha1.ReasonAsExpected, "3 nodes run"},
		{"G2: no statistics", func(in *state) { in.Broker.Overview.StatisticsOff = true }, v1alpha1.ConditionBrokerReachable, yes, v1alpha1.ReasonStatsDisabled, "with statistics disabled"},
		{"nobody to ask", func(in *state) { in.Broker = Broker{} }, v1alpha1.ConditionBrokerReachable, unknown, v1alpha1.ReasonWaitingForNode, ""},
		{"D5: 401", func(in *state) {
			in.Broker = Broker{Asked: true, Err: fmt.Errorf("x: %w", &broker.Error{Kind: broker.Unauthorized, Op: "get overview", Reason: "401"})}
		}, v1alpha1.ConditionBrokerReachable, no, v1alpha1.ReasonAuthFailed, "Secret runtime-admin"},
		{"no answer", func(in *state) {
			in.Broker = Broker{Asked: true, Err: &broker.Error{Kind: broker.Unavailable, Op: "get overview", Reason: "timed out"}}
		}, v1alpha1.ConditionBrokerReachable, no, v1alpha1.ReasonUnreachable, "timed out"},
		{"a node apart", func(in *state) { in.Broker.Nodes = in.Broker.Nodes[:2] }, v1alpha1.ConditionBrokerReachable, no, v1alpha1.ReasonNotClustered, "2 of 3"},
		{"a node down", func(in *state) { in.Broker.Nodes[1] = broker.Node{Name: "rabbit@b"} }, v1alpha1.ConditionBrokerReachable, no, v1alpha1.ReasonNodeDown, "rabbit@b"},

		{"no alarm", all(), v1alpha1.ConditionAlarmsClear, yes, v1alpha1.ReasonAsExpected, ""},
		{"A5: a disk alarm", func(in *state) { in.Broker.Nodes[2].DiskAlarm = ptr(true) }, v1alpha1.ConditionAlarmsClear, no, v1alpha1.ReasonAlarm, "disk on rabbit@runtime-2"},
		{"A3: a memory alarm counts though another node is silent", func(in *state) {
			in.Broker.Nodes[0].MemoryAlarm, in.Broker.Nodes[1].MemoryAlarm = ptr(true), nil
		}, v1alpha1.ConditionAlarmsClear, no, v1alpha1.ReasonAlarm, "memory on rabbit@runtime-0"},
		{"G2: an alarm that is not said is not clear", func(in *state) { in.Broker.Nodes[1].DiskAlarm = nil }, v1alpha1.ConditionAlarmsClear, unknown, v1alpha1.ReasonUnknown, "rabbit@runtime-1"},
		{"G2: no node, no word", func(in *state) { in.Broker.Nodes = nil }, v1alpha1.ConditionAlarmsClear, unknown, v1alpha1.ReasonUnknown, ""},
		{"not asked", func(in *state) { in.Broker = Broker{} }, v1alpha1.ConditionAlarmsClear, unknown, v1alpha1.ReasonUnknown, ""},
		{"no answer about alarms", func(in *state) { in.Broker.Err = fmt.Errorf("cut") }, v1alpha1.ConditionAlarmsClear, unknown, v1alpha1.ReasonUnknown, ""},

		{"as tuned", all(), v1alpha1.ConditionTuned, yes, v1alpha1.ReasonAsExpected, "every node"},
		{"A1: a node with the host's schedulers", func(in *state) {
			in.Checks = tuning.Verify(in.Tuning, 3, []tuning.Observed{{SchedulersOnline: ptr(36)}})
		}, v1alpha1.ConditionTuned, no, v1alpha1.ReasonNotInForce, "schedulers is 36, expected 2"},
		{"A1: nodes try another number", func(in *state) {
			in.Search.Search = &v1alpha1.SchedulerSearch{Count: 2, Trying: ptr(int32(4)), Message: "comparing 2 with 4 schedulers"}
			i := slices.IndexFunc(in.Checks, func(c tuning.Check) bool { return c.Name == tuning.Schedulers })
			in.Checks[i].InForce = no
		}, v1alpha1.ConditionTuned, yes, v1alpha1.ReasonAsExpected, "alternates: comparing 2 with 4 schedulers"},
		{"A1: silence is not agreement", func(in *state) { in.Checks = tuning.Verify(in.Tuning, 3, nil) }, v1alpha1.ConditionTuned, unknown, v1alpha1.ReasonWaitingForNode, "schedulers"},
		{"A1: no CPU limit is warned of", func(in *state) {
			in.Object.Spec.Resources.Unlimited = []v1alpha1.LimitedResource{v1alpha1.UnlimitedCPU}
			in.Tuning, in.Checks = tuning.Decide(in.Object.Spec), nil
		}, v1alpha1.ConditionTuned, yes, v1alpha1.ReasonNoLimit, "no CPU limit"},
		{"volumes of nodes that have left do not grow", func(in *state) {
			for i := range int32(5) {
				claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: desired.ClaimName(in.Object, i)}}
				claim.Status.Phase, claim.Status.Capacity = corev1.ClaimBound, corev1.ResourceList{corev1.ResourceStorage: resource.MustParse([]string{"10Gi", "5Gi"}[i/3])}
				in.Claims = append(in.Claims, claim)
			}
		}, v1alpha1.ConditionVolumesReady, yes, v1alpha1.ReasonAsExpected, "3 volumes of at least 10Gi"},
		{"A3: a request below the limit is warned of, and is no missing limit", func(in *state) {
			in.Object.Spec.Resources.Requests = &v1alpha1.ResourceRequests{Memory: ptr(resource.MustParse("2Gi"))}
			in.Tuning = tuning.Decide(in.Object.Spec)
		}, v1alpha1.ConditionTuned, yes, v1alpha1.ReasonAsExpected, "2Gi is less than the limit 4Gi"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := ForCluster(healthy(c.edit), noon)
			statustest.ExpectCondition(t, got.Conditions, c.condition, c.Status, c.Reason, c.says)
		})
	}
}

func TestSchedulersOfModeAuto(t *testing.T) {
	got := ForCluster(healthy(func(in *state) { in.Search.Search = &v1alpha1.SchedulerSearch{Count: 2} }), noon)
	if got.Schedulers != "2 (auto)" || got.SchedulerSearch.Count != 2 {
		t.Errorf("%q, %+v", got.Schedulers, got.SchedulerSearch)
	}
}

// Ready is the first condition that is False, else the first that is Unknown.
func TestReadyOfACluster(t *testing.T) {
	silent := func(in *state) { in.Broker = Broker{} }
	alarm := func(in *state) { in.Broker.Nodes[0].DiskAlarm = ptr(true) }
	untuned := func(in *state) {
		in.Checks = tuning.Verify(in.Tuning, 3, []tuning.Observed{{SchedulersOnline: ptr(36)}})
	}
	for _, c := range []struct {
		name   string
		edit   func(*state)
		Status metav1.ConditionStatus
		Reason string
	}{
		{"all is well", all(), metav1.ConditionTrue, v1alpha1.ReasonReady},
		{"paused and well", paused, metav1.ConditionTrue, v1alpha1.ReasonReady},
		{"the spec comes first", all(problem(v1alpha1.ReasonInvalidSpec, "x"), notReady(0), alarm, untuned), metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec},
		{"then the nodes", all(notReady(0), alarm, untuned), metav1.ConditionFalse, v1alpha1.ReasonNodesStarting},
		{"then alarms", all(alarm, untuned), metav1.ConditionFalse, v1alpha1.ReasonAlarm},
		{"then tuning", untuned, metav1.ConditionFalse, v1alpha1.ReasonNotInForce},
		{"False before Unknown", all(silent, untuned), metav1.ConditionFalse, v1alpha1.ReasonNotInForce},
		{"Unknown is not ready", silent, metav1.ConditionUnknown, v1alpha1.ReasonWaitingForNode},
	} {
		t.Run(c.name, func(t *testing.T) {
			statustest.ExpectCondition(t, ForCluster(healthy(c.edit), noon).Conditions, v1alpha1.ConditionReady, c.Status, c.Reason, "")
		})
	}
}

func TestReadyCountsTheNodesThatRunBeforeAScaleIn(t *testing.T) {
	in := healthy(func(in *state) { in.Object.Spec.Replicas = ptr(int32(1)) })

	if says := ready(in, v1alpha1.WorkloadClusterStatus{}, noon).Message; !strings.HasPrefix(says, "3 nodes") {
		t.Errorf("Ready says %q while three nodes run", says)
	}
}

// E6: a pass that sees the same as before has nothing to write, whenever it is.
func TestTheSameObservationIsTheSameStatus(t *testing.T) {
	for name, edit := range map[string]func(*state){
		"well": all(), "starting": all(notReady(1), func(in *state) { in.Broker = Broker{} }), "paused": paused,
		"alarm": func(in *state) { in.Broker.Nodes[0].DiskAlarm = ptr(true) },
	} {
		t.Run("E6: "+name, func(t *testing.T) {
			in := healthy(edit)
			first := ForCluster(in, noon)
			in.Object.Status = first
			before := in.Object.DeepCopy()
			second := ForCluster(in, noon.Add(time.Hour))
			if !reflect.DeepEqual(first, second) {
				t.Errorf("%+v\nbecame %+v", first, second)
			}
			if !reflect.DeepEqual(in.Object, before) {
				t.Error("the object was changed")
			}
		})
	}
}

func TestATransitionHasTheTimeOfItsPass(t *testing.T) {
	in := healthy()
	in.Object.Status = ForCluster(in, noon)
	in.Broker.Nodes[0].DiskAlarm = ptr(true)
	in.Object.Generation = 4
	got := ForCluster(in, noon.Add(time.Hour))
	for kind, want := range map[string]time.Time{
		v1alpha1.ConditionAlarmsClear: noon.Add(time.Hour), v1alpha1.ConditionReady: noon.Add(time.Hour), v1alpha1.ConditionTuned: noon,
	} {
		c := meta.FindStatusCondition(got.Conditions, kind)
		if !c.LastTransitionTime.Time.Equal(want) || c.ObservedGeneration != 4 {
			t.Errorf("%s moved at %s, generation %d; want %s, 4", kind, c.LastTransitionTime, c.ObservedGeneration, want)
		}
	}
}

// A status that moves with every reading is written with every reading.
func TestMemoryMovesInSteps(t *testing.T) {
	used := func(percent int64) func(*state) {
		return func(in *state) { in.Broker.Nodes[1].MemoryUsed = ptr((percent*4*gibi + 99) / 100) }
	}
	for _, c := range []struct {
		name, before string
		edit         func(*state)
		want         string
	}{
		{"at first", "", used(41), "41%"},
		{"the fullest node counts", "", used(90), "90%"},
		{"four points more", "40%", used(44), "40%"},
		{"five points more", "40%", used(45), "45%"},
		{"four points less", "40%", used(36), "40%"},
		{"five points less", "40%", used(35), "35%"},
		{"nobody says", "40%", func(in *state) { in.Broker = Broker{} }, ""},
		{"one does not say", "", func(in *state) { in.Broker.Nodes[1].MemoryUsed = nil }, "25%"},
		{"what was there is no number", "high", used(26), "26%"},
		{"without a limit, of the alarm's", "", func(in *state) {
			in.Tuning.MemoryLimit = nil
			in.Broker.Nodes[0].MemoryLimit, in.Broker.Nodes[0].MemoryUsed = ptr(2*gibi), ptr(gibi)
			in.Broker.Nodes = in.Broker.Nodes[:1]
		}, "50%"},
		{"a limit of nothing", "", func(in *state) {
			in.Tuning.MemoryLimit = nil
			for i := range in.Broker.Nodes {
				in.Broker.Nodes[i].MemoryLimit = ptr(int64(0))
			}
		}, ""},
		{"A3: 100Ti", "", func(in *state) {
			in.Tuning.MemoryLimit = ptr(resource.MustParse("100Ti"))
			in.Broker.Nodes[0].MemoryUsed = ptr(50 * 1024 * gibi)
		}, "50%"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := healthy(c.edit)
			in.Object.Status.Memory = c.before
			if got := ForCluster(in, noon).Memory; got != c.want {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}

func TestFiguresOfACluster(t *testing.T) {
	got := ForCluster(healthy(notReady(2), func(in *state) {
		in.Runtime["runtime-1"] = broker.Runtime{Schedulers: ptr(8), SchedulersOnline: ptr(8)}
		delete(in.Runtime, "runtime-2")
		in.Broker.Nodes[0].MemoryAlarm = ptr(true)
		in.Broker.Nodes[1].Running = false
		in.Broker.Nodes = in.Broker.Nodes[:2]
	}), noon)
	if got.ReadyNodes != "2/3" || got.Version != "4.3.6" || got.Image != "rabbitmq:4.3-management" || got.Schedulers != "2, 8" ||
		got.Binding.Name != "runtime-admin" || got.ObservedGeneration != 3 {
		t.Errorf("%+v", got)
	}
	want := []v1alpha1.NodeStatus{
		{Name: "runtime-0", HostNode: "host-0", Ready: true, Running: ptr(true), Schedulers: ptr(int32(2)), SchedulersOnline: ptr(int32(2)), Alarms: []string{"memory"}},
		{Name: "runtime-1", HostNode: "host-1", Ready: true, Running: ptr(false), Schedulers: ptr(int32(8)), SchedulersOnline: ptr(int32(8))},
		{Name: "runtime-2", HostNode: "host-2"},
	}
	if !reflect.DeepEqual(got.Nodes, want) {
		t.Errorf("nodes %+v\nwant  %+v", got.Nodes, want)
	}
	if len(got.Tuning) != 9 {
		t.Errorf("%d tuned values, want all 9", len(got.Tuning))
	}
}

// A version that was seen stays while the broker is silent.
func TestTheVersionIsRemembered(t *testing.T) {
	in := healthy(func(in *state) { in.Broker, in.Object.Status.Version = Broker{}, "4.3.6" })
	if got := ForCluster(in, noon).Version; got != "4.3.6" {
		t.Errorf("version %q", got)
	}
}

func TestNothingSeenIsNoPanic(t *testing.T) {
	got := ForCluster(state{Object: &v1alpha1.WorkloadCluster{}}, noon)
	if meta.IsStatusConditionTrue(got.Conditions, v1alpha1.ConditionReady) {
		t.Error("a cluster of which nothing is known is ready")
	}
}

func TestIsTrueOfTheCurrentGenerationOnly(t *testing.T) {
	conditions := []metav1.Condition{{Type: "Ready", Status: metav1.ConditionTrue, ObservedGeneration: 2}, {Type: "Other", Status: metav1.ConditionUnknown, ObservedGeneration: 2}}
	for _, c := range []struct {
		condition  string
		Generation int64
		want       bool
	}{{"Ready", 2, true}, {"Ready", 3, false}, {"Other", 2, false}, {"Absent", 2, false}} {
		if got := status.IsTrue(conditions, c.condition, c.Generation); got != c.want {
			t.Errorf("%s of %d: %v", c.condition, c.Generation, got)
		}
	}
}

// TestWhatComesNextStays while nobody has looked, and is bounded.
func TestWhatComesNextStays(t *testing.T) {
	before := &v1alpha1.UpgradeStatus{To: "4.2", Possible: true}
	status := func(ahead *Ahead) (*v1alpha1.UpgradeStatus, []string) {
		got := ForCluster(healthy(func(in *state) {
			in.Object.Status.Upgrade, in.Object.Status.DeprecatedFeaturesUsed, in.Ahead = before, []string{"global_qos"}, ahead
		}), noon)
		return got.Upgrade, got.DeprecatedFeaturesUsed
	}
	if got, used := status(nil); got != before || len(used) != 1 {
		t.Errorf("not looked at: %+v, %q", got, used)
	}
	if got, used := status(&Ahead{}); got != nil || len(used) > 0 {
		t.Errorf("on the newest line: %+v, %q", got, used)
	}
	got, used := status(&Ahead{Line: "4.2", InTheWay: make([]string, 50), Deprecated: make([]string, 100)})
	if got.Possible || len(got.InTheWay) != inTheWayMost || len(used) != deprecatedMost {
		t.Errorf("much in the way: %+v, %d features", got, len(used))
	}
}

// A new operator may choose another disk limit. The nodes keep theirs until they may restart, which makes no cluster unready.
func TestValuesThatOnlyANewOperatorChoosesLeaveAClusterTuned(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*state)
		want metav1.ConditionStatus
	}{
		"the update waits":         {func(in *state) { in.Update.Pending, in.OfAnotherBuild = "abc", true }, metav1.ConditionTrue},
		"paused since before":      {func(in *state) { in.Object.Spec.Paused, in.OfAnotherBuild = true, true }, metav1.ConditionTrue},
		"paused with this version": {func(in *state) { in.Object.Spec.Paused = true }, metav1.ConditionFalse},
	} {
		in := healthy(c.edit)
		in.Checks = append(in.Checks, tuning.Check{Value: tuning.Value{Name: tuning.DiskAlarm}, InForce: metav1.ConditionFalse})
		conditions := ForCluster(in, noon).Conditions
		for _, kind := range []string{v1alpha1.ConditionTuned, v1alpha1.ConditionReady} {
			if got := meta.FindStatusCondition(conditions, kind); got.Status != c.want {
				t.Errorf("%s: %+v", name, got)
			}
		}
	}
}
