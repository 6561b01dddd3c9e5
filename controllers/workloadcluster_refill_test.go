//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// awaitJob returns the Job of an action that has not ended.
func awaitJob(t *testing.T, c *v1alpha1.WorkloadCluster, action string) (found *batchv1.Job) {
	t.Helper()
	eventually(t, "a Job for "+action, func() error {
		var jobs batchv1.JobList
		must(t, kube.List(t.Context(), &jobs, client.InNamespace(c.Namespace)))
		for _, job := range jobs.Items {
			if ended, _ := desired.JobEnd(&job); ended.IsZero() && strings.HasPrefix(job.Name, c.Name+"-"+action+"-") {
				found = &job
				return nil
			}
		}
		return fmt.Errorf("%d other Jobs", len(jobs.Items))
	})
	return found
}

// exceedQuota records the event with which the Job controller reports a pod that a ResourceQuota has rejected.
func exceedQuota(t *testing.T, job *batchv1.Job) {
	t.Helper()
	must(t, kube.Create(t.Context(), &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: job.Namespace, Name: "refused"},
		InvolvedObject: corev1.ObjectReference{Kind: "Job", Namespace: job.Namespace, Name: job.Name, UID: job.UID},
		Reason:         "FailedCreate", Message: "exceeded quota: cpu",
	}))
}

func budgetAllows(t *testing.T, c *v1alpha1.WorkloadCluster, want int) {
	t.Helper()
	eventually(t, fmt.Sprintf("the budget has maxUnavailable %d", want), func() error {
		budget := &policyv1.PodDisruptionBudget{}
		must(t, get(t, c.Namespace, c.Name, budget))
		if got := budget.Spec.MaxUnavailable.IntValue(); got != want {
			return fmt.Errorf("it has %d", got)
		}
		return nil
	})
}

func serviceSelects(t *testing.T, c *v1alpha1.WorkloadCluster, want ...string) {
	t.Helper()
	eventually(t, fmt.Sprint("the Service selects ", want), func() error {
		var service corev1.Service
		var pods corev1.PodList
		must(t, get(t, c.Namespace, c.Name, &service))
		must(t, kube.List(t.Context(), &pods, client.InNamespace(c.Namespace), client.MatchingLabels(service.Spec.Selector)))

		if !slices.EqualFunc(pods.Items, want, func(pod corev1.Pod, name string) bool { return pod.Name == name }) {
			return fmt.Errorf("%v selects %d pods", service.Spec.Selector, len(pods.Items))
		}
		return nil
	})
}

// A replaced volume closes the budget, also while the spec is rejected, and holds a rolling update until the Job has succeeded.
func TestAReplacedVolumeIsRefilledBeforeAnotherPodGoes(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	claim := makeClaim(t, c, 1)
	eventually(t, "the volume is recorded", func() error {
		if must(t, get(t, c.Namespace, c.Name, c)); len(c.Status.NodeVolumes) != 1 {
			return fmt.Errorf("%+v", c.Status.NodeVolumes)
		}
		return ready(t, c)
	})
	edit(t, c, func() { c.Spec.Version = "4.2" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeRefused, "")
	must(t, kube.Delete(t.Context(), claim))
	edit(t, claim, func() { claim.Finalizers = nil })
	budgetAllows(t, c, 0)
	serviceSelects(t, c, "runtime-0", "runtime-2")
	endJob(t, awaitJob(t, c, "refill"), batchv1.JobComplete)
	budgetAllows(t, c, 1)
	serviceSelects(t, c, "runtime-0", "runtime-1", "runtime-2")
	edit(t, c, func() { c.Spec.Version = "4.3" })
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })

	makeClaim(t, c, 1)
	budgetAllows(t, c, 0)
	job, before := awaitJob(t, c, "refill"), podUIDs(t, c)
	exceedQuota(t, job)
	clusterSays(t, c, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRefillingMembers, "exceeded quota: cpu")
	serviceSelects(t, c, "runtime-0", "runtime-2")
	allow(t, c, 1) // only the operator's own check is left
	setCPU(t, c, "4")
	seen(t, c, "two")
	stay(t, c, before)
	wasReady := watchReady(t, c)
	endJob(t, job, batchv1.JobComplete)
	budgetAllows(t, c, 1)
	allow(t, c, 1)
	if goes(t, c, "runtime-2", before); wasReady.Load() {
		t.Error("NodesReady was True in the middle of a rolling update")
	}
}

// watchReady notes whether any status of the cluster has NodesReady True from now on.
func watchReady(t *testing.T, c *v1alpha1.WorkloadCluster) *atomic.Bool {
	t.Helper()
	watcher, err := client.NewWithWatch(superuser, client.Options{Scheme: kube.Scheme()})
	must(t, err)
	changes, err := watcher.Watch(t.Context(), &v1alpha1.WorkloadClusterList{}, client.InNamespace(c.Namespace))
	must(t, err)
	t.Cleanup(changes.Stop)
	var was atomic.Bool
	go func() {
		for change := range changes.ResultChan() {
			if is, ok := change.Object.(*v1alpha1.WorkloadCluster); ok &&
				meta.IsStatusConditionTrue(is.Status.Conditions, v1alpha1.ConditionNodesReady) {
				was.Store(true)
			}
		}
	}()
	return &was
}

// loseClaim deletes the claim of a node once it is recorded.
func loseClaim(t *testing.T, c *v1alpha1.WorkloadCluster, claim *corev1.PersistentVolumeClaim) {
	t.Helper()
	eventually(t, "the volume is recorded", func() error {
		if must(t, get(t, c.Namespace, c.Name, c)); len(c.Status.NodeVolumes) != 1 {
			return fmt.Errorf("%+v", c.Status.NodeVolumes)
		}
		return nil
	})
	must(t, kube.Delete(t.Context(), claim))
	edit(t, claim, func() { claim.Finalizers = nil })
}

// A node that a pending scale-in would remove is refilled like any other. If it does not return, it does not block its own removal.
func TestANodeThatIsToLeaveIsRefilled(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = new(int32(5)) })
	server := startCluster(t, c, brokertest.V4)
	edit(t, c, func() { c.Spec.Replicas, c.Spec.ScaleIn.Mode = new(int32(3)), v1alpha1.ScaleInDryRun })
	scalingIs(t, c, v1alpha1.ScalingSafe, "")
	loseClaim(t, c, makeClaim(t, c, 4))
	budgetAllows(t, c, 0)
	endJob(t, awaitJob(t, c, "refill"), batchv1.JobComplete)
	budgetAllows(t, c, 1)

	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "runtime-4"}}
	editStatus(t, pod, func() {
		pod.Status.Conditions[0].Status, pod.Status.ContainerStatuses[0].Ready = corev1.ConditionFalse, false
	})
	server.SetNodes(nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2", "runtime-3"})...)
	makeClaim(t, c, 4)
	budgetAllows(t, c, 0)
	edit(t, c, func() { c.Spec.ScaleIn = v1alpha1.ScaleInSpec{} })
	replicasAre(t, c, 4)
	budgetAllows(t, c, 1)
}

func TestARefillDoesNotBlockAStop(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	loseClaim(t, c, makeClaim(t, c, 1))
	budgetAllows(t, c, 0)
	edit(t, c, func() { c.Spec.Replicas = new(int32(0)) })
	replicasAre(t, c, 0)
}

func TestARefillClosesTheBudgetWhileAServiceIsRejected(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	none := corev1.ResourceList{corev1.ResourceServicesNodePorts: resource.MustParse("0")}
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "ports"}}
	quota.Spec.Hard = none
	must(t, kube.Create(t.Context(), quota))
	editStatus(t, quota, func() { quota.Status = corev1.ResourceQuotaStatus{Hard: none, Used: none} })
	edit(t, c, func() { c.Spec.Service.Type = "LoadBalancer" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonApplyFailed, "exceeded quota")
	loseClaim(t, c, makeClaim(t, c, 1))
	budgetAllows(t, c, 0)
	endJob(t, awaitJob(t, c, "refill"), batchv1.JobComplete)
	budgetAllows(t, c, 1)
}

func TestADiskThatWasWipedUnderItsClaimIsRefilled(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "3.10")
	server := startCluster(t, c, brokertest.V3)
	server.FailDetailedMetrics(true)
	server.SetEmptyMemberAt("runtime-1.")
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "runtime-1"}}
	editStatus(t, pod, func() { pod.Status.ContainerStatuses[0].RestartCount++ })
	clusterSays(t, c, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonWaitingForNode, "report the Raft members: "+pod.Name)
	server.FailDetailedMetrics(false)
	clusterSays(t, c, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRefillingMembers, pod.Name)
	budgetAllows(t, c, 0)
	endJob(t, awaitJob(t, c, "refill"), batchv1.JobComplete)
	budgetAllows(t, c, 1)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
}

// A node that may start as a separate cluster must be out of the Service, and the budget closed, before its pod is ready.
func TestAWipedDiskIsNoticedBeforeItsPodIsReady(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	makeClaim(t, c, 1)
	eventually(t, "the volume is recorded", func() error {
		if must(t, get(t, c.Namespace, c.Name, c)); len(c.Status.NodeVolumes) != 1 {
			return fmt.Errorf("%+v", c.Status.NodeVolumes)
		}
		return nil
	})

	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "runtime-1"}}
	var whenReady []corev1.PodCondition
	editStatus(t, pod, func() {
		whenReady, pod.Status.Conditions = pod.Status.Conditions, nil
		check := &corev1.ContainerStateTerminated{Message: "no data\n", FinishedAt: metav1.Now()}
		pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "erlang-cookie", State: corev1.ContainerState{Terminated: check}}}
	})
	budgetAllows(t, c, 0)
	serviceSelects(t, c, "runtime-0", "runtime-2")

	editStatus(t, pod, func() { pod.Status.Conditions = whenReady })
	endJob(t, awaitJob(t, c, "refill"), batchv1.JobComplete)
	budgetAllows(t, c, 1)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
}

func TestTheAdministratorCanOpenVhostsThatWereImportedAtBoot(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Config = []v1alpha1.ConfigLine{{Key: "load_definitions", Value: "/definitions/all.json"}}
	})
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	secret := &corev1.Secret{}
	eventually(t, "the administrator exists", func() error { return get(t, c.Namespace, desired.AdminSecretName(c.Name), secret) })
	server.SetCredentials(desired.AdminUser, string(secret.Data[desired.KeyAdminPassword]))
	server.AddVHost("loaded")
	if server.MayEnter(desired.AdminUser, "loaded") {
		t.Fatal("the administrator has access from the start")
	}
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	eventually(t, "the administrator has access", func() error {
		if !server.MayEnter(desired.AdminUser, "loaded") {
			return errors.New("it has none")
		}
		return nil
	})
}

// The first pods already have to find the members, so the list cannot wait for a status or a ready node.
func TestAClusterOnKeptVolumesKnowsItsMembersBeforeItHasPods(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	c.Spec.Storage.Size = resource.MustParse("10Gi")
	for _, index := range []int32{1, 2} {
		kept := makeClaim(t, c, index)
		edit(t, kept, func() { kept.Annotations = map[string]string{v1alpha1.AnnotationDataVersion: "4.3.6"} })
	}
	time.Sleep(time.Second) // Creation timestamps have whole seconds.
	must(t, kube.Create(t.Context(), c))

	member := "cluster_formation.classic_config.nodes.1 = " + desired.NodeName(c.Namespace, c.Name, "runtime-1")
	eventually(t, "the ConfigMap and the status list the nodes", func() error {
		var config corev1.ConfigMap
		if err := errors.Join(get(t, c.Namespace, desired.ConfigMapName(c.Name), &config), get(t, c.Namespace, c.Name, c)); err != nil {
			return err
		}
		if got := config.Data["05-cluster-size.conf"]; !strings.Contains(got, member) || len(c.Status.NodeVolumes) != 3 {
			return fmt.Errorf("the file has %q, and the status %+v", got, c.Status.NodeVolumes)
		}
		return nil
	})

	makeClaim(t, c, 0)
	budgetAllows(t, c, 0)
	clusterSays(t, c, v1alpha1.ConditionNodesReady, metav1.ConditionFalse, v1alpha1.ReasonNodesStarting, "runs on another node: runtime-0")
}
