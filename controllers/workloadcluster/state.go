package workloadcluster

import (
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// state is what one reconcile has observed and done. Steps store their outcomes in it, and the status follows from them.
type state struct {
	Object *v1alpha1.WorkloadCluster
	// Live objects that carry the cluster's label, but for backups.
	Live map[object.Key]object.Object
	// Absent are those that the API server itself does not have.
	Absent   map[object.Key]bool
	Identity desired.Identity
	Jobs     []batchv1.Job // of actions
	// through is the pod whose management API lists the queues; "" is the client Service.
	through string

	// effective is Object with the node count and the pause that apply now. The step objects puts it in the place of Object while it
	// builds and applies.
	effective *v1alpha1.WorkloadCluster
	// changed names the objects that this reconcile wrote.
	changed []string
	// applied: the objects have the spec, except for a blocked version, volume size or number of nodes.
	applied bool
	// holds say what the later steps must not change.
	holds gate.Holds
	// errs of steps. The later steps still run.
	errs []error

	// Restore is what became of storage.restoreFrom. RunningBackup names a backup that holds the cluster; "" if none does.
	Restore       backup.Restore
	RunningBackup string
	// Adoption is what became of spec.adopt.
	Adoption Adoption
	// Problem that kept the pass from doing what the spec says; nil if none.
	Problem *status.Problem
	// Tuning that was decided; Checks compare it with the running nodes.
	Tuning tuning.Settings
	Checks []tuning.Check
	// AlarmAboveLimit describes a node whose memory limit was lowered below its alarm; "" if there is none.
	AlarmAboveLimit string
	// StatefulSet is nil when there is none (yet).
	StatefulSet *appsv1.StatefulSet
	// Outdated: this pass has changed it, and the pods may have to restart.
	Outdated bool
	Pods     []corev1.Pod                   // sorted by name
	Claims   []corev1.PersistentVolumeClaim // of the nodes' volumes, sorted by name
	// OwnsData: they may belong to the cluster.
	OwnsData bool
	// Budgets that others made for the pods.
	Budgets []string
	// Growth says what the growth of the volumes waits for; "" if for nothing.
	Growth string
	// Update that waits.
	Update desired.Update
	// OfAnotherBuild: another build of the operator rendered the StatefulSet. No update is planned for a paused cluster.
	OfAnotherBuild bool
	Broker         Broker
	// Configuration that the nodes are to have, and the node that does not come up with it.
	Configuration desired.Configuration
	BootFailure   BootFailure
	Plugins       Plugins
	// BootError is why a crashing node does not start, whatever its configuration; "" if unknown.
	BootError string
	// MissingMount names an object of pod.volumes that keeps a pod from starting or restarting; "" if none does.
	MissingMount string
	// StartWarning is why Kubernetes does not start a pod; "" if unknown.
	StartWarning string
	// Rollout is what was decided on the pods, Scale on fewer nodes than there are, Spreading on the queues' use of them.
	Rollout   gate.Decision
	Scale     gate.ScaleDecision
	Spreading gate.ScaleDecision
	// Strays are nodes that have formed clusters of their own.
	Strays    []gate.Stray
	HaveNodes int
	// Unconfirmed are the ready pods whose nodes have not reported themselves as members of this cluster since they started.
	Unconfirmed []string
	// Uncompared are the ready pods whose nodes may have started without their data, because the Raft members could not be compared.
	Uncompared []string
	// StoppedVHosts are those to report, by node.
	StoppedVHosts map[string][]string
	// Joining describes the Job for the first of Strays.
	Joining string
	// Volumes are the records of the nodes' volumes. Refill describes the Job for the first one that needs it.
	Volumes []v1alpha1.NodeVolume
	Refill  string
	// onlyIntact: the client Service leaves out the nodes that need a refill.
	onlyIntact bool
	// Stop is what was decided on nodes that stop together.
	Stop gate.StopDecision
	// Runtime figures by pod name.
	Runtime map[string]broker.Runtime
	// runtimeReused: they are those of an earlier reconcile, because the cluster is idle.
	runtimeReused bool
	// BusiestListeners are the connections that connections.maxPerNode limits, by node name; nil if they were not listed.
	BusiestListeners map[string]int64
	// Critical tells by pod whether the cluster cannot spare its node.
	Critical map[string]bool
	// Ahead is the next version line; nil when it was not looked for.
	Ahead *Ahead
	// Upgrading are the changes of an upgrade that the spec asks for and that has not begun. Kept is what earlier ones have left.
	Upgrading []gate.FoundChange
	Kept      Kept
	// Flags are the feature flags; nil when they were not read.
	Flags *Flags
	// TLS that was planned.
	TLS desired.TLS
	// ManagementUI is the state of the Ingress or HTTPRoute; nil if there is none and none is wanted.
	ManagementUI *status.Verdict
	// Defaults is what became of spec.defaults; nil when the broker could not be asked.
	Defaults *Defaults
	Admin    Admin
	// Search for the best number of schedulers.
	Search tuning.SearchStep
	// Changes are those of the search and those that users made.
	Changes tuning.ChangeLog
	// Findings to show, and when the rules last ran; zero if they have not.
	Findings   []v1alpha1.ClusterFinding
	FindingsAt time.Time
	// Limits is what became of spec.limits; nil when the broker could not be asked.
	Limits *Limits
	// Definitions is what became of spec.definitionsFrom; nil when the broker could not be asked.
	Definitions *Definitions
	// Backups of definitions that there are, oldest first, and what came of one in this pass; nil when it was not time for one.
	Backups []*corev1.Secret
	Backup  *Backup
}
