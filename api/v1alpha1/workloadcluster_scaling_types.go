package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ScaleInSpec specifies how RabbitMQ nodes are removed, highest ordinal first. Scale-in does not start while removing any of the nodes
// would lose data; status.scaling lists what would be lost.
type ScaleInSpec struct {
	// Mode is Run to remove nodes when replicas is decreased, or DryRun to only report what would be lost.
	// +kubebuilder:default=Run
	// +optional
	Mode ScaleInMode `json:"mode,omitempty"`

	// Volumes specifies what happens to the PersistentVolumeClaim of a removed node. Retain keeps it until you delete it; a node cannot rejoin
	// with it. Delete deletes it once the node has left the cluster.
	// +kubebuilder:default=Retain
	// +optional
	Volumes DeletionPolicy `json:"volumes,omitempty"`

	// EmptyClassicQueues specifies how to handle empty classic queues without a replica on a remaining node. Refuse blocks the removal of the
	// node. Delete deletes the queues, with their bindings.
	// +kubebuilder:default=Refuse
	// +optional
	EmptyClassicQueues EmptyQueuesPolicy `json:"emptyClassicQueues,omitempty"`
}

// ScaleInMode specifies whether nodes are removed.
// +kubebuilder:validation:Enum=Run;DryRun
type ScaleInMode string

// The modes of scaling in.
const (
	ScaleInRun    ScaleInMode = "Run"
	ScaleInDryRun ScaleInMode = "DryRun"
)

// EmptyQueuesPolicy specifies how to handle empty queues whose only node is removed.
// +kubebuilder:validation:Enum=Refuse;Delete
type EmptyQueuesPolicy string

// The policies for empty queues.
const (
	EmptyQueuesRefuse EmptyQueuesPolicy = "Refuse"
	EmptyQueuesDelete EmptyQueuesPolicy = "Delete"
)

// ScaleOutSpec specifies what happens to existing quorum queues when RabbitMQ nodes are added.
type ScaleOutSpec struct {
	// QuorumQueues is Spread, Grow or Keep. Spread adds members to queues that have fewer than three, then moves members and leaders to nodes
	// that have fewer. Grow does the same, but moves no members. Keep does nothing. A queue never gets more members than its policy specifies.
	// +kubebuilder:default=Spread
	// +optional
	QuorumQueues QuorumQueuesMode `json:"quorumQueues,omitempty"`
}

// QuorumQueuesMode specifies what happens to quorum queues when nodes are added.
// +kubebuilder:validation:Enum=Spread;Grow;Keep
type QuorumQueuesMode string

// The modes for quorum queues.
const (
	QuorumQueuesSpread QuorumQueuesMode = "Spread"
	QuorumQueuesGrow   QuorumQueuesMode = "Grow"
	QuorumQueuesKeep   QuorumQueuesMode = "Keep"
)

// ScalingStatus is the progress of a scale-in, or of rebalancing queues after a scale-out.
type ScalingStatus struct {
	// From is the number of nodes before scaling. It equals to while missing queue members are added.
	From int32 `json:"from"`
	// To is the number of nodes after scaling.
	To int32 `json:"to"`
	// Verdict is Safe if nothing would be lost, Refused if something would be, and Waiting while that is unknown.
	Verdict ScalingVerdict `json:"verdict"`
	// DryRun is true if the verdict Safe comes from scaleIn.mode DryRun. The check is repeated before a node is removed.
	// +optional
	DryRun bool `json:"dryRun,omitempty"`
	// Node that is being removed.
	// +optional
	Node string `json:"node,omitempty"`
	// Message describes the current step or the blocker.
	// +optional
	Message string `json:"message,omitempty"`
	// QueuesLeft is the number of queues still to move: those with a member on the node that is being removed, or whose members or leaders are
	// to be rebalanced.
	// +optional
	QueuesLeft *int32 `json:"queuesLeft,omitempty"`
	// SteppedAt is when members or leaders were last moved to added nodes.
	// +optional
	SteppedAt *metav1.Time `json:"steppedAt,omitempty"`
	// UnknownSince is since when the broker has not reported the members or the policy of a quorum queue that may have too few members.
	// Ready becomes False two minutes later.
	// +optional
	UnknownSince *metav1.Time `json:"unknownSince,omitempty"`
	// Lost lists the first of the objects that would be lost.
	// +optional
	// +listType=atomic
	Lost []string `json:"lost,omitempty"`
}

// ScalingVerdict specifies whether nodes can be removed.
// +kubebuilder:validation:Enum=Safe;Refused;Waiting
type ScalingVerdict string

// The verdicts.
const (
	ScalingSafe    ScalingVerdict = "Safe"
	ScalingRefused ScalingVerdict = "Refused"
	ScalingWaiting ScalingVerdict = "Waiting"
)

// StoppedStatus records what to restart after all nodes were stopped.
type StoppedStatus struct {
	// Nodes is the number of nodes that were stopped together. They start together, because the cluster needs a majority of them.
	Nodes int32 `json:"nodes"`
}
