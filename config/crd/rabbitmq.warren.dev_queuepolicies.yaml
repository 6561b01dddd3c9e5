---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: queuepolicies.rabbitmq.warren.dev
spec:
  group: rabbitmq.warren.dev
  names:
    categories:
    - warren
    kind: QueuePolicy
    listKind: QueuePolicyList
    plural: queuepolicies
    shortNames:
    - qpol
    singular: queuepolicy
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.where
      name: Cluster
      type: string
    - jsonPath: .spec.pattern
      name: Pattern
      type: string
    - jsonPath: .spec.replication.mode
      name: Mode
      type: string
    - jsonPath: .status.inForce
      name: In force
      type: string
    - jsonPath: .status.rollout
      name: Rollout
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: QueuePolicy manages the RabbitMQ policy for one class of queues,
          and corrects drift.
        properties:
          apiVersion:
            description: 'APIVersion defines the versioned schema of this representation
              of an object. Servers should convert recognized schemas to the latest
              internal value, and may reject unrecognized values. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources'
            type: string
          kind:
            description: 'Kind is a string value representing the REST resource this
              object represents. Servers may infer this from the endpoint the client
              submits requests to. Cannot be updated. In CamelCase. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds'
            type: string
          metadata:
            type: object
          spec:
            description: QueuePolicySpec specifies the policy for a class of queues,
              and the clusters that get it.
            properties:
              acceptDataLoss:
                description: 'AcceptDataLoss allows settings that can drop messages
                  or queues: a limit below the current depth of a matching queue,
                  drop-head, a message TTL without dead-lettering, queue expiry, and
                  stream retention. If false, such a policy is not applied. If the
                  pattern matches every queue, all but the first also require rollout.'
                type: boolean
              acceptMaskedKeys:
                description: AcceptMaskedKeys allows the policy to remove keys that
                  queues get from a policy with a lower priority; only one policy
                  applies to a queue. If false, such a policy is not applied.
                type: boolean
              acceptMirrorAll:
                description: AcceptMirrorAll allows ha-mode all and ha-mode nodes
                  in definition, which put the load of every queue on every node.
                type: boolean
              adopt:
                description: 'Adopt acknowledges an existing policy with the same
                  name that Warren did not create: the conflict message then shows
                  how it differs from the spec. An identical policy is always adopted,
                  because that overwrites nothing.'
                type: boolean
              applyTo:
                description: 'ApplyTo restricts the policy to a kind of object. The
                  default depends on the replication mode: classic queues for HATwo
                  and HAThree, quorum queues for Quorum, all queues for None. RabbitMQ
                  before 3.12 supports only Queues, Exchanges and All; there, the
                  keys of the definition keep the policy from applying to other queue
                  types.'
                enum:
                - Queues
                - ClassicQueues
                - QuorumQueues
                - Streams
                - Exchanges
                - All
                type: string
              clusterRef:
                description: ClusterRef names one WorkloadCluster. A cluster in another
                  namespace must list this namespace in access.policyNamespaces.
                properties:
                  name:
                    maxLength: 40
                    minLength: 1
                    type: string
                  namespace:
                    description: Namespace of the cluster. Defaults to the namespace
                      of this object.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              clusterSelector:
                description: ClusterSelector selects all matching WorkloadClusters,
                  including those created later. When a cluster stops matching, deletionPolicy
                  decides whether its policy is deleted.
                properties:
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: MatchLabels selects WorkloadClusters by their labels.
                    maxProperties: 16
                    minProperties: 1
                    type: object
                  namespaces:
                    description: Namespaces to select clusters in. Defaults to the
                      namespace of the QueuePolicy. A cluster in another namespace
                      is selected only if it lists the QueuePolicy's namespace in
                      access.policyNamespaces.
                    items:
                      maxLength: 63
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                  workloadClass:
                    description: WorkloadClass of the clusters.
                    maxLength: 63
                    minLength: 1
                    type: string
                type: object
                x-kubernetes-validations:
                - message: set workloadClass, matchLabels or both
                  rule: has(self.workloadClass) || has(self.matchLabels)
              connectionSecretRef:
                description: ConnectionSecretRef names a Secret in this namespace
                  that describes an external RabbitMQ cluster. Its keys are managementUri
                  (such as https://rabbit.example.org:15671), username, password and,
                  unless a system CA signed the server certificate, ca.crt.
                properties:
                  name:
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              deadLetter:
                description: DeadLetter specifies where messages go that are rejected,
                  expire or exceed a limit. The exchange, queue and binding are created
                  before the policy refers to them.
                properties:
                  exchange:
                    description: Exchange is the dead-letter exchange. If missing,
                      it is created as a durable direct exchange.
                    maxLength: 255
                    minLength: 1
                    type: string
                  limits:
                    description: Limits of the dead-letter queue, set as queue arguments
                      when it is created.
                    properties:
                      maxLength:
                        description: MaxLength is the maximum number of messages.
                          The oldest are dropped.
                        format: int64
                        minimum: 1
                        type: integer
                      maxLengthBytes:
                        anyOf:
                        - type: integer
                        - type: string
                        description: MaxLengthBytes is the maximum total size of message
                          bodies. The oldest messages are dropped.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      messageTTL:
                        description: MessageTTL is the time after which messages are
                          dropped, such as 720h.
                        type: string
                        x-kubernetes-validations:
                        - message: 'a duration has the units h, m, s or ms, and there
                            is none for days: write 168h for 7 days'
                          rule: duration(self) == duration(self)
                    type: object
                  queue:
                    description: Queue is the dead-letter queue. If missing, it is
                      created and bound to the exchange. If unset, bind a queue yourself;
                      Warren warns while none is bound.
                    maxLength: 255
                    minLength: 1
                    type: string
                  queueType:
                    description: 'QueueType of the dead-letter queue when it is created:
                      Quorum (the default) or Classic.'
                    enum:
                    - Quorum
                    - Classic
                    type: string
                  routingKey:
                    description: RoutingKey of dead-lettered messages. If unset, messages
                      keep their routing key and, if queue is set, go wherever the
                      exchange routes the name of that queue. RabbitMQ also applies
                      this key to queues that declare their own x-dead-letter-exchange.
                    maxLength: 255
                    type: string
                  strategy:
                    description: Strategy is AtLeastOnce, which keeps a message in
                      its quorum queue until the dead-letter queue confirms it, or
                      AtMostOnce, which can lose a message when a node fails. AtLeastOnce
                      requires a policy for quorum queues with overflow RejectPublish,
                      and is then the default.
                    enum:
                    - AtMostOnce
                    - AtLeastOnce
                    type: string
                required:
                - exchange
                type: object
                x-kubernetes-validations:
                - message: 'queueType and limits apply to the dead-letter queue: set
                    queue'
                  rule: has(self.queue) || !(has(self.queueType) || has(self.limits))
              definition:
                description: Definition holds additional policy keys, by their RabbitMQ
                  names. It cannot repeat keys that other fields set.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              delayedRetry:
                description: DelayedRetry delays the redelivery of messages that were
                  returned to a quorum queue. Requires RabbitMQ 4.3.
                properties:
                  max:
                    description: Max is the maximum delay.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  min:
                    description: Min is the delay after the first return. The delay
                      grows with each additional return.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  type:
                    description: Type specifies which returned messages are delayed.
                    enum:
                    - All
                    - Failed
                    - Returned
                    type: string
                required:
                - min
                type: object
              deletionPolicy:
                default: Delete
                description: 'DeletionPolicy specifies what happens to the policy
                  in the broker when this object is deleted. Default: Delete.'
                enum:
                - Retain
                - Delete
                type: string
              hardLimits:
                description: HardLimits are applied as a RabbitMQ operator policy
                  with the same name. If a policy or queue argument sets the same
                  limit, the lower value applies.
                properties:
                  deliveryLimit:
                    description: DeliveryLimit of quorum queues. In RabbitMQ 4.0 and
                      later, the broker's default is 20 and -1 disables the limit
                      for queues that get none from a policy or argument.
                    format: int64
                    minimum: -1
                    type: integer
                  expires:
                    description: Expires is the time after which an unused queue is
                      deleted.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  maxLength:
                    description: MaxLength is the maximum number of ready messages.
                    format: int64
                    minimum: 1
                    type: integer
                  maxLengthBytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: MaxLengthBytes is the maximum total body size of
                      ready messages.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  messageTTL:
                    description: MessageTTL is the time after which messages are dropped
                      or dead-lettered.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                type: object
              limits:
                description: Limits for the queues and their messages.
                properties:
                  consumerTimeout:
                    description: ConsumerTimeout is how long a consumer may leave
                      a message unacknowledged. After that, the consumer is cut off
                      and its messages are requeued.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  deliveryLimit:
                    description: DeliveryLimit is how often a message can be returned
                      to a quorum queue before it is dropped or dead-lettered. In
                      RabbitMQ 4.0 and later, the broker's default is 20 and -1 disables
                      the limit. Without deadLetter, it defaults to no limit in replication
                      mode Quorum and with applyTo QuorumQueues.
                    format: int64
                    minimum: -1
                    type: integer
                  expires:
                    description: Expires is the time after which an unused queue without
                      consumers is deleted, with its messages. Requires acceptDataLoss.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  maxLength:
                    description: MaxLength is the maximum number of ready messages.
                    format: int64
                    minimum: 0
                    type: integer
                  maxLengthBytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: MaxLengthBytes is the maximum total body size of
                      ready messages, such as 10Gi.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  messageTTL:
                    description: MessageTTL is the time after which messages are dropped
                      or dead-lettered. Requires acceptDataLoss or deadLetter.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  overflow:
                    description: Overflow is the behaviour at the limit. RejectPublish
                      (the default) rejects new messages. RejectPublishDeadLetter,
                      for classic queues, also dead-letters them. DropHead drops the
                      oldest messages and requires acceptDataLoss. If unset, a queue
                      that was declared to drop its oldest messages at its own length
                      limit keeps that limit in place of the policy's.
                    enum:
                    - DropHead
                    - RejectPublish
                    - RejectPublishDeadLetter
                    type: string
                type: object
              pattern:
                description: Pattern is a regular expression that matches queue names.
                  The broker evaluates it as PCRE on bytes, without implicit anchors.
                  It is not compiled before it reaches the broker. RabbitMQ 4.3 accepts
                  at most 1024 bytes.
                maxLength: 1024
                minLength: 1
                type: string
              paused:
                description: Paused stops all writes to the broker, and holds a rollout
                  at its current step.
                type: boolean
              policyName:
                description: PolicyName is the policy's name in the broker. Defaults
                  to the name of this object. Immutable.
                maxLength: 255
                minLength: 1
                type: string
              priority:
                default: 0
                description: 'Priority of the policy. Of all policies that match a
                  queue, only the one with the highest priority applies. Default:
                  0.'
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              queueVersion:
                description: QueueVersion is the storage format version of classic
                  queues. Requires RabbitMQ 3.10 or later.
                format: int32
                maximum: 2
                minimum: 1
                type: integer
              quorumDecision:
                description: QuorumDecision records the plan for migrating mirrored
                  queues to quorum queues. Required with HATwo and HAThree.
                properties:
                  by:
                    description: By is the last day on which mirrored queues are accepted,
                      such as 2027-09-30. From the next day (UTC), the QuorumDecisionDue
                      condition is True; the policy remains applied.
                    format: date
                    maxLength: 10
                    type: string
                  note:
                    description: Note is free text about the decision.
                    maxLength: 1024
                    type: string
                  owner:
                    description: Owner is the person or team responsible for the decision.
                    maxLength: 253
                    type: string
                required:
                - by
                type: object
              replication:
                default:
                  mode: None
                description: 'Replication of the queues. By default, the policy leaves
                  it unchanged. Default: {"mode":"None"}.'
                properties:
                  mode:
                    description: Mode is the kind of replication. HATwo and HAThree
                      mirror classic queues on two or three nodes (RabbitMQ 3.13 and
                      earlier). Quorum sets the replication keys that a policy can
                      set on quorum queues. None leaves replication unchanged.
                    enum:
                    - HATwo
                    - HAThree
                    - Quorum
                    - None
                    type: string
                  size:
                    description: Size is the desired number of members of each quorum
                      queue. Defaults to 3.
                    format: int32
                    maximum: 9
                    minimum: 1
                    type: integer
                  sync:
                    description: Sync specifies whether a new mirror copies the existing
                      messages immediately (Automatic, the default) or receives only
                      new messages (Manual).
                    enum:
                    - Automatic
                    - Manual
                    type: string
                required:
                - mode
                type: object
                x-kubernetes-validations:
                - message: size requires mode Quorum; HATwo and HAThree imply their
                    size
                  rule: '!has(self.size) || self.mode == ''Quorum'''
                - message: sync requires mode HATwo or HAThree
                  rule: '!has(self.sync) || self.mode in [''HATwo'', ''HAThree'']'
              rollout:
                description: Rollout applies a new or changed policy to the queues
                  in stages. If unset, all matching queues get it at once.
                properties:
                  batchSize:
                    default: 20
                    description: 'BatchSize is the number of queues that get the policy
                      at once. Default: 20.'
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  maxUnsynchronised:
                    description: MaxUnsynchronised is the maximum number of queues
                      in the vhost with an unsynchronised mirror or member. Batches
                      are reduced to stay within it. Defaults to batchSize. Mirrors
                      with sync Manual do not count.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  pauseOn:
                    description: PauseOn lists conditions that pause the rollout between
                      batches while they last. Alarms always pause it.
                    items:
                      description: RolloutPause is a condition that pauses a rollout
                        while it lasts.
                      enum:
                      - Alarms
                      - BacklogGrowth
                      type: string
                    maxItems: 2
                    type: array
                    x-kubernetes-list-type: set
                  rollBack:
                    description: 'RollBack reverts the rollout: batch by batch, the
                      queues get their previous policy.'
                    type: boolean
                  soak:
                    default: 1m
                    description: 'Soak is how long a batch must be healthy before
                      the next one starts. Default: 1m.'
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  wave:
                    description: 'Wave orders rollouts: on each cluster, a policy
                      waits until the policies of lower waves are done.'
                    format: int32
                    maximum: 1000
                    minimum: 0
                    type: integer
                type: object
              vhost:
                default: /
                description: 'VHost of the policy. Immutable. Default: /.'
                maxLength: 255
                minLength: 1
                type: string
            required:
            - pattern
            type: object
            x-kubernetes-validations:
            - message: set exactly one of clusterRef, clusterSelector and connectionSecretRef
              rule: '(has(self.clusterRef) ? 1 : 0) + (has(self.clusterSelector) ?
                1 : 0) + (has(self.connectionSecretRef) ? 1 : 0) == 1'
            - message: 'vhost and policyName are immutable: create another QueuePolicy
                and delete this one'
              rule: self.vhost == oldSelf.vhost && has(self.policyName) == has(oldSelf.policyName)
                && (!has(self.policyName) || self.policyName == oldSelf.policyName)
            - message: mirrored queues require quorumDecision.by, the deadline for
                migrating them to quorum queues, because RabbitMQ 4.0 removed mirroring
              rule: '!(self.replication.mode in [''HATwo'', ''HAThree'']) || has(self.quorumDecision)'
            - message: 'a policy cannot be empty: with replication mode None, set
                limits, deadLetter, delayedRetry, queueVersion, hardLimits or definition'
              rule: self.replication.mode != 'None' || has(self.definition) || has(self.limits)
                || has(self.deadLetter) || has(self.delayedRetry) || has(self.queueVersion)
                || has(self.hardLimits)
            - message: a staged rollout requires a priority below 2147483647, because
                its temporary policies need a higher one
              rule: '!has(self.rollout) || self.priority < 2147483647'
          status:
            default:
              observedGeneration: 0
            description: QueuePolicyStatus is the observed state of a QueuePolicy.
            properties:
              clusters:
                description: Clusters lists the clusters that have the policy, should
                  have it, or must have it removed.
                items:
                  description: ClusterPolicyStatus is the state of the policy on one
                    cluster.
                  properties:
                    cluster:
                      description: Cluster is the namespace/name of the WorkloadCluster,
                        or secret/NAME.
                      type: string
                    followed:
                      description: Followed is set if the policy has followed its
                        queues to this cluster, which is a target of a ClusterSplit.
                      properties:
                        converted:
                          description: Converted is true if classic queues become
                            quorum queues on the target. The policy then omits the
                            keys about classic storage, which would keep it from applying
                            to them.
                          type: boolean
                        from:
                          description: From is the cluster that the spec named or
                            selected, as namespace/name or secret/NAME.
                          type: string
                      required:
                      - from
                      type: object
                    leftBehind:
                      description: 'LeftBehind lists policies in brokers that the
                        connection Secret previously named. Warren cannot delete them,
                        because it no longer has the credentials. To clear an entry,
                        point the Secret at that broker again, or set the annotation
                        rabbitmq.warren.dev/orphan: "true".'
                      items:
                        description: LeftBehind is a policy that remains in a broker
                          that is no longer reachable.
                        properties:
                          clusterUID:
                            description: ClusterUID is the UID of the WorkloadCluster;
                              a recreated cluster with the same name is a different
                              broker. For an external cluster it is derived from the
                              address.
                            type: string
                          deadLetters:
                            description: 'DeadLetters lists the dead-letter exchanges
                              and queues that this object created or is about to create:
                              those of spec.deadLetter, and previous ones that still
                              exist.'
                            items:
                              description: OwnedDeadLetter is a dead-letter exchange
                                and its queue.
                              properties:
                                bindingKey:
                                  description: BindingKey is the key of the binding
                                    between exchange and queue, if this object created
                                    it.
                                  type: string
                                exchange:
                                  type: string
                                queue:
                                  description: Queue is the dead-letter queue. Empty
                                    if Warren does not bind one.
                                  type: string
                                stays:
                                  description: Stays explains why an unused entry
                                    still exists. It is never deleted while it holds
                                    messages or is in use.
                                  type: string
                                unusedSince:
                                  description: UnusedSince is the time since which
                                    neither spec.deadLetter nor the applied policy
                                    refers to this entry.
                                  format: date-time
                                  pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                                  type: string
                              required:
                              - exchange
                              type: object
                            type: array
                          name:
                            type: string
                          operator:
                            description: Operator is true if the operator policy with
                              the same name is also owned.
                            type: boolean
                          since:
                            description: Since is when the policy was left behind.
                            format: date-time
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                            type: string
                          vhost:
                            type: string
                          written:
                            description: Written is a digest of the spec that was
                              last fully applied to the broker. While the spec still
                              matches it, any difference in the broker is drift, which
                              Warren reverts without the consent that a first write
                              requires.
                            type: string
                        required:
                        - clusterUID
                        - name
                        - since
                        - vhost
                        type: object
                      maxItems: 10
                      type: array
                    message:
                      description: Message explains the reason.
                      maxLength: 1024
                      type: string
                    owned:
                      description: Owned is the broker policy that this object created
                        or is about to create, and may update and delete.
                      properties:
                        clusterUID:
                          description: ClusterUID is the UID of the WorkloadCluster;
                            a recreated cluster with the same name is a different
                            broker. For an external cluster it is derived from the
                            address.
                          type: string
                        deadLetters:
                          description: 'DeadLetters lists the dead-letter exchanges
                            and queues that this object created or is about to create:
                            those of spec.deadLetter, and previous ones that still
                            exist.'
                          items:
                            description: OwnedDeadLetter is a dead-letter exchange
                              and its queue.
                            properties:
                              bindingKey:
                                description: BindingKey is the key of the binding
                                  between exchange and queue, if this object created
                                  it.
                                type: string
                              exchange:
                                type: string
                              queue:
                                description: Queue is the dead-letter queue. Empty
                                  if Warren does not bind one.
                                type: string
                              stays:
                                description: Stays explains why an unused entry still
                                  exists. It is never deleted while it holds messages
                                  or is in use.
                                type: string
                              unusedSince:
                                description: UnusedSince is the time since which neither
                                  spec.deadLetter nor the applied policy refers to
                                  this entry.
                                format: date-time
                                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                                type: string
                            required:
                            - exchange
                            type: object
                          type: array
                        name:
                          type: string
                        operator:
                          description: Operator is true if the operator policy with
                            the same name is also owned.
                          type: boolean
                        vhost:
                          type: string
                        written:
                          description: Written is a digest of the spec that was last
                            fully applied to the broker. While the spec still matches
                            it, any difference in the broker is drift, which Warren
                            reverts without the consent that a first write requires.
                          type: string
                      required:
                      - clusterUID
                      - name
                      - vhost
                      type: object
                    queues:
                      description: Queues counts the queues that the pattern matches.
                      properties:
                        inForce:
                          description: InForce is the number of queues that have this
                            policy, all of its keys, and the requested replicas.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        matched:
                          description: Matched is the number of queues that match
                            the pattern and type. Absent if Warren cannot evaluate
                            the pattern as the broker does.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        notInForce:
                          description: NotInForce groups the other queues by reason.
                          items:
                            description: QueueGroup is a group of queues with the
                              same reason.
                            properties:
                              count:
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              examples:
                                description: Examples lists up to three queue names.
                                items:
                                  type: string
                                type: array
                              message:
                                description: Message explains the reason and what
                                  to do.
                                type: string
                              reason:
                                description: Reason in CamelCase, such as MaskedByPriority.
                                type: string
                            required:
                            - count
                            - message
                            - reason
                            type: object
                          type: array
                          x-kubernetes-list-map-keys:
                          - reason
                          x-kubernetes-list-type: map
                      required:
                      - inForce
                      type: object
                    reason:
                      description: Reason is "Ready", or the reason why the policy
                        is not yet as specified on this cluster.
                      type: string
                    rollout:
                      description: Rollout is the progress of the rollout. Absent
                        if the policy has no staged rollout.
                      properties:
                        backlog:
                          description: Backlog is the number of messages in the matching
                            queues when the current batch was written. Absent if the
                            broker did not report it.
                          format: int64
                          type: integer
                        batch:
                          description: Batch is the number of the current or last
                            written batch; 0 if there is none.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        batches:
                          description: Batches is the total number of batches.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        before:
                          description: Before is the broker's policy with this name
                            when the rollout started. Absent if there was none.
                          properties:
                            applyTo:
                              type: string
                            definition:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            pattern:
                              type: string
                            priority:
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                          required:
                          - applyTo
                          - definition
                          - pattern
                          - priority
                          type: object
                        beforeOperator:
                          description: BeforeOperator is the operator policy with
                            this name, which holds the hard limits, when the rollout
                            started. Absent if there was none.
                          properties:
                            applyTo:
                              type: string
                            definition:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            pattern:
                              type: string
                            priority:
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                          required:
                          - applyTo
                          - definition
                          - pattern
                          - priority
                          type: object
                        done:
                          description: Done is the number of queues that have the
                            new policy.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        exemptBefore:
                          description: ExemptBefore lists the policy keys from which
                            queues with their own arguments were exempt when the rollout
                            started. A rollback restores these exemptions.
                          items:
                            type: string
                          maxItems: 8
                          type: array
                        formerIDs:
                          description: FormerIDs lists rollouts that a spec change
                            interrupted, while their temporary policies exist.
                          items:
                            type: string
                          type: array
                        id:
                          description: ID identifies the rollout, and is part of the
                            names of its temporary policies.
                          type: string
                        observedGeneration:
                          description: ObservedGeneration is the generation of the
                            spec that this rollout applies. In phase Done, the broker
                            had that spec fully applied.
                          format: int64
                          type: integer
                        phase:
                          description: RolloutPhase is the phase of a rollout.
                          enum:
                          - Waiting
                          - Batches
                          - Overflow
                          - Final
                          - Cleanup
                          - Done
                          - RollingBack
                          - RolledBack
                          type: string
                        protectedSince:
                          description: ProtectedSince is the time since which all
                            classic queues of the current step reject publishes on
                            overflow, so that the limit itself can be applied.
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                        rollBackSpent:
                          description: RollBackSpent is true if rollBack was already
                            true when this rollout started. It is ignored until it
                            has been set to false.
                          type: boolean
                        since:
                          description: Since is when the current step was written.
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                        total:
                          description: Total is the number of queues in the rollout.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        waitsFor:
                          description: WaitsFor describes what the rollout is waiting
                            for. Empty if it is not waiting.
                          maxLength: 1024
                          type: string
                        wellSince:
                          description: WellSince is the time since which all health
                            gates of the current batch have passed.
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                      required:
                      - id
                      - phase
                      type: object
                    warnings:
                      description: Warnings lists up to ten settings that are accepted
                        but risky on this cluster.
                      items:
                        type: string
                      maxItems: 10
                      type: array
                  required:
                  - cluster
                  type: object
                maxItems: 100
                type: array
                x-kubernetes-list-map-keys:
                - cluster
                x-kubernetes-list-type: map
              conditions:
                description: Conditions; Ready is the summary.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: lastTransitionTime is the last time the condition
                        transitioned from one status to another. This should be when
                        the underlying condition changed.  If that is not known, then
                        using the time when the API field changed is acceptable.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    message:
                      description: message is a human readable message indicating
                        details about the transition. This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: observedGeneration represents the .metadata.generation
                        that the condition was set based upon. For instance, if .metadata.generation
                        is currently 12, but the .status.conditions[x].observedGeneration
                        is 9, the condition is out of date with respect to the current
                        state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: reason contains a programmatic identifier indicating
                        the reason for the condition's last transition. Producers
                        of specific condition types may define expected values and
                        meanings for this field, and whether the values are considered
                        a guaranteed API. The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              inForce:
                description: InForce is the number of queues to which the policy applies
                  out of all matching queues, across all clusters, such as "412/412".
                  It is "412/?" if the pattern cannot be evaluated outside the broker.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              rollout:
                description: Rollout summarises the rollout on the cluster that is
                  furthest behind, such as "wave 2, batch 13/31" or "done".
                type: string
              where:
                description: Where is the name of the cluster, or the number of clusters.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
