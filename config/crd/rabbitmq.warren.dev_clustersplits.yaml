---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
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
        description: ClusterSplit plans how the queues of one RabbitMQ cluster go
          to several, and moves them when the plan is approved.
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
            description: ClusterSplitSpec says how the queues of one RabbitMQ cluster
              are to be spread over several.
            properties:
              approvedPlan:
                description: |-
                  ApprovedPlan is the hash of the plan that is to be carried out, from status.plan.hash. Queues begin to move when it is that of the plan, and
                  no more of them when something has changed since that matters to those that have not begun: the new plan then has to be approved too.
                maxLength: 8
                pattern: ^([0-9a-f]{8})?$
                type: string
              classes:
                description: |-
                  Classes of work, in their order: a queue belongs to the first class that has a pattern which matches its name, so that the last
                  one may take what is left.
                items:
                  description: SplitClass is one class of work, with the queues that
                    it has and the cluster that they go to.
                  properties:
                    clientsDeclareQuorum:
                      description: |-
                        ClientsDeclareQuorum confirms that applications declare the queues of this class with x-queue-type: quorum, passively, or not at
                        all. If false, queues that become quorum queues are blocked unless the target accepts declarations without a type and as classic.
                        A cluster that Warren creates from a template does.
                      type: boolean
                    fencedUsers:
                      description: |-
                        FencedUsers are users of the source whose applications publish to queues of the class and do not follow the routes. When publishers go to the target, their
                        connections to the source are closed, and they are let in there no more until the ClusterSplit is deleted: start the applications anew with the address of
                        the target. All queues of the class move together then, so give a class of their own to those to which such applications publish.
                      items:
                        maxLength: 255
                        minLength: 1
                        type: string
                      maxItems: 20
                      type: array
                      x-kubernetes-list-type: set
                    loginSecretRef:
                      description: |-
                        LoginSecretRef names a Secret in this namespace with the username and the password by which the applications of the class log in, on the source and on
                        the target. With it they get the Secret NAME-CLASS-binding, for service bindings: all of that Secret, and the address of the cluster that the class is on.
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    name:
                      description: Name of the class, as runtime.
                      maxLength: 40
                      minLength: 1
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                      type: string
                      x-kubernetes-validations:
                      - message: 'a class cannot be named old, nor end with -old:
                          applications find the cluster that a class leaves by such
                          names'
                        rule: self != 'old' && !self.endsWith('-old')
                    ordering:
                      description: |-
                        Ordering of the class; that of migration if unset. So classes whose applications follow the routes can keep their order, while others are started
                        anew with new addresses.
                      enum:
                      - BestEffort
                      - Strict
                      type: string
                    peakRate:
                      description: PeakRate is how many messages a second are published
                        to the queues of the class at its peak. Without it, what was
                        seen last counts.
                      format: int64
                      minimum: 0
                      type: integer
                    queueType:
                      default: Quorum
                      description: 'QueueType that classic queues become: Quorum,
                        or Classic as they are. Quorum queues stay quorum queues.'
                      enum:
                      - Quorum
                      - Classic
                      type: string
                    queues:
                      description: 'Queues are regular expressions on queue names,
                        as those of QueuePolicies: not anchored by themselves.'
                      items:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      maxItems: 64
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    target:
                      description: Target is the cluster that the queues go to. Several
                        classes may have the same.
                      properties:
                        clusterRef:
                          description: ClusterRef names a WorkloadCluster. One in
                            another namespace must list this one in its access.migrationNamespaces.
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
                        messagesPerSecond:
                          description: MessagesPerSecond that the cluster can take,
                            as a Benchmark of it found. Without it nobody can tell
                            whether it is enough.
                          format: int64
                          minimum: 1
                          type: integer
                        template:
                          description: |-
                            Template of a WorkloadCluster that is made when the plan is approved, in this namespace and with the name of the class. It is not changed
                            afterwards, and stays when the ClusterSplit is deleted.
                          properties:
                            spec:
                              description: Spec is that of a WorkloadCluster, with
                                the same fields and defaults. Its workloadClass is
                                the name of the class unless it says another.
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          required:
                          - spec
                          type: object
                      type: object
                      x-kubernetes-validations:
                      - message: name one of clusterRef and template
                        rule: has(self.clusterRef) != has(self.template)
                    vhosts:
                      description: VHosts in which the class has queues; all if unset.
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
                  - message: the cluster of target.template is called after the class,
                      whose name has to begin with a letter
                    rule: '!has(self.target.template) || self.name.matches(''^[a-z]'')'
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              estimate:
                default: {}
                description: Estimate is what the time that messages need is estimated
                  by.
                properties:
                  bytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    default: 12Mi
                    description: BytesPerSecond of message bodies in all.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  messagesPerSecond:
                    default: 2500
                    description: MessagesPerSecond in all.
                    format: int64
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: bytesPerSecond must be more than 0
                  rule: '!has(self.bytesPerSecond) || quantity(self.bytesPerSecond).compareTo(quantity(''0''))
                    > 0'
              migration:
                default: {}
                description: Migration says how queues move.
                properties:
                  maxInFlight:
                    default: 10
                    description: MaxInFlight is how many queues move at once, of all
                      classes together. Queues behind one exchange move together,
                      so there may be more.
                    format: int32
                    maximum: 50
                    minimum: 1
                    type: integer
                  maxPause:
                    default: 10s
                    description: MaxPause is how long the publishers of a queue pause
                      at most, each time, for ordering Strict.
                    type: string
                    x-kubernetes-validations:
                    - message: maxPause is 1s to 1m
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('1m')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  messagesPerSecond:
                    description: MessagesPerSecond that strategy Shovel fetches at
                      most, of all classes together, while old queues are long; as
                      many as the brokers can if unset.
                    format: int64
                    minimum: 1
                    type: integer
                  ordering:
                    default: BestEffort
                    description: |-
                      Ordering: with BestEffort the order of messages is kept on each cluster, with Strict over the move as well: see that of QueueMigrations. When it
                      is changed to BestEffort, that holds for queues on their way too; changed to Strict, for those that have not begun.
                    enum:
                    - BestEffort
                    - Strict
                    type: string
                  quiet:
                    default: 1m
                    description: Quiet is how long nothing may have come to an old
                      queue, and nothing been in it, before it counts as moved.
                    type: string
                    x-kubernetes-validations:
                    - message: 'quiet is 15s to 24h: what brokers say is some seconds
                        late'
                      rule: duration(self) >= duration('15s') && duration(self) <=
                        duration('24h')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  strategy:
                    default: Drain
                    description: |-
                      Strategy: with Drain, consumers empty the old queues, after publishers have gone to the new ones. With Shovel, the targets fetch what is in
                      the old queues, and what publishers still bring there.
                    enum:
                    - Drain
                    - Shovel
                    type: string
                  window:
                    description: Window in which queues begin to move. What has begun
                      goes on after it.
                    properties:
                      cron:
                        description: 'Cron is when it begins, in UTC: minute, hour,
                          day of month, month, day of week, as "0 3 * * SUN".'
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
                type: object
                x-kubernetes-validations:
                - message: ordering Strict needs strategy Shovel
                  rule: '!has(self.ordering) || self.ordering != ''Strict'' || has(self.strategy)
                    && self.strategy == ''Shovel'''
                - message: 'messagesPerSecond needs strategy Shovel: with Drain it
                    is consumers who take the messages'
                  rule: '!has(self.messagesPerSecond) || has(self.strategy) && self.strategy
                    == ''Shovel'''
              paused:
                description: Paused stops each queue where it is. What targets fetch,
                  they go on fetching.
                type: boolean
              sharedQueues:
                description: |-
                  SharedQueues are patterns of queues of which every target gets one, as a dead-letter queue that all classes use. The messages in
                  it go with its class.
                items:
                  maxLength: 1024
                  minLength: 1
                  type: string
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              source:
                description: Source is the cluster that is split.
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
                  SourceRetention is how long old queues stay at least after they have moved, as 168h, and never less than until all queues of the plan have. Then
                  those are deleted that hold nothing, and to which nobody publishes or is connected as a consumer. From there on there is no way back, and RabbitMQ
                  drops what somebody still publishes to them. Without it all of them stay.
                type: string
                x-kubernetes-validations:
                - message: sourceRetention is 0s or longer
                  rule: duration(self) >= duration('0s')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              unassignedQueues:
                default: Refuse
                description: 'UnassignedQueues says what becomes of queues that no
                  class has: Refuse, so that none is forgotten, or Leave them on the
                  source.'
                enum:
                - Refuse
                - Leave
                type: string
            required:
            - classes
            - source
            type: object
            x-kubernetes-validations:
            - message: ordering Strict needs strategy Shovel
              rule: '!self.classes.exists(c, has(c.ordering) && c.ordering == ''Strict'')
                || has(self.migration) && has(self.migration.strategy) && self.migration.strategy
                == ''Shovel'''
            - message: 'a user of fencedUsers is kept out of the source at one moment:
                name each in one class only, which has all queues to which its applications
                publish'
              rule: self.classes.all(c, !has(c.fencedUsers) || c.fencedUsers.all(u,
                self.classes.exists_one(d, has(d.fencedUsers) && u in d.fencedUsers)))
            - message: all classes together have at most 20 fencedUsers
              rule: 'self.classes.map(c, has(c.fencedUsers) ? size(c.fencedUsers)
                : 0).sum() <= 20'
          status:
            description: ClusterSplitStatus is the plan that was made last.
            properties:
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
              moved:
                description: Moved of the queues that are to move, as "612/1829".
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              plan:
                description: Plan in figures. The whole plan, with every queue, is
                  in the ConfigMaps that it names.
                properties:
                  blocked:
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  classes:
                    description: Classes in their order, and last what has none.
                    items:
                      description: SplitClassPlan is the plan of one class in figures.
                        What is absent is not known.
                      properties:
                        blocked:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        bytes:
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
                          description: Messages in the queues that go to the target,
                            and the size of their bodies.
                          format: int64
                          type: integer
                        move:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        name:
                          description: Name of the class; "" for queues that have
                            none.
                          type: string
                        publishRate:
                          description: 'PublishRate in messages a second: peakRate
                            of the spec, or what was seen.'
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
                    description: ConfigMaps that hold the whole plan as JSON, packed
                      by gzip, in this order.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  findings:
                    description: 'Findings: what is in the way first, then what is
                      to be known.'
                    items:
                      description: SplitFinding is what several queues, exchanges
                        or clusters have in common.
                      properties:
                        about:
                          description: About says what is counted, as queues.
                          type: string
                        count:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        examples:
                          description: Examples, at most three.
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        inTheWay:
                          description: 'InTheWay: nothing can be split before somebody
                            has decided.'
                          type: boolean
                        message:
                          description: Message says what it means and what to do.
                          type: string
                        reason:
                          description: Reason in CamelCase, as Unassigned.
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
                    description: Hash of all that matters to the plan. It stays when
                      messages, consumers and queues of applications' own come and
                      go.
                    type: string
                  move:
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  queues:
                    description: Queues in all; those that move, stay and are blocked
                      add up to them.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  readAt:
                    description: ReadAt is when the figures were read. They are renewed
                      after ten minutes, or with the revision.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  revision:
                    description: Revision is another one when something is in the
                      way that was not, or is not any more.
                    type: string
                  source:
                    description: Source as it is called here, with its version.
                    type: string
                  stay:
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  targets:
                    description: Targets with what they get, and whether they are
                      large enough.
                    items:
                      description: SplitTargetPlan is what a target gets.
                      properties:
                        disk:
                          type: string
                        memory:
                          type: string
                        name:
                          type: string
                        queues:
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        rate:
                          description: Rate, Disk and Memory are Enough, TooLittle
                            or Unknown for what is planned, with 30 % more than today.
                          type: string
                        version:
                          description: Version of its RabbitMQ; absent when it is
                            not known.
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
              waitsFor:
                description: WaitsFor is what the queue waits for that has been moving
                  longest, or why none begins.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name may have at most 200 characters: ConfigMaps are called
            after it'
          rule: size(self.metadata.name) <= 200
    served: true
    storage: true
    subresources:
      status: {}
