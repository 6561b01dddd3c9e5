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
            description: QueueMigrationSpec moves a list of queues from one RabbitMQ
              cluster to another, or turns classic queues into quorum queues where
              they are.
            properties:
              approved:
                description: |-
                  Approved: without a target nothing begins before this is true. Queues are replaced while nobody is connected to their vhost, for which all connections
                  to it are closed, and applications that declare one of them have to do so as a quorum queue from then on.
                type: boolean
              cancel:
                description: |-
                  Cancel ends the migration: queues of which no message has gone to the target yet stay, the others are moved to the end, which is
                  the only way on which their messages keep together.
                type: boolean
              clientsDeclareQuorum:
                description: |-
                  ClientsDeclareQuorum confirms that applications declare the queues that become quorum queues with x-queue-type: quorum, passively,
                  or not at all. If false, these queues are blocked until the target accepts declarations without a type and as classic.
                  It has no effect without a target, where approved covers this.
                type: boolean
              deadLetterExchanges:
                description: |-
                  DeadLetterExchanges are exchanges to which nobody publishes but brokers, when messages die. Queues behind one of them need not move together,
                  since each cluster has its own.
                items:
                  maxLength: 255
                  minLength: 1
                  type: string
                maxItems: 500
                type: array
                x-kubernetes-list-type: set
              fencedUsers:
                description: |-
                  FencedUsers are users of the source whose applications publish to these queues and do not follow the routes. From the moment on at which publishers
                  go to the target, their connections to the source are closed, and they are let in there no more until this object is deleted: start the applications
                  anew with the address of the target. All queues go over together then. These users should do nothing else on the source.
                items:
                  maxLength: 255
                  minLength: 1
                  type: string
                maxItems: 20
                type: array
                x-kubernetes-list-type: set
              maxInFlight:
                default: 10
                description: |-
                  MaxInFlight is how many queues move at once. Queues behind one exchange move together, so there may be more. With 0 none begins, and those
                  on their way go on.
                format: int32
                maximum: 50
                minimum: 0
                type: integer
              maxPause:
                default: 10s
                description: |-
                  MaxPause is how long the publishers of a queue pause at most for ordering Strict, and how long a vhost is closed at most until its queues are empty that
                  are to be replaced. Where that is not enough they go on at the source, and the next try is some minutes later. Quorum queues of the source take about 5 s, since their counts are that late; others less than 1 s.
                type: string
                x-kubernetes-validations:
                - message: maxPause is 1s to 1m
                  rule: duration(self) >= duration('1s') && duration(self) <= duration('1m')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              messagesPerSecond:
                description: |-
                  MessagesPerSecond that strategy Shovel fetches at most, of all queues together, while old queues are long; as many as the brokers can if unset. What
                  less than a second would bring is fetched at once, and so is what publishers still bring to a queue that has become as short as that.
                format: int64
                minimum: 1
                type: integer
              ordering:
                default: BestEffort
                description: |-
                  Ordering: with BestEffort the order of messages is kept on each cluster. With Strict it is kept over the move as well: the publishers of a queue
                  pause together for a moment, and go on at the target when all before is there. It needs strategy Shovel, and publishers that follow the routes
                  with the client library. Where it does not come to an end, it can be changed to BestEffort.
                enum:
                - BestEffort
                - Strict
                type: string
              paused:
                description: Paused stops each queue where it is. What the target
                  fetches, it goes on fetching.
                type: boolean
              queues:
                description: 'Queues to move, 500 or fewer. More are for those that
                  have to go together, since they have publishers in common: each
                  step writes the whole object.'
                items:
                  description: MigratedQueue is a queue to move.
                  properties:
                    name:
                      description: Name on both clusters.
                      maxLength: 255
                      minLength: 1
                      type: string
                    type:
                      description: Type that it gets on the target; the one that it
                        has if unset.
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
                - message: 'the names of all queues have at most 200000 characters
                    together, since etcd takes no larger object: create several QueueMigrations'
                  rule: self.map(q, size(q.name)).sum() <= 200000
              quiet:
                default: 1m
                description: Quiet is how long nothing may have come to an old queue,
                  and nothing been in it, before it counts as moved.
                type: string
                x-kubernetes-validations:
                - message: 'quiet is 15s to 24h: what brokers say is some seconds
                    late'
                  rule: duration(self) >= duration('15s') && duration(self) <= duration('24h')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              source:
                description: Source is the cluster that the queues leave.
                properties:
                  clusterRef:
                    description: ClusterRef names a WorkloadCluster. One in another
                      namespace must list this one in its access.migrationNamespaces.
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
                type: object
                x-kubernetes-validations:
                - message: name one of clusterRef and connectionSecretRef
                  rule: has(self.clusterRef) != has(self.connectionSecretRef)
              sourceRetention:
                description: |-
                  SourceRetention is how long old queues stay after all queues have moved, as 168h. Then those are deleted that hold nothing, and to which nobody
                  publishes or is connected as a consumer; from there on there is no way back, and RabbitMQ drops what somebody still publishes to them. Without it all
                  of them stay.
                type: string
                x-kubernetes-validations:
                - message: sourceRetention is 0s or longer
                  rule: duration(self) >= duration('0s')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              strategy:
                default: Drain
                description: |-
                  Strategy: with Drain, consumers empty the old queues, after publishers have gone to the new ones. With Shovel, the target fetches
                  what is in the old queues, and what publishers still bring there.
                enum:
                - Drain
                - Shovel
                type: string
              target:
                description: |-
                  Target is the cluster that the queues go to. Strategy Shovel needs the plugins rabbitmq_shovel and rabbitmq_shovel_management there. Without a
                  target the queues stay on the source, which needs the plugins then, and classic ones become quorum queues of the same names.
                properties:
                  clusterRef:
                    description: ClusterRef names a WorkloadCluster. One in another
                      namespace must list this one in its access.migrationNamespaces.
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
                type: object
                x-kubernetes-validations:
                - message: name one of clusterRef and connectionSecretRef
                  rule: has(self.clusterRef) != has(self.connectionSecretRef)
              undoneSplit:
                description: |-
                  UndoneSplit is the name of a ClusterSplit that was in this namespace and is deleted: its queues go back to where they came from. Those that the
                  target still has from then are taken as they are there, also as classic queues, and applications go on to follow the routes that they have of it.
                maxLength: 253
                minLength: 1
                type: string
              vhost:
                default: /
                description: VHost of the queues, on both clusters.
                maxLength: 255
                minLength: 1
                type: string
              window:
                description: Window in which queues begin to move. What has begun
                  goes on after it.
                properties:
                  cron:
                    description: 'Cron is when it begins, in UTC: minute, hour, day
                      of month, month, day of week, as "0 3 * * SUN".'
                    maxLength: 100
                    pattern: ^[^\s@=]+(\s+[^\s@=]+){4}$
                    type: string
                  duration:
                    description: Duration of it, as 2h. What has begun in it goes
                      on after it.
                    type: string
                    x-kubernetes-validations:
                    - message: a window is at least 1m long
                      rule: duration(self) >= duration('1m')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                required:
                - cron
                - duration
                type: object
              workloadClass:
                description: 'WorkloadClass under which applications know the queues:
                  the routes say where its publishers and consumers go. Needed with
                  a target.'
                maxLength: 40
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
                x-kubernetes-validations:
                - message: 'a class cannot be named old, nor end with -old: applications
                    find the cluster that a class leaves by such names'
                  rule: self != 'old' && !self.endsWith('-old')
            required:
            - queues
            - source
            type: object
            x-kubernetes-validations:
            - message: 'without target, queues stay where they are and become quorum
                queues: that needs strategy Shovel, and type Quorum for each queue'
              rule: has(self.target) || self.strategy == 'Shovel' && self.queues.all(q,
                has(q.type) && q.type == 'Quorum')
            - message: 'without target, ordering is BestEffort: what is in a queue
                when it is replaced comes behind newer messages'
              rule: has(self.target) || self.ordering != 'Strict'
            - message: 'workloadClass, deadLetterExchanges, sourceRetention, messagesPerSecond,
                fencedUsers and undoneSplit are for queues that go to another cluster:
                leave them out without target'
              rule: has(self.target) || !has(self.workloadClass) && !has(self.deadLetterExchanges)
                && !has(self.sourceRetention) && !has(self.messagesPerSecond) && !has(self.fencedUsers)
                && !has(self.undoneSplit)
            - message: 'workloadClass is needed with target: applications find the
                queues by it'
              rule: '!has(self.target) || has(self.workloadClass)'
            - message: approved is for queues that stay on their cluster, without
                target
              rule: '!has(self.target) || !has(self.approved)'
            - message: 'what is moved, where and how cannot change: cancel this QueueMigration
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
            - message: 'ordering can be changed to BestEffort only: create another
                QueueMigration'
              rule: self.ordering == oldSelf.ordering || self.ordering == 'BestEffort'
            - message: ordering Strict needs strategy Shovel
              rule: self.ordering != 'Strict' || self.strategy == 'Shovel'
            - message: 'messagesPerSecond needs strategy Shovel: with Drain it is
                consumers who take the messages'
              rule: '!has(self.messagesPerSecond) || self.strategy == ''Shovel'''
            - message: 'cancel cannot be taken back: create another QueueMigration'
              rule: '!has(oldSelf.cancel) || !oldSelf.cancel || has(self.cancel) &&
                self.cancel'
          status:
            description: QueueMigrationStatus is how far the queues are.
            properties:
              blocked:
                description: Blocked are queues that cannot begin, the first of them,
                  with the reason.
                items:
                  description: BlockedQueue is a queue that cannot begin to move.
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
                description: BlockedCount is how many cannot begin.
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
              inFlight:
                description: InFlight are the queues that move now, with what the
                  first of them wait for.
                items:
                  description: MovingQueue is a queue on its way.
                  properties:
                    held:
                      description: Held is how many messages the old queue held at
                        most since it runs empty, and Left how many it holds now.
                      format: int64
                      type: integer
                    left:
                      format: int64
                      type: integer
                    name:
                      type: string
                    since:
                      description: Since when it has been at its step.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    waitsFor:
                      description: WaitsFor is what the next step waits for.
                      type: string
                  required:
                  - name
                  - since
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              inFlightCount:
                description: InFlightCount is how many move now.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              ledger:
                description: |-
                  Ledger has a letter for each queue of the spec, in its order: "." waits, "P" the target is prepared, "W" consumers watch
                  both sides (the target, with ordering Strict), "H" publishers are about to go to the target together, "F" publishers have gone to the target, "C" the old side is closed, "M" moved.
                type: string
              left:
                description: |-
                  Left is what the old queues at the steps "H", "F" and "C" still hold. It is unset while there are none, and while the source does not say it of one
                  of them.
                properties:
                  bytes:
                    description: Bytes of their bodies; unset while the source does
                      not say.
                    format: int64
                    type: integer
                  messages:
                    description: Messages, those among them that are being fetched
                      or handled.
                    format: int64
                    type: integer
                  rate:
                    description: |-
                      Rate at which they become fewer, as "9.8k/s", over the last ten seconds or more. It is negative where more come than go, and unset until a
                      queue was looked at for that long.
                    type: string
                required:
                - messages
                type: object
              longestPause:
                description: LongestPause of publishers so far, for ordering Strict.
                type: string
                x-kubernetes-validations:
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              messages:
                description: Messages that have moved, of those that were in the old
                  queues.
                properties:
                  held:
                    description: Held by the old queues, each when it held most.
                    format: int64
                    type: integer
                  moved:
                    format: int64
                    type: integer
                  summary:
                    description: Summary of both in few digits, as "1.9M/5.0M".
                    type: string
                required:
                - held
                - moved
                - summary
                type: object
              missingMessages:
                description: |-
                  MissingMessages counts messages that were kept during in-place conversions and are not in their queues afterwards, beyond what
                  consumers and dead-lettering explain.
                format: int64
                type: integer
              moved:
                description: Moved over all queues, as "112/500".
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              outOfOrder:
                description: |-
                  OutOfOrder counts messages that came to old queues after their publishers had gone to the target, with ordering Strict: they were brought
                  over, behind newer ones.
                format: int64
                type: integer
              source:
                description: Source and Target are the names of the two clusters.
                type: string
              target:
                type: string
              waitsFor:
                description: WaitsFor is what the queue waits for that has been moving
                  longest.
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
