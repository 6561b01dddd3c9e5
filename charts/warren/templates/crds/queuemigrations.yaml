{{- if .Values.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    {{- include "warren.labels" . | nindent 4 }}
  name: queuemigrations.rabbitmq.warren.dev
spec:
  group: rabbitmq.warren.dev
  names:
    categories:
    - warren
    kind: QueueMigration
    listKind: QueueMigrationList
    plural: queuemigrations
    shortNames:
    - qmig
    singular: queuemigration
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workloadClass
      name: Class
      priority: 1
      type: string
    - jsonPath: .status.source
      name: From
      type: string
    - jsonPath: .status.target
      name: To
      type: string
    - jsonPath: .status.moved
      name: Queues
      type: string
    - jsonPath: .status.inFlightCount
      name: In Flight
      type: integer
    - jsonPath: .status.blockedCount
      name: Blocked
      type: integer
    - jsonPath: .status.messages.summary
      name: Messages
      type: string
    - jsonPath: .status.left.rate
      name: Rate
      type: string
    - jsonPath: .status.waitsFor
      name: Waits For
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
        description: QueueMigration moves queues from one RabbitMQ cluster to another,
          with their messages, publishers and consumers.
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
            description: QueueMigrationSpec moves a list of queues from one RabbitMQ
              cluster to another, or converts classic queues to quorum queues in place.
            properties:
              approved:
                description: Approved must be true before an in-place conversion (no
                  target) starts. Queues are replaced while no client is connected
                  to their vhost, so Warren closes all connections to it.
                type: boolean
              cancel:
                description: Cancel ends the migration. A queue stays on the source
                  if none of its messages has reached the target yet. Other queues
                  finish moving, which is the only way to keep their messages together.
                  It cannot be reverted.
                type: boolean
              clientsDeclareQuorum:
                description: 'ClientsDeclareQuorum confirms that applications declare
                  the queues that become quorum queues with x-queue-type: quorum,
                  passively, or not at all. If false, these queues are blocked until
                  the cluster that gets them accepts declarations without a type and
                  as classic.'
                type: boolean
              deadLetterExchanges:
                description: DeadLetterExchanges lists exchanges that receive only
                  dead-lettered messages, and none from clients. Queues bound to such
                  an exchange need not move together, because each cluster has its
                  own. Immutable.
                items:
                  maxLength: 255
                  minLength: 1
                  type: string
                maxItems: 500
                type: array
                x-kubernetes-list-type: set
              fencedUsers:
                description: FencedUsers lists users of the source whose applications
                  publish to these queues and do not follow the routes. When publishers
                  switch to the target, Warren closes their connections to the source
                  and locks them out until this object is deleted. Restart these applications
                  with the address of the target. All queues then switch together.
                  These users should have no other work on the source. Immutable.
                items:
                  maxLength: 255
                  minLength: 1
                  type: string
                maxItems: 20
                type: array
                x-kubernetes-list-type: set
              maxInFlight:
                default: 10
                description: 'MaxInFlight is the number of queues that move at once.
                  Queues bound to the same exchange move together, which can exceed
                  it. With 0, no queue starts, and moves in progress continue. Default:
                  10.'
                format: int32
                maximum: 50
                minimum: 0
                type: integer
              maxPause:
                default: 10s
                description: 'MaxPause limits how long the publishers of a queue pause
                  with ordering Strict, and how long an in-place conversion keeps
                  a vhost closed while it waits for the queues to empty. If it is
                  exceeded, clients resume on the source and Warren retries a few
                  minutes later. Quorum source queues need about 5s, because their
                  message counts lag by that much; other queues need less than 1s.
                  Default: 10s.'
                type: string
                x-kubernetes-validations:
                - message: maxPause must be between 1s and 1m
                  rule: duration(self) >= duration('1s') && duration(self) <= duration('1m')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              messagesPerSecond:
                description: MessagesPerSecond limits the total rate of strategy Shovel
                  across all queues, while source queues have a backlog. Unlimited
                  if unset. A backlog of less than one second at this rate is shovelled
                  without a limit, as are messages that are published to such a queue
                  afterwards.
                format: int64
                minimum: 1
                type: integer
              ordering:
                default: BestEffort
                description: 'Ordering is BestEffort, which preserves message order
                  on each cluster, or Strict, which also preserves it across the move:
                  the publishers of a queue pause briefly, and resume on the target
                  once all earlier messages have arrived there. Strict requires strategy
                  Shovel and publishers that follow the routes with the client library.
                  If a Strict move cannot complete, you can change it to BestEffort.
                  Default: BestEffort.'
                enum:
                - BestEffort
                - Strict
                type: string
              paused:
                description: Paused holds each queue at its current step. Shovels
                  that are already running on the target continue.
                type: boolean
              queues:
                description: Queues lists the queues to move. List at most 500, because
                  each step rewrites the whole object, unless more must move together
                  because they share publishers. Immutable.
                items:
                  description: MigratedQueue is a queue to move.
                  properties:
                    name:
                      description: Name of the queue, on both clusters.
                      maxLength: 255
                      minLength: 1
                      type: string
                    type:
                      description: Type of the queue on the target. Defaults to its
                        current type.
                      enum:
                      - Quorum
                      - Classic
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 2000
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
                x-kubernetes-validations:
                - message: 'the queue names must total at most 200000 characters,
                    because etcd limits the object size: create several QueueMigrations'
                  rule: self.map(q, size(q.name)).sum() <= 200000
              quiet:
                default: 1m
                description: 'Quiet is how long a source queue must be empty and receive
                  no messages before it counts as moved. Default: 1m.'
                type: string
                x-kubernetes-validations:
                - message: quiet must be between 15s and 24h, because broker statistics
                    lag by several seconds
                  rule: duration(self) >= duration('15s') && duration(self) <= duration('24h')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              source:
                description: Source is the cluster that the queues move from. Immutable.
                properties:
                  clusterRef:
                    description: ClusterRef names a WorkloadCluster. A cluster in
                      another namespace must list this namespace in access.migrationNamespaces.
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
                  connectionSecretRef:
                    description: ConnectionSecretRef names a Secret in this namespace
                      that describes an external RabbitMQ cluster. Its keys are managementUri
                      (such as https://rabbit.example.org:15671), username, password
                      and, unless a system CA signed the server certificate, ca.crt.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                type: object
                x-kubernetes-validations:
                - message: set exactly one of clusterRef and connectionSecretRef
                  rule: has(self.clusterRef) != has(self.connectionSecretRef)
              sourceRetention:
                description: SourceRetention is how long source queues are kept after
                  all queues have moved, such as 168h. Then Warren deletes those that
                  are empty and have no publishers or consumers. This is irreversible,
                  and the source rejects messages that are still published to them.
                  If unset, all source queues are kept.
                type: string
                x-kubernetes-validations:
                - message: sourceRetention cannot be negative
                  rule: duration(self) >= duration('0s')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              strategy:
                default: Drain
                description: 'Strategy specifies how messages leave the source queues.
                  With Drain, consumers empty them after publishers have switched
                  to the target. With Shovel, the target shovels the backlog and any
                  messages that are still published to the source. Immutable. Default:
                  Drain.'
                enum:
                - Drain
                - Shovel
                type: string
              target:
                description: Target is the cluster that the queues move to. Strategy
                  Shovel requires the plugins rabbitmq_shovel and rabbitmq_shovel_management
                  there. If unset, classic queues are converted in place to quorum
                  queues with the same names, and the source needs these plugins.
                  Immutable.
                properties:
                  clusterRef:
                    description: ClusterRef names a WorkloadCluster. A cluster in
                      another namespace must list this namespace in access.migrationNamespaces.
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
                  connectionSecretRef:
                    description: ConnectionSecretRef names a Secret in this namespace
                      that describes an external RabbitMQ cluster. Its keys are managementUri
                      (such as https://rabbit.example.org:15671), username, password
                      and, unless a system CA signed the server certificate, ca.crt.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                type: object
                x-kubernetes-validations:
                - message: set exactly one of clusterRef and connectionSecretRef
                  rule: has(self.clusterRef) != has(self.connectionSecretRef)
              undoneSplit:
                description: UndoneSplit names a deleted ClusterSplit of this namespace
                  whose queues this migration moves back. Queues that still exist
                  on the target from before the split are reused as they are, even
                  classic queues, and applications keep following the routes of that
                  split. Immutable.
                maxLength: 253
                minLength: 1
                type: string
              vhost:
                default: /
                description: 'VHost of the queues, on both clusters. Immutable. Default:
                  /.'
                maxLength: 255
                minLength: 1
                type: string
              window:
                description: Window restricts when queues start to move. Moves in
                  progress continue after it closes.
                properties:
                  cron:
                    description: 'Cron is the start of the window, in UTC: minute,
                      hour, day of month, month, day of week, such as "0 3 * * SUN".'
                    maxLength: 100
                    pattern: ^[^\s@=]+(\s+[^\s@=]+){4}$
                    type: string
                  duration:
                    description: Duration of the window, such as 2h. Work that started
                      in the window continues after it closes.
                    type: string
                    x-kubernetes-validations:
                    - message: the window's duration must be at least 1m
                      rule: duration(self) >= duration('1m')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                required:
                - cron
                - duration
                type: object
              workloadClass:
                description: 'WorkloadClass is the class under which applications
                  look up the queues: the routes direct its publishers and consumers
                  to a cluster. Required with a target. Immutable.'
                maxLength: 40
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
                x-kubernetes-validations:
                - message: 'a class name cannot be old or end with -old: applications
                    use such names for the source cluster of a class'
                  rule: self != 'old' && !self.endsWith('-old')
            required:
            - queues
            - source
            type: object
            x-kubernetes-validations:
            - message: without target, queues are converted to quorum queues in place,
                which requires strategy Shovel and type Quorum for each queue
              rule: has(self.target) || self.strategy == 'Shovel' && self.queues.all(q,
                has(q.type) && q.type == 'Quorum')
            - message: 'without target, ordering must be BestEffort: messages that
                are in a queue when it is replaced are delivered after newer ones'
              rule: has(self.target) || self.ordering != 'Strict'
            - message: 'workloadClass, deadLetterExchanges, sourceRetention, messagesPerSecond,
                fencedUsers and undoneSplit apply only to moves to another cluster:
                remove them or set target'
              rule: has(self.target) || !has(self.workloadClass) && !has(self.deadLetterExchanges)
                && !has(self.sourceRetention) && !has(self.messagesPerSecond) && !has(self.fencedUsers)
                && !has(self.undoneSplit)
            - message: 'workloadClass is required with target: applications use it
                to find the queues'
              rule: '!has(self.target) || has(self.workloadClass)'
            - message: approved applies only to in-place conversions, without target
              rule: '!has(self.target) || !has(self.approved)'
            - message: 'source, target, vhost, workloadClass, queues, strategy, deadLetterExchanges,
                fencedUsers and undoneSplit are immutable: cancel this QueueMigration
                and create another'
              rule: self.source == oldSelf.source && has(self.target) == has(oldSelf.target)
                && (!has(self.target) || self.target == oldSelf.target && self.workloadClass
                == oldSelf.workloadClass) && self.vhost == oldSelf.vhost && self.queues
                == oldSelf.queues && self.strategy == oldSelf.strategy && has(self.deadLetterExchanges)
                == has(oldSelf.deadLetterExchanges) && (!has(self.deadLetterExchanges)
                || self.deadLetterExchanges == oldSelf.deadLetterExchanges) && has(self.fencedUsers)
                == has(oldSelf.fencedUsers) && (!has(self.fencedUsers) || self.fencedUsers
                == oldSelf.fencedUsers) && has(self.undoneSplit) == has(oldSelf.undoneSplit)
                && (!has(self.undoneSplit) || self.undoneSplit == oldSelf.undoneSplit)
            - message: 'ordering can only be changed to BestEffort: create another
                QueueMigration'
              rule: self.ordering == oldSelf.ordering || self.ordering == 'BestEffort'
            - message: ordering Strict requires strategy Shovel
              rule: self.ordering != 'Strict' || self.strategy == 'Shovel'
            - message: 'messagesPerSecond requires strategy Shovel: with Drain, consumers
                empty the queues'
              rule: '!has(self.messagesPerSecond) || self.strategy == ''Shovel'''
            - message: 'cancel cannot be reverted: create another QueueMigration'
              rule: '!has(oldSelf.cancel) || !oldSelf.cancel || has(self.cancel) &&
                self.cancel'
          status:
            default:
              observedGeneration: 0
            description: QueueMigrationStatus is the progress of the migration.
            properties:
              blocked:
                description: Blocked lists the first of the queues that cannot start,
                  with the reason.
                items:
                  description: BlockedQueue is a queue that cannot start to move.
                  properties:
                    name:
                      type: string
                    why:
                      type: string
                  required:
                  - name
                  - why
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              blockedCount:
                description: BlockedCount is the number of queues that cannot start.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              conditions:
                description: 'Conditions; Ready is the summary: all queues are where
                  they should be.'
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
              inFlight:
                description: InFlight lists the queues that are moving, and what the
                  first of them are waiting for.
                items:
                  description: MovingQueue is a queue that is moving.
                  properties:
                    held:
                      description: Held is the peak number of messages in the source
                        queue since it started to drain.
                      format: int64
                      type: integer
                    left:
                      description: Left is the current number of messages in the source
                        queue.
                      format: int64
                      type: integer
                    name:
                      type: string
                    since:
                      description: Since is when the queue reached its current step.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    waitsFor:
                      description: WaitsFor shows what the next step is waiting for.
                      type: string
                  required:
                  - name
                  - since
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              inFlightCount:
                description: InFlightCount is the number of queues that are moving.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              ledger:
                description: 'Ledger has one letter per queue, in the order of spec.queues:
                  "." waiting; "P" target prepared; "W" consumers consume from both
                  clusters (from the target, with ordering Strict); "H" publishers
                  are about to switch together; "F" publishers have switched to the
                  target; "C" source side closed; "M" moved.'
                type: string
              left:
                description: Left is the remaining backlog of the source queues at
                  steps "H", "F" and "C". Absent if there are no such queues, or if
                  the source does not report the backlog of one of them.
                properties:
                  bytes:
                    description: Bytes is the total size of their bodies. Absent if
                      the source does not report it.
                    format: int64
                    type: integer
                  messages:
                    description: Messages is the number of messages, including those
                      that are being shovelled or processed.
                    format: int64
                    type: integer
                  rate:
                    description: Rate at which the backlog shrinks, such as "9.8k/s",
                      over at least the last ten seconds. Negative if the backlog
                      grows. Absent until a queue has been observed for that long.
                    type: string
                required:
                - messages
                type: object
              longestPause:
                description: LongestPause is the longest pause of publishers so far,
                  with ordering Strict.
                type: string
                x-kubernetes-validations:
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              messages:
                description: Messages counts the moved messages out of those that
                  were in the source queues.
                properties:
                  held:
                    description: Held is the sum of the peak backlogs of the source
                      queues.
                    format: int64
                    type: integer
                  moved:
                    format: int64
                    type: integer
                  summary:
                    description: Summary abbreviates moved and held, such as "1.9M/5.0M".
                    type: string
                required:
                - held
                - moved
                - summary
                type: object
              missingMessages:
                description: MissingMessages counts messages that were kept during
                  in-place conversions and are not in their queues afterwards, beyond
                  what consumers and dead-lettering explain.
                format: int64
                type: integer
              moved:
                description: Moved is the number of moved queues out of all queues,
                  such as "112/500".
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              outOfOrder:
                description: OutOfOrder counts messages that reached a source queue
                  after its publishers had switched to the target, with ordering Strict.
                  They were moved, but arrived after newer messages.
                format: int64
                type: integer
              source:
                description: Source is the name of the source cluster.
                type: string
              target:
                description: Target is the name of the target cluster.
                type: string
              waitsFor:
                description: WaitsFor shows what the longest-moving queue is waiting
                  for.
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
