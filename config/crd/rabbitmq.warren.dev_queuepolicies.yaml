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
        description: QueuePolicy keeps one policy of one class of queues true.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: QueuePolicySpec says which policy a class of queues has,
              and where.
            properties:
              acceptDataLoss:
                description: |-
                  AcceptDataLoss allows what may drop messages or queues: a limit below the present depth of a matching queue, drop-head, a
                  message TTL without dead letters, an expiry, retention of streams. Without it such a policy is not sent. With a pattern
                  that matches every queue all but the first need rollout as well.
                type: boolean
              acceptMaskedKeys:
                description: |-
                  AcceptMaskedKeys allows the policy to take keys away from queues that have them from a policy of lower priority: of all
                  policies only one is in force on a queue. Without it such a policy is not sent.
                type: boolean
              acceptMirrorAll:
                description: 'AcceptMirrorAll allows ha-mode all, and nodes, in the
                  definition: every node then works for every queue.'
                type: boolean
              adopt:
                description: |-
                  Adopt says that a policy of the same name that Warren did not make is known of: the conflict then tells in what it differs
                  from the spec. One that is equal is taken over in any case, since that overwrites nothing.
                type: boolean
              applyTo:
                description: |-
                  ApplyTo limits the policy to some kinds of objects. The default follows the replication mode: classic queues
                  for HATwo and HAThree, quorum queues for Quorum, queues for None. On RabbitMQ before 3.12 only Queues, Exchanges
                  and All exist; there the keys of the definition keep the policy off the other queue types.
                enum:
                - Queues
                - ClassicQueues
                - QuorumQueues
                - Streams
                - Exchanges
                - All
                type: string
              clusterRef:
                description: ClusterRef names one WorkloadCluster. One in another
                  namespace must list this one in its access.policyNamespaces.
                properties:
                  name:
                    maxLength: 40
                    minLength: 1
                    type: string
                  namespace:
                    description: Namespace of the cluster; that of the QueuePolicy
                      if unset.
                    maxLength: 63
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              clusterSelector:
                description: |-
                  ClusterSelector names all WorkloadClusters that it matches, now and later. A cluster that it does not match any more
                  loses the policy as deletionPolicy says.
                properties:
                  matchLabels:
                    additionalProperties:
                      type: string
                    description: MatchLabels of the WorkloadCluster objects.
                    maxProperties: 16
                    minProperties: 1
                    type: object
                  namespaces:
                    description: |-
                      Namespaces to look in; that of the QueuePolicy if unset. In another one only clusters count that list the
                      QueuePolicy's namespace in their access.policyNamespaces.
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
                - message: name a workloadClass, matchLabels or both
                  rule: has(self.workloadClass) || has(self.matchLabels)
              connectionSecretRef:
                description: |-
                  ConnectionSecretRef names a RabbitMQ cluster that Warren does not run, by a Secret in this namespace with the keys
                  managementUri (as https://rabbit.example.org:15671), username, password and, unless the system trusts the server, ca.crt.
                properties:
                  name:
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              deadLetter:
                description: |-
                  DeadLetter says where messages go that are rejected, expire, or are over a limit. Exchange, queue and binding are made
                  before the policy points at them.
                properties:
                  exchange:
                    description: Exchange that dead messages are published to; it
                      is made as a durable direct exchange if it is absent.
                    maxLength: 255
                    minLength: 1
                    type: string
                  limits:
                    description: Limits of the dead-letter queue, set as its arguments
                      when it is made.
                    properties:
                      maxLength:
                        description: MaxLength in messages; older ones are dropped.
                        format: int64
                        minimum: 1
                        type: integer
                      maxLengthBytes:
                        anyOf:
                        - type: integer
                        - type: string
                        description: MaxLengthBytes of message bodies; older ones
                          are dropped.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      messageTTL:
                        description: 'MessageTTL, as 720h: messages are dropped after
                          it.'
                        type: string
                        x-kubernetes-validations:
                        - message: 'a duration has the units h, m, s or ms, and there
                            is none for days: write 168h for 7 days'
                          rule: duration(self) == duration(self)
                    type: object
                  queue:
                    description: |-
                      Queue that gets them; it is made, and bound to the exchange, if it is absent. Without it somebody else binds a queue to
                      the exchange, and a warning says when nobody has.
                    maxLength: 255
                    minLength: 1
                    type: string
                  queueType:
                    description: 'QueueType of the dead-letter queue when it is made:
                      Quorum, the default, or Classic.'
                    enum:
                    - Quorum
                    - Classic
                    type: string
                  routingKey:
                    description: RoutingKey of dead messages; the name of the dead-letter
                      queue if that is set, else the message keeps its own.
                    maxLength: 255
                    type: string
                  strategy:
                    description: |-
                      Strategy AtLeastOnce keeps a message in a quorum queue until the dead-letter queue has it; it needs overflow
                      RejectPublish where there is a length limit. AtMostOnce, the default, may lose one when a node fails.
                    enum:
                    - AtMostOnce
                    - AtLeastOnce
                    type: string
                required:
                - exchange
                type: object
                x-kubernetes-validations:
                - message: 'queueType and limits are of the dead-letter queue: name
                    it in queue'
                  rule: has(self.queue) || !(has(self.queueType) || has(self.limits))
              definition:
                description: Definition holds further policy keys, as the broker names
                  them. They may not repeat what other fields set.
                type: object
                x-kubernetes-preserve-unknown-fields: true
              delayedRetry:
                description: DelayedRetry holds back messages that were returned to
                  a quorum queue (RabbitMQ 4.3).
                properties:
                  max:
                    description: Max is the longest.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  min:
                    description: Min is how long after the first return; it grows
                      with each further one.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  type:
                    description: Type says which returned messages are held back.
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
                description: DeletionPolicy says what happens to the broker's policy
                  when this object is deleted.
                enum:
                - Retain
                - Delete
                type: string
              hardLimits:
                description: |-
                  HardLimits are set by an operator policy of the same name: of a value here and one in any policy or argument of the
                  queue the lower counts.
                properties:
                  deliveryLimit:
                    description: DeliveryLimit of quorum queues. -1 is no limit for
                      queues of which nothing else says one (RabbitMQ 4.0 and later,
                      where it is 20 by default).
                    format: int64
                    minimum: -1
                    type: integer
                  expires:
                    description: 'Expires: an unused queue is deleted after it.'
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  maxLength:
                    description: MaxLength in messages that are ready.
                    format: int64
                    minimum: 1
                    type: integer
                  maxLengthBytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: MaxLengthBytes of the bodies of messages that are
                      ready.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  messageTTL:
                    description: 'MessageTTL: messages are dropped or dead-lettered
                      after it.'
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                type: object
              limits:
                description: Limits of the queues and of their messages.
                properties:
                  consumerTimeout:
                    description: 'ConsumerTimeout: a consumer that holds a message
                      for so long is cut off, and its messages return.'
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  deliveryLimit:
                    description: |-
                      DeliveryLimit of quorum queues: a message that was returned more often is dropped or dead-lettered. -1 is no limit
                      (RabbitMQ 4.0 and later, where it is 20 by default).
                    format: int64
                    minimum: -1
                    type: integer
                  expires:
                    description: 'Expires: a queue without consumers that nobody uses
                      for so long is deleted, with its messages. It needs acceptDataLoss.'
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  maxLength:
                    description: MaxLength in messages that are ready.
                    format: int64
                    minimum: 0
                    type: integer
                  maxLengthBytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: MaxLengthBytes of the bodies of messages that are
                      ready, as 10Gi.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  messageTTL:
                    description: 'MessageTTL: messages are dropped or dead-lettered
                      after it. It needs acceptDataLoss or deadLetter.'
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  overflow:
                    description: |-
                      Overflow is what happens at the limit: RejectPublish refuses new messages, RejectPublishDeadLetter (classic queues)
                      dead-letters them, DropHead drops the oldest and needs acceptDataLoss. RejectPublish if unset.
                    enum:
                    - DropHead
                    - RejectPublish
                    - RejectPublishDeadLetter
                    type: string
                type: object
              pattern:
                description: |-
                  Pattern is a regular expression on queue names: the broker's PCRE on bytes, not anchored by itself. It is never
                  compiled before the broker has it. RabbitMQ 4.3 takes at most 1024 bytes.
                maxLength: 1024
                minLength: 1
                type: string
              paused:
                description: Paused stops all writes to the broker, and a rollout
                  where it is.
                type: boolean
              policyName:
                description: PolicyName is the policy's name in the broker; the name
                  of this object if unset.
                maxLength: 255
                minLength: 1
                type: string
              priority:
                default: 0
                description: 'Priority: of all policies that match a queue only the
                  one with the highest priority is in force.'
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              queueVersion:
                description: 'QueueVersion of classic queues: the format in which
                  they store messages (3.10 and later).'
                format: int32
                maximum: 2
                minimum: 1
                type: integer
              quorumDecision:
                description: QuorumDecision is the plan for mirrored queues to become
                  quorum queues; needed with HATwo and HAThree.
                properties:
                  by:
                    description: |-
                      By is the day, as 2027-09-30, until which mirrored queues are accepted; from the next day on, UTC, the policy
                      stays in force and the condition QuorumDecisionDue is True.
                    format: date
                    maxLength: 10
                    type: string
                  note:
                    description: Note for whoever reads this later.
                    maxLength: 1024
                    type: string
                  owner:
                    description: Owner is who decides.
                    maxLength: 253
                    type: string
                required:
                - by
                type: object
              replication:
                description: Replication of the queues.
                properties:
                  mode:
                    description: |-
                      Mode: HATwo and HAThree mirror classic queues on two or three nodes (RabbitMQ up to 3.13), Quorum sets what a
                      policy can set on quorum queues, None leaves replication alone.
                    enum:
                    - HATwo
                    - HAThree
                    - Quorum
                    - None
                    type: string
                  size:
                    description: Size is the number of members wanted of each quorum
                      queue; 3 if unset.
                    format: int32
                    maximum: 9
                    minimum: 1
                    type: integer
                  sync:
                    description: |-
                      Sync says whether a new mirror copies the queue's messages at once (Automatic, the default) or is filled by
                      new messages only (Manual).
                    enum:
                    - Automatic
                    - Manual
                    type: string
                required:
                - mode
                type: object
                x-kubernetes-validations:
                - message: size goes with mode Quorum; HATwo and HAThree say theirs
                  rule: '!has(self.size) || self.mode == ''Quorum'''
                - message: sync goes with HATwo and HAThree
                  rule: '!has(self.sync) || self.mode in [''HATwo'', ''HAThree'']'
              rollout:
                description: Rollout brings a new or changed policy to the queues
                  in stages. Without it all matching queues get it at once.
                properties:
                  batchSize:
                    default: 20
                    description: BatchSize is how many queues get the policy at once.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  maxUnsynchronised:
                    description: |-
                      MaxUnsynchronised is how many queues of the vhost may have a mirror or member that does not have all messages yet; a
                      batch is made smaller so that there are never more. BatchSize if unset. Mirrors that nobody fills (sync Manual) do not
                      count.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                  pauseOn:
                    description: PauseOn stops between batches for as long as it lasts.
                      Alarms always do.
                    items:
                      description: RolloutPause is something that stops a rollout
                        while it lasts.
                      enum:
                      - Alarms
                      - BacklogGrowth
                      type: string
                    maxItems: 2
                    type: array
                    x-kubernetes-list-type: set
                  rollBack:
                    description: 'RollBack takes the rollout back: batch by batch
                      the queues get what was in force before.'
                    type: boolean
                  soak:
                    default: 1m
                    description: Soak is how long a batch must have been well before
                      the next one.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  wave:
                    description: 'Wave: on each cluster, policies of a higher wave
                      wait until those of lower ones are done.'
                    format: int32
                    maximum: 1000
                    minimum: 0
                    type: integer
                type: object
              vhost:
                default: /
                description: VHost that the policy is in.
                maxLength: 255
                minLength: 1
                type: string
            required:
            - pattern
            - replication
            type: object
            x-kubernetes-validations:
            - message: name one of clusterRef, clusterSelector and connectionSecretRef
              rule: '(has(self.clusterRef) ? 1 : 0) + (has(self.clusterSelector) ?
                1 : 0) + (has(self.connectionSecretRef) ? 1 : 0) == 1'
            - message: 'vhost and policyName cannot change: create another QueuePolicy
                and delete this one'
              rule: self.vhost == oldSelf.vhost && has(self.policyName) == has(oldSelf.policyName)
                && (!has(self.policyName) || self.policyName == oldSelf.policyName)
            - message: 'mirrored queues need quorumDecision.by, the day by which they
                become quorum queues: RabbitMQ 4.0 removed mirroring'
              rule: '!(self.replication.mode in [''HATwo'', ''HAThree'']) || has(self.quorumDecision)'
            - message: 'replication mode None needs something to set: limits, deadLetter,
                delayedRetry, queueVersion, hardLimits or a definition; a policy cannot
                be empty'
              rule: self.replication.mode != 'None' || has(self.definition) || has(self.limits)
                || has(self.deadLetter) || has(self.delayedRetry) || has(self.queueVersion)
                || has(self.hardLimits)
            - message: 'a staged rollout needs a priority below 2147483647: its temporary
                policies stand above it'
              rule: '!has(self.rollout) || self.priority < 2147483647'
          status:
            description: QueuePolicyStatus is what Warren last saw.
            properties:
              clusters:
                description: Clusters that the policy is in or is to be in, or has
                  to be removed from.
                items:
                  description: ClusterPolicyStatus is what became of the policy in
                    one cluster.
                  properties:
                    cluster:
                      description: Cluster as namespace/name of the WorkloadCluster,
                        or secret/NAME.
                      type: string
                    leftBehind:
                      description: |-
                        LeftBehind are policies in brokers that the connection Secret named before, with credentials that are gone: Warren cannot remove them.
                        It ends when the Secret names that broker again, or with the annotation rabbitmq.warren.dev/orphan: "true".
                      items:
                        description: LeftBehind is what stays in a broker that cannot
                          be reached any more.
                        properties:
                          clusterUID:
                            description: |-
                              ClusterUID of the WorkloadCluster: another cluster of the same name is another broker. For one that Warren does not run
                              it follows from its address.
                            type: string
                          deadLetters:
                            description: |-
                              DeadLetters are what this object made for dead messages, or is about to make: that of spec.deadLetter, and what is still
                              there of before.
                            items:
                              description: OwnedDeadLetter is an exchange for dead
                                messages, with the queue that they get to.
                              properties:
                                bindingKey:
                                  description: BindingKey of the binding between them,
                                    when this object made it.
                                  type: string
                                exchange:
                                  type: string
                                queue:
                                  description: Queue; "" when somebody else binds
                                    one.
                                  type: string
                                stays:
                                  description: 'Stays says why it is still there,
                                    though unused: it is never deleted with messages
                                    in it, or while somebody uses it.'
                                  type: string
                                unusedSince:
                                  description: UnusedSince is since when spec.deadLetter
                                    does not name it any more, with the policy in
                                    force that names another or none.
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
                            description: 'Operator: so is the operator policy of the
                              same name.'
                            type: boolean
                          since:
                            description: Since when.
                            format: date-time
                            pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                            type: string
                          vhost:
                            type: string
                          written:
                            description: |-
                              Written is a digest of what the spec asked for when the broker last had all of it. While the spec asks for the same, what
                              differs in the broker is somebody else's work, and put back without the consent that a first write needs.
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
                      maxLength: 1024
                      type: string
                    owned:
                      description: Owned is the broker's policy that this object made
                        or is about to make here, and may change and delete.
                      properties:
                        clusterUID:
                          description: |-
                            ClusterUID of the WorkloadCluster: another cluster of the same name is another broker. For one that Warren does not run
                            it follows from its address.
                          type: string
                        deadLetters:
                          description: |-
                            DeadLetters are what this object made for dead messages, or is about to make: that of spec.deadLetter, and what is still
                            there of before.
                          items:
                            description: OwnedDeadLetter is an exchange for dead messages,
                              with the queue that they get to.
                            properties:
                              bindingKey:
                                description: BindingKey of the binding between them,
                                  when this object made it.
                                type: string
                              exchange:
                                type: string
                              queue:
                                description: Queue; "" when somebody else binds one.
                                type: string
                              stays:
                                description: 'Stays says why it is still there, though
                                  unused: it is never deleted with messages in it,
                                  or while somebody uses it.'
                                type: string
                              unusedSince:
                                description: UnusedSince is since when spec.deadLetter
                                  does not name it any more, with the policy in force
                                  that names another or none.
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
                          description: 'Operator: so is the operator policy of the
                            same name.'
                          type: boolean
                        vhost:
                          type: string
                        written:
                          description: |-
                            Written is a digest of what the spec asked for when the broker last had all of it. While the spec asks for the same, what
                            differs in the broker is somebody else's work, and put back without the consent that a first write needs.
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
                          description: 'InForce: the queue has this policy, every
                            key of it, and the replicas it asks for.'
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        matched:
                          description: Matched by pattern and kind; absent when Warren
                            cannot evaluate the pattern as the broker does.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        notInForce:
                          description: NotInForce groups the rest by reason.
                          items:
                            description: QueueGroup is a number of queues that share
                              a reason.
                            properties:
                              count:
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              examples:
                                description: Examples of queue names, at most three.
                                items:
                                  type: string
                                type: array
                              message:
                                description: Message says what the reason means and
                                  what to do.
                                type: string
                              reason:
                                description: Reason in CamelCase, as MaskedByPriority.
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
                      description: Reason and Message say why the policy is not, or
                        not yet, as it should be here; "Ready" if it is.
                      type: string
                    rollout:
                      description: Rollout is how far it is; absent when there is
                        nothing staged about the policy.
                      properties:
                        backlog:
                          description: Backlog of the matching queues when the present
                            batch was written, in messages; unset when the broker
                            did not say.
                          format: int64
                          type: integer
                        batch:
                          description: Batch of Batches that is being written or was
                            written last; 0 when none is.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        batches:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        before:
                          description: Before is the broker's policy of this name
                            when the rollout began; unset if there was none.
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
                          description: BeforeOperator is the operator policy of this
                            name, that hard limits are in, as it was then; unset if
                            there was none.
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
                          description: Done of Total queues have what is rolled out.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        formerIDs:
                          description: FormerIDs of rollouts that an edit of the spec
                            broke off, while their temporary policies are there.
                          items:
                            type: string
                          type: array
                        id:
                          description: ID of what is rolled out; the names of the
                            temporary policies carry it.
                          type: string
                        observedGeneration:
                          description: 'ObservedGeneration of the spec that this is
                            about. In phase Done: the broker had all that this spec
                            says.'
                          format: int64
                          type: integer
                        phase:
                          description: RolloutPhase is where a rollout is.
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
                          description: |-
                            ProtectedSince: from when on all classic queues of the present step have refused publishers at a limit, so that the
                            limit itself may follow.
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                        rollBackSpent:
                          description: 'RollBackSpent: rollBack was true already when
                            this rollout began, and means nothing for it until it
                            was false.'
                          type: boolean
                        since:
                          description: Since the present step was written.
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                        total:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        waitsFor:
                          description: WaitsFor says in words what is next waited
                            for; "" for nothing.
                          maxLength: 1024
                          type: string
                        wellSince:
                          description: 'WellSince: from when on all gates of the present
                            batch have held.'
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                      required:
                      - id
                      - phase
                      type: object
                    warnings:
                      description: Warnings about what is accepted and still dangerous
                        here, at most ten.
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
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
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
                description: |-
                  InForce over matching queues, of all clusters, as "412/412"; "412/?" when the pattern cannot be evaluated outside the
                  broker.
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              rollout:
                description: Rollout in a few words, of the cluster that is furthest
                  behind, as "wave 2, batch 13/31" or "done".
                type: string
              where:
                description: Where is the cluster's name, or how many there are.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
