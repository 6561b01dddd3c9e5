package backup

import (
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// restoring is a new cluster with storage.restoreFrom.
type restoring struct{ RestoreFacts }

func newRestoring(nodes int32) *restoring {
	c := newCluster(nodes)
	c.Spec.Storage.RestoreFrom = &v1alpha1.RestoreSource{Name: "b"}
	return &restoring{RestoreFacts{Cluster: c, Stored: completed(nodes).Stored, ImageTemplate: "rabbitmq:{version}",
		JobResults: map[string]string{}}}
}

// step decides, and does only the first write, as an operator that is killed then. The status is never written.
func (r *restoring) step() Restore {
	next := NextRestore(r.RestoreFacts)
	if len(next.Edits) > 0 {
		after := next.Edits[0].After.(*corev1.PersistentVolumeClaim)
		r.Claims[slices.IndexFunc(r.Claims, func(c corev1.PersistentVolumeClaim) bool { return c.Name == after.Name })] = *after
	}
	if len(next.Create) == 0 {
		return next
	}
	switch o := next.Create[0].(type) {
	case *corev1.PersistentVolumeClaim:
		r.Claims = append(r.Claims, *o)
	case *corev1.Secret:
		if o.Name == desired.CookieSecretName(r.Cluster.Name) {
			r.Identity.Cookie = o
		} else {
			r.Identity.Admin = o
		}
	}
	return next
}

func (r *restoring) settle() (last Restore) {
	for range 10 {
		last = r.step()
	}
	return last
}

func (r *restoring) end(action *desired.Action, as batchv1.JobConditionType) {
	name := desired.ActionName(r.Cluster.Name, *action)
	r.Jobs, r.JobResults[name] = append(r.Jobs, *ended(name, as)), "[]"
}

// finish plays Kubernetes until the restore is complete.
func (r *restoring) finish() (last Restore) {
	for range 4 {
		if last = r.settle(); last.Action != nil {
			r.end(last.Action, batchv1.JobComplete)
		}
		r.Pods = readyPods(r.Cluster, int(last.Nodes))
	}
	return r.settle()
}

func TestTheNewestCopiesStartFirst(t *testing.T) {
	r := newRestoring(3)
	want := func(nodes int32, action string) Restore {
		t.Helper()
		next, got := r.settle(), ""
		if next.Action != nil {
			got = next.Action.Name
		}
		if next.Nodes != nodes || got != action || next.Problem == nil {
			t.Fatalf("%d nodes and action %q (%v), want %d and %q", next.Nodes, got, next.Problem, nodes, action)
		}
		return next
	}
	want(2, "")
	r.Pods = readyPods(r.Cluster, 2)
	elect := want(2, "elect").Action
	r.end(elect, batchv1.JobFailed)
	want(2, "elect")
	r.end(elect, batchv1.JobComplete)
	r.Stored, r.Cluster.Spec.Storage.RestoreFrom = Stored{}, nil // the volumes have all that the rest needs
	want(3, "")
	r.Jobs, r.Pods = nil, readyPods(r.Cluster, 3)
	r.end(want(3, "unlink").Action, batchv1.JobComplete)
	if next := r.settle(); next.Problem != nil || next.Nodes != 0 || next.Status.Phase != v1alpha1.RestoreCompleted ||
		next.Status.LinksHeld {
		t.Errorf("at the end: %+v, %+v", next, next.Status)
	}
}

func TestAFailedElectionCanBeSkipped(t *testing.T) {
	r := newRestoring(3)
	r.settle()
	r.Pods = readyPods(r.Cluster, 2)
	r.end(r.settle().Action, batchv1.JobFailed)
	if next := r.settle(); next.Nodes != 2 || !strings.Contains(next.Problem.Message, v1alpha1.AnnotationSkipElection+"=cluster") {
		t.Errorf("after the failure: %d nodes, %v", next.Nodes, next.Problem)
	}
	r.Cluster.Annotations = map[string]string{v1alpha1.AnnotationSkipElection: "cluster"}
	if next := r.settle(); next.Nodes != 3 {
		t.Errorf("with the annotation: %d nodes", next.Nodes)
	}
}

func TestRestoredObjects(t *testing.T) {
	r := newRestoring(2)
	r.Stored.Snapshots[1].Status.RestoreSize = new(resource.MustParse("2Gi"))
	if next := r.settle(); next.Nodes != 2 || len(r.Claims) != 2 {
		t.Fatalf("%d nodes on %d claims", next.Nodes, len(r.Claims))
	}
	for i, size := range []string{"1Gi", "2Gi"} {
		claim := r.Claims[i]
		if claim.Name != desired.ClaimName(r.Cluster, int32(i)) || claim.Spec.DataSource.Name != SnapshotName("b", i) ||
			claim.Spec.Resources.Requests.Storage().String() != size || claim.Annotations[v1alpha1.AnnotationImagePin] != "pin" {
			t.Errorf("claim %d: %+v", i, claim)
		}
	}
	secrets, missing := r.Identity.CarryOver(r.Cluster, desired.Secrets{})
	if missing != "" || secrets.ErlangCookie != "cookie" || secrets.Admin != (desired.Login{Username: "root", Password: "secret"}) {
		t.Errorf("the Secrets have %+v: %s", secrets, missing)
	}
}

func TestARestoreThatCannotWorkCreatesNothing(t *testing.T) {
	claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data-orders-1"}}
	restoredFrom := func(name string) func(*restoring) {
		return func(r *restoring) {
			earlier := newRestoring(3)
			earlier.Cluster.Spec.Storage.RestoreFrom.Name = name
			earlier.finish()
			r.Claims = earlier.Claims
		}
	}
	reusedName := func(claims int) func(*restoring) {
		return func(r *restoring) {
			restoredFrom("b")(r)
			later := newWorld(3)
			later.Now = noon.Add(time.Hour)
			r.Stored, r.Claims = later.through(7).Stored, r.Claims[:claims]
		}
	}
	for _, c := range []struct {
		reason, says string
		change       func(*restoring)
	}{
		{v1alpha1.ReasonRestoreRefused, "RabbitMQ 4.3.6", func(r *restoring) { r.Cluster.Spec.Version = "4.2" }},
		{v1alpha1.ReasonRestoreRefused, "RabbitMQ 4.3.6", func(r *restoring) { r.Cluster.Spec.Version = "4.3.1" }},
		{v1alpha1.ReasonRestoreRefused, "other data", func(r *restoring) { // the later backup is unfinished
			restoredFrom("b")(r)
			r.Stored, r.Created = Stored{}, metav1.NewTime(noon.Add(time.Hour))
		}},
		{v1alpha1.ReasonRestoreRefused, "has 3 nodes", func(r *restoring) { r.Cluster.Spec.Replicas = new(int32(1)) }},
		{v1alpha1.ReasonRestoreRefused, "replicas is 0", func(r *restoring) { r.Cluster.Spec.Replicas = new(int32(0)) }},
		{v1alpha1.ReasonRestoreRefused, "orders-nodes.other", func(r *restoring) { r.Cluster.Namespace = "other" }},
		{v1alpha1.ReasonRestoreRefused, "copy-nodes", func(r *restoring) { r.Cluster.Name = "copy" }},
		{v1alpha1.ReasonRestoreRefused, "never overwrites", func(r *restoring) { r.Claims = []corev1.PersistentVolumeClaim{claim} }},
		{v1alpha1.ReasonRestoreRefused, "never overwrites", restoredFrom("older")},
		{v1alpha1.ReasonRestoreRefused, "never overwrites", reusedName(3)},
		{v1alpha1.ReasonRestoreRefused, "never overwrites", reusedName(1)},
		{v1alpha1.ReasonRestoreRefused, "start over", func(r *restoring) { r.HasStatefulSet = true }},
		{v1alpha1.ReasonPending, "previous", func(r *restoring) { restoredFrom("b")(r); r.Identity.Leaving = true }},
		{v1alpha1.ReasonInvalidSpec, "storage.size", func(r *restoring) { r.Cluster.Spec.Storage.Size = resource.Quantity{} }},
		{v1alpha1.ReasonPaused, "paused", func(r *restoring) { r.Cluster.Spec.Paused = true }},
		{v1alpha1.ReasonBackupIncomplete, "b-backup", func(r *restoring) { r.Stored.Secret = nil }},
		{v1alpha1.ReasonBackupIncomplete, "can read", func(r *restoring) { r.Stored.Secret.Data[keyRecord] = []byte(`{"format": 2}`) }},
		{v1alpha1.ReasonBackupIncomplete, "b-2", func(r *restoring) { r.Stored.Snapshots[2] = nil }},
		{v1alpha1.ReasonBackingUp, "b-1", func(r *restoring) { r.Stored.Snapshots[1].Status = nil }},
		{v1alpha1.ReasonSnapshotAPIMissing, "install", func(r *restoring) { r.Stored.NoAPI = true }},
	} {
		r := newRestoring(3)
		c.change(r)
		next := r.step()
		if p := next.Problem; p == nil || p.Reason != c.reason || !strings.Contains(p.Message, c.says) {
			t.Errorf("the problem is %+v, want %s with %q", p, c.reason, c.says)
		}
		if len(next.Create)+len(next.Edits) > 0 || next.Nodes > 0 || next.Status != nil {
			t.Errorf("%s: it goes ahead: %+v", c.says, next)
		}
	}
}

func TestLinksAreHeldUntilTheAnnotationNamesTheCluster(t *testing.T) {
	linked := newWorld(3)
	linked.Linked = new(true)
	for name, change := range map[string]func(*restoring){
		"the backup has links":      func(r *restoring) { r.Stored = linked.through(7).Stored },
		"a split names the cluster": func(r *restoring) { r.Moves.Named = true },
	} {
		r := newRestoring(3)
		change(r)
		r.Cluster.Annotations = map[string]string{v1alpha1.AnnotationResumeLinks: "of an earlier restore"}
		if done := r.finish().Status; done.Phase != v1alpha1.RestoreCompleted || !done.LinksHeld {
			t.Errorf("%s: %+v", name, done)
		}
		r.Cluster.Annotations[v1alpha1.AnnotationResumeLinks] = string(r.Cluster.UID)
		r.settle()
		if r.Cluster.Annotations = nil; r.settle().Status.LinksHeld {
			t.Errorf("%s: the links are held after their release", name)
		}
	}
}

func TestAClusterIsRestoredOnlyOnce(t *testing.T) {
	r := newRestoring(1)
	done := r.finish().Status
	r.Stored, r.Cluster.UID = Stored{}, "recreated"
	r.Claims = append(r.Claims, corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data-orders-1"}})
	if next := r.step(); next.Problem != nil || next.Status.Phase != v1alpha1.RestoreCompleted {
		t.Errorf("recreated on its volumes: %+v", next)
	}
	r.Cluster.Status.Restore, r.Claims = done, nil
	if next := r.step(); next.Problem != nil || len(next.Create) > 0 {
		t.Errorf("after it has lost its volumes: %+v", next)
	}
	if next := NextRestore(RestoreFacts{Cluster: newCluster(3)}); next.Problem != nil || next.Status != nil {
		t.Errorf("without restoreFrom: %+v", next)
	}
}

func TestNeeds(t *testing.T) {
	c, b := newRestoring(3).Cluster, newWorld(3).Backup
	before := Needs(c, b)
	c.Status.Restore = &v1alpha1.RestoreStatus{Backup: b.Name, Phase: v1alpha1.RestoreCompleted}
	if !before || Needs(c, b) {
		t.Errorf("the cluster needs its backup before the restore: %t, and after it: %t", before, Needs(c, b))
	}
}
