# Notes for docs/reference/conditions-and-reasons.md, in Markdown. A constant of the API without an entry is listed with its Go comment.

# NAME: [true when, Kinds]
conditions:
  Accepted:
    - "the spec is valid for the broker and passes the safety checks; for a Benchmark, its scenarios can run and its references exist"
    - "QueuePolicy, Benchmark, WorkloadUser"
  Adopted:
    - "with `spec.adopt`: Warren has restarted every pod of the [adopted cluster](../migration/from-other-operators.md#adopt-a-cluster-in-place)"
    - "WorkloadCluster"
  AlarmsClear:
    - "no node has a memory or disk alarm"
    - "WorkloadCluster"
  BrokerReachable:
    - "the management API responds, and all nodes run in one cluster; for a migration, both clusters can be read"
    - "WorkloadCluster, QueueMigration"
  CallersColocated:
    - "no RPC caller is known to be on another cluster than its server; only in a split with relays, and only `CallersSeparated` affects `Ready`"
    - "ClusterSplit"
  CertificateExpiring:
    - "the served certificate is due for renewal; *informational*"
    - "WorkloadCluster"
  CleanedUp:
    - "no finished run has left anything on the broker"
    - "Benchmark"
  Conflict:
    - "another policy has the same name, or the same priority on a queue; or another user has the same name"
    - "QueuePolicy, WorkloadUser"
  ConnectionsAvailable:
    - "no listener of a node has reached `connections.maxPerNode`; *informational*"
    - "WorkloadCluster"
  CredentialsInForce:
    - "the administrator has the credentials of `spec.admin`"
    - "WorkloadCluster"
  DefaultsInForce:
    - "the broker has `spec.defaults`"
    - "WorkloadCluster"
  DefinitionsInForce:
    - "the broker has everything in `spec.definitionsFrom`"
    - "WorkloadCluster"
  DefinitionsSaved:
    - "the last scheduled definitions backup succeeded; *informational*"
    - "WorkloadCluster"
  DeletionBlocked:
    - "the object is being deleted, and the broker cannot be cleaned up or still needs it"
    - "QueuePolicy, QueueMigration, WorkloadUser, ClusterSplit"
  Executable:
    - "the plan has no blocker; it affects Ready only while queues lack a QueueMigration"
    - "ClusterSplit"
  FeatureFlagsEnabled:
    - "all stable feature flags are enabled; *informational*"
    - "WorkloadCluster"
  InForce:
    - "every matching queue has the policy and its replicas"
    - "QueuePolicy"
  InSync:
    - "the broker stores exactly this policy or user"
    - "QueuePolicy, WorkloadUser"
  LeftBehind:
    - "the connection Secret names a new broker, and the previous one still has the policy"
    - "QueuePolicy"
  LimitsInForce:
    - "the broker has `spec.limits`"
    - "WorkloadCluster"
  ManagementUIRouted:
    - "the Ingress or HTTPRoute of `spec.managementUI` is in place; *informational*"
    - "WorkloadCluster"
  MessagesAccounted:
    - "the message count check after an in-place conversion found no shortfall"
    - "QueueMigration"
  Moved:
    - "all queues are on their targets; a ClusterSplit has it from its first approval"
    - "QueueMigration, ClusterSplit"
  FencedUsersReleased:
    - "a grant was revoked, so the `fencedUsers` can connect to the source again; the operator leaves their limits alone until the grant returns"
    - "QueueMigration"
  NodesReady:
    - "all pods are ready and at the current revision"
    - "WorkloadCluster"
  OldQueuesRemoved:
    - "with `sourceRetention`: the source queues are deleted, and the source of a split [has nothing left](../migration/splitting-a-cluster.md#retire-the-source); *informational*"
    - "QueueMigration, ClusterSplit"
  Planned:
    - "the plan reflects the current source and targets"
    - "ClusterSplit"
  QuorumDecisionDue:
    - "the date in `quorumDecision.by` has passed; *informational*"
    - "QueuePolicy"
  Ready:
    - "all conditions that it summarises are met; an unapproved ClusterSplit is Ready when its plan has no blocker"
    - "all"
  Reconciled:
    - "the spec is valid and applied to the Kubernetes objects"
    - "WorkloadCluster"
  Reconciling:
    - "the object is not Ready and can become so without a user; False while a user holds it back; [derived from Ready](../operations/gitops.md#health)"
    - "all"
  Regressed:
    - "the latest comparable run is worse than its history; *informational*"
    - "Benchmark"
  RelaysHealthy:
    - "all relays exist, are bound, and have a running link; only in a split with relays"
    - "ClusterSplit"
  Restored:
    - "the cluster has been [restored from a backup](../clusters/backup-and-restore.md#restoring-a-cluster); absent if it was not created that way"
    - "WorkloadCluster"
  Running:
    - "a run is active; otherwise the reason explains why not; *informational*"
    - "Benchmark"
  Schedulable:
    - "no pod is unschedulable"
    - "WorkloadCluster"
  Stalled:
    - "the object is not Ready and only a user can correct that; [derived from Ready](../operations/gitops.md#health)"
    - "all"
  Stored:
    - "the latest run is on the volume of `history.volumeClaimRef`; *informational*"
    - "Benchmark"
  TLSReady:
    - "the certificate is valid, and every node serves it"
    - "WorkloadCluster"
  TargetReady:
    - "the cluster is ready and has no alarm"
    - "Benchmark"
  TargetsInSync:
    - "[edits of templates](../migration/changing-a-split.md#change-a-target) have reached their targets; only `TemplateRejected` and `SettingOverridden` affect `Ready`"
    - "ClusterSplit"
  Tuned:
    - "the running nodes report the values of `status.tuning`"
    - "WorkloadCluster"
  UpdatePending:
    - "a restart after an operator upgrade awaits approval; *informational*"
    - "WorkloadCluster"
  VHostsRunning:
    - "no vhost is stopped on a running node"
    - "WorkloadCluster"
  VolumesReady:
    - "every volume has at least `storage.size`"
    - "WorkloadCluster"

# NAME: [cause, action]
reasons:
  Adopting:
    - "An approved [adoption](../migration/from-other-operators.md#adopt-a-cluster-in-place) is in progress."
    - "Wait. Do not delete the RabbitmqCluster yet."
  AdoptionBlocked:
    - "The running cluster cannot be adopted with this spec."
    - "Fix each of `status.adoption.blockers`."
  Alarm:
    - "A memory or disk alarm blocks publishers."
    - "Follow the [runbook](../operations/runbooks.md#rabbitmqblockspublishers)."
  AlarmActive:
    - "A rollout is paused by an alarm."
    - "Clear the alarm; the rollout resumes."
  ApplyFailed:
    - "A write failed, or a reconcile did. An object that is ready keeps `Ready` until all its reconciles have failed for one poll interval."
    - "Check the quoted error for RBAC, quota or admission causes."
  AsExpected:
    - "The condition is met."
    - "None."
  AuthFailed:
    - "The broker rejects the credentials."
    - "Correct the connection Secret. A WorkloadCluster [resets its own](../clusters/credentials.md#lost-credentials)."
  BackingUp:
    - "A WorkloadBackup is flushing the volumes, or its snapshots are being taken or uploaded."
    - "Wait. The message quotes any error of a snapshot."
  BacklogGrows:
    - "A rollout is paused because the backlog has grown or is not reported."
    - "Let consumers catch up, or remove `BacklogGrowth` from `rollout.pauseOn`."
  BackupFailed:
    - "A backup was disturbed or timed out, or a snapshot was deleted. It can never be restored."
    - "Fix the cause that the message names, and create another WorkloadBackup."
  BackupIncomplete:
    - "The Secret or a VolumeSnapshot of a backup is missing."
    - "Check the name, [copy the missing object](../clusters/backup-and-restore.md#restoring-into-another-kubernetes-cluster), or use another backup."
  BackupUnsupported:
    - "The cluster has no volumes, or more than three nodes."
    - "Snapshot the volumes of the [stopped cluster](../clusters/backup-and-restore.md#velero-and-your-own-snapshots) yourself."
  BelowTargetSize:
    - "Queues have fewer replicas than the policy specifies."
    - "Add nodes, or wait for [members to be added](../policies/replication.md#quorum-queues)."
  BrokerCgroupsNotAllowed:
    - "The operator cannot grant `pods/exec` for `generator.brokerCgroups`."
    - "Set the chart's `benchmark.brokerCgroups`, or remove the field."
  BudgetsCollide:
    - "Two PodDisruptionBudgets select the pods, so none can be evicted."
    - "Delete your own budget."
  CallersSeparated:
    - "An RPC caller is on another cluster than its server, and [gets no replies](../design/cutover.md#rpc-callers)."
    - "Connect it to the server's cluster, or set `allowSeparating: [Callers]` on the class."
  ClientsMissing:
    - "Clients or their traffic [have not returned](../migration/operating-a-split.md#check-a-cutover) after their class changed its home, or faults have risen. No other class moves."
    - "Follow the cause that the message gives for each, or roll the class back. List clients that you stopped on purpose in the annotation `accept-missing-clients`."
  Cancelled:
    - "`cancel` stopped the migration; unstarted queues stay on the source."
    - "Delete the QueueMigration when you no longer need it."
  CannotEvaluatePattern:
    - "Only the broker can evaluate the pattern, so matching queues are not counted."
    - "Use a pattern that is also valid RE2."
  CannotStage:
    - "The policy [cannot be rolled out in batches](../policies/staged-rollout.md#what-is-not-staged)."
    - "Simplify the pattern, or roll out `limits` before `hardLimits`."
  CertificateExpired:
    - "The served certificate has expired."
    - "Renew the Secret in `spec.tls`."
  CertificateRefused:
    - "The certificate is missing, invalid or lacks a name."
    - "Meet the [requirements](../clusters/tls.md)."
  ChangeSettling:
    - "A run starts when the cluster has been unchanged for a minute."
    - "Wait."
  ChannelNotFound:
    - "The Secret of `notify` is missing or has no URL."
    - "Create it."
  ClaimNotFound:
    - "The claim of `history.volumeClaimRef` is missing or being deleted."
    - "Create it."
  ClaimNotShared:
    - "Several generator pods cannot mount the claim."
    - "Use `ReadWriteMany`, or one pod."
  CleaningUp:
    - "A finished run is being removed."
    - "Wait."
  CleanupFailed:
    - "A run's vhost or user cannot be removed."
    - "Restore access to the broker; Warren retries."
  ClusterNotFound:
    - "No usable WorkloadCluster matches the reference."
    - "Check the name, namespace and [access grant](../operations/security.md#access-from-other-namespaces)."
  ClusterNotReady:
    - "The referenced WorkloadCluster is not ready."
    - "Check its conditions."
  ConfigurationTakenBack:
    - "A node failed to boot, and the configuration was [rolled back](../clusters/configuration.md#automatic-rollback)."
    - "Correct the spec."
  ConnectionLimitReached:
    - "A listener of a node has reached `connections.maxPerNode`."
    - "Follow the [runbook](../operations/runbooks.md#rabbitmqconnectionlimitreached)."
  DateInFuture:
    - "`quorumDecision.by` is more than 30 days away."
    - "None."
  DatePassed:
    - "`quorumDecision.by` has passed."
    - "[Convert the queues](../migration/classic-to-quorum.md), or set a new date."
  DeadLetterLoop:
    - "Dead-lettered messages would return to a queue of the policy."
    - "Use another exchange, or remove the binding."
  DeadLetterMissing:
    - "The dead-letter exchange or queue in `definition` does not exist."
    - "Create it, or use `deadLetter`."
  DeadLetterUnusable:
    - "The dead-letter exchange or queue has a reserved name or an unusable type, or a later exchange depends on the routing key."
    - "Choose another name, or set `deadLetter.routingKey`."
  DeadLettersCross:
    - "The ClusterSplit is deleted with `remove-relays`, but a queue can dead-letter to another cluster, so the relays stay."
    - "[Merge the classes of the named queues, or change the route](../migration/changing-a-split.md#remove-the-relays)."
  DepthUnknown:
    - "The broker does not report the depth of a queue that would get a limit."
    - "Wait, or set `acceptDataLoss`."
  Differs:
    - "Queues or exchanges exist with other properties than in `definitionsFrom`. The cluster stays Ready."
    - "Correct the export, or drain the object and delete it in the broker."
  DueSoon:
    - "`quorumDecision.by` is within 30 days."
    - "Plan the [conversion](../migration/classic-to-quorum.md)."
  EnablingPlugins:
    - "Running nodes are enabling plugins."
    - "Wait."
  EqualPriority:
    - "Two policies of equal priority match a queue."
    - "Change one priority."
  ExchangeNotFound:
    - "The exchange of a topic permission does not exist, so the user's permissions in that vhost are not applied."
    - "Declare the exchange, or set `createExchange`."
  ExpiresSoon:
    - "The certificate is due for renewal."
    - "Renew the Secret in `spec.tls`."
  FlagsDisabled:
    - "Stable feature flags are disabled."
    - "With `update.featureFlags: Keep`, enable them before the next upgrade."
  ForeignData:
    - "A volume holds [another node's data](../clusters/storage.md#data-of-another-node)."
    - "Migrate that data, or give the node an empty volume."
  CopyDiffers:
    - "A target of a split has a version of the policy that matches neither the spec nor the cluster that its queues came from."
    - "[Replace it](../policies/in-a-split.md#a-copy-that-differs), or give that target its own QueuePolicy."
  ForeignPolicy:
    - "The broker has a different policy of this name that Warren did not create."
    - "[Adopt it](../policies/ownership.md#conflicts), or use another name."
  ForeignUser:
    - "The broker has a different user of this name that the WorkloadUser did not create."
    - "[Adopt it](../clusters/users.md#ownership), or use another name."
  GatewayAPIMissing:
    - "`managementUI.httpRoute` is set, but the API server does not serve HTTPRoutes."
    - "Install the Gateway API, or use `managementUI.ingress`."
  Growing:
    - "Volumes are being expanded."
    - "Wait; see `status.storage`."
  GrowthRefused:
    - "The API server or the storage rejects the expansion."
    - "[Revert `storage.size`](../clusters/correcting-mistakes.md), or check `allowVolumeExpansion` and quotas. Other changes still apply."
  Idle:
    - "No run is due."
    - "None."
  InTheWay:
    - "The plan or some queues are blocked."
    - "Resolve the [plan's blockers](plan-findings.md) or [`status.blocked`](queuemigration.md#blocked-queues)."
  InvalidSpec:
    - "The spec is invalid and was not applied."
    - "Correct the field that the message names."
  Leaving:
    - "The policy or user is being removed from a cluster that is no longer selected."
    - "Wait."
  LinksHeld:
    - "A cluster was restored without the links of its splits and migrations, which no longer use it."
    - "[Resume the links](../clusters/backup-and-restore.md#clusters-in-a-split-or-a-migration)."
  MaskedByPriority:
    - "Another policy has a higher or equal priority on some queues. This makes `Ready` False only if the policy is in effect on no queue."
    - "Raise `priority`, or narrow a pattern."
  MatchesNothing:
    - "The pattern matches no queue. This is not a fault."
    - "If you expect matches, check `pattern` and `vhost`."
  MessagesMissing:
    - "A converted queue has [fewer messages than expected](../migration/classic-to-quorum.md#the-message-count-check)."
    - "Check the queue and its dead-letter queues; deleting the QueueMigration clears the condition."
  Moving:
    - "Queues are moving."
    - "Watch [`WAITS FOR`](../operations/troubleshooting.md#a-migration-does-not-progress)."
  NameTaken:
    - "An object that Warren needs exists and is not its own."
    - "Label or delete that object, as the message specifies. Renaming a WorkloadCluster creates an empty cluster."
  NeedsAcceptDataLoss:
    - "The policy [could drop messages or queues](../policies/limits-and-dead-letters.md#safety-checks)."
    - "Drain the queues, change the policy, or set `acceptDataLoss`."
  NeedsAcceptMaskedKeys:
    - "Queues would lose keys of a lower-priority policy."
    - "Repeat the keys, or set `acceptMaskedKeys`."
  NeedsMigration:
    - "A policy or `defaults.queueType` specifies one queue type, but existing queues have the other."
    - "[Convert them](../migration/classic-to-quorum.md)."
  NeedsRollout:
    - "A policy that could drop messages matches every queue."
    - "Add [`rollout`](../policies/staged-rollout.md)."
  NoConflict:
    - "No other policy conflicts."
    - "None."
  NoHistory:
    - "There is no earlier run to compare with."
    - "None."
  NoImage:
    - "The operator does not know the generator's image."
    - "Start it with `--image`."
  LimitsOverridden:
    - "An admission webhook or an in-place resize has [changed the pods' limits](../clusters/admission.md#resource-limits), from which the tuning is derived."
    - "Set `resources.limits` to the limits in the message, or exempt the pods."
  RefillingMembers:
    - "A node has [returned without its data](../clusters/storage.md#replacing-a-volume), and its queue members have not caught up."
    - "Wait. If the message names a queue without a leader, restore its other members, or delete it and declare it again."
  NoLimit:
    - "The tuning is applied, with warnings such as a missing resource limit."
    - "Read the warnings in the message."
  NodeDown:
    - "A RabbitMQ node or its Kubernetes node is down."
    - "See [failure modes](../operations/failure-modes.md)."
  NodeNotReady:
    - "A pod cannot run, or is no longer ready."
    - "Read the boot error in the message, and the pod's events and log. For a volume that is not writable, see [`storage.ownership`](../clusters/storage.md#storage-that-ignores-fsgroup)."
  NodeStopping:
    - "A node is [waiting to stop](../concepts/node-watchdog.md#the-prestop-hook)."
    - "Restore the other replicas of the named queues."
  NodesStarting:
    - "Pods are being created or are starting."
    - "Wait."
  NotAllQueues:
    - "The policy is not in effect on some matching queues."
    - "See the reasons in `status.clusters[].queues`."
  NotClustered:
    - "Not all nodes have joined the cluster."
    - "If it persists, check DNS and the network between the pods."
  NotComparable:
    - "The run is inconclusive."
    - "Read the message; a generator-bound run needs more CPU or pods."
  NotFound:
    - "A vhost or user in `limits` or `defaults` does not exist."
    - "Create it, or correct the name."
  NotInForce:
    - "The broker or a node does not have the specified setting."
    - "Wait one poll interval, then check the message and `spec.paused`."
  NotSaved:
    - "The definitions backup failed."
    - "Follow the [runbook](../operations/runbooks.md#rabbitmqdefinitionsnotsaved)."
  NotYetApplied:
    - "The broker has not applied the policy to some queues yet."
    - "Wait."
  OtherQueuePolicy:
    - "Another QueuePolicy owns the policy name."
    - "Rename or delete one."
  OtherWorkloadUser:
    - "Another WorkloadUser owns the username."
    - "Delete one, or use another name."
  OutsideGate:
    - "The run has regressed."
    - "Follow the [runbook](../operations/runbooks.md#rabbitmqbecameslower)."
  OverflowFirst:
    - "A length limit waits until the queues [report `overflow`](../policies/limits-and-dead-letters.md#length-limits-and-existing-backlogs)."
    - "Wait. The check needs broker statistics."
  OverriddenByArgument:
    - "A queue argument overrides a key of the policy. This makes `Ready` False only if the policy is in effect on no queue."
    - "Remove the key from the policy, or drain the queue and recreate it without the argument."
  OverriddenByOperatorPolicy:
    - "An operator policy sets a lower value."
    - "Raise that value, or lower yours."
  Paused:
    - "`spec.paused` is true."
    - "Set it to false to resume."
  Pending:
    - "Warren is waiting for Kubernetes or the broker, for example to remove a previous cluster's objects."
    - "Wait; the message has the cause."
  PlanStale:
    - "The plan has changed since its approval."
    - "Review and approve the new hash."
  PluginMissing:
    - "A node's image lacks a plugin."
    - "Correct the image or the plugin list."
  Preparing:
    - "Targets are being created or are receiving definitions."
    - "Wait; check the target clusters."
  Queued:
    - "Another Benchmark is running on the cluster."
    - "Wait."
  Ready:
    - "All conditions are met."
    - "None."
  RefusedByServer:
    - "The broker rejected a request."
    - "Correct the cause that the message quotes."
  RehearsalFailed:
    - "A link did not work with scratch queues, so the move has not begun. No route, Service or home has changed."
    - "Correct the step that the message names. Warren repeats the rehearsal 30 seconds after each failure."
  RelaysDegraded:
    - "A link is down, a cluster cannot be read, or a queue cannot get relays. Messages wait in their relays, or miss that queue."
    - "Correct the cause that the message names."
  RelaysNeeded:
    - "The ClusterSplit is deleted, but several of its clusters are in use, so it keeps managing their relays."
    - "Merge the classes, or [remove the relays or leave them unmanaged](../migration/changing-a-split.md#delete-the-clustersplit)."
  Removing:
    - "Source queues are being deleted, or the source of a split still has what the message names."
    - "Wait for the queues. Move or delete what else the message names, and point its clients at their class."
  ReplicationUnknown:
    - "For two minutes, the broker has not reported the members or the policy of a quorum queue that may have too few members."
    - "Replace no volume. See [Scaling out](../clusters/scaling.md#scaling-out)."
  RepliesDropped:
    - "A consumer publishes to no queue while its messages come from another cluster. It may serve callers there by direct reply-to."
    - "If it does, connect them to its cluster."
  ReservedUser:
    - "The username is that of the cluster's administrator."
    - "Use another name."
  RestoreRefused:
    - "The version, the number or the names of the nodes differ from the backup, or a volume already exists."
    - "Correct the spec. Remove `storage.restoreFrom` to use existing volumes; delete them only if their data is not needed."
  Restoring:
    - "The nodes of a restored cluster are starting in order. Clients cannot connect yet."
    - "Wait. If the message names a failed Job, read its log."
  Retained:
    - "Source queues are kept until `sourceRetention` expires."
    - "None."
  RolledBack:
    - "The previous policy is restored, or a class of a split is on the source."
    - "Edit the spec, or unset `rollBack`."
  RollingBack:
    - "The previous policy is being restored in batches."
    - "Wait."
  RollingOut:
    - "The policy is being applied in batches."
    - "Wait; see `status.clusters[].rollout.waitsFor`."
  RollingUpdate:
    - "Pods are being replaced."
    - "If it stalls, see [the checks](../clusters/rolling-updates.md)."
  RouteNotAccepted:
    - "A Gateway has rejected the HTTPRoute, or none has accepted it yet."
    - "Check `parentRefs`, and the hostname and `allowedRoutes` of the Gateway's listener."
  RunActive:
    - "A run is in progress."
    - "Wait."
  SafeToDelete:
    - "An adoption is complete, and the RabbitmqCluster still exists."
    - "[Delete it](../migration/from-other-operators.md#3-delete-the-rabbitmqcluster)."
  ScaleInRefused:
    - "The scale-in would lose messages or replicas."
    - "Resolve [the blocker](../clusters/scaling.md#scaling-in), or restore `replicas`."
  ScalingIn:
    - "Nodes are leaving the cluster."
    - "Wait; see `status.scaling`."
  SecretMissing:
    - "A required Secret is missing or incomplete."
    - "Create or restore it. A [lost Erlang cookie](../clusters/credentials.md#a-lost-erlang-cookie) needs no backup."
  SeparateCluster:
    - "A node has formed its own cluster."
    - "See [separate clusters](../operations/failure-modes.md#separate-clusters)."
  SeparationAllowed:
    - "An RPC caller gets no replies, and `allowSeparating` accepts that."
    - "None."
  SettingOverridden:
    - "A config line of a target contradicts [a setting that its split needs](clustersplit.md#settings-that-the-split-needs)."
    - "Remove the line."
  SnapshotAPIMissing:
    - "Kubernetes has no VolumeSnapshot API."
    - "Install the snapshot CustomResourceDefinitions and the snapshot controller. The operator needs no restart."
  SnapshotClassMissing:
    - "The VolumeSnapshotClass does not exist, or there is no default one."
    - "Create it, or set `spec.volumeSnapshotClassName`."
  Soaking:
    - "A batch is in its soak period."
    - "Wait."
  SourceMissing:
    - "A referenced Secret or ConfigMap, or a claim of `pod.volumes`, does not exist."
    - "Create it, or correct the name."
  SpreadingQueues:
    - "Quorum queue members and leaders are being rebalanced. The cluster stays Ready."
    - "Replace no volume until it ends. If it lasts, the message names the cause."
  StatsDisabled:
    - "The broker collects no statistics, so steps that depend on consumers or connections wait."
    - "Enable the management plugin's metrics collector."
  StillUsed:
    - "A source queue is still in use."
    - "Move the client that the message names."
  Stopped:
    - "The cluster has `replicas: 0`."
    - "Raise `replicas` to start it."
  StoreFailed:
    - "Results could not be written to, or removed from, the volume."
    - "Check its free space and permissions."
  Synchronising:
    - "Mirrors or members are missing messages."
    - "Wait. With `sync: Manual`, synchronise the queues yourself."
  TagNotAllowed:
    - "A tag is [not allowed from another namespace](../operations/security.md#access-from-other-namespaces)."
    - "Remove the tag, or create the WorkloadUser in the cluster's namespace."
  TargetStalled:
    - "The WorkloadCluster of a template cannot apply its spec."
    - "Follow the message, or revert the edit."
  TemplateConflict:
    - "An edited field of a template is also set by a direct edit or a manifest of its target."
    - "Set the same value in both places, or revert the edit of the template."
  TemplateRejected:
    - "An edit of a template would make its target invalid."
    - "Correct the template."
  TooManyQueues:
    - "The routes exceed one ConfigMap, which holds about 15,000 queues."
    - "Split fewer vhosts or classes at a time, with `unassignedQueues: Leave`."
  Unknown:
    - "The broker has not reported the value."
    - "Wait; check that the broker is reachable and collects statistics."
  Unreachable:
    - "The management API does not respond."
    - "Check the pods, address, TLS, NetworkPolicies and `allowedHosts`."
  Unschedulable:
    - "A pod cannot be scheduled, or the API server rejects a Benchmark's pod."
    - "Read the message; check requests, node pools, volumes and quotas."
  UnsupportedByServer:
    - "The broker's version lacks the feature."
    - "Use the alternative in the message, or upgrade RabbitMQ."
  UnsupportedForType:
    - "A key is not supported by the queue type, so RabbitMQ skips the whole policy."
    - "Remove the key, or use one policy per type."
  UpgradeRefused:
    - "The version cannot be reached from the current one, or would break a queue or a client."
    - "See [Upgrading RabbitMQ](../clusters/rabbitmq-upgrades.md)."
  UpgradeWaits:
    - "A precondition of the upgrade is not met."
    - "Resolve the blocker in the message."
  VHostNotFound:
    - "The vhost does not exist."
    - "Create it, or correct its name. A WorkloadUser can create it."
  VHostStopped:
    - "A vhost has crashed or failed to start on a running node, which rejects its clients."
    - "Correct the error in the pod's log, and [restart the vhost](../operations/troubleshooting.md#a-vhost-is-stopped)."
  VolumeInTheWay:
    - "A new node would get the volume of a node that has left the cluster."
    - "Revert `replicas`, or delete the named PersistentVolumeClaim once its data is not needed. Other changes still apply."
  Waiting:
    - "No queue can start now, or a backup is waiting for its cluster."
    - "Check the message for `window`, `maxInFlight`, an alarm or a backup; a conversion also needs `approved`."
  WaitingForApproval:
    - "An update or a plan is not approved."
    - "[Approve it](../operations/gitops.md#approvals-in-git)."
  WaitingForNodes:
    - "The step needs nodes that are not ready yet, or that have not answered."
    - "Check `NodesReady`, and that the operator can reach the nodes' Prometheus port."
  WaitingForWave:
    - "Policies of an earlier wave are not done."
    - "Check those policies."
  WithinGate:
    - "The run has not regressed."
    - "None."
