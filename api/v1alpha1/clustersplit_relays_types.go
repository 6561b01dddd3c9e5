package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// SplitRelayMode specifies whether a split may use relays.
// +kubebuilder:validation:Enum=Auto;Never
type SplitRelayMode string

// The relay modes.
const (
	RelaysAuto  SplitRelayMode = "Auto"
	RelaysNever SplitRelayMode = "Never"
)

// SplitHome is the cluster on which the queues of a class are consumed.
type SplitHome string

// The homes of a class.
const (
	HomeSource SplitHome = "Source"
	HomeTarget SplitHome = "Target"
	// HomePrevious means that the class is on the cluster that it had before an edit of the classes.
	HomePrevious SplitHome = "Previous"
)

// CutoverPhase is the progress of a class that changes its home.
type CutoverPhase string

// The phases of a cutover.
const (
	// CutoverSettled means that no cutover is in progress.
	CutoverSettled CutoverPhase = "Settled"
	// CutoverSwitching means that the routes and the Service lead to the other cluster, and the home has not changed yet.
	CutoverSwitching CutoverPhase = "Switching"
	// CutoverDraining means that the home has changed, and consumers and messages are leaving the previous one.
	CutoverDraining CutoverPhase = "Draining"
)

// SplitClassStatus reports where a class of a split with relays is.
type SplitClassStatus struct {
	// Name of the class.
	Name string `json:"name"`
	// Home is the cluster that the relays deliver to: Source, Target, or Previous until an edit of the classes has been executed.
	Home SplitHome `json:"home"`
	// Previous is the WorkloadCluster that the class moves from, and that rollBack returns it to, as namespace/name. It is unset for
	// the source. Queues that came from another class return to the cluster that they had.
	// +optional
	Previous string `json:"previous,omitempty"`
	// Move identifies the approved edit that home and phase refer to. It is unset for the move from the source.
	// +optional
	Move int32 `json:"move,omitempty"`
	// Phase is Settled, Switching (the routes and the Service lead to the other cluster) or Draining (consumers and messages are
	// leaving the previous home).
	Phase CutoverPhase `json:"phase"`
	// Since is when the phase began.
	Since metav1.Time `json:"since"`
	// WaitsFor is what the next phase waits for.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`
}

// SplitRelayStatus summarizes the relays of a split. Backlogs, rates and idle relays are refreshed every ten minutes, and when the
// state of a link changes. The metrics have current values for each link.
type SplitRelayStatus struct {
	// Links is the number of relays, each with the shovel that empties it.
	Links int32 `json:"links"`
	// Running is the number of links that are known to run.
	Running int32 `json:"running"`
	// ReadAt is when the backlogs and rates were read.
	ReadAt metav1.Time `json:"readAt"`
	// SourceIdle is true if all queues have moved, the source's relays have been empty and unused for migration.quiet, and no vhost of
	// the source has a connection, a stream or a queue left.
	// +optional
	SourceIdle bool `json:"sourceIdle,omitempty"`
	// Directions lists the links by the clusters that they connect.
	// +listType=atomic
	// +optional
	Directions []RelayDirection `json:"directions,omitempty"`
	// Budgets lists the budget of each cluster that has relays, and its use.
	// +listType=atomic
	// +optional
	Budgets []RelayBudget `json:"budgets,omitempty"`
	// Warnings name up to ten queues and exchanges whose clients do not get what they would get on one cluster. Once all classes
	// have moved, they also name what is left on the source.
	// +listType=atomic
	// +optional
	Warnings []string `json:"warnings,omitempty"`
	// Moves lists the clusters between which edits of the classes move queues, or last moved them. QueuePolicies follow these moves.
	// +listType=atomic
	// +optional
	Moves []SplitMove `json:"moves,omitempty"`
}

// SplitClusterStatus reports a WorkloadCluster that takes part in a split with relays.
type SplitClusterStatus struct {
	// Name of the WorkloadCluster, as namespace/name.
	Name string `json:"name"`
	// Deletable is true if the cluster is no longer a target, and has no relays, connections, streams or messages left. Warren never
	// deletes a cluster.
	// +optional
	Deletable bool `json:"deletable,omitempty"`
	// WaitsFor is why a cluster that is no longer a target cannot be deleted yet.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`
}

// RelayBudget is what a cluster may hold for the queues of other clusters. Absent values are unknown.
type RelayBudget struct {
	// Cluster is the name of the source or of a target.
	Cluster string `json:"cluster"`
	// Bytes is the budget for message bodies.
	// +optional
	Bytes *int64 `json:"bytes,omitempty"`
	// Messages is the budget for their number, which bounds their memory.
	// +optional
	Messages *int64 `json:"messages,omitempty"`
	// UsedBytes is the use of the budget. Each message counts with at least bytes divided by messages.
	// +optional
	UsedBytes *int64 `json:"usedBytes,omitempty"`
	// Lasts is the time until relays overflow. It is absent while their backlog does not grow.
	// +optional
	Lasts *metav1.Duration `json:"lasts,omitempty"`
}

// RelayDirection summarizes the links from one cluster to another.
type RelayDirection struct {
	// From is the cluster that has the relays.
	From string `json:"from"`
	// To is the home of their queues.
	To string `json:"to"`
	// Links in this direction.
	Links int32 `json:"links"`
	// Running is the number of them that are known to run.
	Running int32 `json:"running"`
	// Backlog is the number of messages in the relays. It is unset if the broker does not report it.
	// +optional
	Backlog *int64 `json:"backlog,omitempty"`
	// Rate in messages per second. It is unset until it has been measured.
	// +optional
	Rate *int64 `json:"rate,omitempty"`
	// Idle is the number of relays that the running operator has seen empty and unused for an hour.
	// +optional
	Idle int32 `json:"idle,omitempty"`
	// IdleQueues are the first three of them.
	// +listType=atomic
	// +optional
	IdleQueues []string `json:"idleQueues,omitempty"`
}

// ConditionRelaysHealthy reports whether every relay of a ClusterSplit exists, is bound, and has a running link.
const ConditionRelaysHealthy = "RelaysHealthy"

// ReasonRelaysDegraded means that a link is down or a queue cannot be relayed.
const ReasonRelaysDegraded = "RelaysDegraded"

// ConditionCallersColocated reports whether the RPC callers of a split with relays are on the clusters of their servers.
const ConditionCallersColocated = "CallersColocated"

// The reasons of ConditionCallersColocated.
const (
	// ReasonCallersSeparated means that a caller gets no replies, because its server is on another cluster.
	ReasonCallersSeparated = "CallersSeparated"
	// ReasonSeparationAllowed means the same for a class that accepts it.
	ReasonSeparationAllowed = "SeparationAllowed"
	// ReasonRepliesDropped means that a server publishes to no queue, and may have callers on another cluster.
	ReasonRepliesDropped = "RepliesDropped"
)

// SplitSeparation is a kind of application whose parts a split keeps on one cluster, unless a class allows otherwise.
// +kubebuilder:validation:Enum=Callers;StreamConsumers;Publishers;Subscribers
type SplitSeparation string

// The separations that a class can allow.
const (
	SeparateCallers         SplitSeparation = "Callers"
	SeparateStreamConsumers SplitSeparation = "StreamConsumers"
	SeparatePublishers      SplitSeparation = "Publishers"
	SeparateSubscribers     SplitSeparation = "Subscribers"
)

// AnnotationRemoveRelays set to "true" makes the deletion of a ClusterSplit remove its relays, once they are empty and unused.
const AnnotationRemoveRelays = "rabbitmq.warren.dev/remove-relays"

// AnnotationAcceptMissing of a ClusterSplit lists, separated by commas, the users and queues whose clients a cutover does not wait for.
const AnnotationAcceptMissing = "rabbitmq.warren.dev/accept-missing-clients"

// ReasonClientsMissing means that clients have not returned two minutes after their class changed its home.
const ReasonClientsMissing = "ClientsMissing"

// ReasonRelaysNeeded means that a deleted ClusterSplit stays, because several of its clusters are in use.
const ReasonRelaysNeeded = "RelaysNeeded"

// ReasonDeadLettersCross means that a deleted ClusterSplit does not remove its relays, because dead letters need them.
const ReasonDeadLettersCross = "DeadLettersCross"
