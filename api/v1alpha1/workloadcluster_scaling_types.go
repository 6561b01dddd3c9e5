package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ScaleInSpec says how nodes leave. The one with the highest index leaves first. Nothing begins while something would be lost with any
// of those that are to leave: status.scaling says what.
type ScaleInSpec struct {
	// Mode: Run removes nodes when replicas is smaller than their number, DryRun only says what would be lost.
	// +kubebuilder:default=Run
	// +optional
	Mode ScaleInMode `json:"mode,omitempty"`

	// Volumes of nodes that have left: Retain keeps them until somebody deletes them, and no node can come back with one; Delete
	// removes them once the node has left.
	// +kubebuilder:default=Retain
	// +optional
	Volumes DeletionPolicy `json:"volumes,omitempty"`

	// EmptyClassicQueues without a copy on a node that stays: Refuse keeps the node, Delete lets them go with it, bindings included.
	// +kubebuilder:default=Refuse
	// +optional
	EmptyClassicQueues EmptyQueuesPolicy `json:"emptyClassicQueues,omitempty"`
}

// ScaleInMode says whether nodes leave.
// +kubebuilder:validation:Enum=Run;DryRun
type ScaleInMode string

// The modes of scaling in.
const (
	ScaleInRun    ScaleInMode = "Run"
	ScaleInDryRun ScaleInMode = "DryRun"
)

// EmptyQueuesPolicy says what becomes of empty queues whose only node leaves.
// +kubebuilder:validation:Enum=Refuse;Delete
type EmptyQueuesPolicy string

// The policies for empty queues.
const (
	EmptyQueuesRefuse EmptyQueuesPolicy = "Refuse"
	EmptyQueuesDelete EmptyQueuesPolicy = "Delete"
)

// ScaleOutSpec says what becomes of quorum queues that are there when nodes join.
type ScaleOutSpec struct {
	// QuorumQueues: Spread gives queues with fewer than three members those that are missing, then moves members and leaders to
	// nodes that have fewer of them; Grow moves no members; Keep does nothing. Queues never get more members than a policy asks for.
	// +kubebuilder:default=Spread
	// +optional
	QuorumQueues QuorumQueuesMode `json:"quorumQueues,omitempty"`
}

// QuorumQueuesMode says what becomes of quorum queues when nodes join.
// +kubebuilder:validation:Enum=Spread;Grow;Keep
type QuorumQueuesMode string

// The modes for quorum queues.
const (
	QuorumQueuesSpread QuorumQueuesMode = "Spread"
	QuorumQueuesGrow   QuorumQueuesMode = "Grow"
	QuorumQueuesKeep   QuorumQueuesMode = "Keep"
)

// ScalingStatus is what becomes of nodes that are to leave, or of queues when nodes have joined.
type ScalingStatus struct {
	// From how many nodes, To how many. They are equal while queues get members that they miss.
	From int32 `json:"from"`
	To   int32 `json:"to"`
	// Verdict: Safe when nothing would be lost, Refused when something would, Waiting while that cannot be said.
	Verdict ScalingVerdict `json:"verdict"`
	// DryRun is true when the verdict Safe is that of scaleIn.mode DryRun. It is made anew before a node leaves.
	// +optional
	DryRun bool `json:"dryRun,omitempty"`
	// Node that leaves now.
	// +optional
	Node string `json:"node,omitempty"`
	// Message says what happens, or what is in the way.
	// +optional
	Message string `json:"message,omitempty"`
	// QueuesLeft to move: those with a member on the node that leaves now, or whose members or leaders are to move to others.
	// +optional
	QueuesLeft *int32 `json:"queuesLeft,omitempty"`
	// SteppedAt is when members or leaders were last moved for nodes that have joined.
	// +optional
	SteppedAt *metav1.Time `json:"steppedAt,omitempty"`
	// Lost is what would be lost, the first of it.
	// +optional
	// +listType=atomic
	Lost []string `json:"lost,omitempty"`
}

// ScalingVerdict says whether nodes may leave.
// +kubebuilder:validation:Enum=Safe;Refused;Waiting
type ScalingVerdict string

// The verdicts.
const (
	ScalingSafe    ScalingVerdict = "Safe"
	ScalingRefused ScalingVerdict = "Refused"
	ScalingWaiting ScalingVerdict = "Waiting"
)

// StoppedStatus is what is to come back after all nodes were stopped.
type StoppedStatus struct {
	// Nodes that stopped together, and start together: a cluster needs a majority of them.
	Nodes int32 `json:"nodes"`
}
