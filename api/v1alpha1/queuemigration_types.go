package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// QueueMigrationSpec moves a list of queues from one RabbitMQ cluster to another, or converts classic queues to quorum queues in place.
//
// +kubebuilder:validation:XValidation:rule="has(self.target) || self.strategy == 'Shovel' && self.queues.all(q, has(q.type) && q.type == 'Quorum')",message="without target, queues are converted to quorum queues in place, which requires strategy Shovel and type Quorum for each queue"
// +kubebuilder:validation:XValidation:rule="has(self.target) || self.ordering != 'Strict'",message="without target, ordering must be BestEffort: messages that are in a queue when it is replaced are delivered after newer ones"
// +kubebuilder:validation:XValidation:rule="has(self.target) || !has(self.workloadClass) && !has(self.deadLetterExchanges) && !has(self.sourceRetention) && !has(self.messagesPerSecond) && !has(self.fencedUsers) && !has(self.undoneSplit)",message="workloadClass, deadLetterExchanges, sourceRetention, messagesPerSecond, fencedUsers and undoneSplit apply only to moves to another cluster: remove them or set target"
// +kubebuilder:validation:XValidation:rule="!has(self.target) || has(self.workloadClass)",message="workloadClass is required with target: applications use it to find the queues"
// +kubebuilder:validation:XValidation:rule="!has(self.target) || !has(self.approved)",message="approved applies only to in-place conversions, without target"
// +kubebuilder:validation:XValidation:rule="self.source == oldSelf.source && has(self.target) == has(oldSelf.target) && (!has(self.target) || self.target == oldSelf.target && self.workloadClass == oldSelf.workloadClass) && self.vhost == oldSelf.vhost && self.queues == oldSelf.queues && self.strategy == oldSelf.strategy && has(self.deadLetterExchanges) == has(oldSelf.deadLetterExchanges) && (!has(self.deadLetterExchanges) || self.deadLetterExchanges == oldSelf.deadLetterExchanges) && has(self.fencedUsers) == has(oldSelf.fencedUsers) && (!has(self.fencedUsers) || self.fencedUsers == oldSelf.fencedUsers) && has(self.undoneSplit) == has(oldSelf.undoneSplit) && (!has(self.undoneSplit) || self.undoneSplit == oldSelf.undoneSplit)",message="source, target, vhost, workloadClass, queues, strategy, deadLetterExchanges, fencedUsers and undoneSplit are immutable: cancel this QueueMigration and create another"
// +kubebuilder:validation:XValidation:rule="self.ordering == oldSelf.ordering || self.ordering == 'BestEffort'",message="ordering can only be changed to BestEffort: create another QueueMigration"
// +kubebuilder:validation:XValidation:rule="self.ordering != 'Strict' || self.strategy == 'Shovel'",message="ordering Strict requires strategy Shovel"
// +kubebuilder:validation:XValidation:rule="!has(self.messagesPerSecond) || self.strategy == 'Shovel'",message="messagesPerSecond requires strategy Shovel: with Drain, consumers empty the queues"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.cancel) || !oldSelf.cancel || has(self.cancel) && self.cancel",message="cancel cannot be reverted: create another QueueMigration"
type QueueMigrationSpec struct {
	// Source is the cluster that the queues move from. Immutable.
	Source SplitSource `json:"source"`

	// Target is the cluster that the queues move to. Strategy Shovel requires the plugins rabbitmq_shovel and rabbitmq_shovel_management
	// there. If unset, classic queues are converted in place to quorum queues with the same names, and the source needs these plugins.
	// Immutable.
	// +optional
	Target SplitSource `json:"target,omitzero"`

	// Approved must be true before an in-place conversion (no target) starts. Queues are replaced while no client is connected to their vhost,
	// so Warren closes all connections to it.
	// +optional
	Approved bool `json:"approved,omitempty"`

	// ClientsDeclareQuorum confirms that applications declare the queues that become quorum queues with x-queue-type: quorum, passively,
	// or not at all. If false, these queues are blocked until the cluster that gets them accepts declarations without a type and as classic.
	// +optional
	ClientsDeclareQuorum bool `json:"clientsDeclareQuorum,omitempty"`

	// VHost of the queues, on both clusters. Immutable.
	// +kubebuilder:default="/"
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +optional
	VHost string `json:"vhost,omitempty"`

	// WorkloadClass is the class under which applications look up the queues: the routes direct its publishers and consumers to a cluster.
	// Required with a target. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="self != 'old' && !self.endsWith('-old')",message="a class name cannot be old or end with -old: applications use such names for the source cluster of a class"
	// +optional
	WorkloadClass string `json:"workloadClass,omitempty"`

	// Queues lists the queues to move. List at most 500, because each step rewrites the whole object, unless more must move together because
	// they share publishers. Immutable.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=2000
	// +kubebuilder:validation:XValidation:rule="self.map(q, size(q.name)).sum() <= 200000",message="the queue names must total at most 200000 characters, because etcd limits the object size: create several QueueMigrations"
	// +listType=map
	// +listMapKey=name
	Queues []MigratedQueue `json:"queues"`

	// DeadLetterExchanges lists exchanges that receive only dead-lettered messages, and none from clients. Queues bound to such an exchange
	// need not move together, because each cluster has its own. Immutable.
	// +kubebuilder:validation:MaxItems=500
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	DeadLetterExchanges []string `json:"deadLetterExchanges,omitempty"`

	// Strategy specifies how messages leave the source queues. With Drain, consumers empty them after publishers have switched to the target.
	// With Shovel, the target shovels the backlog and any messages that are still published to the source. Immutable.
	// +kubebuilder:default=Drain
	// +optional
	Strategy MigrationStrategy `json:"strategy,omitempty"`

	// Ordering is BestEffort, which preserves message order on each cluster, or Strict, which also preserves it across the move: the
	// publishers of a queue pause briefly, and resume on the target once all earlier messages have arrived there. Strict requires strategy
	// Shovel and publishers that follow the routes with the client library. If a Strict move cannot complete, you can change it to BestEffort.
	// +kubebuilder:default=BestEffort
	// +optional
	Ordering MigrationOrdering `json:"ordering,omitempty"`

	// MaxPause limits how long the publishers of a queue pause with ordering Strict, and how long an in-place conversion keeps a vhost closed
	// while it waits for the queues to empty. If it is exceeded, clients resume on the source and Warren retries a few minutes later. Quorum
	// source queues need about 5s, because their message counts lag by that much; other queues need less than 1s.
	// +kubebuilder:default="10s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('1m')",message="maxPause must be between 1s and 1m"
	// +optional
	MaxPause metav1.Duration `json:"maxPause,omitzero"`

	// MaxInFlight is the number of queues that move at once. Queues bound to the same exchange move together, which can exceed it. With 0, no
	// queue starts, and moves in progress continue.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=50
	// +optional
	MaxInFlight *int32 `json:"maxInFlight,omitempty"`

	// MessagesPerSecond limits the total rate of strategy Shovel across all queues, while source queues have a backlog. Unlimited if unset. A
	// backlog of less than one second at this rate is shovelled without a limit, as are messages that are published to such a queue
	// afterwards.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond *int64 `json:"messagesPerSecond,omitempty"`

	// Quiet is how long a source queue must be empty and receive no messages before it counts as moved.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('15s') && duration(self) <= duration('24h')",message="quiet must be between 15s and 24h, because broker statistics lag by several seconds"
	// +optional
	Quiet metav1.Duration `json:"quiet,omitzero"`

	// FencedUsers lists users of the source whose applications publish to these queues and do not follow the routes. When publishers switch to
	// the target, Warren closes their connections to the source and locks them out until this object is deleted. Restart these applications
	// with the address of the target. All queues then switch together. These users should have no other work on the source. Immutable.
	// +kubebuilder:validation:MaxItems=20
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	FencedUsers []string `json:"fencedUsers,omitempty"`

	// UndoneSplit names a deleted ClusterSplit of this namespace whose queues this migration moves back. Queues that still exist on the target
	// from before the split are reused as they are, even classic queues, and applications keep following the routes of that split. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	UndoneSplit string `json:"undoneSplit,omitempty"`

	// Window restricts when queues start to move. Moves in progress continue after it closes.
	// +optional
	Window *MaintenanceWindow `json:"window,omitempty"`

	// SourceRetention is how long source queues are kept after all queues have moved, such as 168h. Then Warren deletes those that are empty
	// and have no publishers or consumers. This is irreversible, and the source rejects messages that are still published to them. If unset, all
	// source queues are kept.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="sourceRetention cannot be negative"
	// +optional
	SourceRetention *metav1.Duration `json:"sourceRetention,omitempty"`

	// Paused holds each queue at its current step. Shovels that are already running on the target continue.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Cancel ends the migration. A queue stays on the source if none of its messages has reached the target yet. Other queues finish moving,
	// which is the only way to keep their messages together. It cannot be reverted.
	// +optional
	Cancel bool `json:"cancel,omitempty"`
}

// MigratedQueue is a queue to move.
type MigratedQueue struct {
	// Name of the queue, on both clusters.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	Name string `json:"name"`

	// Type of the queue on the target. Defaults to its current type.
	// +optional
	Type SplitQueueType `json:"type,omitempty"`
}

// MigrationStrategy specifies how messages leave the source queue.
// +kubebuilder:validation:Enum=Drain;Shovel
type MigrationStrategy string

// The strategies.
const (
	StrategyDrain  MigrationStrategy = "Drain"
	StrategyShovel MigrationStrategy = "Shovel"
)

// MigrationOrdering specifies to what extent message order is preserved.
// +kubebuilder:validation:Enum=BestEffort;Strict
type MigrationOrdering string

// The orderings.
const (
	OrderingBestEffort MigrationOrdering = "BestEffort"
	OrderingStrict     MigrationOrdering = "Strict"
)

// QueueMigrationStatus is the progress of the migration.
type QueueMigrationStatus struct {
	// ObservedGeneration is the generation of the spec that this status is about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions; Ready is the summary: all queues are where they should be.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Source is the name of the source cluster.
	// +optional
	Source string `json:"source,omitempty"`
	// Target is the name of the target cluster.
	// +optional
	Target string `json:"target,omitempty"`

	// Ledger has one letter per queue, in the order of spec.queues: "." waiting; "P" target prepared; "W" consumers consume from both clusters
	// (from the target, with ordering Strict); "H" publishers are about to switch together; "F" publishers have switched to the target; "C"
	// source side closed; "M" moved.
	// +optional
	Ledger string `json:"ledger,omitempty"`

	// Moved is the number of moved queues out of all queues, such as "112/500".
	// +optional
	Moved string `json:"moved,omitempty"`

	// Messages counts the moved messages out of those that were in the source queues.
	// +optional
	Messages *MovedMessages `json:"messages,omitempty"`

	// Left is the remaining backlog of the source queues at steps "H", "F" and "C". Absent if there are no such queues, or if the source does
	// not report the backlog of one of them.
	// +optional
	Left *MessagesLeft `json:"left,omitempty"`

	// LongestPause is the longest pause of publishers so far, with ordering Strict.
	// +optional
	LongestPause *metav1.Duration `json:"longestPause,omitempty"`

	// OutOfOrder counts messages that reached a source queue after its publishers had switched to the target, with ordering Strict. They were
	// moved, but arrived after newer messages.
	// +optional
	OutOfOrder int64 `json:"outOfOrder,omitempty"`

	// MissingMessages counts messages that were kept during in-place conversions and are not in their queues afterwards, beyond what
	// consumers and dead-lettering explain.
	// +optional
	MissingMessages int64 `json:"missingMessages,omitempty"`

	// InFlight lists the queues that are moving, and what the first of them are waiting for.
	// +listType=atomic
	// +optional
	InFlight []MovingQueue `json:"inFlight,omitempty"`

	// InFlightCount is the number of queues that are moving.
	// +optional
	InFlightCount int32 `json:"inFlightCount,omitempty"`

	// Blocked lists the first of the queues that cannot start, with the reason.
	// +listType=map
	// +listMapKey=name
	// +optional
	Blocked []BlockedQueue `json:"blocked,omitempty"`

	// BlockedCount is the number of queues that cannot start.
	// +optional
	BlockedCount int32 `json:"blockedCount,omitempty"`

	// WaitsFor shows what the longest-moving queue is waiting for.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`
}

// MovedMessages counts the messages that have left the source queues since they started to drain, to the target or to consumers. Messages
// that arrived and left between two checks are not counted.
type MovedMessages struct {
	Moved int64 `json:"moved"`
	// Held is the sum of the peak backlogs of the source queues.
	Held int64 `json:"held"`
	// Summary abbreviates moved and held, such as "1.9M/5.0M".
	Summary string `json:"summary"`
}

// MessagesLeft is the backlog of the draining source queues as the broker reports it, which can lag by several seconds.
type MessagesLeft struct {
	// Messages is the number of messages, including those that are being shovelled or processed.
	Messages int64 `json:"messages"`
	// Bytes is the total size of their bodies. Absent if the source does not report it.
	// +optional
	Bytes *int64 `json:"bytes,omitempty"`
	// Rate at which the backlog shrinks, such as "9.8k/s", over at least the last ten seconds. Negative if the backlog grows. Absent until a
	// queue has been observed for that long.
	// +optional
	Rate string `json:"rate,omitempty"`
}

// MovingQueue is a queue that is moving.
type MovingQueue struct {
	Name string `json:"name"`
	// Since is when the queue reached its current step.
	Since metav1.Time `json:"since"`
	// WaitsFor shows what the next step is waiting for.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`
	// Held is the peak number of messages in the source queue since it started to drain.
	// +optional
	Held int64 `json:"held,omitempty"`
	// Left is the current number of messages in the source queue.
	// +optional
	Left int64 `json:"left,omitempty"`
}

// BlockedQueue is a queue that cannot start to move.
type BlockedQueue struct {
	Name string `json:"name"`
	Why  string `json:"why"`
}

// InPlace tells whether the queues stay on their cluster and become quorum queues there.
func (s *QueueMigrationSpec) InPlace() bool { return s.Target == (SplitSource{}) }

// QueueMigration moves queues from one RabbitMQ cluster to another, with their messages, publishers and consumers.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=qmig,categories=warren
// +kubebuilder:printcolumn:name="Class",type=string,priority=1,JSONPath=`.spec.workloadClass`
// +kubebuilder:printcolumn:name="From",type=string,JSONPath=`.status.source`
// +kubebuilder:printcolumn:name="To",type=string,JSONPath=`.status.target`
// +kubebuilder:printcolumn:name="Queues",type=string,JSONPath=`.status.moved`
// +kubebuilder:printcolumn:name="In Flight",type=integer,JSONPath=`.status.inFlightCount`
// +kubebuilder:printcolumn:name="Blocked",type=integer,JSONPath=`.status.blockedCount`
// +kubebuilder:printcolumn:name="Messages",type=string,JSONPath=`.status.messages.summary`
// +kubebuilder:printcolumn:name="Rate",type=string,JSONPath=`.status.left.rate`
// +kubebuilder:printcolumn:name="Waits For",type=string,JSONPath=`.status.waitsFor`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type QueueMigration struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec QueueMigrationSpec `json:"spec"`
	// +optional
	Status QueueMigrationStatus `json:"status,omitempty"`
}

// QueueMigrationList is a list of QueueMigrations.
//
// +kubebuilder:object:root=true
type QueueMigrationList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []QueueMigration `json:"items"`
}
