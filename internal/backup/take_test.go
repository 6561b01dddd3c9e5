package backup

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

var noon = time.Date(2027, 1, 12, 12, 0, 0, 0, time.UTC)

func newCluster(nodes int32) *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "orders", UID: "cluster"}}
	c.Spec.Version, c.Spec.Replicas, c.Spec.Storage.Size, c.Spec.Memory.HighWatermark = "4.3", &nodes, resource.MustParse("1Gi"), 60
	c.Spec.Resources.Limits.CPU, c.Spec.Resources.Limits.Memory = resource.MustParse("1"), resource.MustParse("1Gi")
	return c
}

func readyPods(c *v1alpha1.WorkloadCluster, n int) (pods []corev1.Pod) {
	for i := range n {
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: desired.PodAt(c, i), UID: types.UID(desired.PodAt(c, i))}}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: desired.ContainerName, Ready: true, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}},
		}
		pods = append(pods, pod)
	}
	return pods
}

func ended(name string, as batchv1.JobConditionType) *batchv1.Job {
	return &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Name: name}, Status: batchv1.JobStatus{Conditions: []batchv1.JobCondition{
		{Type: as, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(noon)},
	}}}
}

// world is a backup of a ready cluster. It keeps nothing but stored objects between decisions, as after a restart of the operator.
type world struct {
	Facts
	created []string
}

func newWorld(nodes int32) *world {
	c := newCluster(nodes)
	c.Status.Version, c.Status.Conditions = "4.3.6", []metav1.Condition{
		{Type: v1alpha1.ConditionNodesReady, Status: metav1.ConditionTrue},
		{Type: v1alpha1.ConditionBrokerReachable, Status: metav1.ConditionTrue},
	}
	b := &v1alpha1.WorkloadBackup{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "b", UID: "backup"}}
	b.Spec.ClusterRef.Name, b.Spec.Timeout.Duration = c.Name, 30*time.Minute
	class := snapshotv1.VolumeSnapshotClass{ObjectMeta: metav1.ObjectMeta{Name: "csi", Annotations: map[string]string{defaultClass: "true"}}}
	return &world{Facts: Facts{
		Backup: b, Stored: Stored{Name: b.Name}, Classes: Classes{Items: []snapshotv1.VolumeSnapshotClass{class}},
		Cluster: c, Pods: readyPods(c, int(nodes)), Linked: new(false), Now: noon,
		StatefulSet: &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Annotations: map[string]string{v1alpha1.AnnotationImagePin: "pin"}}},
		Identity: desired.Identity{
			Cookie: &corev1.Secret{Data: map[string][]byte{desired.KeyErlangCookie: []byte("cookie")}},
			Admin: &corev1.Secret{Data: map[string][]byte{
				desired.KeyAdminUser: []byte("root"), desired.KeyAdminPassword: []byte("secret"),
			}},
		},
	}}
}

// settle decides until nothing can change without Kubernetes, and returns the Ready condition.
func (w *world) settle() metav1.Condition {
	for range 5 {
		d := Next(w.Facts)
		w.Backup.Status = d.Status
		switch o := d.Create.(type) {
		case nil:
			continue
		case *batchv1.Job:
			w.Sync = o
		case *corev1.Secret:
			w.Stored.Secret = o
		case *snapshotv1.VolumeSnapshot:
			o.CreationTimestamp = metav1.NewTime(w.Now)
			w.Stored.Snapshots[o.Name[len(o.Name)-1]-'0'] = o
		}
		w.created = append(w.created, d.Create.GetName())
	}
	return *meta.FindStatusCondition(w.Backup.Status.Conditions, v1alpha1.ConditionReady)
}

// through lets Kubernetes do so many things: end the Job, take each snapshot, and make each snapshot ready.
func (w *world) through(steps int) *world {
	nodes := int(w.Cluster.Spec.Nodes())
	for step := range steps {
		switch w.settle(); {
		case step == 0:
			w.Sync = ended(w.Sync.Name, batchv1.JobComplete)
		case step <= nodes:
			w.Stored.Snapshots[nodes-step].Status = &snapshotv1.VolumeSnapshotStatus{CreationTime: &metav1.Time{Time: w.Now}}
		default:
			w.Stored.Snapshots[step-nodes-1].Status.ReadyToUse = new(true)
		}
	}
	w.settle()
	return w
}

func completed(nodes int32) *world { return newWorld(nodes).through(1 + 2*int(nodes)) }

func wantReady(t *testing.T, got metav1.Condition, reason, says string) {
	t.Helper()
	if got.Reason != reason || !strings.Contains(got.Message, says) ||
		(got.Status == metav1.ConditionTrue) != (reason == v1alpha1.ReasonReady) {
		t.Errorf("Ready is %s, %s: %s; want %s with %q", got.Status, got.Reason, got.Message, reason, says)
	}
}

func TestEachSnapshotFollowsTheSyncAndThePreviousSnapshot(t *testing.T) {
	all := []string{"", "b-2", "b-1", "b-0", "b-backup"}
	for steps := range 8 {
		w := newWorld(3).through(steps)
		all[0] = w.Sync.Name
		if want := all[:min(steps+1, len(all))]; !slices.Equal(w.created, want) {
			t.Errorf("after %d steps it has created %v, want %v", steps, w.created, want)
		}
		if holds := w.Backup.HoldsCluster(noon); holds != (steps < 4) {
			t.Errorf("after %d steps it holds the cluster: %t", steps, holds)
		}
		if ready := w.settle(); (ready.Status == metav1.ConditionTrue) != (steps == 7) {
			t.Errorf("after %d steps Ready is %s", steps, ready.Status)
		}
	}
	w := completed(3)
	if claim := *w.Stored.Snapshots[2].Spec.Source.PersistentVolumeClaimName; claim != "data-orders-2" {
		t.Errorf("the first snapshot is of %s", claim)
	}
	for _, o := range []metav1.Object{w.Stored.Secret, w.Stored.Snapshots[0]} {
		if len(o.GetOwnerReferences()) != 1 || !metav1.IsControlledBy(o, w.Backup) || o.GetLabels()[v1alpha1.LabelCluster] != "" {
			t.Errorf("%s would not outlive the cluster: %v, %v", o.GetName(), o.GetOwnerReferences(), o.GetLabels())
		}
	}
}

func TestABackupWaitsBeforeItBegins(t *testing.T) {
	for _, c := range []struct {
		reason, says string
		change       func(*world)
	}{
		{v1alpha1.ReasonSnapshotAPIMissing, "install", func(w *world) { w.Classes = Classes{NoAPI: true} }},
		{v1alpha1.ReasonSnapshotClassMissing, "no default", func(w *world) { w.Classes.Items[0].Annotations = nil }},
		{v1alpha1.ReasonSnapshotClassMissing, "fast", func(w *world) { w.Backup.Spec.VolumeSnapshotClassName = "fast" }},
		{v1alpha1.ReasonPaused, "paused", func(w *world) { w.Backup.Spec.Paused = true }},
		{v1alpha1.ReasonClusterNotFound, "orders", func(w *world) { w.Cluster = nil }},
		{v1alpha1.ReasonBackupUnsupported, "ephemeral", func(w *world) { w.Cluster.Spec.Storage.Ephemeral = true }},
		{v1alpha1.ReasonBackupUnsupported, "5 nodes", func(w *world) { w.Cluster.Spec.Replicas = new(int32(5)) }},
		{v1alpha1.ReasonWaiting, "up to date", func(w *world) { w.Cluster.Status.Conditions[0].Status = metav1.ConditionFalse }},
		{v1alpha1.ReasonWaiting, "up to date", func(w *world) { w.Cluster.Generation++ }},
		{v1alpha1.ReasonWaiting, "up to date", func(w *world) { w.Pods[1].DeletionTimestamp = &metav1.Time{Time: noon} }},
		{v1alpha1.ReasonWaiting, "scaling", func(w *world) { w.Cluster.Status.Scaling = &v1alpha1.ScalingStatus{} }},
		{v1alpha1.ReasonWaiting, "restore", func(w *world) { w.Cluster.Spec.Storage.RestoreFrom = &v1alpha1.RestoreSource{Name: "a"} }},
		{v1alpha1.ReasonWaiting, "ClusterSplit shop/s", func(w *world) { w.Moves.Cutover = "ClusterSplit shop/s" }},
		{v1alpha1.ReasonNameTaken, "b-backup", func(w *world) { w.Stored.Secret = &corev1.Secret{}; w.Stored.Secret.Name = "b-backup" }},
		{v1alpha1.ReasonPending, "previous", func(w *world) { w.Stored, w.Backup.UID = completed(3).Stored, "next" }},
	} {
		w := newWorld(3)
		c.change(w)
		if wantReady(t, w.settle(), c.reason, c.says); len(w.created) > 0 || w.Backup.HoldsCluster(noon) {
			t.Errorf("%s: it has begun, and created %v", c.says, w.created)
		}
	}
	w := newWorld(3)
	w.Classes = Classes{Unknown: true}
	wantReady(t, w.through(7).settle(), v1alpha1.ReasonReady, "4.3.6 with 3 nodes")
}

func TestADisturbedBackupFailsForGood(t *testing.T) {
	for says, change := range map[string]func(*world){
		"cluster was deleted": func(w *world) { w.Cluster = nil },
		"spec.timeout":        func(w *world) { w.Now = noon.Add(31 * time.Minute) },
		"cutover":             func(w *world) { w.Moves.Cutover = "QueueMigration shop/m" },
		"was added":           func(w *world) { w.Pods = readyPods(w.Cluster, 4) },
		"orders-0":            func(w *world) { w.Pods[0].Status.ContainerStatuses[0].RestartCount++ },
		"orders-1":            func(w *world) { w.Pods[1].UID = "replaced" },
		"orders-2":            func(w *world) { w.Pods = w.Pods[:2] },
	} {
		for steps := range 4 {
			w := newWorld(3).through(steps)
			change(w)
			wantReady(t, w.settle(), v1alpha1.ReasonBackupFailed, says)
			healthy := completed(3)
			healthy.Backup = w.Backup
			if wantReady(t, healthy.settle(), v1alpha1.ReasonBackupFailed, says); w.Stored.Check() == nil || w.Backup.HoldsCluster(noon) {
				t.Errorf("%s after %d steps: it can be restored, or holds the cluster", says, steps)
			}
		}
	}
}

func TestFaultsOfTheJobAndTheSnapshots(t *testing.T) {
	broken := &snapshotv1.VolumeSnapshotStatus{Error: &snapshotv1.VolumeSnapshotError{Message: new("quota")}}
	for _, c := range []struct {
		steps        int
		reason, says string
		change       func(*world)
	}{
		{0, v1alpha1.ReasonBackupFailed, "could not flush", func(w *world) { w.Sync = ended(w.Sync.Name, batchv1.JobFailed) }},
		{1, v1alpha1.ReasonBackingUp, "quota", func(w *world) { w.Stored.Snapshots[2].Status = broken }},
		{1, v1alpha1.ReasonBackupFailed, "quota", func(w *world) { w.Stored.Snapshots[2].Status, w.Now = broken, noon.Add(time.Hour) }},
		{1, v1alpha1.ReasonBackupFailed, "does not belong", func(w *world) { w.Stored.Snapshots[2].OwnerReferences = nil }},
		{2, v1alpha1.ReasonBackupFailed, "out of order", func(w *world) { w.Stored.Snapshots[2] = nil }},
		{4, v1alpha1.ReasonBackupFailed, "Secrets of the cluster", func(w *world) { w.Stored.Secret, w.Identity.Cookie = nil, nil }},
		{4, v1alpha1.ReasonBackupFailed, "b-1 does not exist", func(w *world) { w.Stored.Snapshots[1] = nil }},
		{4, v1alpha1.ReasonBackingUp, "not ready", func(w *world) { w.Cluster, w.Now = nil, noon.Add(24*time.Hour) }},
		{4, v1alpha1.ReasonBackingUp, "quota", func(w *world) { w.Stored.Snapshots[0].Status = broken }},
		{4, v1alpha1.ReasonBackingUp, "longer", func(w *world) { w.Stored.Snapshots[0].Status, w.Now = broken, noon.Add(time.Hour) }},
		{7, v1alpha1.ReasonReady, "restored", func(w *world) { w.Cluster, w.Identity = nil, desired.Identity{} }},
		{7, v1alpha1.ReasonBackupIncomplete, "b-1", func(w *world) { w.Stored.Snapshots[1] = nil }},
		{7, v1alpha1.ReasonBackupIncomplete, "b-backup", func(w *world) { w.Stored.Secret = nil }},
	} {
		w := newWorld(3).through(c.steps)
		c.change(w)
		before := len(w.created)
		if wantReady(t, w.settle(), c.reason, c.says); len(w.created) > before {
			t.Errorf("%s: it has created %v", c.says, w.created[before:])
		}
	}
}

// The CSI sidecar keeps the error of a failed call while it retries, and until the snapshot is ready to use.
func TestABackupOutlastsTheErrorsOfItsDriver(t *testing.T) {
	w := newWorld(1).through(1)
	snapshot := w.Stored.Snapshots[0]
	snapshot.Status = &snapshotv1.VolumeSnapshotStatus{Error: &snapshotv1.VolumeSnapshotError{Message: new("DeadlineExceeded")}}
	w.Now = noon.Add(20 * time.Minute)
	wantReady(t, w.settle(), v1alpha1.ReasonBackingUp, "DeadlineExceeded")
	snapshot.Status.CreationTime = &metav1.Time{Time: w.Now}
	w.settle()
	w.Now = noon.Add(5 * time.Hour)
	wantReady(t, w.settle(), v1alpha1.ReasonBackingUp, "DeadlineExceeded")
	snapshot.Status.ReadyToUse, snapshot.Status.Error = new(true), nil
	wantReady(t, w.settle(), v1alpha1.ReasonReady, "can be restored")
}

func TestABackupDoesNotGuessWhetherThereAreLinks(t *testing.T) {
	w := newWorld(1)
	w.Linked = nil
	wantReady(t, w.through(2).settle(), v1alpha1.ReasonBackingUp, "shovels")
	w.Linked = new(true)
	w.settle()
	if r, why := w.Stored.read(); why != nil || !r.Linked {
		t.Errorf("the record is %+v: %v", r, why)
	}
}

func TestACopiedBackupTakesNoNewSnapshots(t *testing.T) {
	original, w := completed(3), newWorld(3)
	w.Stored, w.Backup.UID, w.Now = original.Stored, "copy", noon.Add(time.Hour)
	w.Stored.Secret.OwnerReferences = nil
	wantReady(t, w.settle(), v1alpha1.ReasonReady, "4.3.6 with 3 nodes")
	if s := w.Backup.Status; len(w.created) > 0 || !s.StartedAt.Time.Equal(noon) || s.Nodes[0].Snapshot != "b-2" {
		t.Errorf("it has created %v, and has the status %+v", w.created, s)
	}
}

func TestABackupDoesNotAdoptTheSnapshotsOfAnotherCluster(t *testing.T) {
	w := newWorld(3)
	w.Stored, w.Cluster.Name = completed(3).Stored, "another"
	w.Stored.Secret.OwnerReferences = nil
	wantReady(t, w.settle(), v1alpha1.ReasonNameTaken, "b-backup")
}

func TestAFailedWriteKeepsThePhase(t *testing.T) {
	w := newWorld(3).through(1)
	s := Delayed(w.Backup, errors.New("exceeded quota"), noon)
	wantReady(t, *meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady), v1alpha1.ReasonApplyFailed, "quota")
	if s.Phase != v1alpha1.BackupSnapshotting {
		t.Errorf("the phase is %s", s.Phase)
	}
}

func TestMovesOf(t *testing.T) {
	ref := v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Namespace: "shop", Name: "orders"}}
	split := func(namespace string, phase v1alpha1.CutoverPhase) []v1alpha1.ClusterSplit {
		s := v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "s"}}
		s.Spec.Source, s.Status.Classes = ref, []v1alpha1.SplitClassStatus{{Phase: phase}}
		return []v1alpha1.ClusterSplit{s}
	}
	migration := func(namespace string, inFlight int32) []v1alpha1.QueueMigration {
		m := v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "m"}}
		m.Spec.Target, m.Status.InFlightCount = ref, inFlight
		return []v1alpha1.QueueMigration{m}
	}
	of := func(splits []v1alpha1.ClusterSplit, migrations []v1alpha1.QueueMigration) Moves {
		return MovesOf(newCluster(3), splits, migrations, false, func(_, secret string) Lead { return Lead{Here: secret == "orders"} })
	}
	bySecret := func(name string) []v1alpha1.QueueMigration {
		m := migration("shop", 1)
		m[0].Spec.Target = v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: name}}
		return m
	}
	for i, one := range []struct{ got, want Moves }{
		{of(split("shop", v1alpha1.CutoverSettled), nil), Moves{Named: true}},
		{of(split("shop", v1alpha1.CutoverDraining), nil), Moves{Named: true, Cutover: "ClusterSplit shop/s"}},
		{of(nil, migration("shop", 0)), Moves{Named: true}},
		{of(nil, migration("shop", 1)), Moves{Named: true, Cutover: "QueueMigration shop/m"}},
		{of(split("stranger", v1alpha1.CutoverDraining), migration("stranger", 1)), Moves{}},
		{of(nil, bySecret("orders")), Moves{Cutover: "QueueMigration shop/m"}},
		{of(nil, bySecret("elsewhere")), Moves{}},
	} {
		if one.got != one.want {
			t.Errorf("case %d: %+v, want %+v", i, one.got, one.want)
		}
	}
}

func TestOnlyASecretThatMayLeadToARestoredClusterHoldsItsLinks(t *testing.T) {
	const outside = "https://mq.example"
	for _, one := range []struct {
		namespace string
		lead      Lead
		held      bool
	}{
		{"shop", Lead{}, false},
		{"shop", Lead{URL: outside, Answered: true}, false},
		{"shop", Lead{URL: outside}, true},
		{"stranger", Lead{URL: outside}, false},
		{"stranger", Lead{URL: "http://orders.shopping.svc:15672"}, false},
		{"stranger", Lead{URL: "http://orders.shop.svc:15672"}, true},
		{"stranger", Lead{URL: outside, Answered: true, Here: true}, true},
	} {
		s := v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: one.namespace}}
		s.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "old"}
		got := MovesOf(newCluster(3), []v1alpha1.ClusterSplit{s}, nil, true, func(_, _ string) Lead { return one.lead })
		if got.Named != one.held {
			t.Errorf("%+v: the links are held: %t", one, got.Named)
		}
	}
}
