package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// ClusterSplitSpec says how the queues of one RabbitMQ cluster are to be spread over several.
//
// +kubebuilder:validation:XValidation:rule="!self.classes.exists(c, has(c.ordering) && c.ordering == 'Strict') || has(self.migration) && has(self.migration.strategy) && self.migration.strategy == 'Shovel'",message="ordering Strict needs strategy Shovel"
// +kubebuilder:validation:XValidation:rule="self.classes.all(c, !has(c.fencedUsers) || c.fencedUsers.all(u, self.classes.exists_one(d, has(d.fencedUsers) && u in d.fencedUsers)))",message="a user of fencedUsers is kept out of the source at one moment: name each in one class only, which has all queues to which its applications publish"
// +kubebuilder:validation:XValidation:rule="self.classes.map(c, has(c.fencedUsers) ? size(c.fencedUsers) : 0).sum() <= 20",message="all classes together have at most 20 fencedUsers"
type ClusterSplitSpec struct {
	// Source is the cluster that is split.
	Source SplitSource `json:"source"`

	// Classes of work, in their order: a queue belongs to the first class that has a pattern which matches its name, so that the last
	// one may take what is left.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +listType=map
	// +listMapKey=name
	Classes []SplitClass `json:"classes"`

	// SharedQueues are patterns of queues of which every target gets one, as a dead-letter queue that all classes use. The messages in
	// it go with its class.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=1024
	// +listType=atomic
	// +optional
	SharedQueues []string `json:"sharedQueues,omitempty"`

	// UnassignedQueues says what becomes of queues that no class has: Refuse, so that none is forgotten, or Leave them on the source.
	// +kubebuilder:default=Refuse
	// +optional
	UnassignedQueues UnassignedQueues `json:"unassignedQueues,omitempty"`

	// Estimate is what the time that messages need is estimated by.
	// +kubebuilder:default={}
	// +optional
	Estimate MoveEstimate `json:"estimate,omitzero"`

	// Migration says how queues move.
	// +kubebuilder:default={}
	// +optional
	Migration SplitMigration `json:"migration,omitzero"`

	// SourceRetention is how long old queues stay at least after they have moved, as 168h, and never less than until all queues of the plan have. Then
	// those are deleted that hold nothing, and to which nobody publishes or is connected as a consumer. From there on there is no way back, and RabbitMQ
	// drops what somebody still publishes to them. Without it all of them stay.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="sourceRetention is 0s or longer"
	// +optional
	SourceRetention *metav1.Duration `json:"sourceRetention,omitempty"`

	// ApprovedPlan is the hash of the plan that is to be carried out, from status.plan.hash. Queues begin to move when it is that of the plan, and
	// no more of them when something has changed since that matters to those that have not begun: the new plan then has to be approved too.
	// +kubebuilder:validation:Pattern=`^([0-9a-f]{8})?$`
	// +kubebuilder:validation:MaxLength=8
	// +optional
	ApprovedPlan string `json:"approvedPlan,omitempty"`

	// Paused stops each queue where it is. What targets fetch, they go on fetching.
	// +optional
	Paused bool `json:"paused,omitempty"`
}

// SplitMigration says how queues move, all that the split has together.
//
// +kubebuilder:validation:XValidation:rule="!has(self.ordering) || self.ordering != 'Strict' || has(self.strategy) && self.strategy == 'Shovel'",message="ordering Strict needs strategy Shovel"
// +kubebuilder:validation:XValidation:rule="!has(self.messagesPerSecond) || has(self.strategy) && self.strategy == 'Shovel'",message="messagesPerSecond needs strategy Shovel: with Drain it is consumers who take the messages"
type SplitMigration struct {
	// Strategy: with Drain, consumers empty the old queues, after publishers have gone to the new ones. With Shovel, the targets fetch what is in
	// the old queues, and what publishers still bring there.
	// +kubebuilder:default=Drain
	// +optional
	Strategy MigrationStrategy `json:"strategy,omitempty"`

	// Ordering: with BestEffort the order of messages is kept on each cluster, with Strict over the move as well: see that of QueueMigrations. When it
	// is changed to BestEffort, that holds for queues on their way too; changed to Strict, for those that have not begun.
	// +kubebuilder:default=BestEffort
	// +optional
	Ordering MigrationOrdering `json:"ordering,omitempty"`

	// MaxPause is how long the publishers of a queue pause at most, each time, for ordering Strict.
	// +kubebuilder:default="10s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('1m')",message="maxPause is 1s to 1m"
	// +optional
	MaxPause metav1.Duration `json:"maxPause,omitzero"`

	// MaxInFlight is how many queues move at once, of all classes together. Queues behind one exchange move together, so there may be more.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=50
	// +optional
	MaxInFlight int32 `json:"maxInFlight,omitempty"`

	// MessagesPerSecond that strategy Shovel fetches at most, of all classes together, while old queues are long; as many as the brokers can if unset.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond *int64 `json:"messagesPerSecond,omitempty"`

	// Quiet is how long nothing may have come to an old queue, and nothing been in it, before it counts as moved.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('15s') && duration(self) <= duration('24h')",message="quiet is 15s to 24h: what brokers say is some seconds late"
	// +optional
	Quiet metav1.Duration `json:"quiet,omitzero"`

	// Window in which queues begin to move. What has begun goes on after it.
	// +optional
	Window *MaintenanceWindow `json:"window,omitempty"`
}

// SplitSource names a RabbitMQ cluster, whether Warren runs it or not.
//
// +kubebuilder:validation:XValidation:rule="has(self.clusterRef) != has(self.connectionSecretRef)",message="name one of clusterRef and connectionSecretRef"
type SplitSource struct {
	// ClusterRef names a WorkloadCluster. One in another namespace must list this one in its access.migrationNamespaces.
	// +optional
	ClusterRef *PolicyClusterReference `json:"clusterRef,omitempty"`

	// ConnectionSecretRef names a RabbitMQ cluster that Warren does not run, by a Secret in this namespace with the keys
	// managementUri (as https://rabbit.example.org:15671), username, password and, unless the system trusts the server, ca.crt.
	// +optional
	ConnectionSecretRef *LocalSecretReference `json:"connectionSecretRef,omitempty"`
}

// SplitClass is one class of work, with the queues that it has and the cluster that they go to.
//
// +kubebuilder:validation:XValidation:rule="!has(self.target.template) || self.name.matches('^[a-z]')",message="the cluster of target.template is called after the class, whose name has to begin with a letter"
type SplitClass struct {
	// Name of the class, as runtime.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="self != 'old' && !self.endsWith('-old')",message="a class cannot be named old, nor end with -old: applications find the cluster that a class leaves by such names"
	Name string `json:"name"`

	// Queues are regular expressions on queue names, as those of QueuePolicies: not anchored by themselves.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=1024
	// +listType=atomic
	Queues []string `json:"queues"`

	// VHosts in which the class has queues; all if unset.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	VHosts []string `json:"vhosts,omitempty"`

	// Target is the cluster that the queues go to. Several classes may have the same.
	Target SplitTarget `json:"target"`

	// QueueType that classic queues become: Quorum, or Classic as they are. Quorum queues stay quorum queues.
	// +kubebuilder:default=Quorum
	// +optional
	QueueType SplitQueueType `json:"queueType,omitempty"`

	// Ordering of the class; that of migration if unset. So classes whose applications follow the routes can keep their order, while others are started
	// anew with new addresses.
	// +optional
	Ordering MigrationOrdering `json:"ordering,omitempty"`

	// FencedUsers are users of the source whose applications publish to queues of the class and do not follow the routes. When publishers go to the target, their
	// connections to the source are closed, and they are let in there no more until the ClusterSplit is deleted: start the applications anew with the address of
	// the target. All queues of the class move together then, so give a class of their own to those to which such applications publish.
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

	// LoginSecretRef names a Secret in this namespace with the username and the password by which the applications of the class log in, on the source and on
	// the target. With it they get the Secret NAME-CLASS-binding, for service bindings: all of that Secret, and the address of the cluster that the class is on.
	// +optional
	LoginSecretRef *LocalSecretReference `json:"loginSecretRef,omitempty"`

	// PeakRate is how many messages a second are published to the queues of the class at its peak. Without it, what was seen last counts.
	// +kubebuilder:validation:Minimum=0
	// +optional
	PeakRate *int64 `json:"peakRate,omitempty"`
}

// SplitTarget is a cluster that queues go to.
//
// +kubebuilder:validation:XValidation:rule="has(self.clusterRef) != has(self.template)",message="name one of clusterRef and template"
type SplitTarget struct {
	// ClusterRef names a WorkloadCluster. One in another namespace must list this one in its access.migrationNamespaces.
	// +optional
	ClusterRef *PolicyClusterReference `json:"clusterRef,omitempty"`

	// Template of a WorkloadCluster that is made when the plan is approved, in this namespace and with the name of the class. It is not changed
	// afterwards, and stays when the ClusterSplit is deleted.
	// +optional
	Template *ClusterTemplate `json:"template,omitempty"`

	// MessagesPerSecond that the cluster can take, as a Benchmark of it found. Without it nobody can tell whether it is enough.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond *int64 `json:"messagesPerSecond,omitempty"`
}

// ClusterTemplate describes a WorkloadCluster that is to be made.
type ClusterTemplate struct {
	// Spec is that of a WorkloadCluster, with the same fields and defaults. Its workloadClass is the name of the class unless it says another.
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

// UnassignedQueues is what becomes of queues that no class has.
// +kubebuilder:validation:Enum=Refuse;Leave
type UnassignedQueues string

// What becomes of queues that no class has.
const (
	UnassignedRefuse UnassignedQueues = "Refuse"
	UnassignedLeave  UnassignedQueues = "Leave"
)

// MoveEstimate is what moving messages from one cluster to another is assumed to reach.
//
// +kubebuilder:validation:XValidation:rule="!has(self.bytesPerSecond) || quantity(self.bytesPerSecond).compareTo(quantity('0')) > 0",message="bytesPerSecond must be more than 0"
type MoveEstimate struct {
	// MessagesPerSecond in all.
	// +kubebuilder:default=2500
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond int64 `json:"messagesPerSecond,omitempty"`

	// BytesPerSecond of message bodies in all.
	// +kubebuilder:default="12Mi"
	// +optional
	BytesPerSecond resource.Quantity `json:"bytesPerSecond,omitzero"`
}

// ClusterSplitStatus is the plan that was made last.
type ClusterSplitStatus struct {
	// ObservedGeneration is the generation of the spec that this status is about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions; Ready is the summary.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Moved of the queues that are to move, as "612/1829".
	// +optional
	Moved string `json:"moved,omitempty"`

	// WaitsFor is what the queue waits for that has been moving longest, or why none begins.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`

	// Plan in figures. The whole plan, with every queue, is in the ConfigMaps that it names.
	// +optional
	Plan *SplitPlan `json:"plan,omitempty"`
}

// SplitPlan says how many queues go where, and what is in the way.
type SplitPlan struct {
	// Hash of all that matters to the plan. It stays when messages, consumers and queues of applications' own come and go.
	Hash string `json:"hash"`
	// Revision is another one when something is in the way that was not, or is not any more.
	Revision string `json:"revision"`
	// ReadAt is when the figures were read. They are renewed after ten minutes, or with the revision.
	ReadAt metav1.Time `json:"readAt"`
	// Source as it is called here, with its version.
	Source string `json:"source"`

	// Queues in all; those that move, stay and are blocked add up to them.
	Queues  int32 `json:"queues"`
	Move    int32 `json:"move"`
	Stay    int32 `json:"stay"`
	Blocked int32 `json:"blocked"`

	// Classes in their order, and last what has none.
	// +listType=atomic
	// +optional
	Classes []SplitClassPlan `json:"classes,omitempty"`

	// Findings: what is in the way first, then what is to be known.
	// +listType=atomic
	// +optional
	Findings []SplitFinding `json:"findings,omitempty"`

	// Targets with what they get, and whether they are large enough.
	// +listType=atomic
	// +optional
	Targets []SplitTargetPlan `json:"targets,omitempty"`

	// ConfigMaps that hold the whole plan as JSON, packed by gzip, in this order.
	// +listType=atomic
	// +optional
	ConfigMaps []string `json:"configMaps,omitempty"`
}

// SplitClassPlan is the plan of one class in figures. What is absent is not known.
type SplitClassPlan struct {
	// Name of the class; "" for queues that have none.
	// +optional
	Name string `json:"name,omitempty"`
	// +optional
	Target  string `json:"target,omitempty"`
	Queues  int32  `json:"queues"`
	Move    int32  `json:"move"`
	Stay    int32  `json:"stay"`
	Blocked int32  `json:"blocked"`
	// Messages in the queues that go to the target, and the size of their bodies.
	// +optional
	Messages *int64 `json:"messages,omitempty"`
	// +optional
	Bytes *int64 `json:"bytes,omitempty"`
	// PublishRate in messages a second: peakRate of the spec, or what was seen.
	// +optional
	PublishRate *int64 `json:"publishRate,omitempty"`
	// EstimatedTime to move the messages.
	// +optional
	EstimatedTime *metav1.Duration `json:"estimatedTime,omitempty"`
}

// SplitFinding is what several queues, exchanges or clusters have in common.
type SplitFinding struct {
	// Reason in CamelCase, as Unassigned.
	Reason string `json:"reason"`
	// InTheWay: nothing can be split before somebody has decided.
	InTheWay bool `json:"inTheWay"`
	// About says what is counted, as queues.
	About string `json:"about"`
	Count int32  `json:"count"`
	// Examples, at most three.
	// +listType=atomic
	// +optional
	Examples []string `json:"examples,omitempty"`
	// Message says what it means and what to do.
	Message string `json:"message"`
}

// SplitTargetPlan is what a target gets.
type SplitTargetPlan struct {
	Name string `json:"name"`
	// Version of its RabbitMQ; absent when it is not known.
	// +optional
	Version string `json:"version,omitempty"`
	Queues  int32  `json:"queues"`
	// Rate, Disk and Memory are Enough, TooLittle or Unknown for what is planned, with 30 % more than today.
	// +optional
	Rate string `json:"rate,omitempty"`
	// +optional
	Disk string `json:"disk,omitempty"`
	// +optional
	Memory string `json:"memory,omitempty"`
}

// ClusterSplit plans how the queues of one RabbitMQ cluster go to several, and moves them when the plan is approved.
//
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
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 200",message="the name may have at most 200 characters: ConfigMaps are called after it"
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
