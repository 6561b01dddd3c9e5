package backup

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
)

const defaultClass = "snapshot.storage.kubernetes.io/is-default-class"

// Classes are the VolumeSnapshotClasses.
type Classes struct {
	Items []snapshotv1.VolumeSnapshotClass
	// NoAPI: Kubernetes does not serve them. Unknown: the operator may not list them.
	NoAPI, Unknown bool
}

// Facts are all that the next step of a single backup depends on.
type Facts struct {
	Backup  *v1alpha1.WorkloadBackup
	Stored  Stored
	Classes Classes
	// Cluster and its StatefulSet are nil if they do not exist.
	Cluster     *v1alpha1.WorkloadCluster
	StatefulSet *appsv1.StatefulSet
	Pods        []corev1.Pod
	Identity    desired.Identity
	Moves       Moves
	// Tenants are needed only for the first snapshot, and while the Secret of an uploading backup is missing.
	Tenants Tenants
	// Sync is the Job of SyncAction; nil if it does not exist.
	Sync *batchv1.Job
	// SyncRefused quotes why the API server rejects the pod of that Job; "" if it does not.
	SyncRefused string
	// Linked is whether the broker has shovels or users of links; nil if it did not respond.
	Linked *bool
	Now    time.Time
}

// Decision either records the next phase or creates an object for the recorded one.
type Decision struct {
	Status v1alpha1.WorkloadBackupStatus
	Create object.Object
}

// SyncAction flushes the volumes for a backup that has begun.
func SyncAction(b *v1alpha1.WorkloadBackup) desired.Action {
	var nodes []string
	for _, node := range b.Status.Nodes {
		nodes = append(nodes, node.Name)
	}
	return desired.SyncVolumes(nodes, string(b.UID))
}

// Next decides the next step of a single backup.
func Next(f Facts) Decision {
	d := Decision{Status: *f.Backup.Status.DeepCopy()}
	var why *status.Problem
	switch phase := d.Status.Phase; {
	case phase == v1alpha1.BackupFailed:
		before := cmp.Or(meta.FindStatusCondition(d.Status.Conditions, v1alpha1.ConditionReady), &metav1.Condition{})
		why = problem(v1alpha1.ReasonBackupFailed, "%s", before.Message)
	case phase == v1alpha1.BackupUploading, phase == v1alpha1.BackupCompleted:
		why = d.finish(f)
	case (phase == v1alpha1.BackupSyncing || phase == v1alpha1.BackupSnapshotting) && len(d.Status.Nodes) > 0:
		why = d.proceed(f)
	default:
		why = d.begin(f)
	}
	setReady(&d.Status, f.Backup, why, fmt.Sprintf("the backup can be restored on RabbitMQ %s with %d nodes", d.Status.Version,
		len(d.Status.Nodes)), f.Now)
	return d
}

func setReady(s *v1alpha1.WorkloadBackupStatus, b *v1alpha1.WorkloadBackup, why *status.Problem, ready string, now time.Time) {
	verdict := status.Yes(v1alpha1.ReasonReady, ready)
	if why != nil {
		verdict = status.No(why.Reason, why.Message)
	}
	s.ObservedGeneration = b.Generation
	status.Setter{Conditions: &s.Conditions, Generation: b.Generation, Now: now}.Set(v1alpha1.ConditionReady, verdict)
}

func (d *Decision) fail(why string) *status.Problem {
	d.Status.Phase = v1alpha1.BackupFailed
	return problem(v1alpha1.ReasonBackupFailed, "%s. This backup cannot be restored: create another WorkloadBackup", why)
}

// begin records the nodes and the start time. A backup whose objects were copied from elsewhere takes no new snapshots.
func (d *Decision) begin(f Facts) *status.Problem {
	b, s := f.Backup, &d.Status
	s.Phase = v1alpha1.BackupPending
	if r, fault := f.Stored.read(); fault == nil && metav1.GetControllerOf(f.Stored.Secret) == nil && r.mayBeOf(f.Cluster) {
		s.Phase, s.StartedAt, s.Version, s.Linked, s.Nodes = v1alpha1.BackupCompleted, &r.StartedAt, r.Version, r.Linked, nil
		for i, name := range r.Nodes {
			s.Nodes = append(s.Nodes, v1alpha1.BackupNode{Name: name, Snapshot: SnapshotName(b.Name, len(r.Nodes)-1-i)})
		}
		return d.finish(f)
	}
	if why := cmp.Or(f.Stored.taken(), blocker(b, f.Cluster, f.Classes)); why != nil {
		return why
	}
	if why := f.unsettled(); why != "" {
		return problem(v1alpha1.ReasonWaiting, "the backup is waiting for %s", why)
	}
	c := f.Cluster
	s.Phase, s.Version, s.Nodes = v1alpha1.BackupSyncing, c.Status.Version, nil
	s.StartedAt = new(metav1.NewTime(f.Now.Truncate(time.Second)))
	for i := int(c.Spec.Nodes()) - 1; i >= 0; i-- {
		s.Nodes = append(s.Nodes, v1alpha1.BackupNode{
			Name: desired.NodeAt(c, i), Snapshot: SnapshotName(b.Name, i), Instance: instance(podAt(c, f.Pods, i)),
		})
	}
	return flushing()
}

func flushing() *status.Problem {
	return problem(v1alpha1.ReasonBackingUp, "the nodes are flushing their volumes to disk")
}

// taken names an object that has a name which a new backup needs.
func (s Stored) taken() *status.Problem {
	var found []metav1.Object
	if s.Secret != nil {
		found = append(found, s.Secret)
	}
	for _, snapshot := range s.Snapshots {
		if snapshot != nil {
			found = append(found, snapshot)
		}
	}
	if len(found) == 0 {
		return nil
	}
	if owner := metav1.GetControllerOf(found[0]); owner != nil && owner.Kind == "WorkloadBackup" && owner.Name == s.Name {
		return problem(v1alpha1.ReasonPending, "waiting for %s of a previous WorkloadBackup with this name to be deleted",
			found[0].GetName())
	}
	return problem(v1alpha1.ReasonNameTaken, "the Secret or VolumeSnapshot %s exists and does not belong to this backup: give the "+
		"WorkloadBackup another name, or if it is a copy of a backup, copy its Secret too", found[0].GetName())
}

// blocker returns what keeps a backup or a schedule from taking any snapshots; nil if nothing does.
func blocker(b *v1alpha1.WorkloadBackup, c *v1alpha1.WorkloadCluster, classes Classes) *status.Problem {
	wanted := b.Spec.VolumeSnapshotClassName
	fits := func(class snapshotv1.VolumeSnapshotClass) bool {
		return class.Name == wanted || (wanted == "" && class.Annotations[defaultClass] == "true")
	}
	switch missing := !classes.Unknown && !slices.ContainsFunc(classes.Items, fits); {
	case b.Spec.Paused:
		return problem(v1alpha1.ReasonPaused, "on hold: spec.paused is true")
	case classes.NoAPI:
		return new(noAPI)
	case missing && wanted != "":
		return problem(v1alpha1.ReasonSnapshotClassMissing, "VolumeSnapshotClass %s does not exist: create it, or correct the name", wanted)
	case missing:
		return problem(v1alpha1.ReasonSnapshotClassMissing,
			"Kubernetes has no default VolumeSnapshotClass: set spec.volumeSnapshotClassName")
	case c == nil:
		return problem(v1alpha1.ReasonClusterNotFound, "WorkloadCluster %s does not exist in this namespace", b.Spec.ClusterRef.Name)
	case c.Spec.Storage.Ephemeral:
		return problem(v1alpha1.ReasonBackupUnsupported, "WorkloadCluster %s has no volumes, because storage.ephemeral is true", c.Name)
	case c.Spec.Nodes() > MaxNodes:
		return problem(v1alpha1.ReasonBackupUnsupported, "WorkloadCluster %s has %d nodes, and snapshots of more than %d running nodes "+
			"cannot be restored safely: stop the cluster, and snapshot its volumes yourself", c.Name, c.Spec.Nodes(), MaxNodes)
	}
	return nil
}

// unsettled returns what a backup waits for before it begins; "" for nothing. An alarm or a failed import does not delay it.
func (f Facts) unsettled() string {
	c := f.Cluster
	is := func(condition string) bool { return status.IsTrue(c.Status.Conditions, condition, c.Generation) }
	switch nodes := int(c.Spec.Nodes()); {
	case c.Restoring():
		return "the restore of the cluster"
	case c.Status.Scaling != nil:
		return "the scaling of the cluster"
	case !is(v1alpha1.ConditionNodesReady) || !is(v1alpha1.ConditionBrokerReachable) || c.Status.Version == "" || f.StatefulSet == nil ||
		nodes == 0 || len(f.Pods) != nodes || !firstReady(c, f.Pods, nodes):
		return "all nodes of the cluster to be ready and up to date"
	case f.Moves.Cutover != "":
		return "the cutover of " + f.Moves.Cutover
	}
	return ""
}

func podAt(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, index int) *corev1.Pod {
	if i := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Name == desired.PodAt(c, index) }); i >= 0 {
		return &pods[i]
	}
	return nil
}

// firstReady reports whether the first n pods of a cluster are ready.
func firstReady(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, n int) bool {
	for i := range n {
		if pod := podAt(c, pods, i); pod == nil || !gate.Ready(pod) {
			return false
		}
	}
	return true
}

// instance changes when the node in a pod restarts. It is "" for a pod that is gone or stopping.
func instance(pod *corev1.Pod) string {
	if pod == nil || !pod.DeletionTimestamp.IsZero() {
		return ""
	}
	return fmt.Sprintf("%s/%d", pod.UID, rabbitStatus(pod).RestartCount)
}

// rabbitStatus is the status of the RabbitMQ container of a pod.
func rabbitStatus(pod *corev1.Pod) corev1.ContainerStatus {
	for _, container := range pod.Status.ContainerStatuses {
		if container.Name == desired.ContainerName {
			return container
		}
	}
	return corev1.ContainerStatus{}
}

// disturbed returns what has changed since the backup began; "" for nothing. Other controllers wait for a backup, but one of them may
// have begun at the same moment, and nothing delays a crash or a rollback.
func (f Facts) disturbed() string {
	nodes := f.Backup.Status.Nodes
	switch {
	case f.Cluster == nil:
		return "the cluster was deleted during the backup"
	case !f.Backup.HoldsCluster(f.Now):
		return "the snapshots were not taken within spec.timeout" + f.Stored.untakenError()
	case f.Moves.Cutover != "":
		return "a cutover of " + f.Moves.Cutover + " began during the backup"
	case len(f.Pods) > len(nodes):
		return "a node was added during the backup"
	}
	for i, node := range nodes {
		if instance(podAt(f.Cluster, f.Pods, len(nodes)-1-i)) != node.Instance {
			return "node " + node.Name + " stopped during the backup"
		}
	}
	return ""
}

func (d *Decision) proceed(f Facts) *status.Problem {
	if why := f.disturbed(); why != "" {
		return d.fail(why)
	}
	if d.Status.Phase == v1alpha1.BackupSnapshotting {
		return d.snapshot(f)
	}
	if f.Sync == nil {
		if f.StatefulSet != nil { // it is missing for a moment when volumes are expanded
			d.Create = desired.ActionJob(f.Cluster, f.StatefulSet, SyncAction(f.Backup))
		}
		return flushing()
	}
	switch ended, failed := desired.JobEnd(f.Sync); {
	case failed:
		return d.fail("Job " + f.Sync.Name + " could not flush the volumes; " + cmp.Or(f.SyncRefused, "its log has the cause"))
	case !ended.IsZero():
		d.Status.Phase = v1alpha1.BackupSnapshotting
		return problem(v1alpha1.ReasonBackingUp, "the volumes are flushed, and the snapshots are next")
	case f.SyncRefused != "":
		return problem(v1alpha1.ReasonBackingUp, "Job %s cannot start: %s", f.Sync.Name, f.SyncRefused)
	}
	return flushing()
}

// snapshot requests each snapshot only after the previous one was taken, so that the first pod has the newest copy.
func (d *Decision) snapshot(f Facts) *status.Problem {
	for i := len(d.Status.Nodes) - 1; i >= 0; i-- {
		name, snapshot := SnapshotName(f.Backup.Name, i), f.Stored.Snapshots[i]
		switch {
		case snapshot == nil && slices.ContainsFunc(f.Stored.Snapshots[:i], func(s *snapshotv1.VolumeSnapshot) bool { return s != nil }):
			return d.fail("VolumeSnapshot " + name + " was deleted, and a new one would be out of order")
		case snapshot == nil:
			if d.Create = newSnapshot(f.Backup, name, desired.ClaimName(f.Cluster, int32(i))); i == len(d.Status.Nodes)-1 {
				d.Create.SetAnnotations(f.Tenants.ownersOn(f.Cluster).annotations())
			}
			return problem(v1alpha1.ReasonBackingUp, "waiting for VolumeSnapshot %s to be taken", name)
		case !metav1.IsControlledBy(snapshot, f.Backup):
			return d.fail("VolumeSnapshot " + name + " does not belong to this backup")
		case snapshot.Status != nil && snapshot.Status.CreationTime != nil:
		default:
			return problem(v1alpha1.ReasonBackingUp, "waiting for VolumeSnapshot %s to be taken%s", name, errorOf(snapshot))
		}
	}
	if f.Linked == nil {
		return problem(v1alpha1.ReasonBackingUp, "waiting for the broker to list its shovels and users")
	}
	d.Status.Phase, d.Status.Linked = v1alpha1.BackupUploading, *f.Linked
	return problem(v1alpha1.ReasonBackingUp, "all snapshots are taken")
}

// finish stores the Secret, waits until the snapshots are ready, and from then on checks that they still exist.
func (d *Decision) finish(f Facts) *status.Problem {
	if d.Status.Phase == v1alpha1.BackupUploading {
		saved := f.Identity.Saved()
		switch secret := f.Stored.Secret; {
		case secret == nil && (saved == nil || d.Status.StartedAt == nil):
			return d.fail("the Secrets of the cluster were deleted during the backup")
		case secret == nil:
			pin := cmp.Or(f.StatefulSet, &appsv1.StatefulSet{}).Annotations[v1alpha1.AnnotationImagePin]
			upgradedFrom := ""
			if c := f.Cluster; c != nil {
				saved[keyOwners], upgradedFrom = f.Tenants.ownersOn(c).withEarlier(f.Stored).encode(), c.Status.UpgradedFrom
			}
			d.Create = newSecret(f.Backup, saved, pin, upgradedFrom)
			return problem(v1alpha1.ReasonBackingUp, "all snapshots are taken")
		case !metav1.IsControlledBy(secret, f.Backup):
			return d.fail("Secret " + secret.Name + " does not belong to this backup")
		}
	}
	why := f.Stored.Check()
	switch {
	case why == nil:
		d.Status.Phase = v1alpha1.BackupCompleted
	case d.Status.Phase != v1alpha1.BackupUploading:
	case why.Reason == v1alpha1.ReasonBackupIncomplete:
		return d.fail(why.Message)
	case f.Now.Sub(takenAt(f.Backup)) > f.Backup.Spec.Timeout.Duration: // a slow upload and a failed one look the same
		why.Message += ". The upload has taken longer than spec.timeout: check the snapshot in your storage, and create another " +
			"WorkloadBackup if it has failed there"
	}
	return why
}

// Delayed is the status of a backup or a schedule whose next object could not be created. The operator tries again.
func Delayed(b *v1alpha1.WorkloadBackup, err error, now time.Time) v1alpha1.WorkloadBackupStatus {
	out := *b.Status.DeepCopy()
	setReady(&out, b, problem(v1alpha1.ReasonApplyFailed, "%v", err), "", now)
	return out
}
