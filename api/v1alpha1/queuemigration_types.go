package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// QueueMigrationSpec moves a list of queues from one RabbitMQ cluster to another, or turns classic queues into quorum queues where they are.
//
// +kubebuilder:validation:XValidation:rule="has(self.target) || self.strategy == 'Shovel' && self.queues.all(q, has(q.type) && q.type == 'Quorum')",message="without target, queues stay where they are and become quorum queues: that needs strategy Shovel, and type Quorum for each queue"
// +kubebuilder:validation:XValidation:rule="has(self.target) || self.ordering != 'Strict'",message="without target, ordering is BestEffort: what is in a queue when it is replaced comes behind newer messages"
// +kubebuilder:validation:XValidation:rule="has(self.target) || !has(self.workloadClass) && !has(self.deadLetterExchanges) && !has(self.sourceRetention) && !has(self.messagesPerSecond) && !has(self.fencedUsers) && !has(self.undoneSplit)",message="workloadClass, deadLetterExchanges, sourceRetention, messagesPerSecond, fencedUsers and undoneSplit are for queues that go to another cluster: leave them out without target"
// +kubebuilder:validation:XValidation:rule="!has(self.target) || has(self.workloadClass)",message="workloadClass is needed with target: applications find the queues by it"
// +kubebuilder:validation:XValidation:rule="!has(self.target) || !has(self.approved)",message="approved is for queues that stay on their cluster, without target"
// +kubebuilder:validation:XValidation:rule="self.source == oldSelf.source && has(self.target) == has(oldSelf.target) && (!has(self.target) || self.target == oldSelf.target && self.workloadClass == oldSelf.workloadClass) && self.vhost == oldSelf.vhost && self.queues == oldSelf.queues && self.strategy == oldSelf.strategy && has(self.deadLetterExchanges) == has(oldSelf.deadLetterExchanges) && (!has(self.deadLetterExchanges) || self.deadLetterExchanges == oldSelf.deadLetterExchanges) && has(self.fencedUsers) == has(oldSelf.fencedUsers) && (!has(self.fencedUsers) || self.fencedUsers == oldSelf.fencedUsers) && has(self.undoneSplit) == has(oldSelf.undoneSplit) && (!has(self.undoneSplit) || self.undoneSplit == oldSelf.undoneSplit)",message="what is moved, where and how cannot change: cancel this QueueMigration and create another"
// +kubebuilder:validation:XValidation:rule="self.ordering == oldSelf.ordering || self.ordering == 'BestEffort'",message="ordering can be changed to BestEffort only: create another QueueMigration"
// +kubebuilder:validation:XValidation:rule="self.ordering != 'Strict' || self.strategy == 'Shovel'",message="ordering Strict needs strategy Shovel"
// +kubebuilder:validation:XValidation:rule="!has(self.messagesPerSecond) || self.strategy == 'Shovel'",message="messagesPerSecond needs strategy Shovel: with Drain it is consumers who take the messages"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.cancel) || !oldSelf.cancel || has(self.cancel) && self.cancel",message="cancel cannot be taken back: create another QueueMigration"
type QueueMigrationSpec struct {
	// Source is the cluster that the queues leave.
	Source SplitSource `json:"source"`

	// Target is the cluster that the queues go to. Strategy Shovel needs the plugins rabbitmq_shovel and rabbitmq_shovel_management there. Without a
	// target the queues stay on the source, which needs the plugins then, and classic ones become quorum queues of the same names.
	// +optional
	Target SplitSource `json:"target,omitzero"`

	// Approved: without a target nothing begins before this is true. Queues are replaced while nobody is connected to their vhost, for which all connections
	// to it are closed, and applications that declare one of them have to do so as a quorum queue from then on.
	// +optional
	Approved bool `json:"approved,omitempty"`

	// ClientsDeclareQuorum confirms that applications declare the queues that become quorum queues with x-queue-type: quorum, passively,
	// or not at all. If false, these queues are blocked until the target accepts declarations without a type and as classic.
	// It has no effect without a target, where approved covers this.
	// +optional
	ClientsDeclareQuorum bool `json:"clientsDeclareQuorum,omitempty"`

	// VHost of the queues, on both clusters.
	// +kubebuilder:default="/"
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +optional
	VHost string `json:"vhost,omitempty"`

	// WorkloadClass under which applications know the queues: the routes say where its publishers and consumers go. Needed with a target.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	// +kubebuilder:validation:XValidation:rule="self != 'old' && !self.endsWith('-old')",message="a class cannot be named old, nor end with -old: applications find the cluster that a class leaves by such names"
	// +optional
	WorkloadClass string `json:"workloadClass,omitempty"`

	// Queues to move, 500 or fewer. More are for those that have to go together, since they have publishers in common: each step writes the whole object.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=2000
	// +kubebuilder:validation:XValidation:rule="self.map(q, size(q.name)).sum() <= 200000",message="the names of all queues have at most 200000 characters together, since etcd takes no larger object: create several QueueMigrations"
	// +listType=map
	// +listMapKey=name
	Queues []MigratedQueue `json:"queues"`

	// DeadLetterExchanges are exchanges to which nobody publishes but brokers, when messages die. Queues behind one of them need not move together,
	// since each cluster has its own.
	// +kubebuilder:validation:MaxItems=500
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	DeadLetterExchanges []string `json:"deadLetterExchanges,omitempty"`

	// Strategy: with Drain, consumers empty the old queues, after publishers have gone to the new ones. With Shovel, the target fetches
	// what is in the old queues, and what publishers still bring there.
	// +kubebuilder:default=Drain
	// +optional
	Strategy MigrationStrategy `json:"strategy,omitempty"`

	// Ordering: with BestEffort the order of messages is kept on each cluster. With Strict it is kept over the move as well: the publishers of a queue
	// pause together for a moment, and go on at the target when all before is there. It needs strategy Shovel, and publishers that follow the routes
	// with the client library. Where it does not come to an end, it can be changed to BestEffort.
	// +kubebuilder:default=BestEffort
	// +optional
	Ordering MigrationOrdering `json:"ordering,omitempty"`

	// MaxPause is how long the publishers of a queue pause at most for ordering Strict, and how long a vhost is closed at most until its queues are empty that
	// are to be replaced. Where that is not enough they go on at the source, and the next try is some minutes later. Quorum queues of the source take about 5 s, since their counts are that late; others less than 1 s.
	// +kubebuilder:default="10s"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('1m')",message="maxPause is 1s to 1m"
	// +optional
	MaxPause metav1.Duration `json:"maxPause,omitzero"`

	// MaxInFlight is how many queues move at once. Queues behind one exchange move together, so there may be more. With 0 none begins, and those
	// on their way go on.
	// +kubebuilder:default=10
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=50
	// +optional
	MaxInFlight *int32 `json:"maxInFlight,omitempty"`

	// MessagesPerSecond that strategy Shovel fetches at most, of all queues together, while old queues are long; as many as the brokers can if unset. What
	// less than a second would bring is fetched at once, and so is what publishers still bring to a queue that has become as short as that.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MessagesPerSecond *int64 `json:"messagesPerSecond,omitempty"`

	// Quiet is how long nothing may have come to an old queue, and nothing been in it, before it counts as moved.
	// +kubebuilder:default="1m"
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('15s') && duration(self) <= duration('24h')",message="quiet is 15s to 24h: what brokers say is some seconds late"
	// +optional
	Quiet metav1.Duration `json:"quiet,omitzero"`

	// FencedUsers are users of the source whose applications publish to these queues and do not follow the routes. From the moment on at which publishers
	// go to the target, their connections to the source are closed, and they are let in there no more until this object is deleted: start the applications
	// anew with the address of the target. All queues go over together then. These users should do nothing else on the source.
	// +kubebuilder:validation:MaxItems=20
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=255
	// +listType=set
	// +optional
	FencedUsers []string `json:"fencedUsers,omitempty"`

	// UndoneSplit is the name of a ClusterSplit that was in this namespace and is deleted: its queues go back to where they came from. Those that the
	// target still has from then are taken as they are there, also as classic queues, and applications go on to follow the routes that they have of it.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	UndoneSplit string `json:"undoneSplit,omitempty"`

	// Window in which queues begin to move. What has begun goes on after it.
	// +optional
	Window *MaintenanceWindow `json:"window,omitempty"`

	// SourceRetention is how long old queues stay after all queues have moved, as 168h. Then those are deleted that hold nothing, and to which nobody
	// publishes or is connected as a consumer; from there on there is no way back, and RabbitMQ drops what somebody still publishes to them. Without it all
	// of them stay.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s')",message="sourceRetention is 0s or longer"
	// +optional
	SourceRetention *metav1.Duration `json:"sourceRetention,omitempty"`

	// Paused stops each queue where it is. What the target fetches, it goes on fetching.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Cancel ends the migration: queues of which no message has gone to the target yet stay, the others are moved to the end, which is
	// the only way on which their messages keep together.
	// +optional
	Cancel bool `json:"cancel,omitempty"`
}

// MigratedQueue is a queue to move.
type MigratedQueue struct {
	// Name on both clusters.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	Name string `json:"name"`

	// Type that it gets on the target; the one that it has if unset.
	// +optional
	Type SplitQueueType `json:"type,omitempty"`
}

// MigrationStrategy says how messages get from the old queue to the new one.
// +kubebuilder:validation:Enum=Drain;Shovel
type MigrationStrategy string

// The strategies.
const (
	StrategyDrain  MigrationStrategy = "Drain"
	StrategyShovel MigrationStrategy = "Shovel"
)

// MigrationOrdering says how far the order of messages is kept.
// +kubebuilder:validation:Enum=BestEffort;Strict
type MigrationOrdering string

// The orderings.
const (
	OrderingBestEffort MigrationOrdering = "BestEffort"
	OrderingStrict     MigrationOrdering = "Strict"
)

// QueueMigrationStatus is how far the queues are.
type QueueMigrationStatus struct {
	// ObservedGeneration is the generation of the spec that this status is about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions; Ready is the summary: all queues are where they should be.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Source and Target are the names of the two clusters.
	// +optional
	Source string `json:"source,omitempty"`
	// +optional
	Target string `json:"target,omitempty"`

	// Ledger has a letter for each queue of the spec, in its order: "." waits, "P" the target is prepared, "W" consumers watch
	// both sides (the target, with ordering Strict), "H" publishers are about to go to the target together, "F" publishers have gone to the target, "C" the old side is closed, "M" moved.
	// +optional
	Ledger string `json:"ledger,omitempty"`

	// Moved over all queues, as "112/500".
	// +optional
	Moved string `json:"moved,omitempty"`

	// Messages that have moved, of those that were in the old queues.
	// +optional
	Messages *MovedMessages `json:"messages,omitempty"`

	// Left is what the old queues at the steps "H", "F" and "C" still hold. It is unset while there are none, and while the source does not say it of one
	// of them.
	// +optional
	Left *MessagesLeft `json:"left,omitempty"`

	// LongestPause of publishers so far, for ordering Strict.
	// +optional
	LongestPause *metav1.Duration `json:"longestPause,omitempty"`

	// OutOfOrder counts messages that came to old queues after their publishers had gone to the target, with ordering Strict: they were brought
	// over, behind newer ones.
	// +optional
	OutOfOrder int64 `json:"outOfOrder,omitempty"`

	// MissingMessages counts messages that were kept during in-place conversions and are not in their queues afterwards, beyond what
	// consumers and dead-lettering explain.
	// +optional
	MissingMessages int64 `json:"missingMessages,omitempty"`

	// InFlight are the queues that move now, with what the first of them wait for.
	// +listType=atomic
	// +optional
	InFlight []MovingQueue `json:"inFlight,omitempty"`

	// InFlightCount is how many move now.
	// +optional
	InFlightCount int32 `json:"inFlightCount,omitempty"`

	// Blocked are queues that cannot begin, the first of them, with the reason.
	// +listType=map
	// +listMapKey=name
	// +optional
	Blocked []BlockedQueue `json:"blocked,omitempty"`

	// BlockedCount is how many cannot begin.
	// +optional
	BlockedCount int32 `json:"blockedCount,omitempty"`

	// WaitsFor is what the queue waits for that has been moving longest.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`
}

// MovedMessages are those that old queues held since they run empty, and that are there no more: they went to the target, or to consumers. What came and went
// between two looks is not among them.
type MovedMessages struct {
	Moved int64 `json:"moved"`
	// Held by the old queues, each when it held most.
	Held int64 `json:"held"`
	// Summary of both in few digits, as "1.9M/5.0M".
	Summary string `json:"summary"`
}

// MessagesLeft is what old queues hold that run empty, by the word of their cluster, which may be some seconds old.
type MessagesLeft struct {
	// Messages, those among them that are being fetched or handled.
	Messages int64 `json:"messages"`
	// Bytes of their bodies; unset while the source does not say.
	// +optional
	Bytes *int64 `json:"bytes,omitempty"`
	// Rate at which they become fewer, as "9.8k/s", over the last ten seconds or more. It is negative where more come than go, and unset until a
	// queue was looked at for that long.
	// +optional
	Rate string `json:"rate,omitempty"`
}

// MovingQueue is a queue on its way.
type MovingQueue struct {
	Name string `json:"name"`
	// Since when it has been at its step.
	Since metav1.Time `json:"since"`
	// WaitsFor is what the next step waits for.
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`
	// Held is how many messages the old queue held at most since it runs empty, and Left how many it holds now.
	// +optional
	Held int64 `json:"held,omitempty"`
	// +optional
	Left int64 `json:"left,omitempty"`
}

// BlockedQueue is a queue that cannot begin to move.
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
