// Package backup decides how a WorkloadBackup takes its snapshots, which backups a schedule creates and deletes, and how a cluster is
// restored. It is pure. Each decision follows from stored objects alone, so the operator can be killed at any step.
package backup

import (
	"cmp"
	"encoding/json"
	"fmt"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
)

// MaxNodes is the size of the largest cluster that has a safe start order. A queue is safe only if its newest copies elect the leader
// alone. In a larger cluster, the nodes that the metadata store needs for its majority can hold all three members of a queue.
const MaxNodes = 3

const (
	keyRecord    = "backup.json"
	recordFormat = 1
)

// record is what a restore needs besides the snapshots and the credentials. It is stored in the backup's Secret, because a copy of a
// WorkloadBackup in another Kubernetes cluster has no status.
type record struct {
	Format    int         `json:"format"`
	StartedAt metav1.Time `json:"startedAt"`
	Version   string      `json:"version"`
	ImagePin  string      `json:"imagePin,omitempty"`
	Linked    bool        `json:"linked,omitempty"`
	// UpgradedFrom is the release series whose behaviour the cluster keeps.
	UpgradedFrom string `json:"upgradedFrom,omitempty"`
	// Nodes are in the order of their snapshots, from the last pod to the first.
	Nodes []string `json:"nodes"`
}

// mayBeOf is false if the cluster exists, and has other node names than the backup.
func (r record) mayBeOf(c *v1alpha1.WorkloadCluster) bool {
	return c == nil || r.Nodes[len(r.Nodes)-1] == desired.NodeAt(c, 0)
}

// SecretName is the name of the Secret of a backup.
func SecretName(backup string) string { return backup + "-backup" }

// SnapshotName is the name of the VolumeSnapshot of the pod with an index.
func SnapshotName(backup string, index int) string { return fmt.Sprintf("%s-%d", backup, index) }

// Stored are the objects that exist under the names of a backup.
type Stored struct {
	Name string
	// Secret is created after the last snapshot was taken; nil if it does not exist.
	Secret *corev1.Secret
	// Snapshots by the index of their pod; nil for one that does not exist.
	Snapshots [MaxNodes]*snapshotv1.VolumeSnapshot
	// NoAPI is true if Kubernetes does not serve VolumeSnapshots.
	NoAPI bool
}

var noAPI = status.Problem{Reason: v1alpha1.ReasonSnapshotAPIMissing, Message: "Kubernetes has no VolumeSnapshot API: install the " +
	"CustomResourceDefinitions of snapshot.storage.k8s.io/v1, the snapshot controller, and a CSI driver that supports snapshots"}

func problem(reason, format string, args ...any) *status.Problem {
	return &status.Problem{Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// read returns the record of the backup, or why there is none.
func (s Stored) read() (record, *status.Problem) {
	var r record
	if s.Secret == nil || !s.Secret.DeletionTimestamp.IsZero() {
		return r, problem(v1alpha1.ReasonBackupIncomplete, "Secret %s does not exist: the backup is unfinished, has failed, or was deleted",
			SecretName(s.Name))
	}
	data := s.Secret.Data
	if json.Unmarshal(data[keyRecord], &r) != nil || r.Format != recordFormat || len(r.Nodes) == 0 || len(r.Nodes) > MaxNodes ||
		r.StartedAt.IsZero() || len(data[desired.KeyErlangCookie]) == 0 || len(data[desired.KeyAdminPassword]) == 0 {
		return r, problem(v1alpha1.ReasonBackupIncomplete, "Secret %s is not a backup that this version of the operator can read",
			s.Secret.Name)
	}
	return r, nil
}

// Check returns why the backup cannot be restored now; nil if it can.
func (s Stored) Check() *status.Problem {
	r, fault := s.read()
	if fault != nil {
		return fault
	}
	if s.NoAPI {
		return new(noAPI)
	}
	var waits *status.Problem
	for i, snapshot := range s.Snapshots[:len(r.Nodes)] {
		if snapshot == nil || !snapshot.DeletionTimestamp.IsZero() {
			return problem(v1alpha1.ReasonBackupIncomplete, "VolumeSnapshot %s does not exist, or is being deleted", SnapshotName(s.Name, i))
		}
		if snapshot.Status == nil || snapshot.Status.ReadyToUse == nil || !*snapshot.Status.ReadyToUse {
			waits = cmp.Or(waits,
				problem(v1alpha1.ReasonBackingUp, "VolumeSnapshot %s is not ready to use%s", snapshot.Name, errorOf(snapshot)))
		}
	}
	return waits
}

// errorOf continues a message with the error that a snapshot reports; "" if it reports none.
//
// No decision may depend on that error. The CSI sidecar records each failed call there, timeouts and throttling included, retries all of
// them for ever, and clears the error only when the snapshot is ready to use.
func errorOf(snapshot *snapshotv1.VolumeSnapshot) string {
	if s := snapshot.Status; s != nil && s.Error != nil && s.Error.Message != nil {
		return " (last error: " + *s.Error.Message + ")"
	}
	return ""
}

// untakenError is errorOf for the snapshot that has not been taken yet.
func (s Stored) untakenError() string {
	for _, snapshot := range s.Snapshots {
		if snapshot != nil && snapshot.Status != nil && snapshot.Status.CreationTime == nil {
			return errorOf(snapshot)
		}
	}
	return ""
}

// owned is the metadata of an object that is deleted with its backup. It has no label or owner of the cluster, which it outlives.
func owned(b *v1alpha1.WorkloadBackup, name string) metav1.ObjectMeta {
	owner := metav1.NewControllerRef(b, v1alpha1.GroupVersion.WithKind("WorkloadBackup"))
	owner.BlockOwnerDeletion = nil // it would need another permission
	return metav1.ObjectMeta{
		Namespace: b.Namespace, Name: name, OwnerReferences: []metav1.OwnerReference{*owner},
		Labels: map[string]string{object.LabelManagedBy: object.ManagedBy, v1alpha1.LabelWorkloadBackup: b.Name},
	}
}

func newSnapshot(b *v1alpha1.WorkloadBackup, name, claim string) *snapshotv1.VolumeSnapshot {
	out := &snapshotv1.VolumeSnapshot{
		TypeMeta:   metav1.TypeMeta{APIVersion: snapshotv1.SchemeGroupVersion.String(), Kind: "VolumeSnapshot"},
		ObjectMeta: owned(b, name),
		Spec:       snapshotv1.VolumeSnapshotSpec{Source: snapshotv1.VolumeSnapshotSource{PersistentVolumeClaimName: &claim}},
	}
	if class := b.Spec.VolumeSnapshotClassName; class != "" {
		out.Spec.VolumeSnapshotClassName = &class
	}
	return out
}

// newSecret adds the record of a backup to the saved credentials.
func newSecret(b *v1alpha1.WorkloadBackup, saved map[string][]byte, imagePin, upgradedFrom string) *corev1.Secret {
	s := b.Status
	r := record{
		Format: recordFormat, StartedAt: *s.StartedAt, Version: s.Version, ImagePin: imagePin, Linked: s.Linked, UpgradedFrom: upgradedFrom,
	}
	for _, node := range s.Nodes {
		r.Nodes = append(r.Nodes, node.Name)
	}
	saved[keyRecord], _ = json.Marshal(r) // it has only strings, numbers and a time
	return &corev1.Secret{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}, ObjectMeta: owned(b, SecretName(b.Name)),
		Type: corev1.SecretTypeOpaque, Immutable: new(true), Data: saved,
	}
}
