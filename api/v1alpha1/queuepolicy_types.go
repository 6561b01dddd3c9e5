package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// QueuePolicySpec specifies the policy for a class of queues, and the clusters that get it.
//
// +kubebuilder:validation:XValidation:rule="(has(self.clusterRef) ? 1 : 0) + (has(self.clusterSelector) ? 1 : 0) + (has(self.connectionSecretRef) ? 1 : 0) == 1",message="set exactly one of clusterRef, clusterSelector and connectionSecretRef"
// +kubebuilder:validation:XValidation:rule="self.vhost == oldSelf.vhost && has(self.policyName) == has(oldSelf.policyName) && (!has(self.policyName) || self.policyName == oldSelf.policyName)",message="vhost and policyName are immutable: create another QueuePolicy and delete this one"
// +kubebuilder:validation:XValidation:rule="!(self.replication.mode in ['HATwo', 'HAThree']) || has(self.quorumDecision)",message="mirrored queues require quorumDecision.by, the deadline for migrating them to quorum queues, because RabbitMQ 4.0 removed mirroring"
// +kubebuilder:validation:XValidation:rule="self.replication.mode != 'None' || has(self.definition) || has(self.limits) || has(self.deadLetter) || has(self.delayedRetry) || has(self.queueVersion) || has(self.hardLimits)",message="a policy cannot be empty: with replication mode None, set limits, deadLetter, delayedRetry, queueVersion, hardLimits or definition"
// +kubebuilder:validation:XValidation:rule="!has(self.rollout) || self.priority < 2147483647",message="a staged rollout requires a priority below 2147483647, because its temporary policies need a higher one"
type QueuePolicySpec struct {
	// ClusterRef names one WorkloadCluster. A cluster in another namespace must list this namespace in access.policyNamespaces.
	// +optional
	ClusterRef *PolicyClusterReference `json:"clusterRef,omitempty"`

	// ClusterSelector selects all matching WorkloadClusters, including those created later. When a cluster stops matching, deletionPolicy
	// decides whether its policy is deleted.
	// +optional
	ClusterSelector *ClusterSelector `json:"clusterSelector,omitempty"`

	// ConnectionSecretRef names a Secret in this namespace that describes an external RabbitMQ cluster. Its keys are managementUri (such as
	// https://rabbit.example.org:15671), username, password and, unless a system CA signed the server certificate, ca.crt.
	// +optional
	ConnectionSecretRef *LocalSecretReference `json:"connectionSecretRef,omitempty"`

	// VHost of the policy. Immutable.
	// +kubebuilder:default="/"
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +optional
	VHost string `json:"vhost,omitempty"`

	// PolicyName is the policy's name in the broker. Defaults to the name of this object. Immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +optional
	PolicyName string `json:"policyName,omitempty"`

	// Pattern is a regular expression that matches queue names. The broker evaluates it as PCRE on bytes, without implicit anchors. It is not
	// compiled before it reaches the broker. RabbitMQ 4.3 accepts at most 1024 bytes.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	Pattern string `json:"pattern"`

	// Priority of the policy. Of all policies that match a queue, only the one with the highest priority applies.
	// +kubebuilder:default=0
	// +optional
	Priority int32 `json:"priority,omitempty"`

	// ApplyTo restricts the policy to a kind of object. The default depends on the replication mode: classic queues for HATwo and HAThree,
	// quorum queues for Quorum, all queues for None. RabbitMQ before 3.12 supports only Queues, Exchanges and All; there, the keys of the
	// definition keep the policy from applying to other queue types.
	// +optional
	ApplyTo PolicyTarget `json:"applyTo,omitempty"`

	// Replication of the queues. By default, the policy leaves it unchanged.
	// +kubebuilder:default={mode: None}
	// +optional
	Replication ReplicationSpec `json:"replication,omitzero"`

	// QuorumDecision records the plan for migrating mirrored queues to quorum queues. Required with HATwo and HAThree.
	// +optional
	QuorumDecision *QuorumDecision `json:"quorumDecision,omitempty"`

	// DeadLetter specifies where messages go that are rejected, expire or exceed a limit. The exchange, queue and binding are created before
	// the policy refers to them.
	// +optional
	DeadLetter *DeadLetterSpec `json:"deadLetter,omitempty"`

	// Limits for the queues and their messages.
	// +optional
	Limits *QueueLimits `json:"limits,omitempty"`

	// HardLimits are applied as a RabbitMQ operator policy with the same name. If a policy or queue argument sets the same limit, the lower
	// value applies.
	// +optional
	HardLimits *HardLimits `json:"hardLimits,omitempty"`

	// DelayedRetry delays the redelivery of messages that were returned to a quorum queue. Requires RabbitMQ 4.3.
	// +optional
	DelayedRetry *DelayedRetry `json:"delayedRetry,omitempty"`

	// QueueVersion is the storage format version of classic queues. Requires RabbitMQ 3.10 or later.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2
	// +optional
	QueueVersion *int32 `json:"queueVersion,omitempty"`

	// Definition holds additional policy keys, by their RabbitMQ names. It cannot repeat keys that other fields set.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	// +optional
	Definition *runtime.RawExtension `json:"definition,omitempty"`

	// AcceptDataLoss allows settings that can drop messages or queues: a limit below the current depth of a matching queue, drop-head, a
	// message TTL without dead-lettering, queue expiry, and stream retention. If false, such a policy is not applied. If the pattern matches
	// every queue, all but the first also require rollout.
	// +optional
	AcceptDataLoss bool `json:"acceptDataLoss,omitempty"`

	// AcceptMirrorAll allows ha-mode all and ha-mode nodes in definition, which put the load of every queue on every node.
	// +optional
	AcceptMirrorAll bool `json:"acceptMirrorAll,omitempty"`

	// AcceptMaskedKeys allows the policy to remove keys that queues get from a policy with a lower priority; only one policy applies to a
	// queue. If false, such a policy is not applied.
	// +optional
	AcceptMaskedKeys bool `json:"acceptMaskedKeys,omitempty"`

	// Rollout applies a new or changed policy to the queues in stages. If unset, all matching queues get it at once.
	// +optional
	Rollout *RolloutSpec `json:"rollout,omitempty"`

	// Paused stops all writes to the broker, and holds a rollout at its current step.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// Adopt acknowledges an existing policy with the same name that Warren did not create: the conflict message then shows how it differs from
	// the spec. An identical policy is always adopted, because that overwrites nothing.
	// +optional
	Adopt bool `json:"adopt,omitempty"`

	// DeletionPolicy specifies what happens to the policy in the broker when this object is deleted.
	// +kubebuilder:default=Delete
	// +optional
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// ClusterReference names a WorkloadCluster in the same namespace.
type ClusterReference struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Name string `json:"name"`
}

// PolicyClusterReference names a WorkloadCluster.
type PolicyClusterReference struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	Name string `json:"name"`

	// Namespace of the cluster. Defaults to the namespace of this object.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// ClusterSelector selects WorkloadClusters. All fields that are set must match.
//
// +kubebuilder:validation:XValidation:rule="has(self.workloadClass) || has(self.matchLabels)",message="set workloadClass, matchLabels or both"
type ClusterSelector struct {
	// WorkloadClass of the clusters.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +optional
	WorkloadClass string `json:"workloadClass,omitempty"`

	// MatchLabels selects WorkloadClusters by their labels.
	// +kubebuilder:validation:MinProperties=1
	// +kubebuilder:validation:MaxProperties=16
	// +optional
	MatchLabels map[string]string `json:"matchLabels,omitempty"`

	// Namespaces to select clusters in. Defaults to the namespace of the QueuePolicy. A cluster in another namespace is selected only if it
	// lists the QueuePolicy's namespace in access.policyNamespaces.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=63
	// +listType=set
	// +optional
	Namespaces []string `json:"namespaces,omitempty"`
}

// LocalSecretReference names a Secret in the same namespace.
type LocalSecretReference struct {
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`
}

// DeadLetterSpec specifies where dead-lettered messages go.
//
// +kubebuilder:validation:XValidation:rule="has(self.queue) || !(has(self.queueType) || has(self.limits))",message="queueType and limits apply to the dead-letter queue: set queue"
type DeadLetterSpec struct {
	// Exchange is the dead-letter exchange. If missing, it is created as a durable direct exchange.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	Exchange string `json:"exchange"`

	// Queue is the dead-letter queue. If missing, it is created and bound to the exchange. If unset, bind a queue yourself; Warren warns while
	// none is bound.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Queue string `json:"queue,omitempty"`

	// RoutingKey of dead-lettered messages. If unset, messages keep their routing key and, if queue is set, go wherever the exchange routes
	// the name of that queue. RabbitMQ also applies this key to queues that declare their own x-dead-letter-exchange.
	// +kubebuilder:validation:MaxLength=255
	// +optional
	RoutingKey string `json:"routingKey,omitempty"`

	// Strategy is AtLeastOnce, which keeps a message in its quorum queue until the dead-letter queue confirms it, or AtMostOnce, which can
	// lose a message when a node fails. AtLeastOnce requires a policy for quorum queues with overflow RejectPublish, and is then the default.
	// +optional
	Strategy DeadLetterStrategy `json:"strategy,omitempty"`

	// QueueType of the dead-letter queue when it is created: Quorum (the default) or Classic.
	// +optional
	QueueType DeadLetterQueueType `json:"queueType,omitempty"`

	// Limits of the dead-letter queue, set as queue arguments when it is created.
	// +optional
	Limits *DeadLetterLimits `json:"limits,omitempty"`
}

// DeadLetterStrategy is the delivery guarantee for dead-lettered messages.
// +kubebuilder:validation:Enum=AtMostOnce;AtLeastOnce
type DeadLetterStrategy string

// The dead-letter strategies.
const (
	AtMostOnce  DeadLetterStrategy = "AtMostOnce"
	AtLeastOnce DeadLetterStrategy = "AtLeastOnce"
)

// DeadLetterQueueType is the type of a dead-letter queue.
// +kubebuilder:validation:Enum=Quorum;Classic
type DeadLetterQueueType string

// The types of dead-letter queues.
const (
	DeadLetterQuorum  DeadLetterQueueType = "Quorum"
	DeadLetterClassic DeadLetterQueueType = "Classic"
)

// DeadLetterLimits are the limits of a dead-letter queue.
type DeadLetterLimits struct {
	// MaxLength is the maximum number of messages. The oldest are dropped.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MaxLength *int64 `json:"maxLength,omitempty"`
	// MaxLengthBytes is the maximum total size of message bodies. The oldest messages are dropped.
	// +optional
	MaxLengthBytes *resource.Quantity `json:"maxLengthBytes,omitempty"`
	// MessageTTL is the time after which messages are dropped, such as 720h.
	// +optional
	MessageTTL *metav1.Duration `json:"messageTTL,omitempty"`
}

// QueueLimits are limits for queues and their messages.
type QueueLimits struct {
	// MaxLength is the maximum number of ready messages.
	// +kubebuilder:validation:Minimum=0
	// +optional
	MaxLength *int64 `json:"maxLength,omitempty"`

	// MaxLengthBytes is the maximum total body size of ready messages, such as 10Gi.
	// +optional
	MaxLengthBytes *resource.Quantity `json:"maxLengthBytes,omitempty"`

	// Overflow is the behaviour at the limit. RejectPublish (the default) rejects new messages. RejectPublishDeadLetter, for classic queues,
	// also dead-letters them. DropHead drops the oldest messages and requires acceptDataLoss. If unset, a queue that was declared to drop its
	// oldest messages at its own length limit keeps that limit in place of the policy's.
	// +optional
	Overflow OverflowMode `json:"overflow,omitempty"`

	// MessageTTL is the time after which messages are dropped or dead-lettered. Requires acceptDataLoss or deadLetter.
	// +optional
	MessageTTL *metav1.Duration `json:"messageTTL,omitempty"`

	// Expires is the time after which an unused queue without consumers is deleted, with its messages. Requires acceptDataLoss.
	// +optional
	Expires *metav1.Duration `json:"expires,omitempty"`

	// ConsumerTimeout is how long a consumer may leave a message unacknowledged. After that, the consumer is cut off and its messages are
	// requeued.
	// +optional
	ConsumerTimeout *metav1.Duration `json:"consumerTimeout,omitempty"`

	// DeliveryLimit is how often a message can be returned to a quorum queue before it is dropped or dead-lettered. In RabbitMQ 4.0 and later,
	// the broker's default is 20 and -1 disables the limit. Without deadLetter, it defaults to no limit in replication mode Quorum and
	// with applyTo QuorumQueues.
	// +kubebuilder:validation:Minimum=-1
	// +optional
	DeliveryLimit *int64 `json:"deliveryLimit,omitempty"`
}

// OverflowMode is what a queue does at its limit.
// +kubebuilder:validation:Enum=DropHead;RejectPublish;RejectPublishDeadLetter
type OverflowMode string

// The overflow modes.
const (
	DropHead                OverflowMode = "DropHead"
	RejectPublish           OverflowMode = "RejectPublish"
	RejectPublishDeadLetter OverflowMode = "RejectPublishDeadLetter"
)

// HardLimits are limits that only the cluster's administrator can raise.
type HardLimits struct {
	// MaxLength is the maximum number of ready messages.
	// +kubebuilder:validation:Minimum=1
	// +optional
	MaxLength *int64 `json:"maxLength,omitempty"`
	// MaxLengthBytes is the maximum total body size of ready messages.
	// +optional
	MaxLengthBytes *resource.Quantity `json:"maxLengthBytes,omitempty"`
	// MessageTTL is the time after which messages are dropped or dead-lettered.
	// +optional
	MessageTTL *metav1.Duration `json:"messageTTL,omitempty"`
	// Expires is the time after which an unused queue is deleted.
	// +optional
	Expires *metav1.Duration `json:"expires,omitempty"`
	// DeliveryLimit of quorum queues. In RabbitMQ 4.0 and later, the broker's default is 20 and -1 disables the limit for queues that get none
	// from a policy or argument.
	// +kubebuilder:validation:Minimum=-1
	// +optional
	DeliveryLimit *int64 `json:"deliveryLimit,omitempty"`
}

// DelayedRetry delays the redelivery of returned messages.
type DelayedRetry struct {
	// Type specifies which returned messages are delayed.
	// +optional
	Type DelayedRetryType `json:"type,omitempty"`
	// Min is the delay after the first return. The delay grows with each additional return.
	Min metav1.Duration `json:"min"`
	// Max is the maximum delay.
	// +optional
	Max *metav1.Duration `json:"max,omitempty"`
}

// DelayedRetryType specifies which returned messages are delayed.
// +kubebuilder:validation:Enum=All;Failed;Returned
type DelayedRetryType string

// The delayed retry types.
const (
	RetryAll      DelayedRetryType = "All"
	RetryFailed   DelayedRetryType = "Failed"
	RetryReturned DelayedRetryType = "Returned"
)

// RolloutSpec specifies how a policy is applied in stages. Each stage is a temporary policy that matches a batch of queues by name. The
// final policy then replaces them.
type RolloutSpec struct {
	// Wave orders rollouts: on each cluster, a policy waits until the policies of lower waves are done.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=1000
	// +optional
	Wave int32 `json:"wave,omitempty"`

	// BatchSize is the number of queues that get the policy at once.
	// +kubebuilder:default=20
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	BatchSize int32 `json:"batchSize,omitempty"`

	// Soak is how long a batch must be healthy before the next one starts.
	// +kubebuilder:default="1m"
	// +optional
	Soak *metav1.Duration `json:"soak,omitempty"`

	// MaxUnsynchronised is the maximum number of queues in the vhost with an unsynchronised mirror or member. Batches are reduced to stay
	// within it. Defaults to batchSize. Mirrors with sync Manual do not count.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	MaxUnsynchronised *int32 `json:"maxUnsynchronised,omitempty"`

	// PauseOn lists conditions that pause the rollout between batches while they last. Alarms always pause it.
	// +kubebuilder:validation:MaxItems=2
	// +listType=set
	// +optional
	PauseOn []RolloutPause `json:"pauseOn,omitempty"`

	// RollBack reverts the rollout: batch by batch, the queues get their previous policy.
	// +optional
	RollBack bool `json:"rollBack,omitempty"`
}

// RolloutPause is a condition that pauses a rollout while it lasts.
// +kubebuilder:validation:Enum=Alarms;BacklogGrowth
type RolloutPause string

// What stops a rollout.
const (
	PauseOnAlarms        RolloutPause = "Alarms"
	PauseOnBacklogGrowth RolloutPause = "BacklogGrowth"
)

// PolicyTarget is what a policy applies to.
// +kubebuilder:validation:Enum=Queues;ClassicQueues;QuorumQueues;Streams;Exchanges;All
type PolicyTarget string

// The policy targets.
const (
	TargetQueues        PolicyTarget = "Queues"
	TargetClassicQueues PolicyTarget = "ClassicQueues"
	TargetQuorumQueues  PolicyTarget = "QuorumQueues"
	TargetStreams       PolicyTarget = "Streams"
	TargetExchanges     PolicyTarget = "Exchanges"
	TargetAll           PolicyTarget = "All"
)

// ReplicationSpec specifies how queues are replicated.
//
// +kubebuilder:validation:XValidation:rule="!has(self.size) || self.mode == 'Quorum'",message="size requires mode Quorum; HATwo and HAThree imply their size"
// +kubebuilder:validation:XValidation:rule="!has(self.sync) || self.mode in ['HATwo', 'HAThree']",message="sync requires mode HATwo or HAThree"
type ReplicationSpec struct {
	// Mode is the kind of replication. HATwo and HAThree mirror classic queues on two or three nodes (RabbitMQ 3.13 and earlier). Quorum sets
	// the replication keys that a policy can set on quorum queues. None leaves replication unchanged.
	Mode ReplicationMode `json:"mode"`

	// Size is the desired number of members of each quorum queue. Defaults to 3.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9
	// +optional
	Size *int32 `json:"size,omitempty"`

	// Sync specifies whether a new mirror copies the existing messages immediately (Automatic, the default) or receives only new messages
	// (Manual).
	// +optional
	Sync SyncMode `json:"sync,omitempty"`
}

// ReplicationMode specifies how queues are replicated.
// +kubebuilder:validation:Enum=HATwo;HAThree;Quorum;None
type ReplicationMode string

// The replication modes.
const (
	HATwo             ReplicationMode = "HATwo"
	HAThree           ReplicationMode = "HAThree"
	ReplicationQuorum ReplicationMode = "Quorum"
	ReplicationNone   ReplicationMode = "None"
)

// SyncMode specifies how a new mirror gets existing messages.
// +kubebuilder:validation:Enum=Automatic;Manual
type SyncMode string

// The synchronisation modes.
const (
	SyncAutomatic SyncMode = "Automatic"
	SyncManual    SyncMode = "Manual"
)

// QuorumDecision is the plan for migrating mirrored queues to quorum queues.
type QuorumDecision struct {
	// By is the last day on which mirrored queues are accepted, such as 2027-09-30. From the next day (UTC), the QuorumDecisionDue condition
	// is True; the policy remains applied.
	// +kubebuilder:validation:Format=date
	// +kubebuilder:validation:MaxLength=10
	By string `json:"by"`
	// Owner is the person or team responsible for the decision.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Owner string `json:"owner,omitempty"`
	// Note is free text about the decision.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Note string `json:"note,omitempty"`
}

// QueuePolicyStatus is the observed state of a QueuePolicy.
type QueuePolicyStatus struct {
	// ObservedGeneration is the generation of the spec that this status is about.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// Conditions; Ready is the summary.
	// +listType=map
	// +listMapKey=type
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// Clusters lists the clusters that have the policy, should have it, or must have it removed.
	// +listType=map
	// +listMapKey=cluster
	// +kubebuilder:validation:MaxItems=100
	// +optional
	Clusters []ClusterPolicyStatus `json:"clusters,omitempty"`

	// Where is the name of the cluster, or the number of clusters.
	// +optional
	Where string `json:"where,omitempty"`

	// InForce is the number of queues to which the policy applies out of all matching queues, across all clusters, such as "412/412". It is
	// "412/?" if the pattern cannot be evaluated outside the broker.
	// +optional
	InForce string `json:"inForce,omitempty"`

	// Rollout summarises the rollout on the cluster that is furthest behind, such as "wave 2, batch 13/31" or "done".
	// +optional
	Rollout string `json:"rollout,omitempty"`
}

// ClusterPolicyStatus is the state of the policy on one cluster.
type ClusterPolicyStatus struct {
	// Cluster is the namespace/name of the WorkloadCluster, or secret/NAME.
	Cluster string `json:"cluster"`

	// Owned is the broker policy that this object created or is about to create, and may update and delete.
	// +optional
	Owned *OwnedPolicy `json:"owned,omitempty"`

	// Followed is set if the policy has followed its queues to this cluster, which is a target of a ClusterSplit.
	// +optional
	Followed *FollowedPolicy `json:"followed,omitempty"`

	// Reason is "Ready", or the reason why the policy is not yet as specified on this cluster.
	// +optional
	Reason string `json:"reason,omitempty"`
	// Message explains the reason.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`

	// Warnings lists up to ten settings that are accepted but risky on this cluster.
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Warnings []string `json:"warnings,omitempty"`

	// Queues counts the queues that the pattern matches.
	// +optional
	Queues *PolicyQueues `json:"queues,omitempty"`

	// LeftBehind lists policies in brokers that the connection Secret previously named. Warren cannot delete them, because it no longer has
	// the credentials. To clear an entry, point the Secret at that broker again, or set the annotation rabbitmq.warren.dev/orphan: "true".
	// +kubebuilder:validation:MaxItems=10
	// +optional
	LeftBehind []LeftBehind `json:"leftBehind,omitempty"`

	// Rollout is the progress of the rollout. Absent if the policy has no staged rollout.
	// +optional
	Rollout *RolloutStatus `json:"rollout,omitempty"`
}

// LeftBehind is a policy that remains in a broker that is no longer reachable.
type LeftBehind struct {
	OwnedPolicy `json:",inline"`
	// Since is when the policy was left behind.
	Since metav1.Time `json:"since"`
}

// OwnedPolicy is a policy in one broker cluster.
type OwnedPolicy struct {
	// ClusterUID is the UID of the WorkloadCluster; a recreated cluster with the same name is a different broker. For an external cluster it
	// is derived from the address.
	ClusterUID string `json:"clusterUID"`
	VHost      string `json:"vhost"`
	Name       string `json:"name"`
	// Operator is true if the operator policy with the same name is also owned.
	// +optional
	Operator bool `json:"operator,omitempty"`
	// Written is a digest of the spec that was last fully applied to the broker. While the spec still matches it, any difference in the broker
	// is drift, which Warren reverts without the consent that a first write requires.
	// +optional
	Written string `json:"written,omitempty"`
	// DeadLetters lists the dead-letter exchanges and queues that this object created or is about to create: those of spec.deadLetter, and
	// previous ones that still exist.
	// +optional
	DeadLetters []OwnedDeadLetter `json:"deadLetters,omitempty"`
}

// OwnedDeadLetter is a dead-letter exchange and its queue.
type OwnedDeadLetter struct {
	Exchange string `json:"exchange"`
	// Queue is the dead-letter queue. Empty if Warren does not bind one.
	// +optional
	Queue string `json:"queue,omitempty"`
	// BindingKey is the key of the binding between exchange and queue, if this object created it.
	// +optional
	BindingKey *string `json:"bindingKey,omitempty"`
	// UnusedSince is the time since which neither spec.deadLetter nor the applied policy refers to this entry.
	// +optional
	UnusedSince *metav1.Time `json:"unusedSince,omitempty"`
	// Stays explains why an unused entry still exists. It is never deleted while it holds messages or is in use.
	// +optional
	Stays string `json:"stays,omitempty"`
}

// RolloutPhase is the phase of a rollout.
// +kubebuilder:validation:Enum=Waiting;Batches;Overflow;Final;Cleanup;Done;RollingBack;RolledBack
type RolloutPhase string

// The phases of a rollout, in their order.
const (
	// RolloutWaiting for an earlier wave.
	RolloutWaiting RolloutPhase = "Waiting"
	// RolloutBatches: temporary policies on batches of queue names.
	RolloutBatches RolloutPhase = "Batches"
	// RolloutOverflow: what happens at a limit is put in force before the limit is.
	RolloutOverflow RolloutPhase = "Overflow"
	// RolloutFinal: the policy itself is written.
	RolloutFinal RolloutPhase = "Final"
	// RolloutCleanup: the temporary policies are removed.
	RolloutCleanup RolloutPhase = "Cleanup"
	RolloutDone    RolloutPhase = "Done"
	// RolloutRollingBack: what was in force before comes back, batch by batch.
	RolloutRollingBack RolloutPhase = "RollingBack"
	RolloutRolledBack  RolloutPhase = "RolledBack"
)

// RolloutStatus is the progress of a rollout on one cluster.
type RolloutStatus struct {
	// ID identifies the rollout, and is part of the names of its temporary policies.
	ID    string       `json:"id"`
	Phase RolloutPhase `json:"phase"`
	// ObservedGeneration is the generation of the spec that this rollout applies. In phase Done, the broker had that spec fully applied.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Batch is the number of the current or last written batch; 0 if there is none.
	// +optional
	Batch int32 `json:"batch,omitempty"`
	// Batches is the total number of batches.
	// +optional
	Batches int32 `json:"batches,omitempty"`
	// Done is the number of queues that have the new policy.
	// +optional
	Done int32 `json:"done,omitempty"`
	// Total is the number of queues in the rollout.
	// +optional
	Total int32 `json:"total,omitempty"`
	// WaitsFor describes what the rollout is waiting for. Empty if it is not waiting.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	WaitsFor string `json:"waitsFor,omitempty"`
	// Since is when the current step was written.
	// +optional
	Since *metav1.Time `json:"since,omitempty"`
	// WellSince is the time since which all health gates of the current batch have passed.
	// +optional
	WellSince *metav1.Time `json:"wellSince,omitempty"`
	// Backlog is the number of messages in the matching queues when the current batch was written. Absent if the broker did not report it.
	// +optional
	Backlog *int64 `json:"backlog,omitempty"`
	// ProtectedSince is the time since which all classic queues of the current step reject publishes on overflow, so that the limit itself can
	// be applied.
	// +optional
	ProtectedSince *metav1.Time `json:"protectedSince,omitempty"`
	// Before is the broker's policy with this name when the rollout started. Absent if there was none.
	// +optional
	Before *PolicyBefore `json:"before,omitempty"`
	// BeforeOperator is the operator policy with this name, which holds the hard limits, when the rollout started. Absent if there was none.
	// +optional
	BeforeOperator *PolicyBefore `json:"beforeOperator,omitempty"`
	// ExemptBefore lists the policy keys from which queues with their own arguments were exempt when the rollout started. A rollback
	// restores these exemptions.
	// +kubebuilder:validation:MaxItems=8
	// +optional
	ExemptBefore []string `json:"exemptBefore,omitempty"`
	// FormerIDs lists rollouts that a spec change interrupted, while their temporary policies exist.
	// +optional
	FormerIDs []string `json:"formerIDs,omitempty"`
	// RollBackSpent is true if rollBack was already true when this rollout started. It is ignored until it has been set to false.
	// +optional
	RollBackSpent bool `json:"rollBackSpent,omitempty"`
}

// PolicyBefore is a previous policy of the broker.
type PolicyBefore struct {
	Pattern  string `json:"pattern"`
	ApplyTo  string `json:"applyTo"`
	Priority int32  `json:"priority"`
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	Definition runtime.RawExtension `json:"definition"`
}

// PolicyQueues counts the queues that a policy targets.
type PolicyQueues struct {
	// Matched is the number of queues that match the pattern and type. Absent if Warren cannot evaluate the pattern as the broker does.
	// +optional
	Matched *int32 `json:"matched,omitempty"`
	// InForce is the number of queues that have this policy, all of its keys, and the requested replicas.
	InForce int32 `json:"inForce"`
	// NotInForce groups the other queues by reason.
	// +listType=map
	// +listMapKey=reason
	// +optional
	NotInForce []QueueGroup `json:"notInForce,omitempty"`
}

// QueueGroup is a group of queues with the same reason.
type QueueGroup struct {
	// Reason in CamelCase, such as MaskedByPriority.
	Reason string `json:"reason"`
	Count  int32  `json:"count"`
	// Examples lists up to three queue names.
	// +optional
	Examples []string `json:"examples,omitempty"`
	// Message explains the reason and what to do.
	Message string `json:"message"`
}

// QueuePolicy manages the RabbitMQ policy for one class of queues, and corrects drift.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=qpol,categories=warren
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.status.where`
// +kubebuilder:printcolumn:name="Pattern",type=string,JSONPath=`.spec.pattern`
// +kubebuilder:printcolumn:name="Mode",type=string,JSONPath=`.spec.replication.mode`
// +kubebuilder:printcolumn:name="In force",type=string,JSONPath=`.status.inForce`
// +kubebuilder:printcolumn:name="Rollout",type=string,JSONPath=`.status.rollout`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
type QueuePolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec QueuePolicySpec `json:"spec"`
	// +optional
	Status QueuePolicyStatus `json:"status,omitempty"`
}

// BrokerPolicyName is the policy's name in the broker.
func (p *QueuePolicy) BrokerPolicyName() string {
	if p.Spec.PolicyName != "" {
		return p.Spec.PolicyName
	}
	return p.Name
}

// QueuePolicyList is a list of QueuePolicies.
//
// +kubebuilder:object:root=true
type QueuePolicyList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []QueuePolicy `json:"items"`
}

// Owns tells whether the status records the policy of this name, in the vhost of the cluster with this UID, as its own.
func (s *QueuePolicyStatus) Owns(clusterUID, vhost, name string) bool {
	return s.Owning(clusterUID, vhost, name) != nil
}

// Owning is the entry that records so; nil for none.
func (s *QueuePolicyStatus) Owning(clusterUID, vhost, name string) *ClusterPolicyStatus {
	for i, c := range s.Clusters {
		if c.Owned != nil && c.Owned.ClusterUID == clusterUID && c.Owned.VHost == vhost && c.Owned.Name == name {
			return &s.Clusters[i]
		}
	}
	return nil
}
