package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ClusterSplitSpec specifies how to distribute the queues of one RabbitMQ cluster across several.
//
// +kubebuilder:validation:XValidation:rule="!self.classes.exists(c, has(c.ordering) && c.ordering == 'Strict') || has(self.migration) && has(self.migration.strategy) && self.migration.strategy == 'Shovel'",message="ordering Strict requires strategy Shovel"
// +kubebuilder:validation:XValidation:rule="self.classes.all(c, !has(c.fencedUsers) || c.fencedUsers.all(u, self.classes.exists_one(d, has(d.fencedUsers) && u in d.fencedUsers)))",message="a user can be in the fencedUsers of only one class, because it is locked out of the source all at once: put all queues that its applications publish to in that class"
// +kubebuilder:validation:XValidation:rule="self.classes.map(c, has(c.fencedUsers) ? size(c.fencedUsers) : 0).sum() <= 20",message="at most 20 fencedUsers are allowed across all classes"
// +kubebuilder:validation:XValidation:rule="!has(self.relays) || self.relays != 'Never' || self.classes.all(c, !(has(c.service) && c.service) && !(has(c.rollBack) && c.rollBack))",message="service and rollBack need relays: set spec.relays to Auto"
// +kubebuilder:validation:XValidation:rule="has(self.source) || !has(self.relays) || self.relays != 'Never'",message="a split without a source needs relays: set spec.relays to Auto"
type ClusterSplitSpec struct {
	// Source is the cluster to split. Without it, each class starts on its target, and relays route messages between the targets.
	// +optional
	Source SplitSource `json:"source,omitzero"`

	// Classes lists the workload classes in order. A queue belongs to the first class with a pattern that matches its name, so the last class
	// can be a catch-all. In a split with relays, classes can be added, removed and changed at any time: each edit gives a new plan.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	Classes []SplitClass `json:"classes"`

	// SharedQueues lists patterns of queues that are created on every target, such as a dead-letter queue that all classes use. The existing
	// messages of such a queue move with its class.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=1024
	// +listType=atomic
	// +optional
	SharedQueues []string `json:"sharedQueues,omitempty"`

	// UnassignedQueues specifies how to handle queues that match no class: Refuse blocks the split, so that none is overlooked; Leave keeps
	// them on the source.
	// +kubebuilder:default=Refuse
	// +optional
	UnassignedQueues UnassignedQueues `json:"unassignedQueues,omitempty"`

	// Relays specifies whether every queue can be reached from every cluster. With Auto, each queue gets relays: copies on the other
	// clusters, whose messages a shovel forwards. A split has none with Never, with ordering Strict or with fencedUsers, and its plan is
	// then blocked if a binding, a dead-letter exchange or an alternate exchange crosses clusters. A split keeps relays that it has
	// created, and an approved plan gets none.
	// +kubebuilder:default=Auto
	// +optional
	Relays SplitRelayMode `json:"relays,omitempty"`

	// AllowUnmirrored accepts relays for unmirrored classic queues on a cluster with several nodes before RabbitMQ 3.11.28. Such a cluster
	// can confirm and drop the messages that a link delivers just as the queue's node stops. A change needs no new approval.
	// +optional
	AllowUnmirrored bool `json:"allowUnmirrored,omitempty"`

	// ReplyExchanges names exchanges through which servers reply to callers, in a split with relays. An unroutable message is forwarded to
	// the other clusters, so that the first reply reaches a new caller there, and is not returned to a mandatory publisher. While the
	// list is empty, Warren recognises such exchanges by the keys of their callers. A change needs no approval.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	ReplyExchanges []string `json:"replyExchanges,omitempty"`

	// MaxMessageSize is the size of the largest message that applications publish, such as 16Mi. A plan with relays or shovels is blocked
	// if a target's max_message_size is lower, and clusters from a template get it. Defaults to max_message_size in the source's
	// spec.config, or else to the default of its version: 128Mi before RabbitMQ 4.0, and 16Mi since.
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity('0')) > 0 && quantity(string(self)).compareTo(quantity('512Mi')) <= 0",message="maxMessageSize must be greater than 0 and at most 512Mi"
	// +optional
	MaxMessageSize *resource.Quantity `json:"maxMessageSize,omitempty"`

	// AcceptedDifferences lists differences between the source and the targets that no application depends on, so that they block
	// neither the plan nor a cutover. The blocker prints each entry, such as name:rabbit.example.org, ca, user:guest,
	// access:reports or setting:consumer_timeout. A change needs no new approval.
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=set
	// +optional
	AcceptedDifferences []string `json:"acceptedDifferences,omitempty"`

	// Estimate sets the transfer rates used to estimate how long the messages take to move.
	// +kubebuilder:default={}
	// +optional
	Estimate MoveEstimate `json:"estimate,omitzero"`

	// Migration specifies how the queues move.
	// +kubebuilder:default={}
	// +optional
	Migration SplitMigration `json:"migration,omitzero"`

	// SourceRetention is the minimum time that source queues are kept after they have moved, such as 168h. They are always kept until all
	// queues of the plan have moved. Then Warren deletes those that are empty and have no publishers or consumers. This is irreversible, and
	// the source rejects messages that are still published to them. If unset, all source queues are kept. It also applies to a
	// target that an edit of the classes has replaced.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="sourceRetention cannot be negative"
	// +optional
	SourceRetention *metav1.Duration `json:"sourceRetention,omitempty"`

	// SourceRelayBudget is the relayBudget of the source.
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity('1Mi')) >= 0 && quantity(string(self)).compareTo(quantity('100Ti')) <= 0",message="a relay budget must be at least 1Mi and at most 100Ti"
	// +optional
	SourceRelayBudget *resource.Quantity `json:"sourceRelayBudget,omitempty"`

	// ApprovedPlan is the hash of the plan to execute, from status.plan.hash. Queues start to move when it matches the current plan. If a
	// later change affects queues that have not started, no more queues start until the new plan is approved. A new queue that a class
	// matches and that raises no finding changes neither the hash nor the approval.
	// +kubebuilder:validation:Pattern=`^([0-9a-f]{8})?$`
	// +kubebuilder:validation:MaxLength=8
	// +optional
	ApprovedPlan string `json:"approvedPlan,omitempty"`

	// Paused holds each queue at its current step. Shovels that are already running on the targets continue.
	// +optional
	Paused bool `json:"paused,omitempty"`
}

// SplitMigration specifies how queues move, across all classes of the split.
//
// +kubebuilder:validation:XValidation:rule="!has(self.ordering) || self.ordering != 'Strict' || has(self.strategy) && self.strategy == 'Shovel'",message="ordering Strict requires strategy Shovel"
// +kubebuilder:validation:XValidation:rule="!has(self.messagesPerSecond) || has(self.strategy) && self.strategy == 'Shovel'",message="messagesPerSecond requires strategy Shovel: with Drain, consumers empty the queues"
type SplitMigration struct {
	// Strategy specifies how messages leave the source queues. With Drain, consumers empty them after publishers have switched to the targets.
	// With Shovel, the targets shovel the backlog and any messages that are still published to the source.
	// +kubebuilder:default=Drain
	// +optional
	Strategy MigrationStrategy `json:"strategy,omitempty"`

	// Ordering is BestEffort, which preserves message order on each cluster, or Strict, which also preserves it across the move; see
	// spec.ordering of QueueMigration. A change to BestEffort also applies to queues that are moving. A change to Strict applies only to
	// queues that have not started.
	// +kubebuilder:default=BestEffort
	// +optional
	Ordering MigrationOrdering `json:"ordering,omitempty"`

	// MaxPause is the maximum duration of each pause of a queue's publishers with ordering Strict.
	// +kubebuilder:default="10s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('1m')",message="maxPause must be between 1s and 1m"
	// +optional
	MaxPause metav1.Duration `json:"maxPause,omitzero"`

	// MaxInFlight is the number of queues that move at once, across all classes. Queues bound to the same exchange move together, which can
	// exceed it.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=50
	// +optional
	MaxInFlight int32 `json:"maxInFlight,omitempty"`

	// MessagesPerSecond limits the total rate of strategy Shovel across all classes, while source queues have a backlog. Unlimited if unset.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond *int64 `json:"messagesPerSecond,omitempty"`

	// Quiet is how long a source queue must be empty and receive no messages before it counts as moved. It is also how long a cutover
	// waits for DNS caches after it has switched a class's Service. An RPC caller that connects in that time gets no replies until it ends.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('15s') && duration(self) <= duration('24h')",message="quiet must be between 15s and 24h, because broker statistics lag by several seconds"
	// +optional
	Quiet metav1.Duration `json:"quiet,omitzero"`

	// Window restricts when queues start to move. Moves in progress continue after it closes.
	// +optional
	Window *MaintenanceWindow `json:"window,omitempty"`
}

// SplitSource names a RabbitMQ cluster, managed by Warren or external.
//
// +kubebuilder:validation:XValidation:rule="has(self.clusterRef) != has(self.connectionSecretRef)",message="set exactly one of clusterRef and connectionSecretRef"
type SplitSource struct {
	// ClusterRef names a WorkloadCluster. A cluster in another namespace must list this namespace in access.migrationNamespaces.
	// +optional
	ClusterRef *PolicyClusterReference `json:"clusterRef,omitempty"`

	// ConnectionSecretRef names a Secret in this namespace that describes an external RabbitMQ cluster. Its keys are managementUri (such as
	// https://rabbit.example.org:15671), username, password and, unless a system CA signed the server certificate, ca.crt.
	// +optional
	ConnectionSecretRef *LocalSecretReference `json:"connectionSecretRef,omitempty"`
}

// SplitClass is a workload class: its queues and their target cluster.
//
// +kubebuilder:validation:XValidation:rule="!has(self.target.template) || self.name.matches('^[a-z]')",message="with target.template, the class name must start with a letter, because the cluster is named after it"
type SplitClass struct {
	// Name of the class, such as runtime.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="self != 'old' && !self.endsWith('-old')",message="a class name cannot be old or end with -old: applications use such names for the source cluster of a class"
	Name string `json:"name"`

	// Queues lists regular expressions that match queue names. As in a QueuePolicy, they are not implicitly anchored.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=1024
	// +listType=atomic
	Queues []string `json:"queues"`

	// VHosts restricts the class to these vhosts. Defaults to all vhosts.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	VHosts []string `json:"vhosts,omitempty"`

	// Target is the cluster that the queues move to. Several classes can share a target.
	Target SplitTarget `json:"target"`

	// QueueType is the type that classic queues get on the target: Quorum or Classic. Quorum queues remain quorum queues.
	// +kubebuilder:default=Quorum
	// +optional
	QueueType SplitQueueType `json:"queueType,omitempty"`

	// Ordering of this class. Defaults to migration.ordering. Classes whose applications follow the routes can thus keep strict order, while
	// the applications of other classes are restarted with new addresses.
	// +optional
	Ordering MigrationOrdering `json:"ordering,omitempty"`

	// FencedUsers lists users of the source whose applications publish to queues of this class and do not follow the routes. When publishers
	// switch to the target, Warren closes their connections to the source and locks them out until the ClusterSplit is deleted. Restart these
	// applications with the address of the target. All queues of the class then move together, so put the queues that such applications
	// publish to in a separate class.
	// +kubebuilder:validation:MaxItems=20
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	FencedUsers []string `json:"fencedUsers,omitempty"`

	// ClientsDeclareQuorum confirms that applications declare the queues of this class with x-queue-type: quorum, passively, or not at
	// all. If false, queues that become quorum queues are blocked unless the target accepts declarations without a type and as classic.
	// A cluster that Warren creates from a template does.
	// +optional
	ClientsDeclareQuorum bool `json:"clientsDeclareQuorum,omitempty"`

	// Service creates the ExternalName Service NAME-CLASS for the applications of the class. It leads to the source until the class's
	// cutover, when Warren switches it to the target and closes the connections to the class's vhosts on the source. Every queue of
	// the split then gets relays on all clusters, because these applications have one address.
	// +optional
	Service bool `json:"service,omitempty"`

	// RollBack returns the class to its previous home, or keeps it there. That is the source, unless an edit has moved the class again.
	// Unset it to move the class again. It needs relays: in a split
	// without them, the plan changes and needs another approval.
	// +optional
	RollBack bool `json:"rollBack,omitempty"`

	// AllowSeparating lifts blockers for this class. With Callers, it moves although an RPC caller and its server end up on different
	// clusters, where replies by the default exchange or direct reply-to are lost. With StreamConsumers, it moves although its
	// applications consume from a stream, which stays on the source. With Publishers, a cutover does not close the
	// connections that only publish, and relays carry their messages. With Subscribers, it moves although the
	// source cannot connect to the targets, so that exclusive and auto-delete queues on the source miss the messages of other clusters.
	// A change needs no new approval.
	// +kubebuilder:validation:MaxItems=4
	// +listType=set
	// +optional
	AllowSeparating []SplitSeparation `json:"allowSeparating,omitempty"`

	// RelayBudget is how many bytes of messages the target of this class may hold for queues of other clusters, such as 2Gi. Beyond it,
	// relays reject or drop messages as their queues would. Defaults to a quarter of the target's free disk space. If classes share a
	// target, the smallest budget applies. A change needs no new approval.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="quantity(string(self)).compareTo(quantity('1Mi')) >= 0 && quantity(string(self)).compareTo(quantity('100Ti')) <= 0",message="a relay budget must be at least 1Mi and at most 100Ti"
	// +optional
	RelayBudget *resource.Quantity `json:"relayBudget,omitempty"`

	// LoginSecretRef names a Secret in this namespace with the username and password that the applications of this class use on both source
	// and target. If set, Warren creates the service binding Secret NAME-CLASS-binding, with all keys of that Secret and the address of the
	// cluster that currently serves the class.
	// +optional
	LoginSecretRef *LocalSecretReference `json:"loginSecretRef,omitempty"`

	// PeakRate is the peak publish rate of the class's queues, in messages per second. Defaults to the last observed rate.
	// +kubebuilder:validation:Minimum=0
	// +optional
	PeakRate *int64 `json:"peakRate,omitempty"`
}

// SplitTarget is a cluster that queues move to.
//
// +kubebuilder:validation:XValidation:rule="has(self.clusterRef) != has(self.template)",message="set exactly one of clusterRef and template"
type SplitTarget struct {
	// ClusterRef names a WorkloadCluster. A cluster in another namespace must list this namespace in access.migrationNamespaces.
	// +optional
	ClusterRef *PolicyClusterReference `json:"clusterRef,omitempty"`

	// Template describes a WorkloadCluster that Warren creates when the plan is approved, in this namespace and named after the class. Later
	// edits reach the cluster without a new approval, and may restart its pods. A field that was changed on the cluster itself keeps its
	// value. The cluster is kept when the ClusterSplit is deleted.
	// +optional
	Template *ClusterTemplate `json:"template,omitempty"`

	// MessagesPerSecond is the capacity of the cluster, as measured by a Benchmark. If unset, the plan cannot check whether the target
	// sustains the rate.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond *int64 `json:"messagesPerSecond,omitempty"`
}

// ClusterTemplate describes a WorkloadCluster to create.
type ClusterTemplate struct {
	// Spec is a WorkloadCluster spec, with the same fields and defaults. Its workloadClass defaults to the name of the class.
	// +kubebuilder:pruning:PreserveUnknownFields
	Spec runtime.RawExtension `json:"spec"`
}

// SplitQueueType is the type that classic queues get on their target.
// +kubebuilder:validation:Enum=Quorum;Classic
type SplitQueueType string

// The types that classic queues may get.
const (
	SplitToQuorum  SplitQueueType = "Quorum"
	SplitToClassic SplitQueueType = "Classic"
)

// UnassignedQueues specifies how to handle queues that match no class.
// +kubebuilder:validation:Enum=Refuse;Leave
type UnassignedQueues string

// What becomes of queues that no class has.
const (
	UnassignedRefuse UnassignedQueues = "Refuse"
	UnassignedLeave  UnassignedQueues = "Leave"
)

// MoveEstimate holds the assumed transfer rates between clusters.
//
// +kubebuilder:validation:XValidation:rule="!has(self.bytesPerSecond) || quantity(self.bytesPerSecond).compareTo(quantity('0')) > 0",message="bytesPerSecond must be greater than 0"
type MoveEstimate struct {
	// MessagesPerSecond is the assumed total message rate.
	// +kubebuilder:default=2500
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond int64 `json:"messagesPerSecond,omitempty"`

	// BytesPerSecond is the assumed total rate of message bodies.
	// +kubebuilder:default="12Mi"
	// +optional
	BytesPerSecond resource.Quantity `json:"bytesPerSecond,omitzero"`
}

// ClusterSplitStatus is the latest plan and the progress of the split.
type ClusterSplitStatus struct {
	// ObservedGeneration is the generation of the spec that this status is about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions; Ready is the summary.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Moved is the number of moved queues out of all queues to move, such as "612/1829".
	// +optional
	Moved string `json:"moved,omitempty"`

	// WaitsFor shows what the longest-moving queue is waiting for, or why no queue starts.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`

	// Plan summarises the plan. The full plan, with every queue, is in the ConfigMaps that it lists.
	// +optional
	Plan *SplitPlan `json:"plan,omitempty"`

	// Classes reports the home of each class, in a split with relays.
	// +listType=map
	// +listMapKey=name
	// +optional
	Classes []SplitClassStatus `json:"classes,omitempty"`

	// Clusters lists the targets of the approved plan, and the earlier ones that still exist, in a split with relays.
	// +listType=map
	// +listMapKey=name
	// +optional
	Clusters []SplitClusterStatus `json:"clusters,omitempty"`

	// SourceCluster is the WorkloadCluster that the source's connection Secret leads to, as namespace/name, in a split with relays. It is
	// set only if that cluster grants the split's namespace, and stays after the source is removed.
	// +optional
	SourceCluster string `json:"sourceCluster,omitempty"`

	// Relays summarizes the relays, if the approved plan has any.
	// +optional
	Relays *SplitRelayStatus `json:"relays,omitempty"`

	// Traffic reports the expected gain, the traffic before and after each cutover, and the messages that cross clusters.
	// +optional
	Traffic *SplitTrafficStatus `json:"traffic,omitempty"`
}

// SplitPlan summarises how many queues move where, and the blockers.
type SplitPlan struct {
	// Hash identifies the plan for approval. It does not change when messages, consumers or applications' temporary queues come and go.
	Hash string `json:"hash"`
	// Revision changes when a blocker appears or is resolved.
	Revision string `json:"revision"`
	// ReadAt is when the metrics were read. They are refreshed after ten minutes, or when the revision changes.
	ReadAt metav1.Time `json:"readAt"`
	// Source is the name and version of the source cluster.
	Source string `json:"source"`

	// Queues is the total number of queues: the sum of move, stay and blocked.
	Queues  int32 `json:"queues"`
	Move    int32 `json:"move"`
	Stay    int32 `json:"stay"`
	Blocked int32 `json:"blocked"`

	// Classes lists the classes in order, followed by an entry for unassigned queues.
	// +listType=atomic
	// +optional
	Classes []SplitClassPlan `json:"classes,omitempty"`

	// Findings lists blockers first, then notes.
	// +listType=atomic
	// +optional
	Findings []SplitFinding `json:"findings,omitempty"`

	// Targets lists what each target receives, and whether it is large enough.
	// +listType=atomic
	// +optional
	Targets []SplitTargetPlan `json:"targets,omitempty"`

	// RelayBudgets lists the budget of each cluster, and how long it would last if the other classes published there at their
	// rates and no link delivered.
	// +listType=atomic
	// +optional
	RelayBudgets []RelayBudget `json:"relayBudgets,omitempty"`

	// ConfigMaps lists, in order, the ConfigMaps that hold the full plan as gzip-compressed JSON.
	// +listType=atomic
	// +optional
	ConfigMaps []string `json:"configMaps,omitempty"`
}

// SplitClassPlan summarises the plan for one class. Absent values are unknown.
type SplitClassPlan struct {
	// Name of the class. Empty for unassigned queues.
	// +optional
	Name string `json:"name,omitempty"`
	// +optional
	Target  string `json:"target,omitempty"`
	Queues  int32  `json:"queues"`
	Move    int32  `json:"move"`
	Stay    int32  `json:"stay"`
	Blocked int32  `json:"blocked"`
	// Messages is the number of messages in the queues that move to the target.
	// +optional
	Messages *int64 `json:"messages,omitempty"`
	// Bytes is the total size of their message bodies.
	// +optional
	Bytes *int64 `json:"bytes,omitempty"`
	// PublishRate in messages per second: peakRate from the spec, or the observed rate.
	// +optional
	PublishRate *int64 `json:"publishRate,omitempty"`
	// EstimatedTime to move the messages.
	// +optional
	EstimatedTime *metav1.Duration `json:"estimatedTime,omitempty"`
}

// SplitFinding is a finding that applies to one or more queues, exchanges or clusters.
type SplitFinding struct {
	// Reason in CamelCase, such as Unassigned.
	Reason string `json:"reason"`
	// InTheWay is true for a blocker: the split cannot start until you resolve it.
	InTheWay bool `json:"inTheWay"`
	// About is the kind of object that is counted, such as queues.
	About string `json:"about"`
	Count int32  `json:"count"`
	// Examples lists up to three affected objects.
	// +listType=atomic
	// +optional
	Examples []string `json:"examples,omitempty"`
	// Message explains the finding and what to do.
	Message string `json:"message"`
}

// SplitTargetPlan summarises what a target receives.
type SplitTargetPlan struct {
	Name string `json:"name"`
	// Version of RabbitMQ on the target. Absent if unknown.
	// +optional
	Version string `json:"version,omitempty"`
	Queues  int32  `json:"queues"`
	// Rate shows whether the target sustains the planned publish rate plus 30% headroom: Enough, TooLittle or Unknown.
	// +optional
	Rate string `json:"rate,omitempty"`
	// Disk shows whether the target has the planned disk space plus 30% headroom: Enough, TooLittle or Unknown.
	// +optional
	Disk string `json:"disk,omitempty"`
	// Memory shows whether the target has the planned memory plus 30% headroom: Enough, TooLittle or Unknown.
	// +optional
	Memory string `json:"memory,omitempty"`
}

// ClusterSplit plans how to distribute the queues of one RabbitMQ cluster across several, and moves them once the plan is approved.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=csplit,categories=warren
// +kubebuilder:printcolumn:name="Plan",type=string,JSONPath=`.status.plan.hash`
// +kubebuilder:printcolumn:name="Approved",type=string,JSONPath=`.spec.approvedPlan`
// +kubebuilder:printcolumn:name="Queues",type=integer,JSONPath=`.status.plan.queues`
// +kubebuilder:printcolumn:name="Moved",type=string,JSONPath=`.status.moved`
// +kubebuilder:printcolumn:name="Blocked",type=integer,JSONPath=`.status.plan.blocked`
// +kubebuilder:printcolumn:name="Waits For",type=string,JSONPath=`.status.waitsFor`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 200",message="the name must have at most 200 characters, because ConfigMaps are named after it"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.classes) || !has(self.spec.source) || has(oldSelf.spec.source) && self.spec.source == oldSelf.spec.source",message="spec.source cannot change once the split has relays"
// +kubebuilder:validation:XValidation:rule="has(self.spec.source) || !has(oldSelf.spec.source) || !has(oldSelf.status) || !(has(oldSelf.status.plan) || has(oldSelf.status.classes)) || has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c, c.type == 'OldQueuesRemoved' && c.status == 'True')",message="spec.source cannot be removed until the source has retired: set spec.sourceRetention, and wait for the condition OldQueuesRemoved"
type ClusterSplit struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ClusterSplitSpec `json:"spec"`
	// +optional
	Status ClusterSplitStatus `json:"status,omitempty"`
}

// ClusterSplitList is a list of ClusterSplits.
//
// +kubebuilder:object:root=true
type ClusterSplitList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []ClusterSplit `json:"items"`
}
