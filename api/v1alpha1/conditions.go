package v1alpha1

// Condition types of a WorkloadCluster. Ready is True when all the others are.
const (
	// Ready is the summary of every Kind.
	ConditionReady = "Ready"
	// ConditionReconciled: the spec is valid and the objects of the cluster are as it says.
	ConditionReconciled = "Reconciled"
	// ConditionSchedulable: no pod waits for a place.
	ConditionSchedulable = "Schedulable"
	// ConditionNodesReady: as many pods as wanted are ready, at the wanted revision.
	ConditionNodesReady = "NodesReady"
	// ConditionBrokerReachable: the management API answers, all nodes are in one cluster and run.
	ConditionBrokerReachable = "BrokerReachable"
	// ConditionVHostsRunning: no vhost is stopped on a running node.
	ConditionVHostsRunning = "VHostsRunning"
	// ConditionAlarmsClear: no node has a memory or disk alarm, so publishers are not blocked.
	ConditionAlarmsClear = "AlarmsClear"
	// ConditionConnectionsAvailable: no listener has reached connections.maxPerNode. It is there only with that, and does not make the cluster
	// unready.
	ConditionConnectionsAvailable = "ConnectionsAvailable"
	// ConditionTuned: the running nodes have every value of status.tuning.
	ConditionTuned = "Tuned"
	// ConditionVolumesReady: every node's volume has at least the size that the spec says.
	ConditionVolumesReady = "VolumesReady"
	// ConditionUpdatePending: the pods would restart for nothing but another version of Warren, and that waits. It does not make
	// the cluster unready.
	ConditionUpdatePending = "UpdatePending"
	// ConditionFeatureFlagsEnabled: the stable feature flags of the version that all nodes run are enabled. It does not make the
	// cluster unready.
	ConditionFeatureFlagsEnabled = "FeatureFlagsEnabled"
	// ConditionDefaultsInForce: the broker has spec.defaults. It is there only with that.
	ConditionDefaultsInForce = "DefaultsInForce"
	// ConditionTLSReady: the certificate that spec.tls names can be used, and every node serves it. It is there only with that.
	ConditionTLSReady = "TLSReady"
	// ConditionCertificateExpiring: the certificate that the nodes serve ends soon. It does not make the cluster unready, and is
	// there only with spec.tls.
	ConditionCertificateExpiring = "CertificateExpiring"
	// ConditionCredentialsInForce: the administrator has the credentials that spec.admin wants. It is there only with that.
	ConditionCredentialsInForce = "CredentialsInForce"
	// ConditionLimitsInForce: the broker has spec.limits. It is there only with that.
	ConditionLimitsInForce = "LimitsInForce"
	// ConditionDefinitionsInForce: the broker has what spec.definitionsFrom says. It is there only with that, and with the reason Differs
	// it does not make the cluster unready.
	ConditionDefinitionsInForce = "DefinitionsInForce"
	// ConditionDefinitionsSaved: the definitions were saved when it was last time for it. It does not make the cluster unready, and is there
	// only with spec.definitionsBackup.cron.
	ConditionDefinitionsSaved = "DefinitionsSaved"
)

// Condition types of a QueuePolicy, besides Ready.
const (
	// ConditionAccepted: the policy can be sent to this broker and the broker did not refuse it.
	ConditionAccepted = "Accepted"
	// ConditionInSync: the broker has exactly this policy.
	ConditionInSync = "InSync"
	// ConditionInForce: every matching queue has the policy and the replicas it asks for.
	ConditionInForce = "InForce"
	// ConditionConflict: another QueuePolicy, or somebody's policy in the broker, has the same name.
	ConditionConflict = "Conflict"
	// ConditionQuorumDecisionDue: the day of quorumDecision.by has passed. It does not make the policy unready.
	ConditionQuorumDecisionDue = "QuorumDecisionDue"
	// ConditionDeletionBlocked: the broker's policy cannot be removed, so the object stays.
	ConditionDeletionBlocked = "DeletionBlocked"
	// ConditionLeftBehind: the connection Secret names another broker than before, and what was made in that one is still there.
	ConditionLeftBehind = "LeftBehind"
)

// Condition types of a Benchmark, besides Ready and Accepted.
const (
	// ConditionTargetReady: the cluster is there, ready and without alarms, so that a run may start.
	ConditionTargetReady = "TargetReady"
	// ConditionRunning: a run is under way, or why none is.
	ConditionRunning = "Running"
	// ConditionRegressed: the newest run that could be compared is worse than those before it. It does not make the
	// Benchmark unready.
	ConditionRegressed = "Regressed"
	// ConditionCleanedUp: nothing of a run that has ended is left on the broker.
	ConditionCleanedUp = "CleanedUp"
	// ConditionStored: the newest run is on the volume of spec.history.volumeClaimRef. It is there only with that, and does
	// not make the Benchmark unready.
	ConditionStored = "Stored"
)

// Reasons that conditions share.
const (
	ReasonReady       = "Ready"
	ReasonAsExpected  = "AsExpected"
	ReasonUnknown     = "Unknown"
	ReasonInvalidSpec = "InvalidSpec"
	ReasonPaused      = "Paused"
	ReasonApplyFailed = "ApplyFailed"
)

// Reasons of a WorkloadCluster.
const (
	ReasonNameTaken     = "NameTaken"
	ReasonSecretMissing = "SecretMissing"
	ReasonUnschedulable = "Unschedulable"
	ReasonNodesStarting = "NodesStarting"
	ReasonRollingUpdate = "RollingUpdate"
	// ReasonEnablingPlugins: nodes enable further plugins while they run.
	ReasonEnablingPlugins = "EnablingPlugins"
	// ReasonPluginMissing: a node runs without a plugin that it is told to have, since its image has none of that name.
	ReasonPluginMissing  = "PluginMissing"
	ReasonNodeNotReady   = "NodeNotReady"
	ReasonNodeStopping   = "NodeStopping"
	ReasonStopped        = "Stopped"
	ReasonScalingIn      = "ScalingIn"
	ReasonScaleInRefused = "ScaleInRefused"
	ReasonVolumeInTheWay = "VolumeInTheWay"
	// ReasonRefillingMembers: a node has returned without its data, and its members of quorum queues and streams have not caught up.
	ReasonRefillingMembers = "RefillingMembers"
	// ReasonVHostStopped: a vhost does not run on a node that does.
	ReasonVHostStopped = "VHostStopped"
	// ReasonLimitsOverridden: the pods have other resource limits than the spec, because of admission or an in-place resize.
	ReasonLimitsOverridden = "LimitsOverridden"
	// ReasonForeignData: a volume holds the data of a RabbitMQ node with another name.
	ReasonForeignData = "ForeignData"
	// ReasonBudgetsCollide: all is well, but two disruption budgets select the pods, so that Kubernetes evicts none.
	ReasonBudgetsCollide = "BudgetsCollide"
	// ReasonSpreadingQueues: all is well, and quorum queues get members and leaders on nodes that have few of them.
	ReasonSpreadingQueues = "SpreadingQueues"
	// ReasonReplicationUnknown: a quorum queue may have too few members, and the broker does not report enough to add them.
	ReasonReplicationUnknown = "ReplicationUnknown"
	// ReasonSeparateCluster: a node has formed a cluster of its own behind the same Service.
	ReasonSeparateCluster = "SeparateCluster"
	ReasonNodeDown        = "NodeDown"
	ReasonNotClustered    = "NotClustered"
	ReasonAuthFailed      = "AuthFailed"
	ReasonStatsDisabled   = "StatsDisabled"
	ReasonUnreachable     = "Unreachable"
	ReasonNotInForce      = "NotInForce"
	ReasonNoLimit         = "NoLimit"
	ReasonAlarm           = "Alarm"
	ReasonWaitingForNode  = "WaitingForNodes"
	// ReasonConnectionLimitReached: a node has as many connections as it may have, and rejects new ones.
	ReasonConnectionLimitReached = "ConnectionLimitReached"
	// ReasonNotFound: the broker has no such vhost or user.
	ReasonNotFound = "NotFound"
	// ReasonGrowing: volumes are on their way to the size that the spec says.
	ReasonGrowing = "Growing"
	// ReasonGrowthRefused: the API server or the storage does not let the volumes grow.
	ReasonGrowthRefused = "GrowthRefused"
	// ReasonConfigurationTakenBack: a node did not come up with the configuration, and the last good one is in force.
	ReasonConfigurationTakenBack = "ConfigurationTakenBack"
	// ReasonSourceMissing: a Secret or ConfigMap that the spec takes something from does not exist.
	ReasonSourceMissing = "SourceMissing"
	// ReasonDiffers: queues or exchanges exist in another form than the definitions say, and stay.
	ReasonDiffers = "Differs"
	// ReasonNotSaved: the definitions could not be written into a Secret.
	ReasonNotSaved = "NotSaved"
	// ReasonUpgradeRefused: the nodes cannot get the version that the spec says, and keep theirs.
	ReasonUpgradeRefused = "UpgradeRefused"
	// ReasonUpgradeWaits: something has to be done before the first node gets another version.
	ReasonUpgradeWaits = "UpgradeWaits"
	// ReasonFlagsDisabled: feature flags are disabled.
	ReasonFlagsDisabled = "FlagsDisabled"
	// ReasonCertificateRefused: the Secrets that spec.tls names hold nothing that nodes could serve.
	ReasonCertificateRefused = "CertificateRefused"
	// ReasonCertificateExpired: clients that check certificates are refused.
	ReasonCertificateExpired = "CertificateExpired"
	// ReasonExpiresSoon: nobody has renewed the certificate, though it is time.
	ReasonExpiresSoon = "ExpiresSoon"
	// ReasonWaitingForApproval: nobody has approved the update yet.
	ReasonWaitingForApproval = "WaitingForApproval"
)

// Reasons of a QueuePolicy.
const (
	ReasonClusterNotFound      = "ClusterNotFound"
	ReasonClusterNotReady      = "ClusterNotReady"
	ReasonVHostNotFound        = "VHostNotFound"
	ReasonUnsupportedByServer  = "UnsupportedByServer"
	ReasonRefusedByServer      = "RefusedByServer"
	ReasonNoConflict           = "NoConflict"
	ReasonOtherQueuePolicy     = "OtherQueuePolicy"
	ReasonForeignPolicy        = "ForeignPolicy"
	ReasonPending              = "Pending"
	ReasonNotAllQueues         = "NotAllQueues"
	ReasonCannotEvaluate       = "CannotEvaluatePattern"
	ReasonDateInFuture         = "DateInFuture"
	ReasonDatePassed           = "DatePassed"
	ReasonMaskedByPriority     = "MaskedByPriority"
	ReasonUnsupportedForType   = "UnsupportedForType"
	ReasonNeedsMigration       = "NeedsMigration"
	ReasonSynchronising        = "Synchronising"
	ReasonBelowTargetSize      = "BelowTargetSize"
	ReasonNotYetApplied        = "NotYetApplied"
	ReasonOverriddenByArgument = "OverriddenByArgument"
	ReasonLeaving              = "Leaving"
	ReasonMatchesNothing       = "MatchesNothing"
	ReasonEqualPriority        = "EqualPriority"
	ReasonDueSoon              = "DueSoon"

	ReasonOverriddenByOperatorPolicy = "OverriddenByOperatorPolicy"
)

// Reasons of a Benchmark.
const (
	ReasonNoImage        = "NoImage"
	ReasonQueued         = "Queued"
	ReasonChangeSettling = "ChangeSettling"
	ReasonIdle           = "Idle"
	ReasonRunActive      = "RunActive"
	ReasonNoHistory      = "NoHistory"
	ReasonNotComparable  = "NotComparable"
	ReasonWithinGate     = "WithinGate"
	ReasonOutsideGate    = "OutsideGate"
	ReasonCleaningUp     = "CleaningUp"
	ReasonCleanupFailed  = "CleanupFailed"
	ReasonStoreFailed    = "StoreFailed"
	// ReasonChannelNotFound: the Secret of spec.notify is not there, or has no address.
	ReasonChannelNotFound = "ChannelNotFound"
	// ReasonClaimNotFound: spec.history.volumeClaimRef names a claim that is not there, or is going.
	ReasonClaimNotFound = "ClaimNotFound"
	// ReasonClaimNotShared: several pods cannot have the claim at once.
	ReasonClaimNotShared = "ClaimNotShared"
	// ReasonBrokerCgroupsNotAllowed: the manager may not give the pods of a run the right that spec.generator.brokerCgroups needs.
	ReasonBrokerCgroupsNotAllowed = "BrokerCgroupsNotAllowed"
)

// Names that Warren puts on objects.
const (
	// LabelCluster carries the WorkloadCluster's name on everything it consists of.
	LabelCluster = "rabbitmq.warren.dev/cluster"
	// LabelWorkloadClass carries spec.workloadClass.
	LabelWorkloadClass = "rabbitmq.warren.dev/workload-class"
	// LabelBackup marks Secrets with what was saved of a broker; its value says what that is.
	LabelBackup = "rabbitmq.warren.dev/backup"
	// LabelBenchmark carries the Benchmark's name on everything of its runs.
	LabelBenchmark = "rabbitmq.warren.dev/benchmark"
	// LabelRun carries the run's id on the objects of the run and on its results.
	LabelRun = "rabbitmq.warren.dev/run"
	// LabelResult carries the scenario's name on the ConfigMap with its result.
	LabelResult = "rabbitmq.warren.dev/result"
	// LabelReport is "true" on the ConfigMap with the report of a run.
	LabelReport = "rabbitmq.warren.dev/report"
	// AnnotationRun of a Benchmark starts a run each time that its value changes.
	AnnotationRun = "rabbitmq.warren.dev/run"
	// FinalizerBenchmark holds a Benchmark while a run of it may have something on the broker.
	FinalizerBenchmark = "rabbitmq.warren.dev/run"
	// FinalizerQueuePolicy holds a QueuePolicy until the broker's policy is gone.
	FinalizerQueuePolicy = "rabbitmq.warren.dev/policy"
	// FinalizerWorkloadCluster holds a WorkloadCluster whose data are to go with it until they belong to it, so that none is left behind. It is named after
	// what it was for at first.
	FinalizerWorkloadCluster = "rabbitmq.warren.dev/graceful-stop"
	// FinalizerPods holds a WorkloadCluster whose StatefulSet is made anew for larger volumes, until its pods belong to one again.
	FinalizerPods = "rabbitmq.warren.dev/pods"
	// AnnotationOrphan, set to "true" on a QueuePolicy being deleted, leaves the broker's policy behind and lets the object go. On one
	// that is not, it says that what is left behind in other brokers is known.
	AnnotationOrphan = "rabbitmq.warren.dev/orphan"
	// AnnotationApproveUpdate of a WorkloadCluster approves the update that the condition UpdatePending names.
	AnnotationApproveUpdate = "rabbitmq.warren.dev/update.approve"
	// AnnotationRotation of the administrator's Secret is the spec.admin.rotation that its password was made for.
	AnnotationRotation = "rabbitmq.warren.dev/rotation"
	// AnnotationPeersSince on a Secret says since when the nodes check one another by what is in it.
	AnnotationPeersSince = "rabbitmq.warren.dev/peers-since"
	// AnnotationRendering says of what a StatefulSet's pod template was made.
	AnnotationRendering = "rabbitmq.warren.dev/rendering"
	// AnnotationLine of a StatefulSet is the version line of RabbitMQ that its pod template is for, as "4.3": an image need not say it.
	AnnotationLine = "rabbitmq.warren.dev/line"
	// AnnotationUpgradedFrom of a volume claim is the release series whose behaviour the cluster keeps after its upgrades.
	AnnotationUpgradedFrom = "rabbitmq.warren.dev/upgraded-from"
	// AnnotationAcceptChanges of a WorkloadCluster lists, separated by commas, the changes of status.upgrade that do not block an upgrade.
	AnnotationAcceptChanges = "rabbitmq.warren.dev/accept-upgrade-changes"
	// AnnotationDataVersion of a volume claim is the version of RabbitMQ that last ran on it.
	AnnotationDataVersion = "rabbitmq.warren.dev/data-version"
	// AnnotationImagePin of a StatefulSet and of its volume claims records the digest that a floating image tag is pinned to.
	AnnotationImagePin = "rabbitmq.warren.dev/image-pin"
	// AnnotationImage of a StatefulSet is the RabbitMQ image that Warren rendered, without the pin. A pod has it if admission changed its image.
	AnnotationImage = "rabbitmq.warren.dev/image"
	// AnnotationApplied carries a hash of what Warren last wrote to an object.
	AnnotationApplied = "rabbitmq.warren.dev/applied"
	// AnnotationBaseConfig carries the revision of the configuration whose keys in the ConfigMap have no suffix, when that is not
	// the one that is wanted.
	AnnotationBaseConfig = "rabbitmq.warren.dev/base-config"
	// AnnotationVolumeSize carries the size of the volumes before they grew: what was chosen from it stays, since a node takes
	// another disk limit only when it restarts.
	AnnotationVolumeSize = "rabbitmq.warren.dev/volume-size"
)
