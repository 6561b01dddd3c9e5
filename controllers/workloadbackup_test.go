//go:build api

package controllers_test

import (
	"bytes"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/gitops"
	"github.com/warren-mq/warren/test/operator"
)

// snapshotDefinitions is the directory with the CustomResourceDefinitions of the snapshot API, in the module of its types.
func snapshotDefinitions() (string, error) {
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/kubernetes-csi/external-snapshotter/client/v8").Output()
	return filepath.Join(strings.TrimSpace(string(dir)), "config", "crd"), err
}

// newBackup uses a VolumeSnapshotClass with the name of its namespace.
func newBackup(c *v1alpha1.WorkloadCluster, name string) *v1alpha1.WorkloadBackup {
	b := &v1alpha1.WorkloadBackup{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: name}}
	b.Spec.ClusterRef.Name, b.Spec.VolumeSnapshotClassName = c.Name, c.Namespace
	return b
}

func createSnapshotClass(t *testing.T, name string) {
	t.Helper()
	must(t, kube.Create(t.Context(), &snapshotv1.VolumeSnapshotClass{
		ObjectMeta: metav1.ObjectMeta{Name: name}, Driver: "csi.example", DeletionPolicy: snapshotv1.VolumeSnapshotContentDelete,
	}))
}

// finishAction ends the running Job of an action.
func finishAction(t *testing.T, c *v1alpha1.WorkloadCluster, action string) {
	t.Helper()
	endJob(t, runningAction(t, c, action), batchv1.JobComplete)
}

func runningAction(t *testing.T, c *v1alpha1.WorkloadCluster, action string) (running *batchv1.Job) {
	t.Helper()
	eventually(t, "a Job runs the action "+action, func() error {
		var jobs batchv1.JobList
		must(t, kube.List(t.Context(), &jobs, client.InNamespace(c.Namespace)))
		for _, job := range jobs.Items {
			if ended, _ := desired.JobEnd(&job); ended.IsZero() && strings.HasPrefix(job.Name, c.Name+"-"+action+"-") {
				running = &job
				return nil
			}
		}
		return errors.New("there is none")
	})
	return running
}

// takeSnapshot plays the snapshot controller and the driver.
func takeSnapshot(t *testing.T, namespace, name string) {
	t.Helper()
	snapshot := &snapshotv1.VolumeSnapshot{}
	eventually(t, "VolumeSnapshot "+name+" exists", func() error { return get(t, namespace, name, snapshot) })
	editStatus(t, snapshot, func() {
		snapshot.Status = &snapshotv1.VolumeSnapshotStatus{CreationTime: new(metav1.Now()), ReadyToUse: new(true)}
	})
}

func completeBackup(t *testing.T, c *v1alpha1.WorkloadCluster, b *v1alpha1.WorkloadBackup) {
	t.Helper()
	finishAction(t, c, "sync")
	for i := int(c.Spec.Nodes()) - 1; i >= 0; i-- {
		takeSnapshot(t, b.Namespace, backup.SnapshotName(b.Name, i))
	}
	healthBecomes(t, b, gitops.Healthy, v1alpha1.ReasonReady)
}

func statefulSetRuns(t *testing.T, c *v1alpha1.WorkloadCluster, set *appsv1.StatefulSet, replicas int32) func() error {
	return func() error {
		if err := get(t, c.Namespace, c.Name, set); err != nil || *set.Spec.Replicas == replicas {
			return err
		}
		return fmt.Errorf("the StatefulSet has %d replicas, want %d", *set.Spec.Replicas, replicas)
	}
}

func TestWorkloadBackupSchema(t *testing.T) {
	t.Parallel()
	type one = *v1alpha1.WorkloadBackup
	c := newCluster(newNamespace(t), "absent", "4.3")
	every := func(cron string, keep int32) func(one) {
		return func(b one) { b.Spec.Schedule = &v1alpha1.BackupSchedule{Cron: cron, Keep: keep} }
	}
	for _, r := range []refusal[one]{
		{"single", func(b one) { b.Name = strings.Repeat("a", 63) }, ""},
		{"schedule", every("0 2 * * *", 100), ""},
		{"long name", func(b one) { b.Name = strings.Repeat("a", 64) }, "at most 63"},
		{"long name of a schedule", func(b one) { every("0 2 * * *", 1)(b); b.Name = strings.Repeat("a", 50) }, "49 with a schedule"},
		{"four fields", every("0 2 * *", 1), "five fields"},
		{"keeps too many", every("0 2 * * *", 101), "spec.schedule.keep"},
		{"short timeout", func(b one) { b.Spec.Timeout.Duration = time.Second }, "between 1m and 6h"},
		{"long timeout", func(b one) { b.Spec.Timeout.Duration = 7 * time.Hour }, "between 1m and 6h"},
	} {
		b := newBackup(c, "b")
		r.edit(b)
		t.Run(r.name, func(t *testing.T) { check(t, r.says, kube.Create(t.Context(), b, client.DryRunAll)) })
	}
	b := newBackup(c, "b")
	must(t, kube.Create(t.Context(), b))
	for _, r := range []refusal[one]{
		{"pause", func(b one) { b.Spec.Paused = true }, ""},
		{"another cluster", func(b one) { b.Spec.ClusterRef.Name = "other" }, "clusterRef is immutable"},
		{"a schedule later", every("0 2 * * *", 1), "cannot be added or removed"},
	} {
		changed := b.DeepCopy()
		r.edit(changed)
		t.Run(r.name, func(t *testing.T) {
			check(t, r.says, kube.Patch(t.Context(), changed, client.MergeFrom(b), client.DryRunAll))
		})
	}
}

func TestRestoreFromSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	from := func(name string) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.RestoreFrom = &v1alpha1.RestoreSource{Name: name} }
	}
	ephemeral := newCluster(namespace, "ephemeral", "4.3", from("a"), func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.Ephemeral = true })
	check(t, "needs volumes", kube.Create(t.Context(), ephemeral))
	check(t, "restoreFrom.name", kube.Create(t.Context(), newCluster(namespace, "path", "4.3", from("a/b"))))
	plain, restored := newCluster(namespace, "plain", "4.3"), newCluster(namespace, "restored", "4.3", from("a"))
	must(t, errors.Join(kube.Create(t.Context(), plain), kube.Create(t.Context(), restored)))
	change := func(c *v1alpha1.WorkloadCluster, edit func(*v1alpha1.WorkloadCluster)) error {
		changed := c.DeepCopy()
		edit(changed)
		return kube.Patch(t.Context(), changed, client.MergeFrom(c), client.DryRunAll)
	}
	check(t, "cannot be added", change(plain, from("a")))
	check(t, "", change(restored, from("b")))
	check(t, "", change(restored, func(c *v1alpha1.WorkloadCluster) { c.Spec.Storage.RestoreFrom = nil }))
}

func TestScalingWaitsForABackup(t *testing.T) {
	t.Parallel()
	c := oneNodeCluster(newNamespace(t), "runtime")
	b := newBackup(c, "b")
	pluginRefuses(t, c.Namespace, "no WorkloadCluster", "backup", c.Name)
	startCluster(t, c, brokertest.V4)
	pluginRefuses(t, c.Namespace, "is not Ready after", "backup", c.Name, "--name", b.Name, "--snapshot-class", c.Namespace, "--wait", "1ms")
	healthBecomes(t, b, gitops.Progressing, v1alpha1.ReasonSnapshotClassMissing)
	createSnapshotClass(t, c.Namespace)
	exceedQuota(t, awaitJob(t, c, "sync"))
	eventually(t, "the rejection is quoted", func() error {
		if must(t, get(t, b.Namespace, b.Name, b)); !strings.Contains(fmt.Sprint(b.Status.Conditions), "exceeded quota: cpu") {
			return fmt.Errorf("%+v", b.Status.Conditions)
		}
		return nil
	})
	finishAction(t, c, "sync")
	eventually(t, "the snapshot is requested", func() error { return get(t, c.Namespace, "b-0", &snapshotv1.VolumeSnapshot{}) })

	edit(t, c, func() { c.Spec.Replicas = new(int32(3)) })
	set := &appsv1.StatefulSet{}
	throughout(t, "no node is added during the backup", statefulSetRuns(t, c, set, 1))
	takeSnapshot(t, c.Namespace, "b-0")
	healthBecomes(t, b, gitops.Healthy, v1alpha1.ReasonReady)
	eventually(t, "the nodes are added afterwards", statefulSetRuns(t, c, set, 3))

	next := newBackup(c, "next")
	createUnhealthy(t, next)
	healthBecomes(t, next, gitops.Progressing, v1alpha1.ReasonWaiting)
	must(t, kube.Delete(t.Context(), &snapshotv1.VolumeSnapshot{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "b-0"}}))
	healthBecomes(t, b, gitops.Progressing, v1alpha1.ReasonBackupIncomplete)
}

func TestAScheduleKeepsItsLastGoodBackup(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := oneNodeCluster(namespace, "runtime")
	startCluster(t, c, brokertest.V4)
	createSnapshotClass(t, namespace)
	s := newBackup(c, "daily")
	at := time.Now().UTC().Add(12 * time.Hour)
	s.Spec.Schedule = &v1alpha1.BackupSchedule{Cron: fmt.Sprintf("0 %d * * *", at.Hour()), Keep: 1}
	must(t, kube.Create(t.Context(), s))
	healthBecomes(t, s, gitops.Healthy, v1alpha1.ReasonReady)
	nextDay := func() *v1alpha1.WorkloadBackup {
		b := newBackup(c, s.Name+at.Truncate(time.Hour).Format("-20060102-1504"))
		now.advance(24 * time.Hour)
		at = at.Add(24 * time.Hour)
		eventually(t, b.Name+" exists", func() error { return get(t, namespace, b.Name, b) })
		return b
	}
	first := nextDay()
	completeBackup(t, c, first)

	failed := nextDay()
	finishAction(t, c, "sync")
	now.advance(time.Hour)
	healthBecomes(t, failed, gitops.Failed, v1alpha1.ReasonBackupFailed)
	healthBecomes(t, s, gitops.Failed, v1alpha1.ReasonBackupFailed)
	throughout(t, "the good backup stays", func() error { return get(t, namespace, first.Name, first) })

	completeBackup(t, c, nextDay())
	eventually(t, "the older backups are deleted", func() error {
		a, b := get(t, namespace, first.Name, first), get(t, namespace, failed.Name, failed)
		if !apierrors.IsNotFound(a) || !apierrors.IsNotFound(b) {
			return fmt.Errorf("reading them gives %v and %v", a, b)
		}
		return nil
	})
}

// copyBackup copies the objects of a backup as into another Kubernetes cluster. The other namespace stands for the same one there.
func copyBackup(t *testing.T, b *v1alpha1.WorkloadBackup, namespace string) (saved *corev1.Secret) {
	t.Helper()
	saved = &corev1.Secret{}
	must(t, get(t, b.Namespace, backup.SecretName(b.Name), saved))
	saved.ObjectMeta, saved.Immutable = metav1.ObjectMeta{Namespace: namespace, Name: saved.Name}, nil
	must(t, kube.Create(t.Context(), saved))
	for i := range backup.MaxNodes {
		name := backup.SnapshotName(b.Name, i)
		must(t, kube.Create(t.Context(), &snapshotv1.VolumeSnapshot{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
			Spec:       snapshotv1.VolumeSnapshotSpec{Source: snapshotv1.VolumeSnapshotSource{VolumeSnapshotContentName: &name}},
		}))
		takeSnapshot(t, namespace, name)
	}
	return saved
}

func TestARestoreFromTheObjectsOfABackup(t *testing.T) {
	t.Parallel()
	shovels := func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins = []string{"rabbitmq_shovel"} }
	original := newCluster(newNamespace(t), "runtime", "4.3", shovels)
	server := startCluster(t, original, brokertest.V4)
	must(t, admin(t, server).PutUser(t.Context(), broker.User{Name: "warren-0123456789ab-0123456789abcdef", Password: "link"}))
	createSnapshotClass(t, original.Namespace)
	b, absent := newBackup(original, "b"), newWorkloadUser(original.Namespace, "absent", original)
	must(t, kube.Create(t.Context(), absent))
	userIs(t, absent, v1alpha1.ReasonReady)
	must(t, kube.Create(t.Context(), b))
	completeBackup(t, original, b)

	c := newCluster(newNamespace(t), "runtime", "4.3", shovels)
	c.Spec.Storage.RestoreFrom = &v1alpha1.RestoreSource{Name: b.Name}
	createUnhealthy(t, c)
	healthBecomes(t, c, gitops.Progressing, v1alpha1.ReasonBackupIncomplete)
	saved := copyBackup(t, b, c.Namespace)
	healthBecomes(t, c, gitops.Failed, v1alpha1.ReasonRestoreRefused)
	created := slices.DeleteFunc(writes.of(c.Namespace), func(w string) bool { return strings.HasPrefix(w, "patch status") })
	if len(created) > 0 {
		t.Fatalf("a refused restore has written %v", created)
	}
	edit(t, saved, func() {
		saved.Data["backup.json"] = bytes.ReplaceAll(saved.Data["backup.json"], []byte(b.Namespace), []byte(c.Namespace))
	})

	set := &appsv1.StatefulSet{}
	isolated := func(want bool) error {
		service, config := &corev1.Service{}, &corev1.ConfigMap{}
		must(t, errors.Join(get(t, c.Namespace, c.Name, service), get(t, c.Namespace, desired.ConfigMapName(c.Name), config)))
		open := equality.Semantic.DeepEqual(service.Spec.Selector, desired.SelectorLabels(c.Name))
		if plugins := config.Data["enabled_plugins"]; open == want || strings.Contains(plugins, "shovel") == want {
			return fmt.Errorf("the Service selects %v, and the plugins are %s", service.Spec.Selector, plugins)
		}
		return nil
	}
	start := func(index int) {
		pod := podOf(set, desired.PodAt(c, index))
		pod.Status.ContainerStatuses[0].State.Running = &corev1.ContainerStateRunning{}
		createPod(t, pod)
	}
	eventually(t, "two nodes start", statefulSetRuns(t, c, set, 2))
	template := set.Spec.Template.DeepCopy()
	start(0)
	start(1)
	throughout(t, "the oldest copy waits for the election", func() error { return errors.Join(statefulSetRuns(t, c, set, 2)(), isolated(true)) })
	finishAction(t, c, "elect")
	eventually(t, "the third node starts", statefulSetRuns(t, c, set, 3))
	start(2)
	must(t, isolated(true))
	finishAction(t, c, "unlink")
	removal := runningAction(t, c, desired.ActionRemove)
	throughout(t, "clients wait until the user is removed", func() error { return isolated(true) })
	must(t, get(t, removal.Namespace, removal.Name, removal))
	answers(t, *removal, "[]")
	eventually(t, "the cluster opens", func() error { return isolated(false) })
	if must(t, statefulSetRuns(t, c, set, 3)()); !equality.Semantic.DeepEqual(*template, set.Spec.Template) {
		t.Error("the pods restart after the restore")
	}
	wantRestoredData(t, original, c)
	wantLinksHeld(t, c)
	pluginRefuses(t, c.Namespace, "took no snapshots", "backup", c.Name, "--name", b.Name, "--wait", "5m")
}

func wantRestoredData(t *testing.T, original, c *v1alpha1.WorkloadCluster) {
	t.Helper()
	for name, key := range map[string]string{"runtime-admin": desired.KeyAdminPassword, "runtime-erlang-cookie": desired.KeyErlangCookie} {
		was, is := &corev1.Secret{}, &corev1.Secret{}
		must(t, errors.Join(get(t, original.Namespace, name, was), get(t, c.Namespace, name, is)))
		if !bytes.Equal(was.Data[key], is.Data[key]) {
			t.Errorf("Secret %s has another value", name)
		}
	}
	claim := &corev1.PersistentVolumeClaim{}
	if must(t, get(t, c.Namespace, "data-runtime-2", claim)); claim.Spec.DataSource == nil || claim.Spec.DataSource.Name != "b-2" {
		t.Errorf("the claim has the source %v", claim.Spec.DataSource)
	}
}

// wantLinksHeld checks that no migration uses a restored cluster until its links are released, whichever way it names the cluster.
func wantLinksHeld(t *testing.T, c *v1alpha1.WorkloadCluster) {
	t.Helper()
	restored := func(reason string) func() error {
		return func() error {
			must(t, get(t, c.Namespace, c.Name, c))
			return conditionIs(c.Status.Conditions, v1alpha1.ConditionRestored, metav1.ConditionTrue, reason)
		}
	}
	eventually(t, "the links are held", restored(v1alpha1.ReasonLinksHeld))
	m := newMigration(c.Namespace, func(m *v1alpha1.QueueMigration) {
		m.Spec.Source = v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: c.Name}}
	})
	must(t, kube.Create(t.Context(), m))
	healthBecomes(t, m, gitops.Failed, v1alpha1.ReasonLinksHeld)
	old, _ := twoOutside(t, c.Namespace)
	old.SetNodes(brokertest.Node(desired.NodeAt(c, 0)))
	bySecret := newMigration(c.Namespace, func(m *v1alpha1.QueueMigration) { m.Name = "by-secret" })
	must(t, kube.Create(t.Context(), bySecret))
	healthBecomes(t, bySecret, gitops.Failed, v1alpha1.ReasonLinksHeld)
	edit(t, c, func() { c.Annotations = map[string]string{v1alpha1.AnnotationResumeLinks: string(c.UID)} })
	eventually(t, "the links are released", restored(v1alpha1.ReasonAsExpected))
	healthBecomes(t, m, gitops.Progressing, "")
}

// The API server of the lab has no snapshot API.
func TestABackupNamesTheMissingSnapshotAPI(t *testing.T) {
	t.Parallel()
	const namespace = "without-snapshots"
	l := sharedLab(t)
	l.namespace(t, namespace)
	l.start(t, operator.Settings{Namespace: namespace})
	b := newBackup(newCluster(namespace, "runtime", "4.3"), "b")
	must(t, l.Kube.Create(t.Context(), b))
	eventually(t, "the backup reports it", func() error {
		must(t, l.Kube.Get(t.Context(), client.ObjectKeyFromObject(b), b))
		return conditionIs(b.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonSnapshotAPIMissing)
	})
}

// A QueuePolicy that lost its status has the same problem as one on a cluster with a new UID: it owns nothing there.
func TestAnEditedQueuePolicyKeepsItsPolicyAfterARestore(t *testing.T) {
	t.Parallel()
	c := oneNodeCluster(newNamespace(t), "runtime")
	api := admin(t, startCluster(t, c, brokertest.V4))
	createSnapshotClass(t, c.Namespace)
	p, b := newPolicy(c, "orders"), newBackup(c, "b")
	p.Annotations = map[string]string{v1alpha1.AnnotationOrphan: "true"}
	edited := p.DeepCopy()
	must(t, kube.Create(t.Context(), p))
	readyPolicy(t, p)
	must(t, kube.Create(t.Context(), b))
	completeBackup(t, c, b)
	must(t, errors.Join(get(t, b.Namespace, b.Name, b), kube.Delete(t.Context(), p)))
	eventually(t, "the QueuePolicy is gone", func() error { return gone(t, p) })

	edited.Spec.Priority++
	must(t, kube.Create(t.Context(), edited))
	policyIs(t, edited, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonForeignPolicy)
	editStatus(t, c, func() {
		c.Status.Restore = &v1alpha1.RestoreStatus{Backup: b.Name, TakenAt: *b.Status.StartedAt, Nodes: 1, Phase: v1alpha1.RestoreCompleted}
	})
	readyPolicy(t, edited)
	if has := find(t, api, "/", edited.BrokerPolicyName()); has.Priority != int(edited.Spec.Priority) {
		t.Errorf("the broker has %+v", has)
	}
}
