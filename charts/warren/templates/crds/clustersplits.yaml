{{- if .Values.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    {{- include "warren.labels" . | nindent 4 }}
  name: clustersplits.rabbitmq.warren.dev
spec:
  group: rabbitmq.warren.dev
  names:
    categories:
    - warren
    kind: ClusterSplit
    listKind: ClusterSplitList
    plural: clustersplits
    shortNames:
    - csplit
    singular: clustersplit
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.plan.hash
      name: Plan
      type: string
    - jsonPath: .spec.approvedPlan
      name: Approved
      type: string
    - jsonPath: .status.plan.queues
      name: Queues
      type: integer
    - jsonPath: .status.moved
      name: Moved
      type: string
    - jsonPath: .status.plan.blocked
      name: Blocked
      type: integer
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
        description: ClusterSplit plans how to distribute the queues of one RabbitMQ
          cluster across several, and moves them once the plan is approved.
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
            description: ClusterSplitSpec specifies how to distribute the queues of
              one RabbitMQ cluster across several.
            properties:
              acceptedDifferences:
                description: AcceptedDifferences lists differences between the source
                  and the targets that no application depends on, so that they block
                  neither the plan nor a cutover. The blocker prints each entry, such
                  as name:rabbit.example.org, ca, user:guest, access:reports or setting:consumer_timeout.
                  A change needs no new approval.
                items:
                  maxLength: 512
                  minLength: 1
                  type: string
                maxItems: 256
                type: array
                x-kubernetes-list-type: set
              allowUnmirrored:
                description: AllowUnmirrored accepts relays for unmirrored classic
                  queues on a cluster with several nodes before RabbitMQ 3.11.28.
                  Such a cluster can confirm and drop the messages that a link delivers
                  just as the queue's node stops. A change needs no new approval.
                type: boolean
              approvedPlan:
                description: ApprovedPlan is the hash of the plan to execute, from
                  status.plan.hash. Queues start to move when it matches the current
                  plan. If a later change affects queues that have not started, no
                  more queues start until the new plan is approved. A new queue that
                  a class matches and that raises no finding changes neither the hash
                  nor the approval.
                maxLength: 8
                pattern: ^([0-9a-f]{8})?$
                type: string
              classes:
                description: 'Classes lists the workload classes in order. A queue
                  belongs to the first class with a pattern that matches its name,
                  so the last class can be a catch-all. In a split with relays, classes
                  can be added, removed and changed at any time: each edit gives a
                  new plan.'
                items:
                  description: 'SplitClass is a workload class: its queues and their
                    target cluster.'
                  properties:
                    allowSeparating:
                      description: AllowSeparating lifts blockers for this class.
                        With Callers, it moves although an RPC caller and its server
                        end up on different clusters, where replies by the default
                        exchange or direct reply-to are lost. With StreamConsumers,
                        it moves although its applications consume from a stream,
                        which stays on the source. With Publishers, a cutover does
                        not close the connections that only publish, and relays carry
                        their messages. With Subscribers, it moves although the source
                        cannot connect to the targets, so that exclusive and auto-delete
                        queues on the source miss the messages of other clusters.
                        A change needs no new approval.
                      items:
                        description: SplitSeparation is a kind of application whose
                          parts a split keeps on one cluster, unless a class allows
                          otherwise.
                        enum:
                        - Callers
                        - StreamConsumers
                        - Publishers
                        - Subscribers
                        type: string
                      maxItems: 4
                      type: array
                      x-kubernetes-list-type: set
                    clientsDeclareQuorum:
                      description: 'ClientsDeclareQuorum confirms that applications
                        declare the queues of this class with x-queue-type: quorum,
                        passively, or not at all. If false, queues that become quorum
                        queues are blocked unless the target accepts declarations
                        without a type and as classic. A cluster that Warren creates
                        from a template does.'
                      type: boolean
                    fencedUsers:
                      description: FencedUsers lists users of the source whose applications
                        publish to queues of this class and do not follow the routes.
                        When publishers switch to the target, Warren closes their
                        connections to the source and locks them out until the ClusterSplit
                        is deleted. Restart these applications with the address of
                        the target. All queues of the class then move together, so
                        put the queues that such applications publish to in a separate
                        class.
                      items:
                        maxLength: 255
                        minLength: 1
                        type: string
                      maxItems: 20
                      type: array
                      x-kubernetes-list-type: set
                    loginSecretRef:
                      description: LoginSecretRef names a Secret in this namespace
                        with the username and password that the applications of this
                        class use on both source and target. If set, Warren creates
                        the service binding Secret NAME-CLASS-binding, with all keys
                        of that Secret and the address of the cluster that currently
                        serves the class.
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    name:
                      description: Name of the class, such as runtime.
                      maxLength: 40
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: 'a class name cannot be old or end with -old: applications
                          use such names for the source cluster of a class'
                        rule: self != 'old' && !self.endsWith('-old')
                    ordering:
                      description: Ordering of this class. Defaults to migration.ordering.
                        Classes whose applications follow the routes can thus keep
                        strict order, while the applications of other classes are
                        restarted with new addresses.
                      enum:
                      - BestEffort
                      - Strict
                      type: string
                    peakRate:
                      description: PeakRate is the peak publish rate of the class's
                        queues, in messages per second. Defaults to the last observed
                        rate.
                      format: int64
                      minimum: 0
                      type: integer
                    queueType:
                      default: Quorum
                      description: 'QueueType is the type that classic queues get
                        on the target: Quorum or Classic. Quorum queues remain quorum
                        queues. Default: Quorum.'
                      enum:
                      - Quorum
                      - Classic
                      type: string
                    queues:
                      description: Queues lists regular expressions that match queue
                        names. As in a QueuePolicy, they are not implicitly anchored.
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    relayBudget:
                      anyOf:
                      - type: integer
                      - type: string
                      description: RelayBudget is how many bytes of messages the target
                        of this class may hold for queues of other clusters, such
                        as 2Gi. Beyond it, relays reject or drop messages as their
                        queues would. Defaults to a quarter of the target's free disk
                        space. If classes share a target, the smallest budget applies.
                        A change needs no new approval.
                      maxLength: 32
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                      - message: a relay budget must be at least 1Mi and at most 100Ti
                        rule: quantity(string(self)).compareTo(quantity('1Mi')) >=
                          0 && quantity(string(self)).compareTo(quantity('100Ti'))
                          <= 0
                    rollBack:
                      description: 'RollBack returns the class to its previous home,
                        or keeps it there. That is the source, unless an edit has
                        moved the class again. Unset it to move the class again. It
                        needs relays: in a split without them, the plan changes and
                        needs another approval.'
                      type: boolean
                    service:
                      description: Service creates the ExternalName Service NAME-CLASS
                        for the applications of the class. It leads to the source
                        until the class's cutover, when Warren switches it to the
                        target and closes the connections to the class's vhosts on
                        the source. Every queue of the split then gets relays on all
                        clusters, because these applications have one address.
                      type: boolean
                    target:
                      description: Target is the cluster that the queues move to.
                        Several classes can share a target.
                      properties:
                        clusterRef:
                          description: ClusterRef names a WorkloadCluster. A cluster
                            in another namespace must list this namespace in access.migrationNamespaces.
                          properties:
                            name:
                              maxLength: 40
                              minLength: 1
                              type: string
                            namespace:
                              description: Namespace of the cluster. Defaults to the
                                namespace of this object.
                              maxLength: 63
                              minLength: 1
                              type: string
                          required:
                          - name
                          type: object
                        messagesPerSecond:
                          description: MessagesPerSecond is the capacity of the cluster,
                            as measured by a Benchmark. If unset, the plan cannot
                            check whether the target sustains the rate.
                          format: int64
                          minimum: 1
                          type: integer
                        template:
                          description: Template describes a WorkloadCluster that Warren
                            creates when the plan is approved, in this namespace and
                            named after the class. Later edits reach the cluster without
                            a new approval, and may restart its pods. A field that
                            was changed on the cluster itself keeps its value. The
                            cluster is kept when the ClusterSplit is deleted.
                          properties:
                            spec:
                              description: Spec is a WorkloadCluster spec, with the
                                same fields and defaults. Its workloadClass defaults
                                to the name of the class.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          required:
                          - spec
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of clusterRef and template
                        rule: has(self.clusterRef) != has(self.template)
                    vhosts:
                      description: VHosts restricts the class to these vhosts. Defaults
                        to all vhosts.
                      items:
                        maxLength: 255
                        minLength: 1
                        type: string
                      maxItems: 64
                      type: array
                      x-kubernetes-list-type: set
                  required:
                  - name
                  - queues
                  - target
                  type: object
                  x-kubernetes-validations:
                  - message: with target.template, the class name must start with
                      a letter, because the cluster is named after it
                    rule: '!has(self.target.template) || self.name.matches(''^[a-z]'')'
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              estimate:
                default: {}
                description: Estimate sets the transfer rates used to estimate how
                  long the messages take to move.
                properties:
                  bytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    default: 12Mi
                    description: 'BytesPerSecond is the assumed total rate of message
                      bodies. Default: 12Mi.'
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  messagesPerSecond:
                    default: 2500
                    description: 'MessagesPerSecond is the assumed total message rate.
                      Default: 2500.'
                    format: int64
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: bytesPerSecond must be greater than 0
                  rule: '!has(self.bytesPerSecond) || quantity(self.bytesPerSecond).compareTo(quantity(''0''))
                    > 0'
              maxMessageSize:
                anyOf:
                - type: integer
                - type: string
                description: 'MaxMessageSize is the size of the largest message that
                  applications publish, such as 16Mi. A plan with relays or shovels
                  is blocked if a target''s max_message_size is lower, and clusters
                  from a template get it. Defaults to max_message_size in the source''s
                  spec.config, or else to the default of its version: 128Mi before
                  RabbitMQ 4.0, and 16Mi since.'
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: maxMessageSize must be greater than 0 and at most 512Mi
                  rule: quantity(string(self)).compareTo(quantity('0')) > 0 && quantity(string(self)).compareTo(quantity('512Mi'))
                    <= 0
              migration:
                default: {}
                description: Migration specifies how the queues move.
                properties:
                  maxInFlight:
                    default: 10
                    description: 'MaxInFlight is the number of queues that move at
                      once, across all classes. Queues bound to the same exchange
                      move together, which can exceed it. Default: 10.'
                    format: int32
                    maximum: 50
                    minimum: 1
                    type: integer
                  maxPause:
                    default: 10s
                    description: 'MaxPause is the maximum duration of each pause of
                      a queue''s publishers with ordering Strict. Default: 10s.'
                    type: string
                    x-kubernetes-validations:
                    - message: maxPause must be between 1s and 1m
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('1m')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  messagesPerSecond:
                    description: MessagesPerSecond limits the total rate of strategy
                      Shovel across all classes, while source queues have a backlog.
                      Unlimited if unset.
                    format: int64
                    minimum: 1
                    type: integer
                  ordering:
                    default: BestEffort
                    description: 'Ordering is BestEffort, which preserves message
                      order on each cluster, or Strict, which also preserves it across
                      the move; see spec.ordering of QueueMigration. A change to BestEffort
                      also applies to queues that are moving. A change to Strict applies
                      only to queues that have not started. Default: BestEffort.'
                    enum:
                    - BestEffort
                    - Strict
                    type: string
                  quiet:
                    default: 1m
                    description: 'Quiet is how long a source queue must be empty and
                      receive no messages before it counts as moved. It is also how
                      long a cutover waits for DNS caches after it has switched a
                      class''s Service. An RPC caller that connects in that time gets
                      no replies until it ends. Default: 1m.'
                    type: string
                    x-kubernetes-validations:
                    - message: quiet must be between 15s and 24h, because broker statistics
                        lag by several seconds
                      rule: duration(self) >= duration('15s') && duration(self) <=
                        duration('24h')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  strategy:
                    default: Drain
                    description: 'Strategy specifies how messages leave the source
                      queues. With Drain, consumers empty them after publishers have
                      switched to the targets. With Shovel, the targets shovel the
                      backlog and any messages that are still published to the source.
                      Default: Drain.'
                    enum:
                    - Drain
                    - Shovel
                    type: string
                  window:
                    description: Window restricts when queues start to move. Moves
                      in progress continue after it closes.
                    properties:
                      cron:
                        description: 'Cron is the start of the window, in UTC: minute,
                          hour, day of month, month, day of week, such as "0 3 * *
                          SUN".'
                        maxLength: 100
                        pattern: ^[^\s@=]+(\s+[^\s@=]+){4}$
                        type: string
                      duration:
                        description: Duration of the window, such as 2h. Work that
                          started in the window continues after it closes.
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
                type: object
                x-kubernetes-validations:
                - message: ordering Strict requires strategy Shovel
                  rule: '!has(self.ordering) || self.ordering != ''Strict'' || has(self.strategy)
                    && self.strategy == ''Shovel'''
                - message: 'messagesPerSecond requires strategy Shovel: with Drain,
                    consumers empty the queues'
                  rule: '!has(self.messagesPerSecond) || has(self.strategy) && self.strategy
                    == ''Shovel'''
              paused:
                description: Paused holds each queue at its current step. Shovels
                  that are already running on the targets continue.
                type: boolean
              relays:
                default: Auto
                description: 'Relays specifies whether every queue can be reached
                  from every cluster. With Auto, each queue gets relays: copies on
                  the other clusters, whose messages a shovel forwards. A split has
                  none with Never, with ordering Strict or with fencedUsers, and its
                  plan is then blocked if a binding, a dead-letter exchange or an
                  alternate exchange crosses clusters. A split keeps relays that it
                  has created, and an approved plan gets none. Default: Auto.'
                enum:
                - Auto
                - Never
                type: string
              replyExchanges:
                description: ReplyExchanges names exchanges through which servers
                  reply to callers, in a split with relays. An unroutable message
                  is forwarded to the other clusters, so that the first reply reaches
                  a new caller there, and is not returned to a mandatory publisher.
                  While the list is empty, Warren recognises such exchanges by the
                  keys of their callers. A change needs no approval.
                items:
                  maxLength: 255
                  minLength: 1
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: set
              sharedQueues:
                description: SharedQueues lists patterns of queues that are created
                  on every target, such as a dead-letter queue that all classes use.
                  The existing messages of such a queue move with its class.
                items:
                  maxLength: 1024
                  minLength: 1
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              source:
                description: Source is the cluster to split. Without it, each class
                  starts on its target, and relays route messages between the targets.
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
              sourceRelayBudget:
                anyOf:
                - type: integer
                - type: string
                description: SourceRelayBudget is the relayBudget of the source.
                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: a relay budget must be at least 1Mi and at most 100Ti
                  rule: quantity(string(self)).compareTo(quantity('1Mi')) >= 0 &&
                    quantity(string(self)).compareTo(quantity('100Ti')) <= 0
              sourceRetention:
                description: SourceRetention is the minimum time that source queues
                  are kept after they have moved, such as 168h. They are always kept
                  until all queues of the plan have moved. Then Warren deletes those
                  that are empty and have no publishers or consumers. This is irreversible,
                  and the source rejects messages that are still published to them.
                  If unset, all source queues are kept. It also applies to a target
                  that an edit of the classes has replaced.
                type: string
                x-kubernetes-validations:
                - message: sourceRetention cannot be negative
                  rule: duration(self) >= duration('0s')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              unassignedQueues:
                default: Refuse
                description: 'UnassignedQueues specifies how to handle queues that
                  match no class: Refuse blocks the split, so that none is overlooked;
                  Leave keeps them on the source. Default: Refuse.'
                enum:
                - Refuse
                - Leave
                type: string
            required:
            - classes
            type: object
            x-kubernetes-validations:
            - message: ordering Strict requires strategy Shovel
              rule: '!self.classes.exists(c, has(c.ordering) && c.ordering == ''Strict'')
                || has(self.migration) && has(self.migration.strategy) && self.migration.strategy
                == ''Shovel'''
            - message: 'a user can be in the fencedUsers of only one class, because
                it is locked out of the source all at once: put all queues that its
                applications publish to in that class'
              rule: self.classes.all(c, !has(c.fencedUsers) || c.fencedUsers.all(u,
                self.classes.exists_one(d, has(d.fencedUsers) && u in d.fencedUsers)))
            - message: at most 20 fencedUsers are allowed across all classes
              rule: 'self.classes.map(c, has(c.fencedUsers) ? size(c.fencedUsers)
                : 0).sum() <= 20'
            - message: 'service and rollBack need relays: set spec.relays to Auto'
              rule: '!has(self.relays) || self.relays != ''Never'' || self.classes.all(c,
                !(has(c.service) && c.service) && !(has(c.rollBack) && c.rollBack))'
            - message: 'a split without a source needs relays: set spec.relays to
                Auto'
              rule: has(self.source) || !has(self.relays) || self.relays != 'Never'
          status:
            default:
              observedGeneration: 0
            description: ClusterSplitStatus is the latest plan and the progress of
              the split.
            properties:
              classes:
                description: Classes reports the home of each class, in a split with
                  relays.
                items:
                  description: SplitClassStatus reports where a class of a split with
                    relays is.
                  properties:
                    home:
                      description: 'Home is the cluster that the relays deliver to:
                        Source, Target, or Previous until an edit of the classes has
                        been executed.'
                      type: string
                    move:
                      description: Move identifies the approved edit that home and
                        phase refer to. It is unset for the move from the source.
                      format: int32
                      maximum: 2147483647
                      minimum: -2147483648
                      type: integer
                    name:
                      description: Name of the class.
                      type: string
                    phase:
                      description: Phase is Settled, Switching (the routes and the
                        Service lead to the other cluster) or Draining (consumers
                        and messages are leaving the previous home).
                      type: string
                    previous:
                      description: Previous is the WorkloadCluster that the class
                        moves from, and that rollBack returns it to, as namespace/name.
                        It is unset for the source. Queues that came from another
                        class return to the cluster that they had.
                      type: string
                    since:
                      description: Since is when the phase began.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    waitsFor:
                      description: WaitsFor is what the next phase waits for.
                      type: string
                  required:
                  - home
                  - name
                  - phase
                  - since
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              clusters:
                description: Clusters lists the targets of the approved plan, and
                  the earlier ones that still exist, in a split with relays.
                items:
                  description: SplitClusterStatus reports a WorkloadCluster that takes
                    part in a split with relays.
                  properties:
                    deletable:
                      description: Deletable is true if the cluster is no longer a
                        target, and has no relays, connections, streams or messages
                        left. Warren never deletes a cluster.
                      type: boolean
                    name:
                      description: Name of the WorkloadCluster, as namespace/name.
                      type: string
                    waitsFor:
                      description: WaitsFor is why a cluster that is no longer a target
                        cannot be deleted yet.
                      type: string
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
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
              moved:
                description: Moved is the number of moved queues out of all queues
                  to move, such as "612/1829".
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              plan:
                description: Plan summarises the plan. The full plan, with every queue,
                  is in the ConfigMaps that it lists.
                properties:
                  blocked:
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  classes:
                    description: Classes lists the classes in order, followed by an
                      entry for unassigned queues.
                    items:
                      description: SplitClassPlan summarises the plan for one class.
                        Absent values are unknown.
                      properties:
                        blocked:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        bytes:
                          description: Bytes is the total size of their message bodies.
                          format: int64
                          type: integer
                        estimatedTime:
                          description: EstimatedTime to move the messages.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        messages:
                          description: Messages is the number of messages in the queues
                            that move to the target.
                          format: int64
                          type: integer
                        move:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        name:
                          description: Name of the class. Empty for unassigned queues.
                          type: string
                        publishRate:
                          description: 'PublishRate in messages per second: peakRate
                            from the spec, or the observed rate.'
                          format: int64
                          type: integer
                        queues:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        stay:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        target:
                          type: string
                      required:
                      - blocked
                      - move
                      - queues
                      - stay
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  configMaps:
                    description: ConfigMaps lists, in order, the ConfigMaps that hold
                      the full plan as gzip-compressed JSON.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  findings:
                    description: Findings lists blockers first, then notes.
                    items:
                      description: SplitFinding is a finding that applies to one or
                        more queues, exchanges or clusters.
                      properties:
                        about:
                          description: About is the kind of object that is counted,
                            such as queues.
                          type: string
                        count:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        examples:
                          description: Examples lists up to three affected objects.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        inTheWay:
                          description: 'InTheWay is true for a blocker: the split
                            cannot start until you resolve it.'
                          type: boolean
                        message:
                          description: Message explains the finding and what to do.
                          type: string
                        reason:
                          description: Reason in CamelCase, such as Unassigned.
                          type: string
                      required:
                      - about
                      - count
                      - inTheWay
                      - message
                      - reason
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  hash:
                    description: Hash identifies the plan for approval. It does not
                      change when messages, consumers or applications' temporary queues
                      come and go.
                    type: string
                  move:
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  queues:
                    description: 'Queues is the total number of queues: the sum of
                      move, stay and blocked.'
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  readAt:
                    description: ReadAt is when the metrics were read. They are refreshed
                      after ten minutes, or when the revision changes.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  relayBudgets:
                    description: RelayBudgets lists the budget of each cluster, and
                      how long it would last if the other classes published there
                      at their rates and no link delivered.
                    items:
                      description: RelayBudget is what a cluster may hold for the
                        queues of other clusters. Absent values are unknown.
                      properties:
                        bytes:
                          description: Bytes is the budget for message bodies.
                          format: int64
                          type: integer
                        cluster:
                          description: Cluster is the name of the source or of a target.
                          type: string
                        lasts:
                          description: Lasts is the time until relays overflow. It
                            is absent while their backlog does not grow.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        messages:
                          description: Messages is the budget for their number, which
                            bounds their memory.
                          format: int64
                          type: integer
                        usedBytes:
                          description: UsedBytes is the use of the budget. Each message
                            counts with at least bytes divided by messages.
                          format: int64
                          type: integer
                      required:
                      - cluster
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  revision:
                    description: Revision changes when a blocker appears or is resolved.
                    type: string
                  source:
                    description: Source is the name and version of the source cluster.
                    type: string
                  stay:
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  targets:
                    description: Targets lists what each target receives, and whether
                      it is large enough.
                    items:
                      description: SplitTargetPlan summarises what a target receives.
                      properties:
                        disk:
                          description: 'Disk shows whether the target has the planned
                            disk space plus 30% headroom: Enough, TooLittle or Unknown.'
                          type: string
                        memory:
                          description: 'Memory shows whether the target has the planned
                            memory plus 30% headroom: Enough, TooLittle or Unknown.'
                          type: string
                        name:
                          type: string
                        queues:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        rate:
                          description: 'Rate shows whether the target sustains the
                            planned publish rate plus 30% headroom: Enough, TooLittle
                            or Unknown.'
                          type: string
                        version:
                          description: Version of RabbitMQ on the target. Absent if
                            unknown.
                          type: string
                      required:
                      - name
                      - queues
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - blocked
                - hash
                - move
                - queues
                - readAt
                - revision
                - source
                - stay
                type: object
              relays:
                description: Relays summarizes the relays, if the approved plan has
                  any.
                properties:
                  budgets:
                    description: Budgets lists the budget of each cluster that has
                      relays, and its use.
                    items:
                      description: RelayBudget is what a cluster may hold for the
                        queues of other clusters. Absent values are unknown.
                      properties:
                        bytes:
                          description: Bytes is the budget for message bodies.
                          format: int64
                          type: integer
                        cluster:
                          description: Cluster is the name of the source or of a target.
                          type: string
                        lasts:
                          description: Lasts is the time until relays overflow. It
                            is absent while their backlog does not grow.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        messages:
                          description: Messages is the budget for their number, which
                            bounds their memory.
                          format: int64
                          type: integer
                        usedBytes:
                          description: UsedBytes is the use of the budget. Each message
                            counts with at least bytes divided by messages.
                          format: int64
                          type: integer
                      required:
                      - cluster
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  directions:
                    description: Directions lists the links by the clusters that they
                      connect.
                    items:
                      description: RelayDirection summarizes the links from one cluster
                        to another.
                      properties:
                        backlog:
                          description: Backlog is the number of messages in the relays.
                            It is unset if the broker does not report it.
                          format: int64
                          type: integer
                        from:
                          description: From is the cluster that has the relays.
                          type: string
                        idle:
                          description: Idle is the number of relays that the running
                            operator has seen empty and unused for an hour.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        idleQueues:
                          description: IdleQueues are the first three of them.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        links:
                          description: Links in this direction.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        rate:
                          description: Rate in messages per second. It is unset until
                            it has been measured.
                          format: int64
                          type: integer
                        running:
                          description: Running is the number of them that are known
                            to run.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        to:
                          description: To is the home of their queues.
                          type: string
                      required:
                      - from
                      - links
                      - running
                      - to
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  links:
                    description: Links is the number of relays, each with the shovel
                      that empties it.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  moves:
                    description: Moves lists the clusters between which edits of the
                      classes move queues, or last moved them. QueuePolicies follow
                      these moves.
                    items:
                      description: SplitMove is a move of queues from one target of
                        a split to another.
                      properties:
                        from:
                          description: From is the WorkloadCluster that the queues
                            leave, as namespace/name.
                          type: string
                        to:
                          description: To is their new home, as namespace/name.
                          type: string
                      required:
                      - from
                      - to
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  readAt:
                    description: ReadAt is when the backlogs and rates were read.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  running:
                    description: Running is the number of links that are known to
                      run.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  sourceIdle:
                    description: SourceIdle is true if all queues have moved, the
                      source's relays have been empty and unused for migration.quiet,
                      and no vhost of the source has a connection, a stream or a queue
                      left.
                    type: boolean
                  warnings:
                    description: Warnings name up to ten queues and exchanges whose
                      clients do not get what they would get on one cluster. Once
                      all classes have moved, they also name what is left on the source.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - links
                - readAt
                - running
                type: object
              sourceCluster:
                description: SourceCluster is the WorkloadCluster that the source's
                  connection Secret leads to, as namespace/name, in a split with relays.
                  It is set only if that cluster grants the split's namespace, and
                  stays after the source is removed.
                type: string
              traffic:
                description: Traffic reports the expected gain, the traffic before
                  and after each cutover, and the messages that cross clusters.
                properties:
                  crossings:
                    description: Crossings are the five heaviest flows from a publisher
                      to the queues of another cluster.
                    items:
                      description: SplitCrossing is the messages that one publisher
                        sends through relays to one class. Both clusters queue each
                        of them.
                      properties:
                        estimated:
                          description: Estimated is true if the publisher was inferred
                            from equal rates.
                          type: boolean
                        from:
                          description: From is the cluster that the publisher is connected
                            to.
                          type: string
                        publisher:
                          description: Publisher is unset if the broker's counters
                            do not identify it.
                          type: string
                        queues:
                          description: Queues names the first three queues, and counts
                            the others.
                          type: string
                        rate:
                          description: Rate counts a message once for each queue.
                          type: number
                        remedy:
                          description: Remedy is the change that keeps these messages
                            on one cluster.
                          type: string
                        to:
                          description: To is the home of the queues.
                          type: string
                      required:
                      - from
                      - queues
                      - rate
                      - remedy
                      - to
                      type: object
                    type: array
                    x-kubernetes-list-type: atomic
                  crossingsReadAt:
                    description: CrossingsReadAt is when the crossings were measured.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  cutovers:
                    description: Cutovers compares the traffic before and after the
                      latest cutover of each class.
                    items:
                      description: CutoverTraffic compares the steady traffic of a
                        class before and after its cutover.
                      properties:
                        class:
                          description: Class is the name of the class.
                          type: string
                        flows:
                          description: 'Flows lists up to ten of them: the missing
                            ones, and then the heaviest.'
                          items:
                            description: CutoverFlow is the messages that one user
                              publishes, or that one queue receives or has acknowledged.
                            properties:
                              after:
                                description: After is the rate after the cutover.
                                  It is unset while it is unknown.
                                type: number
                              before:
                                description: Before is the rate before the cutover.
                                type: number
                              name:
                                description: Name describes the flow.
                                type: string
                              state:
                                description: State is Awaited, Resumed, or Released
                                  if the cutover no longer waits for the flow.
                                type: string
                            required:
                            - before
                            - name
                            - state
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        resumed:
                          description: Resumed is the number of them that have been
                            seen again.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        steady:
                          description: Steady is the number of flows that were steady
                            before the cutover.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        unknown:
                          description: Unknown is which traffic could not be compared,
                            and why.
                          type: string
                      required:
                      - class
                      - resumed
                      - steady
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - class
                    x-kubernetes-list-type: map
                  forecast:
                    description: Forecast estimates from the source's traffic whether
                      the plan adds capacity. It is unset until messages have been
                      counted.
                    properties:
                      crossingPercent:
                        description: CrossingPercent is the share of messages whose
                          queue will be on another cluster than their publisher.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      gain:
                        description: Gain is how many times the source's traffic the
                          clusters can carry, if each is as large as the source.
                        type: number
                      lowestGain:
                        description: LowestGain is the gain if all publishers that
                          could not be identified use the least suitable target.
                        type: number
                      publishers:
                        description: Publishers are the ten busiest publishers for
                          which the plan names a Service or a cluster.
                        items:
                          description: SplitPublisher names the address that a publisher
                            should use.
                          properties:
                            application:
                              description: Application is its connection name, user
                                and address.
                              type: string
                            use:
                              description: Use is the Service that it should connect
                                to, or the cluster if its class has no Service.
                              type: string
                          required:
                          - application
                          - use
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      readAt:
                        description: ReadAt is when the traffic was measured.
                        format: date-time
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - crossingPercent
                    - gain
                    - lowestGain
                    - readAt
                    type: object
                  unconsumed:
                    description: Unconsumed names up to ten moved queues that have
                      a backlog and no consumer at their home.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              waitsFor:
                description: WaitsFor shows what the longest-moving queue is waiting
                  for, or why no queue starts.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name must have at most 200 characters, because ConfigMaps are
            named after it
          rule: size(self.metadata.name) <= 200
        - message: spec.source cannot change once the split has relays
          rule: '!has(oldSelf.status) || !has(oldSelf.status.classes) || !has(self.spec.source)
            || has(oldSelf.spec.source) && self.spec.source == oldSelf.spec.source'
        - message: 'spec.source cannot be removed until the source has retired: set
            spec.sourceRetention, and wait for the condition OldQueuesRemoved'
          rule: has(self.spec.source) || !has(oldSelf.spec.source) || !has(oldSelf.status)
            || !(has(oldSelf.status.plan) || has(oldSelf.status.classes)) || has(oldSelf.status.conditions)
            && oldSelf.status.conditions.exists(c, c.type == 'OldQueuesRemoved' &&
            c.status == 'True')
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
