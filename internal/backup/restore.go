package backup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The progress of a restore is recorded on its PersistentVolumeClaims, so it stays with the data when the WorkloadCluster is recreated.

var restorePhases = []v1alpha1.RestorePhase{v1alpha1.RestoreStartingMajority, v1alpha1.RestoreStartingAll, v1alpha1.RestoreCompleted}

// progressOf returns the progress that a claim records; nil if no restore has created it.
func progressOf(claim *corev1.PersistentVolumeClaim) *v1alpha1.RestoreStatus {
	var out v1alpha1.RestoreStatus
	text, found := claim.Annotations[v1alpha1.AnnotationRestore]
	if !found || json.Unmarshal([]byte(text), &out) != nil || !slices.Contains(restorePhases, out.Phase) || out.TakenAt.IsZero() {
		return nil
	}
	return &out
}

// Progress returns the furthest progress that any of the claims records, since they are updated one by one; nil if none records any.
func Progress(claims []corev1.PersistentVolumeClaim) (out *v1alpha1.RestoreStatus) {
	for i := range claims {
		p := progressOf(&claims[i])
		if p != nil && (out == nil || slices.Index(restorePhases, p.Phase) > slices.Index(restorePhases, out.Phase)) {
			out = p
		}
	}
	return out
}

func annotation(p *v1alpha1.RestoreStatus) string {
	text, _ := json.Marshal(p) // it has only strings, numbers and a time
	return string(text)
}

// recording returns the edits that record a progress on the restored claims.
func recording(claims []corev1.PersistentVolumeClaim, p *v1alpha1.RestoreStatus) (edits []object.Edit) {
	for i := range claims {
		if claim := &claims[i]; progressOf(claim) != nil && claim.Annotations[v1alpha1.AnnotationRestore] != annotation(p) {
			after := claim.DeepCopy()
			after.Annotations[v1alpha1.AnnotationRestore] = annotation(p)
			edits = append(edits, object.Edit{Before: claim, After: after})
		}
	}
	return edits
}

// RestoreFacts are all that the next step of a restore depends on.
type RestoreFacts struct {
	Cluster  *v1alpha1.WorkloadCluster
	Identity desired.Identity
	// Claims have the labels of the cluster, or the name of one of its volumes.
	Claims         []corev1.PersistentVolumeClaim
	HasStatefulSet bool
	Pods           []corev1.Pod
	Jobs           []batchv1.Job
	// ImageTemplate resolves the version of the spec.
	ImageTemplate string
	// Stored is needed only if Source names a backup, and so is the creation time of its WorkloadBackup, which is zero if there is none.
	Stored  Stored
	Created metav1.Time
	// The rest is needed only if it is Finishing. JobResults are the termination messages of the Jobs that have succeeded, by name.
	Moves      Moves
	Tenants    Tenants
	JobResults map[string]string
}

// Restore is the next step of a restore.
type Restore struct {
	// Status is nil if the cluster was not restored, or if the restore has not begun.
	Status *v1alpha1.RestoreStatus
	// Problem is why the cluster is not open yet; nil if no restore is pending.
	Problem *status.Problem
	Create  []object.Object
	Edits   []object.Edit
	// Nodes is how many nodes are to run, in isolation. With 0, the objects of the cluster are not applied.
	Nodes  int32
	Action *desired.Action
}

// Source returns the name of the backup from which the cluster has yet to be restored; "" if there is none. A restore that has created
// volumes continues even if storage.restoreFrom is removed.
func (f RestoreFacts) Source() string {
	c := f.Cluster
	if r := c.Status.Restore; r != nil && r.Phase == v1alpha1.RestoreCompleted {
		return ""
	}
	if from := c.Spec.Storage.RestoreFrom; from != nil {
		return from.Name
	}
	if p := Progress(f.Claims); p != nil && p.Phase != v1alpha1.RestoreCompleted {
		return p.Backup
	}
	return ""
}

// Finishing reports whether the restore is in its last phase.
func (f RestoreFacts) Finishing() bool {
	p := Progress(f.Claims)
	return p != nil && p.Phase == v1alpha1.RestoreStartingAll
}

// isFrom reports whether a claim's progress is that of a restore from a backup. A name can be reused, so the time counts too.
func (f RestoreFacts) isFrom(p *v1alpha1.RestoreStatus, source string) bool {
	_, unreadable := f.Stored.read()
	// Without its Secret, the backup may have been deleted. It is another one if its object is newer than the data.
	same := f.Stored.isOf(p) || (unreadable != nil && !p.TakenAt.Before(&f.Created))
	// A restore that continues without storage.restoreFrom, and has all its volumes, asks for no particular backup.
	continues := f.Cluster.Spec.Storage.RestoreFrom == nil && len(f.Claims) >= int(p.Nodes)
	return p.Backup == source && (same || continues)
}

// leaving reports whether the volumes or pods of a previous cluster with this name are about to be deleted.
func (f RestoreFacts) leaving() bool {
	return f.Identity.Leaving || slices.ContainsFunc(f.Claims, func(claim corev1.PersistentVolumeClaim) bool {
		owner := metav1.GetControllerOf(&claim)
		return !claim.DeletionTimestamp.IsZero() || (owner != nil && owner.Kind == "WorkloadCluster" && owner.UID != f.Cluster.UID)
	})
}

// NextRestore decides the next step of a restore. For a cluster that was never restored it returns the zero value.
func NextRestore(f RestoreFacts) Restore {
	c, source, progress := f.Cluster, f.Source(), Progress(f.Claims)
	switch {
	case source == "" && c.Status.Restore != nil && !c.Restoring():
		return f.completed(*c.Status.Restore)
	case source == "" && (progress == nil || f.leaving()):
		return Restore{}
	case f.leaving():
		return Restore{Problem: problem(v1alpha1.ReasonPending, "the restore is waiting until the pods and volumes of a previous "+
			"WorkloadCluster with this name are deleted")}
	case progress != nil && progress.Phase == v1alpha1.RestoreCompleted && (source == "" || f.isFrom(progress, source)):
		return f.completed(*progress)
	}
	return f.pending(source, progress)
}

// pending is the next step of a restore that is not complete.
func (f RestoreFacts) pending(source string, progress *v1alpha1.RestoreStatus) Restore {
	if why := f.refusal(source, progress); why != nil {
		return Restore{Problem: why}
	}
	if len(f.Claims) < int(f.Cluster.Spec.Nodes()) || f.Identity.Cookie == nil || f.Identity.Admin == nil {
		return f.create(source)
	}
	return f.start(*progress)
}

// asks reports whether an annotation has the cluster's UID. One that a manifest has kept from an earlier restore does not count.
func (f RestoreFacts) asks(annotation string) bool {
	return f.Cluster.Annotations[annotation] == string(f.Cluster.UID)
}

// completed keeps the result of a restore, and releases its links when the annotation asks for that.
func (f RestoreFacts) completed(p v1alpha1.RestoreStatus) Restore {
	p.LinksHeld = p.LinksHeld && !f.asks(v1alpha1.AnnotationResumeLinks)
	return Restore{Status: &p, Edits: recording(f.Claims, &p)}
}

func refused(format string, args ...any) *status.Problem {
	return problem(v1alpha1.ReasonRestoreRefused, "the restore is blocked: "+format, args...)
}

// refusal returns why the existing volumes or the spec block the restore; nil if they do not.
func (f RestoreFacts) refusal(source string, progress *v1alpha1.RestoreStatus) *status.Problem {
	c := f.Cluster
	for i := range f.Claims {
		if p := progressOf(&f.Claims[i]); p == nil || !f.isFrom(p, source) {
			return refused("PersistentVolumeClaim %s has other data than backup %s, and a restore never overwrites a volume. Delete the "+
				"claims of the cluster if their data is not needed, or remove storage.restoreFrom to use them", f.Claims[i].Name, source)
		}
	}
	switch {
	case c.Spec.Paused:
		return problem(v1alpha1.ReasonPaused, "the restore is on hold: spec.paused is true")
	case progress != nil && progress.Nodes != c.Spec.Nodes():
		return refused("backup %s has %d nodes: set replicas to that until the restore is complete", source, progress.Nodes)
	case c.Spec.Nodes() == 0:
		return refused("replicas is 0: set it to the number of nodes in the backup")
	case f.HasStatefulSet && len(f.Claims) < int(c.Spec.Nodes()):
		return refused("the StatefulSet exists without all restored volumes. Delete the WorkloadCluster and its volumes, and start over")
	}
	return nil
}

// mismatch returns why a cluster cannot boot from a backup; nil if it can.
func (f RestoreFacts) mismatch(r record) *status.Problem {
	c := f.Cluster
	resolved, faults := desired.Resolve(c, f.ImageTemplate)
	if len(faults) > 0 {
		return problem(v1alpha1.ReasonInvalidSpec, "%s", strings.Join(faults, "; "))
	}
	wanted := resolved.Capabilities.Version
	if saved, err := broker.ParseVersion(r.Version); err != nil || saved.Line() != wanted.Line() ||
		(wanted.Patch >= 0 && wanted.Patch != saved.Patch) {
		return refused("the backup is of RabbitMQ %s, and the spec has %s. Restore that version, and upgrade afterwards", r.Version, wanted)
	}
	if len(r.Nodes) != int(c.Spec.Nodes()) {
		return refused("the backup has %d nodes, and replicas is %d. Restore that number, and scale afterwards", len(r.Nodes),
			c.Spec.Nodes())
	}
	for i, saved := range r.Nodes {
		if name := desired.NodeAt(c, len(r.Nodes)-1-i); name != saved {
			return refused("the backup has the data of node %s, which would be named %s. Use the name, namespace and spec.adopt of the "+
				"original WorkloadCluster", saved, name)
		}
	}
	return nil
}

// create checks the whole backup, and then creates the Secrets and claims that are missing.
func (f RestoreFacts) create(source string) Restore {
	c := f.Cluster
	r, why := f.Stored.read()
	if why == nil {
		why = cmp.Or(f.mismatch(r), f.Stored.Check())
	}
	if why != nil {
		return Restore{Problem: problem(why.Reason, "storage.restoreFrom %s: %s", source, why.Message)}
	}
	out := Restore{
		Status: &v1alpha1.RestoreStatus{
			Backup: source, TakenAt: r.StartedAt, Nodes: c.Spec.Nodes(), Phase: v1alpha1.RestoreStartingMajority, LinksHeld: r.Linked,
		},
		Problem: problem(v1alpha1.ReasonRestoring, "creating the volumes from backup %s", source),
	}
	for _, secret := range f.Identity.Restored(c, f.Stored.Secret.Data) {
		out.Create = append(out.Create, secret)
	}
	for i := range r.Nodes {
		claim := restoredClaim(c, i, f.Stored.Snapshots[i])
		claim.Annotations = map[string]string{v1alpha1.AnnotationRestore: annotation(out.Status), v1alpha1.AnnotationDataVersion: r.Version}
		if r.ImagePin != "" {
			claim.Annotations[v1alpha1.AnnotationImagePin] = r.ImagePin
		}
		if r.UpgradedFrom != "" {
			claim.Annotations[v1alpha1.AnnotationUpgradedFrom] = r.UpgradedFrom
		}
		if !slices.ContainsFunc(f.Claims, func(there corev1.PersistentVolumeClaim) bool { return there.Name == claim.Name }) {
			out.Create = append(out.Create, claim)
		}
	}
	return out
}

// restoredClaim is at least as large as its snapshot, which the storage may have rounded up.
func restoredClaim(c *v1alpha1.WorkloadCluster, index int, snapshot *snapshotv1.VolumeSnapshot) *corev1.PersistentVolumeClaim {
	claim := desired.RestoredClaim(c, index)
	claim.Spec.DataSource = &corev1.TypedLocalObjectReference{
		APIGroup: new(snapshotv1.GroupName), Kind: "VolumeSnapshot", Name: snapshot.Name,
	}
	if size := snapshot.Status.RestoreSize; size != nil && size.Cmp(c.Spec.Storage.Size) > 0 {
		claim.Spec.Resources.Requests[corev1.ResourceStorage] = *size
	}
	return claim
}

// start runs the nodes with the newest copies first. Older copies that formed a majority would elect leaders whose logs contradict what the
// newest copy has already applied. With fewer than three nodes, no majority lacks the newest copy.
func (f RestoreFacts) start(p v1alpha1.RestoreStatus) Restore {
	c := f.Cluster
	out, doing := Restore{Status: &p, Nodes: p.Nodes}, "starting all nodes"
	if p.Phase == v1alpha1.RestoreStartingMajority {
		majority, elect, first := p.Nodes/2+1, desired.ElectLeaders(c), podAt(c, f.Pods, 0)
		switch {
		case majority == p.Nodes, (f.succeeded(elect) || f.asks(v1alpha1.AnnotationSkipElection)) && firstReady(c, f.Pods, int(majority)):
			p.Phase = v1alpha1.RestoreStartingAll
		case first != nil && rabbitStatus(first).State.Running != nil && !f.succeeded(elect):
			out.Action = &elect
			fallthrough
		default:
			out.Nodes = majority
			doing = fmt.Sprintf("starting the %d nodes with the newest copies, until their queues have leaders%s", majority, f.wayOut(elect))
		}
	} else {
		out.Action, doing = f.lastSteps(&p)
	}
	out.Edits, out.Problem = recording(f.Claims, &p), problem(v1alpha1.ReasonRestoring, "restoring backup %s: %s", p.Backup, doing)
	return out
}

// wayOut continues a message with what a user can do after the election has failed; "" before that.
func (f RestoreFacts) wayOut(elect desired.Action) string {
	if !f.ended(elect, true) {
		return ""
	}
	return fmt.Sprintf(" (the annotation %s=%s starts the last node now, which can damage a queue that has no leader)",
		v1alpha1.AnnotationSkipElection, f.Cluster.UID)
}

func (f RestoreFacts) succeeded(action desired.Action) bool { return f.ended(action, false) }

func (f RestoreFacts) ended(action desired.Action, inFailure bool) bool {
	return slices.ContainsFunc(f.Jobs, func(job batchv1.Job) bool {
		ended, failed := desired.JobEnd(&job)
		return job.Name == desired.ActionName(f.Cluster.Name, action) && !ended.IsZero() && failed == inFailure
	})
}
