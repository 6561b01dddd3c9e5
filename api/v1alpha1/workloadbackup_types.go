package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Names that backups and restores put on objects.
const (
	// LabelWorkloadBackup carries the WorkloadBackup's name on its Secret and its VolumeSnapshots.
	LabelWorkloadBackup = "rabbitmq.warren.dev/workload-backup"
	// LabelBackupSchedule carries the name of a WorkloadBackup with a schedule on the backups that it has created.
	LabelBackupSchedule = "rabbitmq.warren.dev/backup-schedule"
	// AnnotationRestore of a PersistentVolumeClaim records the progress of the restore that created it.
	AnnotationRestore = "rabbitmq.warren.dev/restore"
	// AnnotationResumeLinks of a restored WorkloadCluster, set to its UID, lets splits and migrations use it again.
	AnnotationResumeLinks = "rabbitmq.warren.dev/resume-links"
	// AnnotationSkipElection of a WorkloadCluster, set to its UID, lets a restore start the last node although a queue has no leader.
	AnnotationSkipElection = "rabbitmq.warren.dev/skip-election"
)

// ConditionRestored is True once a WorkloadCluster has been restored from a backup.
const ConditionRestored = "Restored"

// Reasons of backups and restores.
const (
	ReasonSnapshotAPIMissing   = "SnapshotAPIMissing"
	ReasonSnapshotClassMissing = "SnapshotClassMissing"
	ReasonBackupUnsupported    = "BackupUnsupported"
	ReasonBackingUp            = "BackingUp"
	ReasonBackupFailed         = "BackupFailed"
	ReasonBackupIncomplete     = "BackupIncomplete"
	ReasonRestoring            = "Restoring"
	ReasonRestoreRefused       = "RestoreRefused"
	ReasonLinksHeld            = "LinksHeld"
)

// WorkloadBackupSpec is one backup of a WorkloadCluster, or a schedule that creates such backups.
//
// +kubebuilder:validation:XValidation:rule="self.clusterRef.name == oldSelf.clusterRef.name",message="clusterRef is immutable: create another WorkloadBackup"
// +kubebuilder:validation:XValidation:rule="has(self.schedule) == has(oldSelf.schedule)",message="schedule cannot be added or removed: create another WorkloadBackup"
type WorkloadBackupSpec struct {
	// ClusterRef names a WorkloadCluster in the same namespace. The cluster needs CSI volumes and can have up to three nodes. Immutable.
	ClusterRef ClusterReference `json:"clusterRef"`

	// VolumeSnapshotClassName is the class of the snapshots. Defaults to the default VolumeSnapshotClass of the volumes' driver.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	VolumeSnapshotClassName string `json:"volumeSnapshotClassName,omitempty"`

	// Timeout limits the time from the start of a backup until its last snapshot is taken, from 1m to 6h. Rolling updates, scaling and
	// cutovers wait during that time. Uploading the snapshots has no limit.
	// +kubebuilder:default="30m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1m') && duration(self) <= duration('6h')",message="timeout must be between 1m and 6h"
	// +optional
	Timeout metav1.Duration `json:"timeout,omitzero"`

	// Schedule makes this object create a WorkloadBackup at each scheduled time. Without it, this object is one backup.
	// +optional
	Schedule *BackupSchedule `json:"schedule,omitempty"`

	// Paused stops a schedule from creating and deleting backups, and keeps a single backup from starting.
	// +optional
	Paused bool `json:"paused,omitempty"`
}

// BackupSchedule specifies when backups are created, and how many are kept.
type BackupSchedule struct {
	// Cron has five fields, in UTC, such as "0 2 * * *". After missed times, the operator creates one backup.
	// +kubebuilder:validation:MaxLength=100
	// +kubebuilder:validation:XValidation:rule="self.matches('^[^ ]+( +[^ ]+){4}$')",message="cron needs five fields: minute, hour, day of the month, month and day of the week"
	Cron string `json:"cron"`

	// Keep is the number of Ready backups that are kept. Older backups are deleted with their snapshots.
	// +kubebuilder:default=7
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100
	// +optional
	Keep int32 `json:"keep,omitempty"`
}

// BackupPhase is the progress of one backup.
// +kubebuilder:validation:Enum=Pending;Syncing;Snapshotting;Uploading;Completed;Failed
type BackupPhase string

// The phases of a backup, in their order.
const (
	BackupPending      BackupPhase = "Pending"
	BackupSyncing      BackupPhase = "Syncing"
	BackupSnapshotting BackupPhase = "Snapshotting"
	BackupUploading    BackupPhase = "Uploading"
	BackupCompleted    BackupPhase = "Completed"
	BackupFailed       BackupPhase = "Failed"
)

// WorkloadBackupStatus is the observed state of a backup or a schedule.
type WorkloadBackupStatus struct {
	// ObservedGeneration is the generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions of the backup. Ready is True while it can be restored. A schedule is Ready unless it is blocked or its last backup failed.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Phase of a single backup. Completed and Failed are final.
	// +optional
	Phase BackupPhase `json:"phase,omitempty"`

	// StartedAt is when the backup began, or for a schedule, when its newest Ready backup began. The backup covers the messages that were
	// confirmed before this time.
	// +optional
	StartedAt *metav1.Time `json:"startedAt,omitempty"`

	// Version of RabbitMQ that wrote the data.
	// +optional
	Version string `json:"version,omitempty"`

	// Nodes lists the RabbitMQ nodes in the order of their snapshots.
	// +listType=atomic
	// +optional
	Nodes []BackupNode `json:"nodes,omitempty"`

	// Linked is true if the cluster had shovels or users of a split or a migration.
	// +optional
	Linked bool `json:"linked,omitempty"`

	// LatestBackup names the newest Ready backup of a schedule.
	// +optional
	LatestBackup string `json:"latestBackup,omitempty"`

	// LastScheduledAt is the last scheduled time for which a schedule has created a backup.
	// +optional
	LastScheduledAt *metav1.Time `json:"lastScheduledAt,omitempty"`
}

// BackupNode is one RabbitMQ node in a backup.
type BackupNode struct {
	// Name of the RabbitMQ node.
	Name string `json:"name"`
	// Snapshot names the VolumeSnapshot of its volume.
	Snapshot string `json:"snapshot"`
	// Instance is the UID of its pod and the restart count of its container. The backup fails if they change before the last snapshot.
	// +optional
	Instance string `json:"instance,omitempty"`
}

// WorkloadBackup is a set of volume snapshots of a running WorkloadCluster, or a schedule for such backups.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=wlb,categories=warren
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= (has(self.spec.schedule) ? 49 : 63)",message="the name has at most 63 characters, or 49 with a schedule, which appends the time"
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.clusterRef.name`
// +kubebuilder:printcolumn:name="Schedule",type=string,JSONPath=`.spec.schedule.cron`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Taken",type=date,JSONPath=`.status.startedAt`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type WorkloadBackup struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec WorkloadBackupSpec `json:"spec"`
	// +optional
	Status WorkloadBackupStatus `json:"status,omitempty"`
}

// WorkloadBackupList is a list of WorkloadBackups.
//
// +kubebuilder:object:root=true
type WorkloadBackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WorkloadBackup `json:"items"`
}

// HoldsCluster reports whether the backup has begun, lacks a snapshot, and has not timed out. Its cluster must not change meanwhile.
func (b *WorkloadBackup) HoldsCluster(now time.Time) bool {
	s := b.Status
	return (s.Phase == BackupSyncing || s.Phase == BackupSnapshotting) && s.StartedAt != nil && b.DeletionTimestamp.IsZero() &&
		now.Before(s.StartedAt.Add(b.Spec.Timeout.Duration))
}

// RestoreSource names the backup from which a new cluster gets its volumes.
type RestoreSource struct {
	// Name of a single WorkloadBackup in the same namespace. The restore needs only its Secret and its VolumeSnapshots.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`
	Name string `json:"name"`
}

// RestorePhase is the progress of a restore.
// +kubebuilder:validation:Enum=StartingMajority;StartingAll;Completed
type RestorePhase string

// The phases of a restore, in their order.
const (
	RestoreStartingMajority RestorePhase = "StartingMajority"
	RestoreStartingAll      RestorePhase = "StartingAll"
	RestoreCompleted        RestorePhase = "Completed"
)

// RestoreStatus describes the restore from which a cluster has its data.
type RestoreStatus struct {
	// Backup is the name of the WorkloadBackup.
	Backup string `json:"backup"`
	// TakenAt is when the backup began.
	TakenAt metav1.Time `json:"takenAt"`
	// Nodes is the number of nodes in the backup.
	Nodes int32 `json:"nodes"`
	// Phase of the restore. Clients can connect once it is Completed.
	Phase RestorePhase `json:"phase"`
	// LinksHeld is true while splits and migrations must not use the cluster. The annotation rabbitmq.warren.dev/resume-links clears it.
	// +optional
	LinksHeld bool `json:"linksHeld,omitempty"`
	// Removed names the users and policies that the restore deleted before clients could connect, because their WorkloadUser or QueuePolicy
	// was deleted, or left the cluster, after the backup. After 20 entries, the last one counts the rest.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=21
	// +optional
	Removed []string `json:"removed,omitempty"`
	// Retained names such users and policies that the restore kept, for example because of deletionPolicy Retain.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=21
	// +optional
	Retained []string `json:"retained,omitempty"`
}

// Restoring reports whether the cluster is to be restored, and its status does not show the end of that.
func (c *WorkloadCluster) Restoring() bool {
	if r := c.Status.Restore; r != nil {
		return r.Phase != RestoreCompleted
	}
	return c.Spec.Storage.RestoreFrom != nil
}
