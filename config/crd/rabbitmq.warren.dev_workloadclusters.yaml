---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: workloadclusters.rabbitmq.warren.dev
spec:
  group: rabbitmq.warren.dev
  names:
    categories:
    - warren
    kind: WorkloadCluster
    listKind: WorkloadClusterList
    plural: workloadclusters
    shortNames:
    - wlc
    singular: workloadcluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.workloadClass
      name: Class
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.readyNodes
      name: Nodes
      type: string
    - jsonPath: .status.version
      name: Version
      type: string
    - jsonPath: .status.tuning[?(@.name=="cpuLimit")].value
      name: CPU
      type: string
    - jsonPath: .status.schedulers
      name: Schedulers
      type: string
    - jsonPath: .status.memory
      name: Memory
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
        description: WorkloadCluster is a RabbitMQ cluster for one workload class.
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
            description: WorkloadClusterSpec is the desired state of a RabbitMQ cluster
              for one workload class.
            properties:
              access:
                description: Access grants other namespaces access to this cluster.
                  A change restarts no pod.
                properties:
                  migrationNamespaces:
                    description: MigrationNamespaces lists the namespaces whose QueueMigrations
                      and ClusterSplits may use this cluster as source or target;
                      "*" means all. Such a namespace can move the messages of any
                      queue out of the cluster.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 128
                    type: array
                    x-kubernetes-list-type: set
                  policyNamespaces:
                    description: PolicyNamespaces lists the namespaces whose QueuePolicies
                      may name or select this cluster; "*" means all.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 128
                    type: array
                    x-kubernetes-list-type: set
                  userNamespaces:
                    description: UserNamespaces lists the namespaces whose WorkloadUsers
                      may name or select this cluster; "*" means all. Such a namespace
                      can give itself access to the messages of any vhost. Removing
                      a namespace deletes its users.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 128
                    type: array
                    x-kubernetes-list-type: set
                type: object
              admin:
                description: Admin configures the broker administrator. If unset,
                  Warren creates one with a random password.
                properties:
                  rotation:
                    description: Rotation is any text, such as a date. Whenever it
                      changes, the administrator gets a new random password. No pod
                      restarts.
                    maxLength: 100
                    minLength: 1
                    type: string
                  secretRef:
                    description: SecretRef names a Secret in this namespace with the
                      keys username and password, managed by you or by a tool such
                      as Vault or External Secrets. Warren only reads it, and applies
                      every change to the broker. No RabbitMQ node is created until
                      the Secret exists.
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
                - message: 'rotation cannot be set with secretRef: change the password
                    in that Secret instead'
                  rule: '!(has(self.secretRef) && has(self.rotation))'
              adopt:
                description: Adopt takes over the running cluster of the same name
                  in place, with one rolling restart. Nothing changes until you approve
                  status.adoption. It cannot be added or removed later.
                properties:
                  from:
                    description: From is the Kind of the object that runs the cluster
                      now. That object has the name and namespace of the WorkloadCluster.
                    enum:
                    - RabbitmqCluster
                    type: string
                required:
                - from
                type: object
              advancedConfig:
                description: 'AdvancedConfig is the content of advanced.config: Erlang
                  terms for settings that rabbitmq.conf has no key for. Syntax errors,
                  settings that Warren sets itself, and passwords are rejected before
                  any pod restarts. A change restarts the pods, one at a time.'
                maxLength: 65536
                minLength: 1
                type: string
              advancedConfigFrom:
                description: 'AdvancedConfigFrom reads advanced.config from a Secret
                  or a ConfigMap: the entry "advanced.config", or else the only entry.
                  It replaces advancedConfig and is validated like it, except that
                  a Secret may contain passwords. It is read once per poll interval,
                  and a change restarts the pods, one at a time.'
                properties:
                  configMapRef:
                    description: ConfigMapRef names a ConfigMap.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  secretRef:
                    description: SecretRef names a Secret. Its values are only ever
                      copied to other Secrets.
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
                - message: set exactly one of secretRef and configMapRef
                  rule: has(self.secretRef) != has(self.configMapRef)
              config:
                description: Config lists additional lines of rabbitmq.conf. Keys
                  that the version does not know, that Warren sets itself, or that
                  belong to a disabled plugin are rejected before any pod restarts.
                  A line that only repeats Warren's own value is accepted. A change
                  restarts the pods, one at a time.
                items:
                  description: ConfigLine is one line of rabbitmq.conf.
                  properties:
                    key:
                      description: Key of the setting, such as "log.console.level".
                      maxLength: 253
                      minLength: 1
                      pattern: ^[^\s=#]+$
                      type: string
                    unchecked:
                      description: Unchecked allows a key that Warren does not know,
                        such as one of a plugin in a custom image. If RabbitMQ does
                        not know it either, the node fails to boot and the rolling
                        update stops there. Keys that Warren sets are still rejected.
                      type: boolean
                    value:
                      description: 'Value of the setting, on one line. A # would start
                        a comment, so a value that contains one is single-quoted from
                        RabbitMQ 3.13.7 and rejected for earlier versions. Anyone
                        who can read the WorkloadCluster can see it, so put passwords
                        in a Secret in configFrom.'
                      maxLength: 4096
                      minLength: 1
                      pattern: ^[^\r\n]+$
                      type: string
                  required:
                  - key
                  - value
                  type: object
                maxItems: 256
                type: array
                x-kubernetes-list-map-keys:
                - key
                x-kubernetes-list-type: map
              configFrom:
                description: ConfigFrom lists Secrets and ConfigMaps with additional
                  lines of rabbitmq.conf, validated like config. Values from a Secret
                  are only ever copied to other Secrets. The sources are read once
                  per poll interval (30s by default). A change restarts the pods,
                  one at a time.
                items:
                  description: ConfigSource is a Secret or a ConfigMap with lines
                    of rabbitmq.conf.
                  properties:
                    configMapRef:
                      description: ConfigMapRef names a ConfigMap in the same namespace,
                        with the same format as the Secret.
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    secretRef:
                      description: SecretRef names a Secret in the same namespace.
                        An entry whose name ends in ".conf" holds lines of rabbitmq.conf.
                        Any other entry is one setting, with the entry's name as its
                        key, such as "auth_ldap.dn_lookup_bind.password".
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    unchecked:
                      description: Unchecked allows keys that Warren does not know,
                        such as those of a plugin in a custom image.
                      type: boolean
                  type: object
                  x-kubernetes-validations:
                  - message: set exactly one of secretRef and configMapRef
                    rule: has(self.secretRef) != has(self.configMapRef)
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              connections:
                description: Connections limits client connections and channels on
                  each node. If unset, RabbitMQ's defaults apply. A change restarts
                  the pods, one at a time.
                properties:
                  handshakeTimeout:
                    default: 30s
                    description: 'HandshakeTimeout is how long a connection may take
                      to open. With RabbitMQ''s default of 10s, a node that is busy
                      with thousands of connections drops clients, which then retry.
                      Default: 30s.'
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  listenBacklog:
                    default: 4096
                    description: 'ListenBacklog is the number of connections that
                      can wait to be accepted. When all clients reconnect at once,
                      those beyond it are dropped and must retry. RabbitMQ''s default
                      is 128. The kernel caps it at net.core.somaxconn. Default: 4096.'
                    format: int32
                    maximum: 65535
                    minimum: 16
                    type: integer
                  maxChannels:
                    default: 2047
                    description: 'MaxChannels is the maximum number of channels per
                      connection. 2047 is RabbitMQ''s default; clients should need
                      less than a tenth of that. Default: 2047.'
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  maxChannelsPerNode:
                    description: MaxChannelsPerNode is the maximum number of channels
                      per node, across all connections. Requires RabbitMQ 3.12.13
                      or later.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                  maxPerNode:
                    description: MaxPerNode is the maximum number of connections on
                      each AMQP listener of a node, with and without TLS. Additional
                      connections are rejected. If unset, only memory limits them.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: handshakeTimeout must be between 1s and 5m
                  rule: '!has(self.handshakeTimeout) || duration(self.handshakeTimeout)
                    >= duration(''1s'') && duration(self.handshakeTimeout) <= duration(''5m'')'
              defaults:
                description: Defaults sets the default queue type and a catch-all
                  dead-letter queue. A change restarts no pod.
                properties:
                  deadLetter:
                    description: DeadLetter creates a dead-letter exchange with a
                      catch-all queue for dead-lettered messages that match no other
                      binding.
                    properties:
                      exchange:
                        default: dlx
                        description: 'Exchange is the name that queues and policies
                          can use as their dead-letter exchange. It routes each message
                          to the queues bound with its routing key or, if there are
                          none, through its alternate exchange to the catch-all queue.
                          Default: dlx.'
                        maxLength: 240
                        pattern: ^[^\r\n]+$
                        type: string
                      queue:
                        description: Queue is the name of the catch-all queue, a quorum
                          queue. Defaults to "<workloadClass>.dead-letters".
                        maxLength: 255
                        pattern: ^[^\r\n]+$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: exchange and queue cannot start with amq., a prefix
                        that RabbitMQ reserves
                      rule: '!self.exchange.startsWith(''amq.'') && (!has(self.queue)
                        || !self.queue.startsWith(''amq.''))'
                  queueType:
                    description: 'QueueType is the type of queues that clients declare
                      without a type: Quorum or Classic. Existing queues keep their
                      type. Quorum requires RabbitMQ 3.11.12 or later.'
                    enum:
                    - Quorum
                    - Classic
                    type: string
                  vhosts:
                    description: 'VHosts lists the vhosts that get the defaults. Defaults
                      to "/". Vhosts are not created: a missing one gets the defaults
                      once it exists.'
                    items:
                      maxLength: 255
                      minLength: 1
                      type: string
                    maxItems: 32
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                type: object
              definitionsBackup:
                default: {}
                description: 'DefinitionsBackup specifies when the broker''s definitions
                  are backed up: vhosts, users with password hashes, permissions,
                  policies, exchanges, queues and bindings, but no messages. Each
                  backup is a Secret that definitionsFrom can read directly.'
                properties:
                  beforeChanges:
                    default: Always
                    description: 'BeforeChanges is Always or Never. With Always, definitions
                      are backed up before an upgrade to another release series, and
                      once before a scale-in removes the first node or queue. These
                      operations wait for the backup. Default: Always.'
                    enum:
                    - Always
                    - Never
                    type: string
                  cron:
                    description: 'Cron schedules additional backups, in UTC: minute,
                      hour, day of month, month, day of week, such as "0 2 * * *".'
                    maxLength: 100
                    pattern: ^[^\s@=]+(\s+[^\s@=]+){4}$
                    type: string
                  keep:
                    default: 5
                    description: 'Keep is the number of backup Secrets to keep; the
                      oldest are deleted. A Secret named in definitionsFrom of any
                      cluster in the namespace is never deleted. Default: 5.'
                    format: int32
                    maximum: 50
                    minimum: 1
                    type: integer
                type: object
              definitionsFrom:
                description: 'DefinitionsFrom names a definitions export to keep applied:
                  Warren restores missing or modified objects where that loses nothing.
                  Existing queues and exchanges are never modified, and nothing is
                  ever deleted. A change restarts no pod.'
                properties:
                  configMapRef:
                    description: ConfigMapRef names a ConfigMap in the same namespace.
                      Note that an export contains password hashes, and the plaintext
                      passwords of shovels.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  secretRef:
                    description: SecretRef names a Secret in the same namespace.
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
                - message: set exactly one of secretRef and configMapRef
                  rule: has(self.secretRef) != has(self.configMapRef)
              disk:
                description: Disk tunes the disk alarm. A change restarts the pods,
                  one at a time.
                properties:
                  freeLimit:
                    anyOf:
                    - type: integer
                    - type: string
                    description: FreeLimit is the free disk space below which publishers
                      are blocked. Defaults to a tenth of the volume, but at least
                      512Mi and twice the Raft write-ahead log, and at most half of
                      the volume.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                type: object
              env:
                description: Env lists environment variables for RabbitMQ. Variables
                  that Warren sets, or that override its settings, are rejected. A
                  change restarts the pods, one at a time.
                items:
                  description: EnvironmentLine is an environment variable of RabbitMQ.
                  properties:
                    name:
                      description: Name of the variable, such as "RABBITMQ_MAX_NUMBER_OF_PROCESSES".
                      maxLength: 253
                      pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                      type: string
                    value:
                      description: Value is used literally. Anyone who can read the
                        WorkloadCluster can see it, so put passwords in a Secret in
                        envFrom.
                      maxLength: 4096
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 64
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              envFrom:
                description: EnvFrom lists Secrets and ConfigMaps with additional
                  environment variables, one per entry. They are validated like env,
                  except that a Secret may contain sensitive values. They are read
                  once per poll interval, and a change restarts the pods, one at a
                  time.
                items:
                  description: Source is a Secret or a ConfigMap in the same namespace.
                  properties:
                    configMapRef:
                      description: ConfigMapRef names a ConfigMap.
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    secretRef:
                      description: SecretRef names a Secret. Its values are only ever
                        copied to other Secrets.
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
                  - message: set exactly one of secretRef and configMapRef
                    rule: has(self.secretRef) != has(self.configMapRef)
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              erlang:
                default: {}
                description: Erlang tunes the Erlang virtual machine.
                properties:
                  additionalFlags:
                    description: 'AdditionalFlags of the Erlang VM, one with its value
                      in each item: "+P 2000000" or "-kernel net_ticktime 30". Flags
                      that the operator sets are rejected. A change restarts the pods.'
                    items:
                      maxLength: 256
                      pattern: ^[-+][A-Za-z][!-~]*( [!-~]+)*$
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: 'the operator sets the number of schedulers: use erlang.schedulers
                        instead of +S and +SP'
                      rule: self.all(f, !f.matches('^[+]S($|[^D])'))
                    - message: 'the operator sets the binding of schedulers: use erlang.bindType
                        instead of +stbt, +sbt and +sct'
                      rule: self.all(f, !f.matches('^[+](stbt|sbt|sct)'))
                    - message: 'the operator sets the limit of Erlang ports: use connections.maxPerNode
                        instead of +Q'
                      rule: self.all(f, !f.startsWith('+Q'))
                  bindType:
                    default: Unbound
                    description: 'BindType specifies how schedulers are bound to CPUs.
                      Binding starts at the first CPU of the Kubernetes node, so it
                      helps only a pod with exclusive CPUs, and slows down pods that
                      share a Kubernetes node. A change restarts the pods, one at
                      a time. Default: Unbound.'
                    enum:
                    - Unbound
                    - NoSpread
                    - ThreadSpread
                    - ProcessorSpread
                    - Spread
                    - NoNodeThreadSpread
                    - NoNodeProcessorSpread
                    - ThreadNoNodeProcessorSpread
                    - DefaultBind
                    type: string
                  inetConfig:
                    description: 'InetConfig configures Erlang''s name resolver with
                      terms such as "{lookup, [file, dns]}.", appended to the lines
                      that Warren writes. Most clusters do not need it: by default,
                      names resolve as in any pod. It is validated before any pod
                      restarts. A change restarts the pods, one at a time.'
                    maxLength: 8192
                    minLength: 1
                    type: string
                  schedulers:
                    default: {}
                    description: Schedulers specifies how many scheduler threads run
                      Erlang code.
                    properties:
                      count:
                        description: Count of schedulers in mode Fixed. A change restarts
                          the pods, one at a time.
                        format: int32
                        maximum: 1024
                        minimum: 1
                        type: integer
                      max:
                        description: Max is the maximum count in mode Auto. Defaults
                          to twice the whole CPUs of the limit. This many threads
                          are started, so a change restarts the pods.
                        format: int32
                        maximum: 1024
                        minimum: 1
                        type: integer
                      min:
                        description: Min is the minimum count in mode Auto. Defaults
                          to 1.
                        format: int32
                        maximum: 1024
                        minimum: 1
                        type: integer
                      mode:
                        default: FromCPULimit
                        description: 'Mode is FromCPULimit (one scheduler per whole
                          CPU of the limit, at least 1), Fixed (count), or Auto. Auto
                          starts with one per whole CPU and tests under load, without
                          restarts, whether another count between min and max performs
                          better. Default: FromCPULimit.'
                        enum:
                        - FromCPULimit
                        - Fixed
                        - Auto
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: count is required with mode Fixed, and not allowed
                        with other modes
                      rule: (has(self.mode) && self.mode == 'Fixed') == has(self.count)
                    - message: min and max require mode Auto
                      rule: has(self.mode) && self.mode == 'Auto' || !has(self.min)
                        && !has(self.max)
                    - message: min must not exceed max
                      rule: '!has(self.min) || !has(self.max) || self.min <= self.max'
                  watchdog:
                    description: Watchdog is Erlang code inside each node. It restarts
                      a node whose boot hangs, and closes the client connections of
                      one that is cut off from the majority. Disabled runs RabbitMQ
                      without it; Enabled if unset. A change restarts the pods, one
                      at a time.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                type: object
              image:
                description: Image overrides the default image for the version. If
                  its tag does not start with a version, also set version. A change
                  restarts the pods, one at a time.
                maxLength: 512
                minLength: 1
                type: string
              inherit:
                description: Inherit copies labels and annotations from the WorkloadCluster
                  to its objects, except pods and volumes. A change restarts no pod.
                properties:
                  annotations:
                    description: Annotations lists the annotation keys to copy.
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - message: 'inherit cannot list a key of Kubernetes, Warren, Helm
                        or a GitOps tool: that tool could modify or prune the objects
                        that have it'
                      rule: self.all(k, !k.matches('(^|[.])(kubernetes[.]io|k8s[.]io|warren[.]dev|argoproj[.]io|helm[.]sh|fluxcd[.]io|k14s[.]io|cattle[.]io)/'))
                  labels:
                    description: Labels lists the label keys to copy, such as "team".
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - message: 'inherit cannot list a key of Kubernetes, Warren, Helm
                        or a GitOps tool: that tool could modify or prune the objects
                        that have it'
                      rule: self.all(k, !k.matches('(^|[.])(kubernetes[.]io|k8s[.]io|warren[.]dev|argoproj[.]io|helm[.]sh|fluxcd[.]io|k14s[.]io|cattle[.]io)/'))
                type: object
              jobs:
                description: Jobs that run RabbitMQ's command line tools get pod.labels
                  and pod.annotations; this adds to them or overrides them. A change
                  restarts no pod.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the pods, such as one that turns off
                      the sidecar of a service mesh.
                    maxProperties: 32
                    type: object
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels of the Jobs and their pods.
                    maxProperties: 32
                    type: object
                type: object
                x-kubernetes-validations:
                - message: labels with the prefix rabbitmq.warren.dev/ are reserved
                    by Warren
                  rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
              limits:
                description: Limits sets cluster-wide limits for vhosts and users.
                  A change restarts no pod.
                properties:
                  users:
                    description: Users lists per-user limits.
                    items:
                      description: UserLimits are the limits of one user.
                      properties:
                        maxChannels:
                          description: MaxChannels is the maximum number of concurrent
                            channels, across all connections.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        maxConnections:
                          description: MaxConnections is the maximum number of concurrent
                            connections. 0 locks the user out.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        name:
                          description: Name of the user.
                          maxLength: 255
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: set maxConnections or maxChannels
                        rule: has(self.maxConnections) || has(self.maxChannels)
                    maxItems: 256
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  vhosts:
                    description: VHosts lists per-vhost limits.
                    items:
                      description: VHostLimits are the limits of one vhost.
                      properties:
                        maxConnections:
                          description: MaxConnections is the maximum number of concurrent
                            connections. 0 rejects all connections.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        maxQueues:
                          description: MaxQueues is the maximum number of queues.
                            0 prevents declaring any. Existing queues are kept.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        name:
                          description: Name of the vhost, such as "/".
                          maxLength: 255
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: set maxConnections or maxQueues
                        rule: has(self.maxConnections) || has(self.maxQueues)
                    maxItems: 256
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                type: object
              managementUI:
                description: ManagementUI creates an Ingress or an HTTPRoute for the
                  management UI. A change restarts no pod.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the Ingress or HTTPRoute.
                    maxProperties: 32
                    type: object
                  host:
                    description: Host is the DNS name of the UI.
                    maxLength: 253
                    pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?\.)*[a-z]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  httpRoute:
                    description: HTTPRoute creates an HTTPRoute. It needs the CustomResourceDefinitions
                      of the Gateway API.
                    properties:
                      parentRefs:
                        description: ParentRefs are the Gateways that the route attaches
                          to.
                        items:
                          description: GatewayReference names a Gateway.
                          properties:
                            name:
                              description: Name of the Gateway.
                              maxLength: 253
                              minLength: 1
                              type: string
                            namespace:
                              description: Namespace of the Gateway; the cluster's
                                own if unset.
                              maxLength: 63
                              type: string
                            sectionName:
                              description: SectionName is one listener of the Gateway;
                                all of them if unset.
                              maxLength: 253
                              type: string
                          required:
                          - name
                          type: object
                        maxItems: 8
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: atomic
                    required:
                    - parentRefs
                    type: object
                  ingress:
                    description: Ingress creates an Ingress.
                    properties:
                      className:
                        description: ClassName is the IngressClass; the default class
                          if unset.
                        maxLength: 253
                        minLength: 1
                        type: string
                      tlsSecretRef:
                        description: TLSSecretRef names the Secret with the certificate
                          that the ingress controller serves for the host.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    type: object
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels of the Ingress or HTTPRoute. The operator's
                      own take precedence.
                    maxProperties: 32
                    type: object
                  path:
                    description: 'Path is the prefix that is routed; "/" if unset.
                      It is not rewritten: set management.path_prefix in config to
                      the same value.'
                    maxLength: 253
                    pattern: ^/([-\w~]+/?)*$
                    type: string
                required:
                - host
                type: object
                x-kubernetes-validations:
                - message: set one of managementUI.ingress and managementUI.httpRoute
                  rule: has(self.ingress) != has(self.httpRoute)
                - message: labels with the prefix rabbitmq.warren.dev/ are the operator's
                    own
                  rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
                - message: annotations with the prefix rabbitmq.warren.dev/ are the
                    operator's own
                  rule: '!has(self.annotations) || self.annotations.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
              memory:
                default: {}
                description: Memory tunes the memory alarm. A change restarts the
                  pods, one at a time.
                properties:
                  highWatermark:
                    default: 0.6
                    description: 'HighWatermark is the fraction of the memory limit,
                      after headroom for the runtime and the page cache, above which
                      publishers are blocked. Default: 0.6.'
                    maximum: 0.9
                    minimum: 0.1
                    type: number
                type: object
              network:
                default: {}
                description: Network configures IP families and the NetworkPolicy.
                properties:
                  ipFamilies:
                    description: IPFamilies of the cluster's Services, primary family
                      first. Defaults to those of the Kubernetes cluster. With only
                      IPv6, the RabbitMQ nodes also communicate with each other over
                      IPv6.
                    items:
                      description: IPFamily represents the IP Family (IPv4 or IPv6).
                        This type is used to express the family of an IP expressed
                        by a type (e.g. service.spec.ipFamilies).
                      enum:
                      - IPv4
                      - IPv6
                      type: string
                    maxItems: 2
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: network.ipFamilies lists a family twice
                      rule: size(self) == 1 || self[0] != self[1]
                  ipFamilyPolicy:
                    description: IPFamilyPolicy of the Services, with the same meaning
                      as in a Service.
                    enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                    type: string
                  policy:
                    default: {}
                    description: Policy specifies who can connect to the RabbitMQ
                      nodes. Inter-node ports are closed to all other peers. A change
                      restarts no pod.
                    properties:
                      clients:
                        default: {}
                        description: Clients controls access to AMQP and to plugin
                          protocols such as MQTT, STOMP and streams. The shovels and
                          federation links of ClusterSplits and QueueMigrations between
                          WorkloadClusters always have access.
                        properties:
                          allow:
                            default: Everyone
                            description: 'Allow is Everyone, or Listed to allow only
                              the peers in from. Default: Everyone.'
                            enum:
                            - Everyone
                            - Listed
                            type: string
                          from:
                            description: From lists the peers allowed to connect.
                              If empty, only the operator and Benchmark pods can connect.
                            items:
                              description: NetworkPeer selects pods or IP addresses,
                                as in a Kubernetes NetworkPolicy.
                              properties:
                                ipBlock:
                                  description: IPBlock selects IP addresses outside
                                    the Kubernetes cluster.
                                  properties:
                                    cidr:
                                      description: CIDR is the allowed range, such
                                        as 10.0.0.0/8 or fd00::/8.
                                      format: cidr
                                      maxLength: 50
                                      type: string
                                    except:
                                      description: Except lists ranges within cidr
                                        that are not allowed.
                                      items:
                                        format: cidr
                                        maxLength: 50
                                        type: string
                                      maxItems: 16
                                      type: array
                                      x-kubernetes-list-type: set
                                  required:
                                  - cidr
                                  type: object
                                namespaceSelector:
                                  description: NamespaceSelector selects the namespaces
                                    of the pods. {} selects all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                podSelector:
                                  description: PodSelector selects pods, in the cluster's
                                    namespace unless namespaceSelector is set. {}
                                    selects all pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                              type: object
                              x-kubernetes-validations:
                              - message: set either ipBlock, or one or both of podSelector
                                  and namespaceSelector
                                rule: has(self.ipBlock) != (has(self.podSelector)
                                  || has(self.namespaceSelector))
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                        x-kubernetes-validations:
                        - message: 'from requires allow: Listed'
                          rule: '!has(self.from) || has(self.allow) && self.allow
                            == ''Listed'''
                      furtherPorts:
                        description: FurtherPorts lists additional ports that are
                          open to everyone, such as those opened by advancedConfig
                          or by plugins in a custom image. Ports of containers in
                          pod.containers need not be listed.
                        items:
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: set
                      management:
                        default: {}
                        description: Management controls access to the management
                          API and UI. The operator always has access.
                        properties:
                          allow:
                            default: Everyone
                            description: 'Allow is Everyone, or Listed to allow only
                              the peers in from. Default: Everyone.'
                            enum:
                            - Everyone
                            - Listed
                            type: string
                          from:
                            description: From lists the peers allowed to connect.
                              If empty, only the operator and Benchmark pods can connect.
                            items:
                              description: NetworkPeer selects pods or IP addresses,
                                as in a Kubernetes NetworkPolicy.
                              properties:
                                ipBlock:
                                  description: IPBlock selects IP addresses outside
                                    the Kubernetes cluster.
                                  properties:
                                    cidr:
                                      description: CIDR is the allowed range, such
                                        as 10.0.0.0/8 or fd00::/8.
                                      format: cidr
                                      maxLength: 50
                                      type: string
                                    except:
                                      description: Except lists ranges within cidr
                                        that are not allowed.
                                      items:
                                        format: cidr
                                        maxLength: 50
                                        type: string
                                      maxItems: 16
                                      type: array
                                      x-kubernetes-list-type: set
                                  required:
                                  - cidr
                                  type: object
                                namespaceSelector:
                                  description: NamespaceSelector selects the namespaces
                                    of the pods. {} selects all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                podSelector:
                                  description: PodSelector selects pods, in the cluster's
                                    namespace unless namespaceSelector is set. {}
                                    selects all pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                              type: object
                              x-kubernetes-validations:
                              - message: set either ipBlock, or one or both of podSelector
                                  and namespaceSelector
                                rule: has(self.ipBlock) != (has(self.podSelector)
                                  || has(self.namespaceSelector))
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                        x-kubernetes-validations:
                        - message: 'from requires allow: Listed'
                          rule: '!has(self.from) || has(self.allow) && self.allow
                            == ''Listed'''
                      mode:
                        default: Enforce
                        description: 'Mode is Enforce to create a NetworkPolicy, or
                          None to create none. Default: Enforce.'
                        enum:
                        - Enforce
                        - None
                        type: string
                      monitoring:
                        default: {}
                        description: Monitoring controls access to the Prometheus
                          endpoint, which shows the names of vhosts and queues without
                          a login. The operator always has access.
                        properties:
                          allow:
                            default: Namespace
                            description: 'Allow is Namespace, Listed or Everyone.
                              Namespace allows the pods of the cluster''s namespace,
                              the Prometheus that the operator is configured with
                              (metrics.prometheus in the chart), and the peers in
                              from. Listed allows only the peers in from. Default:
                              Namespace.'
                            enum:
                            - Everyone
                            - Listed
                            - Namespace
                            type: string
                          from:
                            description: From lists the peers allowed to connect,
                              besides the operator and Benchmark pods.
                            items:
                              description: NetworkPeer selects pods or IP addresses,
                                as in a Kubernetes NetworkPolicy.
                              properties:
                                ipBlock:
                                  description: IPBlock selects IP addresses outside
                                    the Kubernetes cluster.
                                  properties:
                                    cidr:
                                      description: CIDR is the allowed range, such
                                        as 10.0.0.0/8 or fd00::/8.
                                      format: cidr
                                      maxLength: 50
                                      type: string
                                    except:
                                      description: Except lists ranges within cidr
                                        that are not allowed.
                                      items:
                                        format: cidr
                                        maxLength: 50
                                        type: string
                                      maxItems: 16
                                      type: array
                                      x-kubernetes-list-type: set
                                  required:
                                  - cidr
                                  type: object
                                namespaceSelector:
                                  description: NamespaceSelector selects the namespaces
                                    of the pods. {} selects all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                podSelector:
                                  description: PodSelector selects pods, in the cluster's
                                    namespace unless namespaceSelector is set. {}
                                    selects all pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                              type: object
                              x-kubernetes-validations:
                              - message: set either ipBlock, or one or both of podSelector
                                  and namespaceSelector
                                rule: has(self.ipBlock) != (has(self.podSelector)
                                  || has(self.namespaceSelector))
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                        x-kubernetes-validations:
                        - message: 'from requires allow: Listed or Namespace'
                          rule: '!has(self.from) || has(self.allow) && self.allow
                            != ''Everyone'''
                    type: object
                type: object
              paused:
                description: Paused stops Warren from changing this cluster. The status
                  is still updated, and deletion still works.
                type: boolean
              plugins:
                description: Plugins lists plugins to enable in addition to those
                  that Warren requires. Added plugins are enabled on the running nodes.
                  Removing one restarts the pods, one at a time.
                items:
                  maxLength: 100
                  pattern: ^[a-z][a-z0-9_]*$
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              pluginsFrom:
                description: PluginsFrom lists directories with the files of community
                  plugins, which uncheckedPlugins enables. A change restarts the pods.
                items:
                  description: PluginSource is a directory with plugins, as .ez files
                    or unpacked.
                  properties:
                    image:
                      description: Image from which an init container copies the directory.
                        It must have the command cp.
                      maxLength: 512
                      minLength: 1
                      type: string
                    path:
                      description: Path of the directory in the image or the volume;
                        the root of the volume if unset.
                      maxLength: 512
                      pattern: ^/[-\w./]*$
                      type: string
                    volume:
                      description: Volume names one of pod.volumes, such as an emptyDir
                        that one of pod.initContainers fills.
                      maxLength: 63
                      minLength: 1
                      type: string
                  type: object
                  x-kubernetes-validations:
                  - message: an item of pluginsFrom has one of image and volume
                    rule: has(self.image) != has(self.volume)
                  - message: set path to the directory of the image that has the plugins
                    rule: '!has(self.image) || has(self.path) && self.path != ''/'''
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              pod:
                description: Pod adds metadata, volumes and containers to the pods.
                  A change restarts them, one at a time.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations to add to the pods.
                    maxProperties: 32
                    type: object
                  containers:
                    description: Containers lists sidecar containers that run next
                      to RabbitMQ.
                    items:
                      description: 'ExtraContainer is an additional container of the
                        pods. It runs under the restricted Pod Security Standard:
                        as the RabbitMQ user, with a read-only root file system and
                        no capabilities.'
                      properties:
                        args:
                          items:
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        command:
                          items:
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        env:
                          items:
                            description: EnvVar represents an environment variable
                              present in a Container.
                            properties:
                              name:
                                description: Name of the environment variable. May
                                  consist of any printable ASCII characters except
                                  '='.
                                type: string
                              value:
                                description: 'Variable references $(VAR_NAME) are
                                  expanded using the previously defined environment
                                  variables in the container and any service environment
                                  variables. If a variable cannot be resolved, the
                                  reference in the input string will be unchanged.
                                  Double $$ are reduced to a single $, which allows
                                  for escaping the $(VAR_NAME) syntax: i.e. "$$(VAR_NAME)"
                                  will produce the string literal "$(VAR_NAME)". Escaped
                                  references will never be expanded, regardless of
                                  whether the variable exists or not. Defaults to
                                  "".'
                                type: string
                              valueFrom:
                                description: Source for the environment variable's
                                  value. Cannot be used if value is not empty.
                                properties:
                                  configMapKeyRef:
                                    description: Selects a key of a ConfigMap.
                                    properties:
                                      key:
                                        description: The key to select from the ConfigMap's
                                          Data field. Keys in the BinaryData field
                                          are not currently propagated to container
                                          env vars.
                                        type: string
                                      name:
                                        default: ""
                                        description: 'Name of the referent. This field
                                          is effectively required, but due to backwards
                                          compatibility is allowed to be empty. Instances
                                          of this type with an empty value here are
                                          almost certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                        type: string
                                      optional:
                                        description: Specify whether the ConfigMap
                                          or its key must be defined
                                        type: boolean
                                    required:
                                    - key
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  fieldRef:
                                    description: 'Selects a field of the pod: supports
                                      metadata.name, metadata.namespace, `metadata.labels[''<KEY>'']`,
                                      `metadata.annotations[''<KEY>'']`, spec.nodeName,
                                      spec.serviceAccountName, status.hostIP, status.podIP,
                                      status.podIPs.'
                                    properties:
                                      apiVersion:
                                        description: Version of the schema the FieldPath
                                          is written in terms of, defaults to "v1".
                                        type: string
                                      fieldPath:
                                        description: Path of the field to select in
                                          the specified API version.
                                        type: string
                                    required:
                                    - fieldPath
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  fileKeyRef:
                                    description: FileKeyRef selects a key of the env
                                      file. Requires the EnvFiles feature gate to
                                      be enabled.
                                    properties:
                                      key:
                                        description: The key within the env file.
                                          An invalid key will prevent the pod from
                                          starting. The keys defined within a source
                                          may consist of any printable ASCII characters
                                          except '='. During Alpha stage of the EnvFiles
                                          feature gate, the key size is limited to
                                          128 characters.
                                        type: string
                                      optional:
                                        default: false
                                        description: |-
                                          Specify whether the file or its key must be defined. If the file or key does not exist, then the env var is not published. If optional is set to true and the specified key does not exist, the environment variable will not be set in the Pod's containers.

                                          If optional is set to false and the specified key does not exist, an error will be returned during Pod creation. Default: false.
                                        type: boolean
                                      path:
                                        description: The path within the volume from
                                          which to select the file. Must be relative
                                          and may not contain the '..' path or start
                                          with '..'.
                                        type: string
                                      volumeName:
                                        description: The name of the volume mount
                                          containing the env file.
                                        type: string
                                    required:
                                    - key
                                    - path
                                    - volumeName
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  resourceFieldRef:
                                    description: 'Selects a resource of the container:
                                      only resources limits and requests (limits.cpu,
                                      limits.memory, limits.ephemeral-storage, requests.cpu,
                                      requests.memory and requests.ephemeral-storage)
                                      are currently supported.'
                                    properties:
                                      containerName:
                                        description: 'Container name: required for
                                          volumes, optional for env vars'
                                        type: string
                                      divisor:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: Specifies the output format of
                                          the exposed resources, defaults to "1"
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                        x-kubernetes-int-or-string: true
                                      resource:
                                        description: 'Required: resource to select'
                                        type: string
                                    required:
                                    - resource
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  secretKeyRef:
                                    description: Selects a key of a secret in the
                                      pod's namespace
                                    properties:
                                      key:
                                        description: The key of the secret to select
                                          from.  Must be a valid secret key.
                                        type: string
                                      name:
                                        default: ""
                                        description: 'Name of the referent. This field
                                          is effectively required, but due to backwards
                                          compatibility is allowed to be empty. Instances
                                          of this type with an empty value here are
                                          almost certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                        type: string
                                      optional:
                                        description: Specify whether the Secret or
                                          its key must be defined
                                        type: boolean
                                    required:
                                    - key
                                    type: object
                                    x-kubernetes-map-type: atomic
                                type: object
                            required:
                            - name
                            type: object
                          maxItems: 64
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        envFrom:
                          description: 'EnvFrom lists Secrets and ConfigMaps with
                            variables. The container reads them when it starts: a
                            change of their content restarts nothing.'
                          items:
                            description: EnvFromSource represents the source of a
                              set of ConfigMaps or Secrets
                            properties:
                              configMapRef:
                                description: The ConfigMap to select from
                                properties:
                                  name:
                                    default: ""
                                    description: 'Name of the referent. This field
                                      is effectively required, but due to backwards
                                      compatibility is allowed to be empty. Instances
                                      of this type with an empty value here are almost
                                      certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                    type: string
                                  optional:
                                    description: Specify whether the ConfigMap must
                                      be defined
                                    type: boolean
                                type: object
                                x-kubernetes-map-type: atomic
                              prefix:
                                description: Optional text to prepend to the name
                                  of each environment variable. May consist of any
                                  printable ASCII characters except '='.
                                type: string
                              secretRef:
                                description: The Secret to select from
                                properties:
                                  name:
                                    default: ""
                                    description: 'Name of the referent. This field
                                      is effectively required, but due to backwards
                                      compatibility is allowed to be empty. Instances
                                      of this type with an empty value here are almost
                                      certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                    type: string
                                  optional:
                                    description: Specify whether the Secret must be
                                      defined
                                    type: boolean
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                          - message: an item of envFrom has one of secretRef and configMapRef
                            rule: self.all(s, has(s.secretRef) != has(s.configMapRef))
                        image:
                          maxLength: 512
                          minLength: 1
                          type: string
                        livenessProbe:
                          description: LivenessProbe restarts this container when
                            it fails.
                          properties:
                            exec:
                              description: Exec runs a command in the container.
                              properties:
                                command:
                                  description: Command and its arguments. No shell
                                    is involved.
                                  items:
                                    type: string
                                  maxItems: 64
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - command
                              type: object
                            failureThreshold:
                              description: FailureThreshold is the number of consecutive
                                failures; 3 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            grpc:
                              description: GRPC calls the gRPC health service.
                              properties:
                                port:
                                  description: Port of the gRPC server.
                                  format: int32
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                                service:
                                  description: Service in the health check request.
                                  maxLength: 253
                                  type: string
                              required:
                              - port
                              type: object
                            httpGet:
                              description: HTTPGet sends a GET request.
                              properties:
                                path:
                                  description: Path of the request; "/" if unset.
                                  maxLength: 1024
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                                scheme:
                                  description: Scheme of the request; HTTP if unset.
                                  enum:
                                  - HTTP
                                  - HTTPS
                                  type: string
                              required:
                              - port
                              type: object
                            initialDelaySeconds:
                              description: InitialDelaySeconds before the first probe;
                                0 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            periodSeconds:
                              description: PeriodSeconds between probes; 10 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            successThreshold:
                              description: SuccessThreshold is the number of consecutive
                                successes after a failure; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            tcpSocket:
                              description: TCPSocket opens a connection.
                              properties:
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                            timeoutSeconds:
                              description: TimeoutSeconds of a probe; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: a probe has one of exec, httpGet, tcpSocket and
                              grpc
                            rule: '[has(self.exec), has(self.httpGet), has(self.tcpSocket),
                              has(self.grpc)].exists_one(x, x)'
                        name:
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        ports:
                          items:
                            description: ContainerPort represents a network port in
                              a single container.
                            properties:
                              containerPort:
                                description: Number of port to expose on the pod's
                                  IP address. This must be a valid port number, 0
                                  < x < 65536.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              hostIP:
                                description: What host IP to bind the external port
                                  to.
                                type: string
                              hostPort:
                                description: Number of port to expose on the host.
                                  If specified, this must be a valid port number,
                                  0 < x < 65536. If HostNetwork is specified, this
                                  must match ContainerPort. Most containers do not
                                  need this.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              name:
                                description: If specified, this must be an IANA_SVC_NAME
                                  and unique within the pod. Each named port in a
                                  pod must have a unique name. Name for the port that
                                  can be referred to by services.
                                type: string
                              protocol:
                                default: TCP
                                description: 'Protocol for port. Must be UDP, TCP,
                                  or SCTP. Defaults to "TCP". Default: TCP.'
                                type: string
                            required:
                            - containerPort
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        readinessProbe:
                          description: ReadinessProbe makes the whole pod unready
                            while it fails, which takes the RabbitMQ node out of the
                            client Service.
                          properties:
                            exec:
                              description: Exec runs a command in the container.
                              properties:
                                command:
                                  description: Command and its arguments. No shell
                                    is involved.
                                  items:
                                    type: string
                                  maxItems: 64
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - command
                              type: object
                            failureThreshold:
                              description: FailureThreshold is the number of consecutive
                                failures; 3 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            grpc:
                              description: GRPC calls the gRPC health service.
                              properties:
                                port:
                                  description: Port of the gRPC server.
                                  format: int32
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                                service:
                                  description: Service in the health check request.
                                  maxLength: 253
                                  type: string
                              required:
                              - port
                              type: object
                            httpGet:
                              description: HTTPGet sends a GET request.
                              properties:
                                path:
                                  description: Path of the request; "/" if unset.
                                  maxLength: 1024
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                                scheme:
                                  description: Scheme of the request; HTTP if unset.
                                  enum:
                                  - HTTP
                                  - HTTPS
                                  type: string
                              required:
                              - port
                              type: object
                            initialDelaySeconds:
                              description: InitialDelaySeconds before the first probe;
                                0 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            periodSeconds:
                              description: PeriodSeconds between probes; 10 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            successThreshold:
                              description: SuccessThreshold is the number of consecutive
                                successes after a failure; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            tcpSocket:
                              description: TCPSocket opens a connection.
                              properties:
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                            timeoutSeconds:
                              description: TimeoutSeconds of a probe; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: a probe has one of exec, httpGet, tcpSocket and
                              grpc
                            rule: '[has(self.exec), has(self.httpGet), has(self.tcpSocket),
                              has(self.grpc)].exists_one(x, x)'
                        resources:
                          description: ResourceRequirements describes the compute
                            resource requirements.
                          properties:
                            claims:
                              description: |-
                                Claims lists the names of resources, defined in spec.resourceClaims, that are used by this container.

                                This field depends on the DynamicResourceAllocation feature gate.

                                This field is immutable. It can only be set for containers.
                              items:
                                description: ResourceClaim references one entry in
                                  PodSpec.ResourceClaims.
                                properties:
                                  name:
                                    description: Name must match the name of one entry
                                      in pod.spec.resourceClaims of the Pod where
                                      this field is used. It makes that resource available
                                      inside a container.
                                    type: string
                                  request:
                                    description: Request is the name chosen for a
                                      request in the referenced claim. If empty, everything
                                      from the claim is made available, otherwise
                                      only the result of this request.
                                    type: string
                                required:
                                - name
                                type: object
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            limits:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                x-kubernetes-int-or-string: true
                              description: 'Limits describes the maximum amount of
                                compute resources allowed. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                              type: object
                            requests:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                x-kubernetes-int-or-string: true
                              description: 'Requests describes the minimum amount
                                of compute resources required. If Requests is omitted
                                for a container, it defaults to Limits if that is
                                explicitly specified, otherwise to an implementation-defined
                                value. Requests cannot exceed Limits. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                              type: object
                          type: object
                        securityContext:
                          description: SecurityContext overrides the user, the group
                            and the read-only root file system.
                          properties:
                            readOnlyRootFilesystem:
                              description: ReadOnlyRootFilesystem is true if unset.
                              type: boolean
                            runAsGroup:
                              description: RunAsGroup is the group ID; that of the
                                pod if unset.
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            runAsUser:
                              description: RunAsUser is the user ID, which cannot
                                be root; that of the pod if unset.
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                        startupProbe:
                          description: StartupProbe delays the other probes until
                            it succeeds.
                          properties:
                            exec:
                              description: Exec runs a command in the container.
                              properties:
                                command:
                                  description: Command and its arguments. No shell
                                    is involved.
                                  items:
                                    type: string
                                  maxItems: 64
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - command
                              type: object
                            failureThreshold:
                              description: FailureThreshold is the number of consecutive
                                failures; 3 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            grpc:
                              description: GRPC calls the gRPC health service.
                              properties:
                                port:
                                  description: Port of the gRPC server.
                                  format: int32
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                                service:
                                  description: Service in the health check request.
                                  maxLength: 253
                                  type: string
                              required:
                              - port
                              type: object
                            httpGet:
                              description: HTTPGet sends a GET request.
                              properties:
                                path:
                                  description: Path of the request; "/" if unset.
                                  maxLength: 1024
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                                scheme:
                                  description: Scheme of the request; HTTP if unset.
                                  enum:
                                  - HTTP
                                  - HTTPS
                                  type: string
                              required:
                              - port
                              type: object
                            initialDelaySeconds:
                              description: InitialDelaySeconds before the first probe;
                                0 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            periodSeconds:
                              description: PeriodSeconds between probes; 10 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            successThreshold:
                              description: SuccessThreshold is the number of consecutive
                                successes after a failure; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            tcpSocket:
                              description: TCPSocket opens a connection.
                              properties:
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                            timeoutSeconds:
                              description: TimeoutSeconds of a probe; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: a probe has one of exec, httpGet, tcpSocket and
                              grpc
                            rule: '[has(self.exec), has(self.httpGet), has(self.tcpSocket),
                              has(self.grpc)].exists_one(x, x)'
                        volumeMounts:
                          items:
                            description: ExtraMount mounts a volume in a container.
                            properties:
                              mountPath:
                                maxLength: 512
                                pattern: ^/[^:]*$
                                type: string
                              name:
                                description: Name of the volume.
                                maxLength: 63
                                minLength: 1
                                type: string
                              readOnly:
                                type: boolean
                              subPath:
                                maxLength: 512
                                type: string
                            required:
                            - mountPath
                            - name
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-map-keys:
                          - mountPath
                          x-kubernetes-list-type: map
                      required:
                      - image
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: the container names rabbitmq and erlang-cookie are
                          reserved by Warren
                        rule: self.name != 'rabbitmq' && self.name != 'erlang-cookie'
                      - message: successThreshold of a startup or liveness probe must
                          be 1
                        rule: self.?startupProbe.?successThreshold.orValue(1) == 1
                          && self.?livenessProbe.?successThreshold.orValue(1) == 1
                    maxItems: 8
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  imagePullSecrets:
                    description: ImagePullSecrets names the Secrets for pulling the
                      images.
                    items:
                      description: LocalObjectReference contains enough information
                        to let you locate the referenced object inside the same namespace.
                      properties:
                        name:
                          default: ""
                          description: 'Name of the referent. This field is effectively
                            required, but due to backwards compatibility is allowed
                            to be empty. Instances of this type with an empty value
                            here are almost certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                          type: string
                      type: object
                      x-kubernetes-map-type: atomic
                    maxItems: 8
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  initContainers:
                    description: InitContainers run in order before RabbitMQ starts.
                    items:
                      description: 'ExtraContainer is an additional container of the
                        pods. It runs under the restricted Pod Security Standard:
                        as the RabbitMQ user, with a read-only root file system and
                        no capabilities.'
                      properties:
                        args:
                          items:
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        command:
                          items:
                            type: string
                          maxItems: 64
                          type: array
                          x-kubernetes-list-type: atomic
                        env:
                          items:
                            description: EnvVar represents an environment variable
                              present in a Container.
                            properties:
                              name:
                                description: Name of the environment variable. May
                                  consist of any printable ASCII characters except
                                  '='.
                                type: string
                              value:
                                description: 'Variable references $(VAR_NAME) are
                                  expanded using the previously defined environment
                                  variables in the container and any service environment
                                  variables. If a variable cannot be resolved, the
                                  reference in the input string will be unchanged.
                                  Double $$ are reduced to a single $, which allows
                                  for escaping the $(VAR_NAME) syntax: i.e. "$$(VAR_NAME)"
                                  will produce the string literal "$(VAR_NAME)". Escaped
                                  references will never be expanded, regardless of
                                  whether the variable exists or not. Defaults to
                                  "".'
                                type: string
                              valueFrom:
                                description: Source for the environment variable's
                                  value. Cannot be used if value is not empty.
                                properties:
                                  configMapKeyRef:
                                    description: Selects a key of a ConfigMap.
                                    properties:
                                      key:
                                        description: The key to select from the ConfigMap's
                                          Data field. Keys in the BinaryData field
                                          are not currently propagated to container
                                          env vars.
                                        type: string
                                      name:
                                        default: ""
                                        description: 'Name of the referent. This field
                                          is effectively required, but due to backwards
                                          compatibility is allowed to be empty. Instances
                                          of this type with an empty value here are
                                          almost certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                        type: string
                                      optional:
                                        description: Specify whether the ConfigMap
                                          or its key must be defined
                                        type: boolean
                                    required:
                                    - key
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  fieldRef:
                                    description: 'Selects a field of the pod: supports
                                      metadata.name, metadata.namespace, `metadata.labels[''<KEY>'']`,
                                      `metadata.annotations[''<KEY>'']`, spec.nodeName,
                                      spec.serviceAccountName, status.hostIP, status.podIP,
                                      status.podIPs.'
                                    properties:
                                      apiVersion:
                                        description: Version of the schema the FieldPath
                                          is written in terms of, defaults to "v1".
                                        type: string
                                      fieldPath:
                                        description: Path of the field to select in
                                          the specified API version.
                                        type: string
                                    required:
                                    - fieldPath
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  fileKeyRef:
                                    description: FileKeyRef selects a key of the env
                                      file. Requires the EnvFiles feature gate to
                                      be enabled.
                                    properties:
                                      key:
                                        description: The key within the env file.
                                          An invalid key will prevent the pod from
                                          starting. The keys defined within a source
                                          may consist of any printable ASCII characters
                                          except '='. During Alpha stage of the EnvFiles
                                          feature gate, the key size is limited to
                                          128 characters.
                                        type: string
                                      optional:
                                        default: false
                                        description: |-
                                          Specify whether the file or its key must be defined. If the file or key does not exist, then the env var is not published. If optional is set to true and the specified key does not exist, the environment variable will not be set in the Pod's containers.

                                          If optional is set to false and the specified key does not exist, an error will be returned during Pod creation. Default: false.
                                        type: boolean
                                      path:
                                        description: The path within the volume from
                                          which to select the file. Must be relative
                                          and may not contain the '..' path or start
                                          with '..'.
                                        type: string
                                      volumeName:
                                        description: The name of the volume mount
                                          containing the env file.
                                        type: string
                                    required:
                                    - key
                                    - path
                                    - volumeName
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  resourceFieldRef:
                                    description: 'Selects a resource of the container:
                                      only resources limits and requests (limits.cpu,
                                      limits.memory, limits.ephemeral-storage, requests.cpu,
                                      requests.memory and requests.ephemeral-storage)
                                      are currently supported.'
                                    properties:
                                      containerName:
                                        description: 'Container name: required for
                                          volumes, optional for env vars'
                                        type: string
                                      divisor:
                                        anyOf:
                                        - type: integer
                                        - type: string
                                        description: Specifies the output format of
                                          the exposed resources, defaults to "1"
                                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                        x-kubernetes-int-or-string: true
                                      resource:
                                        description: 'Required: resource to select'
                                        type: string
                                    required:
                                    - resource
                                    type: object
                                    x-kubernetes-map-type: atomic
                                  secretKeyRef:
                                    description: Selects a key of a secret in the
                                      pod's namespace
                                    properties:
                                      key:
                                        description: The key of the secret to select
                                          from.  Must be a valid secret key.
                                        type: string
                                      name:
                                        default: ""
                                        description: 'Name of the referent. This field
                                          is effectively required, but due to backwards
                                          compatibility is allowed to be empty. Instances
                                          of this type with an empty value here are
                                          almost certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                        type: string
                                      optional:
                                        description: Specify whether the Secret or
                                          its key must be defined
                                        type: boolean
                                    required:
                                    - key
                                    type: object
                                    x-kubernetes-map-type: atomic
                                type: object
                            required:
                            - name
                            type: object
                          maxItems: 64
                          type: array
                          x-kubernetes-list-map-keys:
                          - name
                          x-kubernetes-list-type: map
                        envFrom:
                          description: 'EnvFrom lists Secrets and ConfigMaps with
                            variables. The container reads them when it starts: a
                            change of their content restarts nothing.'
                          items:
                            description: EnvFromSource represents the source of a
                              set of ConfigMaps or Secrets
                            properties:
                              configMapRef:
                                description: The ConfigMap to select from
                                properties:
                                  name:
                                    default: ""
                                    description: 'Name of the referent. This field
                                      is effectively required, but due to backwards
                                      compatibility is allowed to be empty. Instances
                                      of this type with an empty value here are almost
                                      certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                    type: string
                                  optional:
                                    description: Specify whether the ConfigMap must
                                      be defined
                                    type: boolean
                                type: object
                                x-kubernetes-map-type: atomic
                              prefix:
                                description: Optional text to prepend to the name
                                  of each environment variable. May consist of any
                                  printable ASCII characters except '='.
                                type: string
                              secretRef:
                                description: The Secret to select from
                                properties:
                                  name:
                                    default: ""
                                    description: 'Name of the referent. This field
                                      is effectively required, but due to backwards
                                      compatibility is allowed to be empty. Instances
                                      of this type with an empty value here are almost
                                      certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                    type: string
                                  optional:
                                    description: Specify whether the Secret must be
                                      defined
                                    type: boolean
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                          x-kubernetes-validations:
                          - message: an item of envFrom has one of secretRef and configMapRef
                            rule: self.all(s, has(s.secretRef) != has(s.configMapRef))
                        image:
                          maxLength: 512
                          minLength: 1
                          type: string
                        livenessProbe:
                          description: LivenessProbe restarts this container when
                            it fails.
                          properties:
                            exec:
                              description: Exec runs a command in the container.
                              properties:
                                command:
                                  description: Command and its arguments. No shell
                                    is involved.
                                  items:
                                    type: string
                                  maxItems: 64
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - command
                              type: object
                            failureThreshold:
                              description: FailureThreshold is the number of consecutive
                                failures; 3 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            grpc:
                              description: GRPC calls the gRPC health service.
                              properties:
                                port:
                                  description: Port of the gRPC server.
                                  format: int32
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                                service:
                                  description: Service in the health check request.
                                  maxLength: 253
                                  type: string
                              required:
                              - port
                              type: object
                            httpGet:
                              description: HTTPGet sends a GET request.
                              properties:
                                path:
                                  description: Path of the request; "/" if unset.
                                  maxLength: 1024
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                                scheme:
                                  description: Scheme of the request; HTTP if unset.
                                  enum:
                                  - HTTP
                                  - HTTPS
                                  type: string
                              required:
                              - port
                              type: object
                            initialDelaySeconds:
                              description: InitialDelaySeconds before the first probe;
                                0 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            periodSeconds:
                              description: PeriodSeconds between probes; 10 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            successThreshold:
                              description: SuccessThreshold is the number of consecutive
                                successes after a failure; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            tcpSocket:
                              description: TCPSocket opens a connection.
                              properties:
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                            timeoutSeconds:
                              description: TimeoutSeconds of a probe; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: a probe has one of exec, httpGet, tcpSocket and
                              grpc
                            rule: '[has(self.exec), has(self.httpGet), has(self.tcpSocket),
                              has(self.grpc)].exists_one(x, x)'
                        name:
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        ports:
                          items:
                            description: ContainerPort represents a network port in
                              a single container.
                            properties:
                              containerPort:
                                description: Number of port to expose on the pod's
                                  IP address. This must be a valid port number, 0
                                  < x < 65536.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              hostIP:
                                description: What host IP to bind the external port
                                  to.
                                type: string
                              hostPort:
                                description: Number of port to expose on the host.
                                  If specified, this must be a valid port number,
                                  0 < x < 65536. If HostNetwork is specified, this
                                  must match ContainerPort. Most containers do not
                                  need this.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              name:
                                description: If specified, this must be an IANA_SVC_NAME
                                  and unique within the pod. Each named port in a
                                  pod must have a unique name. Name for the port that
                                  can be referred to by services.
                                type: string
                              protocol:
                                default: TCP
                                description: 'Protocol for port. Must be UDP, TCP,
                                  or SCTP. Defaults to "TCP". Default: TCP.'
                                type: string
                            required:
                            - containerPort
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        readinessProbe:
                          description: ReadinessProbe makes the whole pod unready
                            while it fails, which takes the RabbitMQ node out of the
                            client Service.
                          properties:
                            exec:
                              description: Exec runs a command in the container.
                              properties:
                                command:
                                  description: Command and its arguments. No shell
                                    is involved.
                                  items:
                                    type: string
                                  maxItems: 64
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - command
                              type: object
                            failureThreshold:
                              description: FailureThreshold is the number of consecutive
                                failures; 3 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            grpc:
                              description: GRPC calls the gRPC health service.
                              properties:
                                port:
                                  description: Port of the gRPC server.
                                  format: int32
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                                service:
                                  description: Service in the health check request.
                                  maxLength: 253
                                  type: string
                              required:
                              - port
                              type: object
                            httpGet:
                              description: HTTPGet sends a GET request.
                              properties:
                                path:
                                  description: Path of the request; "/" if unset.
                                  maxLength: 1024
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                                scheme:
                                  description: Scheme of the request; HTTP if unset.
                                  enum:
                                  - HTTP
                                  - HTTPS
                                  type: string
                              required:
                              - port
                              type: object
                            initialDelaySeconds:
                              description: InitialDelaySeconds before the first probe;
                                0 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            periodSeconds:
                              description: PeriodSeconds between probes; 10 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            successThreshold:
                              description: SuccessThreshold is the number of consecutive
                                successes after a failure; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            tcpSocket:
                              description: TCPSocket opens a connection.
                              properties:
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                            timeoutSeconds:
                              description: TimeoutSeconds of a probe; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: a probe has one of exec, httpGet, tcpSocket and
                              grpc
                            rule: '[has(self.exec), has(self.httpGet), has(self.tcpSocket),
                              has(self.grpc)].exists_one(x, x)'
                        resources:
                          description: ResourceRequirements describes the compute
                            resource requirements.
                          properties:
                            claims:
                              description: |-
                                Claims lists the names of resources, defined in spec.resourceClaims, that are used by this container.

                                This field depends on the DynamicResourceAllocation feature gate.

                                This field is immutable. It can only be set for containers.
                              items:
                                description: ResourceClaim references one entry in
                                  PodSpec.ResourceClaims.
                                properties:
                                  name:
                                    description: Name must match the name of one entry
                                      in pod.spec.resourceClaims of the Pod where
                                      this field is used. It makes that resource available
                                      inside a container.
                                    type: string
                                  request:
                                    description: Request is the name chosen for a
                                      request in the referenced claim. If empty, everything
                                      from the claim is made available, otherwise
                                      only the result of this request.
                                    type: string
                                required:
                                - name
                                type: object
                              type: array
                              x-kubernetes-list-map-keys:
                              - name
                              x-kubernetes-list-type: map
                            limits:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                x-kubernetes-int-or-string: true
                              description: 'Limits describes the maximum amount of
                                compute resources allowed. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                              type: object
                            requests:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                x-kubernetes-int-or-string: true
                              description: 'Requests describes the minimum amount
                                of compute resources required. If Requests is omitted
                                for a container, it defaults to Limits if that is
                                explicitly specified, otherwise to an implementation-defined
                                value. Requests cannot exceed Limits. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                              type: object
                          type: object
                        securityContext:
                          description: SecurityContext overrides the user, the group
                            and the read-only root file system.
                          properties:
                            readOnlyRootFilesystem:
                              description: ReadOnlyRootFilesystem is true if unset.
                              type: boolean
                            runAsGroup:
                              description: RunAsGroup is the group ID; that of the
                                pod if unset.
                              format: int64
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            runAsUser:
                              description: RunAsUser is the user ID, which cannot
                                be root; that of the pod if unset.
                              format: int64
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                        startupProbe:
                          description: StartupProbe delays the other probes until
                            it succeeds.
                          properties:
                            exec:
                              description: Exec runs a command in the container.
                              properties:
                                command:
                                  description: Command and its arguments. No shell
                                    is involved.
                                  items:
                                    type: string
                                  maxItems: 64
                                  minItems: 1
                                  type: array
                                  x-kubernetes-list-type: atomic
                              required:
                              - command
                              type: object
                            failureThreshold:
                              description: FailureThreshold is the number of consecutive
                                failures; 3 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            grpc:
                              description: GRPC calls the gRPC health service.
                              properties:
                                port:
                                  description: Port of the gRPC server.
                                  format: int32
                                  maximum: 65535
                                  minimum: 1
                                  type: integer
                                service:
                                  description: Service in the health check request.
                                  maxLength: 253
                                  type: string
                              required:
                              - port
                              type: object
                            httpGet:
                              description: HTTPGet sends a GET request.
                              properties:
                                path:
                                  description: Path of the request; "/" if unset.
                                  maxLength: 1024
                                  type: string
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                                scheme:
                                  description: Scheme of the request; HTTP if unset.
                                  enum:
                                  - HTTP
                                  - HTTPS
                                  type: string
                              required:
                              - port
                              type: object
                            initialDelaySeconds:
                              description: InitialDelaySeconds before the first probe;
                                0 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 0
                              type: integer
                            periodSeconds:
                              description: PeriodSeconds between probes; 10 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            successThreshold:
                              description: SuccessThreshold is the number of consecutive
                                successes after a failure; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                            tcpSocket:
                              description: TCPSocket opens a connection.
                              properties:
                                port:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  description: Port is a number, or the name of a
                                    port of the container.
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  x-kubernetes-int-or-string: true
                              required:
                              - port
                              type: object
                            timeoutSeconds:
                              description: TimeoutSeconds of a probe; 1 if unset.
                              format: int32
                              maximum: 2147483647
                              minimum: 1
                              type: integer
                          type: object
                          x-kubernetes-validations:
                          - message: a probe has one of exec, httpGet, tcpSocket and
                              grpc
                            rule: '[has(self.exec), has(self.httpGet), has(self.tcpSocket),
                              has(self.grpc)].exists_one(x, x)'
                        volumeMounts:
                          items:
                            description: ExtraMount mounts a volume in a container.
                            properties:
                              mountPath:
                                maxLength: 512
                                pattern: ^/[^:]*$
                                type: string
                              name:
                                description: Name of the volume.
                                maxLength: 63
                                minLength: 1
                                type: string
                              readOnly:
                                type: boolean
                              subPath:
                                maxLength: 512
                                type: string
                            required:
                            - mountPath
                            - name
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-map-keys:
                          - mountPath
                          x-kubernetes-list-type: map
                      required:
                      - image
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: the container names rabbitmq and erlang-cookie are
                          reserved by Warren
                        rule: self.name != 'rabbitmq' && self.name != 'erlang-cookie'
                      - message: successThreshold of a startup or liveness probe must
                          be 1
                        rule: self.?startupProbe.?successThreshold.orValue(1) == 1
                          && self.?livenessProbe.?successThreshold.orValue(1) == 1
                    maxItems: 8
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels to add to the pods.
                    maxProperties: 32
                    type: object
                  runAs:
                    description: RunAs selects the user and group IDs of broker pods,
                      Jobs and Benchmark pods. Default is 999 for RabbitMQ. Platform
                      sets none, for OpenShift and others that assign them at admission;
                      elsewhere the pods would not start.
                    enum:
                    - Default
                    - Platform
                    type: string
                  terminationGracePeriod:
                    description: TerminationGracePeriod is how long a node may take
                      to stop before it is killed. Defaults to 10m. For all but the
                      last 2m, the node may wait until no queue depends on it.
                    type: string
                    x-kubernetes-validations:
                    - message: 'pod.terminationGracePeriod must be between 3m and
                        168h: a node needs 2m to hand over its work and shut down'
                      rule: duration(self) >= duration('3m') && duration(self) <=
                        duration('168h')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  volumeMounts:
                    description: VolumeMounts mounts these volumes in the RabbitMQ
                      container.
                    items:
                      description: ExtraMount mounts a volume in a container.
                      properties:
                        mountPath:
                          maxLength: 512
                          pattern: ^/[^:]*$
                          type: string
                        name:
                          description: Name of the volume.
                          maxLength: 63
                          minLength: 1
                          type: string
                        readOnly:
                          type: boolean
                        subPath:
                          maxLength: 512
                          type: string
                      required:
                      - mountPath
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - mountPath
                    x-kubernetes-list-type: map
                  volumes:
                    description: Volumes lists additional volumes for the RabbitMQ
                      container and the added containers.
                    items:
                      description: ExtraVolume is an additional volume of the pods.
                        hostPath is not supported, so that pods meet the restricted
                        Pod Security Standard.
                      properties:
                        configMap:
                          description: |-
                            Adapts a ConfigMap into a volume.

                            The contents of the target ConfigMap's Data field will be presented in a volume as files using the keys in the Data field as the file names, unless the items element is populated with specific mappings of keys to paths. ConfigMap volumes support ownership management and SELinux relabeling.
                          properties:
                            defaultMode:
                              description: 'defaultMode is optional: mode bits used
                                to set permissions on created files by default. Must
                                be an octal value between 0000 and 0777 or a decimal
                                value between 0 and 511. YAML accepts both octal and
                                decimal values, JSON requires decimal values for mode
                                bits. Defaults to 0644. Directories within the path
                                are not affected by this setting. This might be in
                                conflict with other options that affect the file mode,
                                like fsGroup, and the result can be other mode bits
                                set.'
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            defaultUser:
                              description: 'defaultUser is Optional: The owner UID
                                of the created files by default. The defaultUser field
                                is only used as a fallback when the item-level user
                                field is unset. (Alpha) This field requires the AtomicWriteVolumeUserFields
                                feature gate to be enabled.'
                              format: int64
                              type: integer
                            items:
                              description: items if unspecified, each key-value pair
                                in the Data field of the referenced ConfigMap will
                                be projected into the volume as a file whose name
                                is the key and content is the value. If specified,
                                the listed keys will be projected into the specified
                                paths, and unlisted keys will not be present. If a
                                key is specified which is not present in the ConfigMap,
                                the volume setup will error unless it is marked optional.
                                Paths must be relative and may not contain the '..'
                                path or start with '..'.
                              items:
                                description: Maps a string key to a path within a
                                  volume.
                                properties:
                                  key:
                                    description: key is the key to project.
                                    type: string
                                  mode:
                                    description: 'mode is Optional: mode bits used
                                      to set permissions on this file. Must be an
                                      octal value between 0000 and 0777 or a decimal
                                      value between 0 and 511. YAML accepts both octal
                                      and decimal values, JSON requires decimal values
                                      for mode bits. If not specified, the volume
                                      defaultMode will be used. This might be in conflict
                                      with other options that affect the file mode,
                                      like fsGroup, and the result can be other mode
                                      bits set.'
                                    format: int32
                                    maximum: 2147483647
                                    minimum: -2147483648
                                    type: integer
                                  path:
                                    description: path is the relative path of the
                                      file to map the key to. May not be an absolute
                                      path. May not contain the path element '..'.
                                      May not start with the string '..'.
                                    type: string
                                  user:
                                    description: 'user is Optional: The owner UID
                                      of the created file. If specified, the item-level
                                      user field takes precedence over defaultUser.
                                      (Alpha) This field requires the AtomicWriteVolumeUserFields
                                      feature gate to be enabled.'
                                    format: int64
                                    type: integer
                                required:
                                - key
                                - path
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            name:
                              default: ""
                              description: 'Name of the referent. This field is effectively
                                required, but due to backwards compatibility is allowed
                                to be empty. Instances of this type with an empty
                                value here are almost certainly wrong. More info:
                                https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                              type: string
                            optional:
                              description: optional specify whether the ConfigMap
                                or its keys must be defined
                              type: boolean
                          type: object
                          x-kubernetes-map-type: atomic
                        csi:
                          description: CSI is a volume provided by a CSI driver, such
                            as a secrets store driver.
                          properties:
                            driver:
                              description: driver is the name of the CSI driver that
                                handles this volume. Consult with your admin for the
                                correct name as registered in the cluster.
                              type: string
                            fsType:
                              description: fsType to mount. Ex. "ext4", "xfs", "ntfs".
                                If not provided, the empty value is passed to the
                                associated CSI driver which will determine the default
                                filesystem to apply.
                              type: string
                            nodePublishSecretRef:
                              description: nodePublishSecretRef is a reference to
                                the secret object containing sensitive information
                                to pass to the CSI driver to complete the CSI NodePublishVolume
                                and NodeUnpublishVolume calls. This field is optional,
                                and  may be empty if no secret is required. If the
                                secret object contains more than one secret, all secret
                                references are passed.
                              properties:
                                name:
                                  default: ""
                                  description: 'Name of the referent. This field is
                                    effectively required, but due to backwards compatibility
                                    is allowed to be empty. Instances of this type
                                    with an empty value here are almost certainly
                                    wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                                  type: string
                              type: object
                              x-kubernetes-map-type: atomic
                            readOnly:
                              description: readOnly specifies a read-only configuration
                                for the volume. Defaults to false (read/write).
                              type: boolean
                            volumeAttributes:
                              additionalProperties:
                                type: string
                              description: volumeAttributes stores driver-specific
                                properties that are passed to the CSI driver. Consult
                                your driver's documentation for supported values.
                              type: object
                          required:
                          - driver
                          type: object
                        emptyDir:
                          description: Represents an empty directory for a pod. Empty
                            directory volumes support ownership management and SELinux
                            relabeling.
                          properties:
                            medium:
                              description: 'medium represents what type of storage
                                medium should back this directory. The default is
                                "" which means to use the node''s default medium.
                                Must be an empty string (default) or Memory. More
                                info: https://kubernetes.io/docs/concepts/storage/volumes#emptydir'
                              type: string
                            mode:
                              description: mode specifies the permission bits for
                                the emptyDir directory, in numeric notation (e.g.,
                                0755, 01777). Must be a value between 0000 and 01777.
                                If not specified, defaults to 0777. This might be
                                in conflict with other options that affect the file
                                mode, like fsGroup. If fsGroup is specified, the fsGroup
                                permissions will override the mode specified here.
                                This field has no effect on Windows. This field is
                                alpha and requires EmptyDirVolumeMode featuregate
                                to be enabled.
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            sizeLimit:
                              anyOf:
                              - type: integer
                              - type: string
                              description: 'sizeLimit is the total amount of local
                                storage required for this EmptyDir volume. The size
                                limit is also applicable for memory medium. The maximum
                                usage on memory medium EmptyDir would be the minimum
                                value between the SizeLimit specified here and the
                                sum of memory limits of all containers in a pod. The
                                default is nil which means that the limit is undefined.
                                More info: https://kubernetes.io/docs/concepts/storage/volumes#emptydir'
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                          type: object
                        name:
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        persistentVolumeClaim:
                          description: PersistentVolumeClaimVolumeSource references
                            the user's PVC in the same namespace. This volume finds
                            the bound PV and mounts that volume for the pod. A PersistentVolumeClaimVolumeSource
                            is, essentially, a wrapper around another type of volume
                            that is owned by someone else (the system).
                          properties:
                            claimName:
                              description: 'claimName is the name of a PersistentVolumeClaim
                                in the same namespace as the pod using this volume.
                                More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#persistentvolumeclaims'
                              type: string
                            readOnly:
                              description: readOnly Will force the ReadOnly setting
                                in VolumeMounts. Default false.
                              type: boolean
                          required:
                          - claimName
                          type: object
                        secret:
                          description: |-
                            Adapts a Secret into a volume.

                            The contents of the target Secret's Data field will be presented in a volume as files using the keys in the Data field as the file names. Secret volumes support ownership management and SELinux relabeling.
                          properties:
                            defaultMode:
                              description: 'defaultMode is Optional: mode bits used
                                to set permissions on created files by default. Must
                                be an octal value between 0000 and 0777 or a decimal
                                value between 0 and 511. YAML accepts both octal and
                                decimal values, JSON requires decimal values for mode
                                bits. Defaults to 0644. Directories within the path
                                are not affected by this setting. This might be in
                                conflict with other options that affect the file mode,
                                like fsGroup, and the result can be other mode bits
                                set.'
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            defaultUser:
                              description: 'defaultUser is Optional: The owner UID
                                of the created files by default. The defaultUser field
                                is only used as a fallback when the item-level user
                                field is unset. (Alpha) This field requires the AtomicWriteVolumeUserFields
                                feature gate to be enabled.'
                              format: int64
                              type: integer
                            items:
                              description: items If unspecified, each key-value pair
                                in the Data field of the referenced Secret will be
                                projected into the volume as a file whose name is
                                the key and content is the value. If specified, the
                                listed keys will be projected into the specified paths,
                                and unlisted keys will not be present. If a key is
                                specified which is not present in the Secret, the
                                volume setup will error unless it is marked optional.
                                Paths must be relative and may not contain the '..'
                                path or start with '..'.
                              items:
                                description: Maps a string key to a path within a
                                  volume.
                                properties:
                                  key:
                                    description: key is the key to project.
                                    type: string
                                  mode:
                                    description: 'mode is Optional: mode bits used
                                      to set permissions on this file. Must be an
                                      octal value between 0000 and 0777 or a decimal
                                      value between 0 and 511. YAML accepts both octal
                                      and decimal values, JSON requires decimal values
                                      for mode bits. If not specified, the volume
                                      defaultMode will be used. This might be in conflict
                                      with other options that affect the file mode,
                                      like fsGroup, and the result can be other mode
                                      bits set.'
                                    format: int32
                                    maximum: 2147483647
                                    minimum: -2147483648
                                    type: integer
                                  path:
                                    description: path is the relative path of the
                                      file to map the key to. May not be an absolute
                                      path. May not contain the path element '..'.
                                      May not start with the string '..'.
                                    type: string
                                  user:
                                    description: 'user is Optional: The owner UID
                                      of the created file. If specified, the item-level
                                      user field takes precedence over defaultUser.
                                      (Alpha) This field requires the AtomicWriteVolumeUserFields
                                      feature gate to be enabled.'
                                    format: int64
                                    type: integer
                                required:
                                - key
                                - path
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            optional:
                              description: optional field specify whether the Secret
                                or its keys must be defined
                              type: boolean
                            secretName:
                              description: 'secretName is the name of the secret in
                                the pod''s namespace to use. More info: https://kubernetes.io/docs/concepts/storage/volumes#secret'
                              type: string
                          type: object
                        serviceAccountToken:
                          description: ServiceAccountToken projects a token of the
                            pods' ServiceAccount into a file, to authenticate to other
                            services.
                          properties:
                            audience:
                              description: audience is the intended audience of the
                                token. A recipient of a token must identify itself
                                with an identifier specified in the audience of the
                                token, and otherwise should reject the token. The
                                audience defaults to the identifier of the apiserver.
                              type: string
                            expirationSeconds:
                              description: expirationSeconds is the requested duration
                                of validity of the service account token. As the token
                                approaches expiration, the kubelet volume plugin will
                                proactively rotate the service account token. The
                                kubelet will start trying to rotate the token if the
                                token is older than 80 percent of its time to live
                                or if the token is older than 24 hours.Defaults to
                                1 hour and must be at least 10 minutes.
                              format: int64
                              type: integer
                            path:
                              description: path is the path relative to the mount
                                point of the file to project the token into.
                              type: string
                            user:
                              description: 'user is Optional: The owner UID of the
                                created file. If specified, the item-level user field
                                takes precedence over defaultUser. (Alpha) This field
                                requires the AtomicWriteVolumeUserFields feature gate
                                to be enabled.'
                              format: int64
                              type: integer
                          required:
                          - path
                          type: object
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: set exactly one of configMap, secret, emptyDir, persistentVolumeClaim,
                          serviceAccountToken and csi
                        rule: '[has(self.configMap), has(self.secret), has(self.emptyDir),
                          has(self.persistentVolumeClaim), has(self.serviceAccountToken),
                          has(self.csi)].filter(x, x).size() == 1'
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                type: object
                x-kubernetes-validations:
                - message: 'pod.labels has a key reserved by Warren: rabbitmq.warren.dev/*,
                    app.kubernetes.io/name, instance, component or managed-by'
                  rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/'')
                    && !(k in [''app.kubernetes.io/name'', ''app.kubernetes.io/instance'',
                    ''app.kubernetes.io/component'', ''app.kubernetes.io/managed-by'']))'
                - message: 'pod.annotations has a key reserved by Warren: rabbitmq.warren.dev/*'
                  rule: '!has(self.annotations) || self.annotations.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
                - message: pod.volumeMounts names a volume that is not in pod.volumes
                  rule: '!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes)
                    && self.volumes.exists(v, v.name == m.name))'
                - message: pod.initContainers cannot have probes
                  rule: '!has(self.initContainers) || self.initContainers.all(c, !has(c.startupProbe)
                    && !has(c.livenessProbe) && !has(c.readinessProbe))'
              policyNamespaces:
                description: 'PolicyNamespaces cannot be set: use access. The operator
                  moves stored values to access.policyNamespaces and access.migrationNamespaces.'
                items:
                  maxLength: 63
                  minLength: 1
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
                x-kubernetes-validations:
                - message: 'spec.policyNamespaces was removed: list the namespaces
                    in spec.access.policyNamespaces, and those that move queues also
                    in spec.access.migrationNamespaces'
                  rule: size(self) == 0
              replicas:
                default: 3
                description: 'Replicas is the number of RabbitMQ nodes. Use an odd
                  number to keep a majority when one node is lost. 0 stops all nodes:
                  volumes and Secrets are kept, and the cluster resumes with its data
                  when you scale it up again. Above 9 nodes, consider a ClusterSplit
                  instead. Default: 3.'
                format: int32
                maximum: 32
                minimum: 0
                type: integer
              resources:
                default: {}
                description: Resources of each RabbitMQ node. Requests default to
                  the limits. A change restarts the pods, one at a time.
                properties:
                  limits:
                    default: {}
                    description: Limits of each node. They always apply, except for
                      resources listed in unlimited.
                    properties:
                      cpu:
                        anyOf:
                        - type: integer
                        - type: string
                        default: "2"
                        description: 'CPU limit of each node. Erlang gets one scheduler
                          per whole CPU, unless erlang.schedulers overrides that.
                          Default: 2.'
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      memory:
                        anyOf:
                        - type: integer
                        - type: string
                        default: 4Gi
                        description: 'Memory limit of each node. The memory alarm
                          threshold is derived from it. Default: 4Gi.'
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - message: limits.cpu must be at least 50m, or RabbitMQ does not
                        start
                      rule: '!has(self.cpu) || quantity(self.cpu).compareTo(quantity(''50m''))
                        >= 0'
                    - message: limits.memory must be at least 256Mi, or RabbitMQ does
                        not start
                      rule: '!has(self.memory) || quantity(self.memory).compareTo(quantity(''256Mi''))
                        >= 0'
                  requests:
                    description: Requests default to the limits.
                    properties:
                      cpu:
                        anyOf:
                        - type: integer
                        - type: string
                        description: CPU request of each node. Defaults to the limit.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      memory:
                        anyOf:
                        - type: integer
                        - type: string
                        description: Memory request of each node. Defaults to the
                          limit.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - message: requests.cpu cannot be negative
                      rule: '!has(self.cpu) || quantity(self.cpu).compareTo(quantity(''0''))
                        >= 0'
                    - message: requests.memory cannot be negative
                      rule: '!has(self.memory) || quantity(self.memory).compareTo(quantity(''0''))
                        >= 0'
                  unlimited:
                    description: Unlimited removes the CPU or Memory limit. Without
                      a CPU limit, Erlang starts one scheduler per CPU of the Kubernetes
                      node. Without a memory limit, the memory alarm is based on the
                      memory of the Kubernetes node. Warren warns about both.
                    items:
                      description: LimitedResource is a resource whose limit can be
                        removed.
                      enum:
                      - CPU
                      - Memory
                      type: string
                    maxItems: 2
                    type: array
                    x-kubernetes-list-type: set
                type: object
                x-kubernetes-validations:
                - message: requests.cpu must not exceed limits.cpu
                  rule: '!has(self.requests) || !has(self.requests.cpu) || (has(self.unlimited)
                    && ''CPU'' in self.unlimited) || quantity(self.requests.cpu).compareTo(quantity(self.limits.cpu))
                    <= 0'
                - message: requests.memory must not exceed limits.memory
                  rule: '!has(self.requests) || !has(self.requests.memory) || (has(self.unlimited)
                    && ''Memory'' in self.unlimited) || quantity(self.requests.memory).compareTo(quantity(self.limits.memory))
                    <= 0'
              scaleIn:
                default: {}
                description: ScaleIn specifies how nodes are removed when replicas
                  is decreased.
                properties:
                  emptyClassicQueues:
                    default: Refuse
                    description: 'EmptyClassicQueues specifies how to handle empty
                      classic queues without a replica on a remaining node. Refuse
                      blocks the removal of the node. Delete deletes the queues, with
                      their bindings. Default: Refuse.'
                    enum:
                    - Refuse
                    - Delete
                    type: string
                  mode:
                    default: Run
                    description: 'Mode is Run to remove nodes when replicas is decreased,
                      or DryRun to only report what would be lost. Default: Run.'
                    enum:
                    - Run
                    - DryRun
                    type: string
                  volumes:
                    default: Retain
                    description: 'Volumes specifies what happens to the PersistentVolumeClaim
                      of a removed node. Retain keeps it until you delete it; a node
                      cannot rejoin with it. Delete deletes it once the node has left
                      the cluster. Default: Retain.'
                    enum:
                    - Retain
                    - Delete
                    type: string
                type: object
              scaleOut:
                default: {}
                description: ScaleOut specifies what happens to queues when nodes
                  are added.
                properties:
                  quorumQueues:
                    default: Spread
                    description: 'QuorumQueues is Spread, Grow or Keep. Spread adds
                      members to queues that have fewer than three, then moves members
                      and leaders to nodes that have fewer. Grow does the same, but
                      moves no members. Keep does nothing. A queue never gets more
                      members than its policy specifies. Default: Spread.'
                    enum:
                    - Spread
                    - Grow
                    - Keep
                    type: string
                type: object
              scheduling:
                default: {}
                description: Scheduling specifies on which Kubernetes nodes the pods
                  run. A change restarts the pods, one at a time, except for nodesOnDemand.
                properties:
                  affinity:
                    description: Affinity of the pods, in addition to the rules from
                      dedicatedNodes and hostAntiAffinity.
                    properties:
                      nodeAffinity:
                        description: Describes node affinity scheduling rules for
                          the pod.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: The scheduler will prefer to schedule pods
                              to nodes that satisfy the affinity expressions specified
                              by this field, but it may choose a node that violates
                              one or more of the expressions. The node that is most
                              preferred is the one with the greatest sum of weights,
                              i.e. for each node that meets all of the scheduling
                              requirements (resource request, requiredDuringScheduling
                              affinity expressions, etc.), compute a sum by iterating
                              through the elements of this field and adding "weight"
                              to the sum if the node matches the corresponding matchExpressions;
                              the node(s) with the highest sum are the most preferred.
                            items:
                              description: An empty preferred scheduling term matches
                                all objects with implicit weight 0 (i.e. it's a no-op).
                                A null preferred scheduling term matches no objects
                                (i.e. is also a no-op).
                              properties:
                                preference:
                                  description: A node selector term, associated with
                                    the corresponding weight.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                weight:
                                  description: Weight associated with matching the
                                    corresponding nodeSelectorTerm, in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: If the affinity requirements specified by
                              this field are not met at scheduling time, the pod will
                              not be scheduled onto the node. If the affinity requirements
                              specified by this field cease to be met at some point
                              during pod execution (e.g. due to an update), the system
                              may or may not try to eventually evict the pod from
                              its node.
                            properties:
                              nodeSelectorTerms:
                                description: Required. A list of node selector terms.
                                  The terms are ORed.
                                items:
                                  description: A null or empty node selector term
                                    matches no objects. The requirements of them are
                                    ANDed. The TopologySelectorTerm type implements
                                    a subset of the NodeSelectorTerm.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: A node selector requirement is
                                          a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: Represents a key's relationship
                                              to a set of values. Valid operators
                                              are In, NotIn, Exists, DoesNotExist.
                                              Gt, and Lt.
                                            type: string
                                          values:
                                            description: An array of string values.
                                              If the operator is In or NotIn, the
                                              values array must be non-empty. If the
                                              operator is Exists or DoesNotExist,
                                              the values array must be empty. If the
                                              operator is Gt or Lt, the values array
                                              must have a single element, which will
                                              be interpreted as an integer. This array
                                              is replaced during a strategic merge
                                              patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - nodeSelectorTerms
                            type: object
                            x-kubernetes-map-type: atomic
                        type: object
                      podAffinity:
                        description: Describes pod affinity scheduling rules (e.g.
                          co-locate this pod in the same node, zone, etc. as some
                          other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: The scheduler will prefer to schedule pods
                              to nodes that satisfy the affinity expressions specified
                              by this field, but it may choose a node that violates
                              one or more of the expressions. The node that is most
                              preferred is the one with the greatest sum of weights,
                              i.e. for each node that meets all of the scheduling
                              requirements (resource request, requiredDuringScheduling
                              affinity expressions, etc.), compute a sum by iterating
                              through the elements of this field and adding "weight"
                              to the sum if the node has pods which matches the corresponding
                              podAffinityTerm; the node(s) with the highest sum are
                              the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: A label query over a set of resources,
                                        in this case pods. If it's null, this PodAffinityTerm
                                        matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: MatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key in (value)` to select the group of
                                        existing pods which pods will be taken into
                                        consideration for the incoming pod's pod (anti)
                                        affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value
                                        is empty. The same key is forbidden to exist
                                        in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector
                                        isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: MismatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key notin (value)` to select the group
                                        of existing pods which pods will be taken
                                        into consideration for the incoming pod's
                                        pod (anti) affinity. Keys that don't exist
                                        in the incoming pod labels will be ignored.
                                        The default value is empty. The same key is
                                        forbidden to exist in both mismatchLabelKeys
                                        and labelSelector. Also, mismatchLabelKeys
                                        cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: A label query over the set of namespaces
                                        that the term applies to. The term is applied
                                        to the union of the namespaces selected by
                                        this field and the ones listed in the namespaces
                                        field. null selector and null or empty namespaces
                                        list means "this pod's namespace". An empty
                                        selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: namespaces specifies a static list
                                        of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces
                                        listed in this field and the ones selected
                                        by namespaceSelector. null or empty namespaces
                                        list and null namespaceSelector means "this
                                        pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: This pod should be co-located (affinity)
                                        or not co-located (anti-affinity) with the
                                        pods matching the labelSelector in the specified
                                        namespaces, where co-located is defined as
                                        running on a node whose value of the label
                                        with key topologyKey matches that of any node
                                        on which any of the selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: weight associated with matching the
                                    corresponding podAffinityTerm, in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: If the affinity requirements specified by
                              this field are not met at scheduling time, the pod will
                              not be scheduled onto the node. If the affinity requirements
                              specified by this field cease to be met at some point
                              during pod execution (e.g. due to a pod label update),
                              the system may or may not try to eventually evict the
                              pod from its node. When there are multiple elements,
                              the lists of nodes corresponding to each podAffinityTerm
                              are intersected, i.e. all terms must be satisfied.
                            items:
                              description: Defines a set of pods (namely those matching
                                the labelSelector relative to the given namespace(s))
                                that this pod should be co-located (affinity) or not
                                co-located (anti-affinity) with, where co-located
                                is defined as running on a node whose value of the
                                label with key <topologyKey> matches that of any node
                                on which a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: A label query over a set of resources,
                                    in this case pods. If it's null, this PodAffinityTerm
                                    matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: MatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key in (value)` to select
                                    the group of existing pods which pods will be
                                    taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both matchLabelKeys and labelSelector. Also,
                                    matchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: MismatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key notin (value)` to
                                    select the group of existing pods which pods will
                                    be taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both mismatchLabelKeys and labelSelector. Also,
                                    mismatchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: A label query over the set of namespaces
                                    that the term applies to. The term is applied
                                    to the union of the namespaces selected by this
                                    field and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list
                                    means "this pod's namespace". An empty selector
                                    ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: namespaces specifies a static list
                                    of namespace names that the term applies to. The
                                    term is applied to the union of the namespaces
                                    listed in this field and the ones selected by
                                    namespaceSelector. null or empty namespaces list
                                    and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: This pod should be co-located (affinity)
                                    or not co-located (anti-affinity) with the pods
                                    matching the labelSelector in the specified namespaces,
                                    where co-located is defined as running on a node
                                    whose value of the label with key topologyKey
                                    matches that of any node on which any of the selected
                                    pods is running. Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      podAntiAffinity:
                        description: Describes pod anti-affinity scheduling rules
                          (e.g. avoid putting this pod in the same node, zone, etc.
                          as some other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: The scheduler will prefer to schedule pods
                              to nodes that satisfy the anti-affinity expressions
                              specified by this field, but it may choose a node that
                              violates one or more of the expressions. The node that
                              is most preferred is the one with the greatest sum of
                              weights, i.e. for each node that meets all of the scheduling
                              requirements (resource request, requiredDuringScheduling
                              anti-affinity expressions, etc.), compute a sum by iterating
                              through the elements of this field and subtracting "weight"
                              from the sum if the node has pods which matches the
                              corresponding podAffinityTerm; the node(s) with the
                              highest sum are the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: A label query over a set of resources,
                                        in this case pods. If it's null, this PodAffinityTerm
                                        matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: MatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key in (value)` to select the group of
                                        existing pods which pods will be taken into
                                        consideration for the incoming pod's pod (anti)
                                        affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value
                                        is empty. The same key is forbidden to exist
                                        in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector
                                        isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: MismatchLabelKeys is a set of pod
                                        label keys to select which pods will be taken
                                        into consideration. The keys are used to lookup
                                        values from the incoming pod labels, those
                                        key-value labels are merged with `labelSelector`
                                        as `key notin (value)` to select the group
                                        of existing pods which pods will be taken
                                        into consideration for the incoming pod's
                                        pod (anti) affinity. Keys that don't exist
                                        in the incoming pod labels will be ignored.
                                        The default value is empty. The same key is
                                        forbidden to exist in both mismatchLabelKeys
                                        and labelSelector. Also, mismatchLabelKeys
                                        cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: A label query over the set of namespaces
                                        that the term applies to. The term is applied
                                        to the union of the namespaces selected by
                                        this field and the ones listed in the namespaces
                                        field. null selector and null or empty namespaces
                                        list means "this pod's namespace". An empty
                                        selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: A label selector requirement
                                              is a selector that contains values,
                                              a key, and an operator that relates
                                              the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: operator represents a
                                                  key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists
                                                  and DoesNotExist.
                                                type: string
                                              values:
                                                description: values is an array of
                                                  string values. If the operator is
                                                  In or NotIn, the values array must
                                                  be non-empty. If the operator is
                                                  Exists or DoesNotExist, the values
                                                  array must be empty. This array
                                                  is replaced during a strategic merge
                                                  patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: matchLabels is a map of {key,value}
                                            pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions,
                                            whose key field is "key", the operator
                                            is "In", and the values array contains
                                            only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: namespaces specifies a static list
                                        of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces
                                        listed in this field and the ones selected
                                        by namespaceSelector. null or empty namespaces
                                        list and null namespaceSelector means "this
                                        pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: This pod should be co-located (affinity)
                                        or not co-located (anti-affinity) with the
                                        pods matching the labelSelector in the specified
                                        namespaces, where co-located is defined as
                                        running on a node whose value of the label
                                        with key topologyKey matches that of any node
                                        on which any of the selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: weight associated with matching the
                                    corresponding podAffinityTerm, in the range 1-100.
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483648
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: If the anti-affinity requirements specified
                              by this field are not met at scheduling time, the pod
                              will not be scheduled onto the node. If the anti-affinity
                              requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod
                              label update), the system may or may not try to eventually
                              evict the pod from its node. When there are multiple
                              elements, the lists of nodes corresponding to each podAffinityTerm
                              are intersected, i.e. all terms must be satisfied.
                            items:
                              description: Defines a set of pods (namely those matching
                                the labelSelector relative to the given namespace(s))
                                that this pod should be co-located (affinity) or not
                                co-located (anti-affinity) with, where co-located
                                is defined as running on a node whose value of the
                                label with key <topologyKey> matches that of any node
                                on which a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: A label query over a set of resources,
                                    in this case pods. If it's null, this PodAffinityTerm
                                    matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: MatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key in (value)` to select
                                    the group of existing pods which pods will be
                                    taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both matchLabelKeys and labelSelector. Also,
                                    matchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: MismatchLabelKeys is a set of pod label
                                    keys to select which pods will be taken into consideration.
                                    The keys are used to lookup values from the incoming
                                    pod labels, those key-value labels are merged
                                    with `labelSelector` as `key notin (value)` to
                                    select the group of existing pods which pods will
                                    be taken into consideration for the incoming pod's
                                    pod (anti) affinity. Keys that don't exist in
                                    the incoming pod labels will be ignored. The default
                                    value is empty. The same key is forbidden to exist
                                    in both mismatchLabelKeys and labelSelector. Also,
                                    mismatchLabelKeys cannot be set when labelSelector
                                    isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: A label query over the set of namespaces
                                    that the term applies to. The term is applied
                                    to the union of the namespaces selected by this
                                    field and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list
                                    means "this pod's namespace". An empty selector
                                    ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: A label selector requirement
                                          is a selector that contains values, a key,
                                          and an operator that relates the key and
                                          values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: operator represents a key's
                                              relationship to a set of values. Valid
                                              operators are In, NotIn, Exists and
                                              DoesNotExist.
                                            type: string
                                          values:
                                            description: values is an array of string
                                              values. If the operator is In or NotIn,
                                              the values array must be non-empty.
                                              If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This
                                              array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: matchLabels is a map of {key,value}
                                        pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions,
                                        whose key field is "key", the operator is
                                        "In", and the values array contains only "value".
                                        The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: namespaces specifies a static list
                                    of namespace names that the term applies to. The
                                    term is applied to the union of the namespaces
                                    listed in this field and the ones selected by
                                    namespaceSelector. null or empty namespaces list
                                    and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: This pod should be co-located (affinity)
                                    or not co-located (anti-affinity) with the pods
                                    matching the labelSelector in the specified namespaces,
                                    where co-located is defined as running on a node
                                    whose value of the label with key topologyKey
                                    matches that of any node on which any of the selected
                                    pods is running. Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                    type: object
                  dedicatedNodes:
                    description: DedicatedNodes schedules the pods on a pool of Kubernetes
                      nodes with a given label, and tolerates a taint with the same
                      key and value.
                    properties:
                      label:
                        description: Label of the Kubernetes nodes in the pool.
                        properties:
                          key:
                            maxLength: 317
                            minLength: 1
                            type: string
                          value:
                            maxLength: 63
                            minLength: 1
                            type: string
                        required:
                        - key
                        - value
                        type: object
                      mode:
                        default: Preferred
                        description: 'Mode is Preferred, which schedules pods elsewhere
                          if the pool is full or missing, or Required, which leaves
                          them Pending. Default: Preferred.'
                        enum:
                        - Preferred
                        - Required
                        type: string
                    required:
                    - label
                    type: object
                  hostAntiAffinity:
                    default: Preferred
                    description: 'HostAntiAffinity keeps two pods of this cluster
                      off the same Kubernetes node. Default: Preferred.'
                    enum:
                    - Preferred
                    - Required
                    type: string
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: NodeSelector that Kubernetes nodes must match, in
                      addition to dedicatedNodes.
                    maxProperties: 16
                    type: object
                  nodesOnDemand:
                    description: 'NodesOnDemand is for a node pool that an autoscaler
                      grows from zero: a rolling update evicts a pod although no Kubernetes
                      node matches yet. If none appears, that pod stays Pending and
                      the others keep running. A change restarts no pod.'
                    type: boolean
                  priorityClassName:
                    description: PriorityClassName of the pods.
                    maxLength: 253
                    type: string
                  requiredSpreadAcross:
                    description: 'RequiredSpreadAcross lists topology keys over which
                      the pods must be spread evenly: a pod that would make the spread
                      uneven stays Pending. A change restarts the pods.'
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 4
                    type: array
                    x-kubernetes-list-type: set
                  spreadAcross:
                    default:
                    - topology.kubernetes.io/zone
                    description: 'SpreadAcross lists the topology keys across which
                      the pods are spread evenly, on a best-effort basis. Default:
                      ["topology.kubernetes.io/zone"].'
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 4
                    type: array
                    x-kubernetes-list-type: set
                  tolerations:
                    description: Tolerations of the pods, in addition to the one for
                      the dedicated pool's taint.
                    items:
                      description: The pod this Toleration is attached to tolerates
                        any taint that matches the triple <key,value,effect> using
                        the matching operator <operator>.
                      properties:
                        effect:
                          description: Effect indicates the taint effect to match.
                            Empty means match all taint effects. When specified, allowed
                            values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: Key is the taint key that the toleration applies
                            to. Empty means match all taint keys. If the key is empty,
                            operator must be Exists; this combination means to match
                            all values and all keys.
                          type: string
                        operator:
                          description: Operator represents a key's relationship to
                            the value. Valid operators are Exists, Equal, Lt, and
                            Gt. Defaults to Equal. Exists is equivalent to wildcard
                            for value, so that a pod can tolerate all taints of a
                            particular category. Lt and Gt perform numeric comparisons
                            (requires feature gate TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: TolerationSeconds represents the period of
                            time the toleration (which must be of effect NoExecute,
                            otherwise this field is ignored) tolerates the taint.
                            By default, it is not set, which means tolerate the taint
                            forever (do not evict). Zero and negative values will
                            be treated as 0 (evict immediately) by the system.
                          format: int64
                          type: integer
                        value:
                          description: Value is the taint value the toleration matches
                            to. If the operator is Exists, the value should be empty,
                            otherwise just a regular string.
                          type: string
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              service:
                default: {}
                description: Service configures the Service for clients. A change
                  restarts no pod.
                properties:
                  additionalPorts:
                    description: 'AdditionalPorts of the Service: for a sidecar, for
                      a community plugin, or a second number for a port of RabbitMQ.'
                    items:
                      description: AdditionalPort is a TCP port of the client Service.
                      properties:
                        name:
                          description: Name of the port, which nodePorts can refer
                            to.
                          maxLength: 15
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        port:
                          description: Port of the Service.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                        targetPort:
                          description: TargetPort in the pods; the same as port if
                            unset.
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                      required:
                      - name
                      - port
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: service.additionalPorts has a port twice
                      rule: self.all(p, self.exists_one(q, q.port == p.port))
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations to add to the Service, such as load balancer
                      settings.
                    maxProperties: 32
                    type: object
                  externalTrafficPolicy:
                    description: ExternalTrafficPolicy is Cluster (the default), with
                      which every Kubernetes node forwards client traffic, or Local,
                      with which only those that run a RabbitMQ pod do. Local preserves
                      the client's source address.
                    enum:
                    - Cluster
                    - Local
                    type: string
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels to add to the Service.
                    maxProperties: 32
                    type: object
                  loadBalancerClass:
                    description: LoadBalancerClass selects a load balancer implementation
                      other than the cloud provider's default.
                    maxLength: 317
                    minLength: 1
                    type: string
                  loadBalancerSourceRanges:
                    description: LoadBalancerSourceRanges restricts the client addresses
                      that the load balancer accepts, such as 10.0.0.0/8, if it supports
                      that.
                    items:
                      format: cidr
                      maxLength: 50
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  nodePorts:
                    description: NodePorts pins the node ports of the Service, also
                      when the Service is recreated. Kubernetes allocates the others.
                    items:
                      description: NodePort pins the node port of one port of the
                        Service.
                      properties:
                        name:
                          description: Name of the Service port, such as "amqp" or
                            "management".
                          maxLength: 15
                          minLength: 1
                          type: string
                        nodePort:
                          format: int32
                          maximum: 65535
                          minimum: 1
                          type: integer
                      required:
                      - name
                      - nodePort
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: service.nodePorts lists a nodePort twice
                      rule: self.all(p, self.exists_one(q, q.nodePort == p.nodePort))
                  type:
                    default: ClusterIP
                    description: 'Type of the Service. Default: ClusterIP.'
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'service.labels has a key reserved by Warren: rabbitmq.warren.dev/*,
                    app.kubernetes.io/name, instance, component or managed-by'
                  rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/'')
                    && !(k in [''app.kubernetes.io/name'', ''app.kubernetes.io/instance'',
                    ''app.kubernetes.io/component'', ''app.kubernetes.io/managed-by'']))'
                - message: 'service.annotations has a key reserved by Warren: rabbitmq.warren.dev/*'
                  rule: '!has(self.annotations) || self.annotations.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
                - message: service.loadBalancerClass and loadBalancerSourceRanges
                    require type LoadBalancer
                  rule: '!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)
                    || has(self.type) && self.type == ''LoadBalancer'''
                - message: service.externalTrafficPolicy and nodePorts require type
                    LoadBalancer or NodePort
                  rule: '!has(self.externalTrafficPolicy) && !has(self.nodePorts)
                    || has(self.type) && self.type != ''ClusterIP'''
                - message: 'service.loadBalancerClass is immutable while the load
                    balancer exists: set type to ClusterIP first, which deletes the
                    load balancer'
                  rule: '!has(self.type) || !has(oldSelf.type) || self.type != ''LoadBalancer''
                    || oldSelf.type != ''LoadBalancer'' || has(self.loadBalancerClass)
                    == has(oldSelf.loadBalancerClass) && (!has(self.loadBalancerClass)
                    || self.loadBalancerClass == oldSelf.loadBalancerClass)'
              storage:
                default: {}
                description: Storage configures the data volume of each RabbitMQ node.
                properties:
                  className:
                    description: ClassName is the StorageClass of the volumes. Defaults
                      to the default StorageClass. Once a volume is bound, it can
                      only be set to the class that the volumes already have.
                    maxLength: 253
                    minLength: 1
                    type: string
                  deletionPolicy:
                    default: Retain
                    description: 'DeletionPolicy specifies what happens to the PersistentVolumeClaims,
                      and to the Secrets needed to use their data, when the WorkloadCluster
                      is deleted. Default: Retain.'
                    enum:
                    - Retain
                    - Delete
                    type: string
                  ephemeral:
                    description: Ephemeral stores the data of each RabbitMQ node in
                      its pod, on the disk of the Kubernetes node. The data is lost
                      whenever the pod is replaced, and the node recovers only what
                      other nodes have. Use it only for clusters that can lose everything.
                      More than one node requires RabbitMQ 4.3. Immutable.
                    type: boolean
                  ownership:
                    description: 'Ownership selects how a volume becomes writable
                      for RabbitMQ. With FSGroup, the default, Kubernetes does it.
                      InitContainer is for storage that ignores fsGroup, such as NFS
                      and hostPath: an init container runs as root and changes the
                      owner of the files, so the namespace must admit the baseline
                      Pod Security Standard. A change restarts the pods.'
                    enum:
                    - FSGroup
                    - InitContainer
                    type: string
                  restoreFrom:
                    description: RestoreFrom creates the volumes of a new cluster
                      from a backup. The cluster needs the name, namespace, version
                      and replicas of the original, and no existing volumes. The field
                      cannot be added later, and can be corrected only until the restore
                      begins. Removing it restarts no pod.
                    properties:
                      name:
                        description: Name of a single WorkloadBackup in the same namespace.
                          The restore needs only its Secret and its VolumeSnapshots.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    default: 10Gi
                    description: 'Size of each node''s volume. It can be increased
                      if the StorageClass allows volume expansion, which restarts
                      no pod. An increase can be reverted until all volumes have the
                      new size. Default: 10Gi.'
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                type: object
                x-kubernetes-validations:
                - message: storage.ephemeral is immutable, because nodes keep the
                    kind of storage that they were created with; create a second WorkloadCluster
                    and move the queues
                  rule: (has(self.ephemeral) && self.ephemeral) == (has(oldSelf.ephemeral)
                    && oldSelf.ephemeral)
                - message: storage.size is immutable with storage.ephemeral, because
                    every node would lose its data; create a second WorkloadCluster
                    and move the queues
                  rule: '!has(self.ephemeral) || !self.ephemeral || !has(oldSelf.size)
                    || has(self.size) && quantity(self.size).compareTo(quantity(oldSelf.size))
                    == 0'
                - message: 'storage.className cannot be set with storage.ephemeral,
                    which uses no PersistentVolumeClaims: remove one of them'
                  rule: '!has(self.ephemeral) || !self.ephemeral || !has(self.className)'
                - message: 'storage.ownership InitContainer is not needed with storage.ephemeral:
                    remove it'
                  rule: self.?ownership.orValue('FSGroup') != 'InitContainer' || !self.?ephemeral.orValue(false)
                - message: 'storage.restoreFrom needs volumes: remove storage.ephemeral'
                  rule: '!has(self.restoreFrom) || !self.?ephemeral.orValue(false)'
              tls:
                description: TLS configures TLS listeners. Adding it causes one rolling
                  update, during which plaintext clients can still connect.
                properties:
                  caSecretRef:
                    description: CASecretRef names a Secret with the CA certificate
                      (ca.crt) that clients verify the server against, if secretRef
                      has none.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  internode:
                    description: |-
                      Internode enables mutual TLS between RabbitMQ nodes and for the CLI tools. The certificate must then also be valid for
                      *.NAME-nodes.NAMESPACE and for client authentication. Immutable, because nodes with and without inter-node TLS cannot communicate.
                    type: boolean
                  public:
                    description: Public is a second certificate, such as one from
                      ACME, for clients that connect by a public name.
                    properties:
                      hosts:
                        description: Hosts are the names that clients connect to.
                          The certificate must cover each. A change restarts the pods.
                        items:
                          description: DNSName is a host name in lower case, without
                            a wildcard.
                          maxLength: 253
                          pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?\.)*[a-z]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        maxItems: 16
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                        x-kubernetes-validations:
                        - message: 'names that end in .svc get the certificate of
                            tls.secretRef, which the operator verifies: remove them
                            from tls.public.hosts'
                          rule: self.all(h, !h.endsWith('.svc'))
                      secretRef:
                        description: SecretRef names the Secret with tls.crt, including
                          intermediate certificates, and tls.key. A renewal restarts
                          no pod.
                        properties:
                          name:
                            maxLength: 253
                            minLength: 1
                            type: string
                        required:
                        - name
                        type: object
                    required:
                    - hosts
                    - secretRef
                    type: object
                  required:
                    description: Required closes the plaintext ports once every node
                      serves the TLS ports. A change restarts the pods, one at a time.
                    type: boolean
                  secretRef:
                    description: 'SecretRef names the Secret with the server certificate:
                      tls.crt, tls.key and ca.crt, as created by kubectl or cert-manager.
                      The certificate must be valid for the client Service and each
                      RabbitMQ node. A renewed certificate takes effect without a
                      restart.'
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                required:
                - secretRef
                type: object
              uncheckedPlugins:
                description: UncheckedPlugins lists additional plugins that do not
                  ship with RabbitMQ, such as rabbitmq_delayed_message_exchange. Your
                  image must contain them. The rolling update stops at the first node
                  that does not run one of them.
                items:
                  maxLength: 100
                  pattern: ^[a-z][a-z0-9_]*$
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              update:
                default: {}
                description: 'Update controls updates that no change of the spec caused:
                  restarts after an operator upgrade, and feature flags.'
                properties:
                  approval:
                    default: OnOperatorUpgrade
                    description: 'Approval is OnOperatorUpgrade or Never. With OnOperatorUpgrade,
                      a rolling update caused only by an operator upgrade waits for
                      the window, or until the annotation rabbitmq.warren.dev/update.approve
                      has the value shown in the UpdatePending condition. A spec change
                      is applied immediately, together with the pending update. With
                      Never, no approval is needed. Default: OnOperatorUpgrade.'
                    enum:
                    - OnOperatorUpgrade
                    - Never
                    type: string
                  featureFlags:
                    default: Enable
                    description: 'FeatureFlags is Enable or Keep. With Enable, the
                      stable feature flags of a version are enabled once all nodes
                      run it, which is irreversible. With Keep they are left unchanged,
                      and the next upgrade is blocked until you enable them. Default:
                      Enable.'
                    enum:
                    - Enable
                    - Keep
                    type: string
                  window:
                    description: Window is a maintenance window in which a pending
                      update proceeds without approval.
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
              version:
                description: 'Version of RabbitMQ, from 3.10 to 4.3: a release series
                  ("4.3") or an exact version ("4.3.6"). Required unless the image
                  tag contains it. A change upgrades the cluster with a rolling update,
                  along the upgrade paths that RabbitMQ supports. Downgrading to an
                  older release series is not possible.'
                maxLength: 10
                pattern: ^[0-9]{1,2}\.[0-9]{1,2}(\.[0-9]{1,3})?$
                type: string
              workloadClass:
                description: WorkloadClass names the workload class that this cluster
                  serves, such as "runtime" or "worker". It is set as a label on all
                  of the cluster's objects. Immutable.
                maxLength: 40
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
            required:
            - workloadClass
            type: object
            x-kubernetes-validations:
            - message: set version, such as "4.3", or image
              rule: has(self.version) || has(self.image)
            - message: workloadClass is immutable, because clients use it to find
                the cluster
              rule: self.workloadClass == oldSelf.workloadClass
            - message: tls.internode is immutable, and tls cannot be removed while
                it is set, because nodes with and without inter-node TLS cannot communicate;
                create a second WorkloadCluster and move the queues
              rule: (has(self.tls) && has(self.tls.internode) && self.tls.internode)
                == (has(oldSelf.tls) && has(oldSelf.tls.internode) && oldSelf.tls.internode)
            - message: 'replicas cannot be 0 with storage.ephemeral, because stopped
                nodes lose all data: delete the WorkloadCluster instead'
              rule: '!has(self.replicas) || self.replicas > 0 || !has(self.storage)
                || !has(self.storage.ephemeral) || !self.storage.ephemeral'
            - message: 'set only one of advancedConfig and advancedConfigFrom: a node
                reads one advanced.config'
              rule: '!has(self.advancedConfig) || !has(self.advancedConfigFrom)'
            - message: 'erlang.schedulers.mode Auto requires a CPU limit: remove CPU
                from resources.unlimited, or set mode Fixed'
              rule: '!has(self.erlang) || !has(self.erlang.schedulers) || !has(self.erlang.schedulers.mode)
                || self.erlang.schedulers.mode != ''Auto'' || !has(self.resources)
                || !has(self.resources.unlimited) || !(''CPU'' in self.resources.unlimited)'
            - message: 'adopt cannot be added or removed: the names of pods and volumes
                depend on it; to abandon an adoption, delete the WorkloadCluster'
              rule: has(self.adopt) == has(oldSelf.adopt)
            - message: 'adopt needs volumes: remove storage.ephemeral'
              rule: '!has(self.adopt) || !has(self.storage) || !has(self.storage.ephemeral)
                || !self.storage.ephemeral'
            - message: 'storage.ownership InitContainer gives the volume to user 999,
                which pod.runAs Platform does not use: remove one of them'
              rule: self.?storage.?ownership.orValue('FSGroup') != 'InitContainer'
                || self.?pod.?runAs.orValue('Default') != 'Platform'
          status:
            default:
              observedGeneration: 0
            description: WorkloadClusterStatus is the observed state of a WorkloadCluster.
            properties:
              adoption:
                description: Adoption reports what spec.adopt found and what it changes.
                  It is removed when the adoption is complete.
                properties:
                  blockers:
                    description: Blockers lists what prevents the adoption, each with
                      its fix.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  changes:
                    description: Changes lists what the adoption changes.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  found:
                    description: Found describes the running cluster.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              binding:
                description: Binding names the service binding Secret, with the administrator's
                  credentials and the address.
                properties:
                  name:
                    default: ""
                    description: 'Name of the referent. This field is effectively
                      required, but due to backwards compatibility is allowed to be
                      empty. Instances of this type with an empty value here are almost
                      certainly wrong. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names'
                    type: string
                type: object
                x-kubernetes-map-type: atomic
              changeBaseline:
                description: ChangeBaseline is the state with which the next change
                  is compared.
                properties:
                  values:
                    description: Values that the cluster last ran with.
                    properties:
                      cpuLimit:
                        description: CPULimit of each node, or "none".
                        type: string
                      memoryLimit:
                        description: MemoryLimit of each node, or "none".
                        type: string
                      replicas:
                        description: Replicas is the number of nodes.
                        type: string
                      replicationPolicy:
                        description: ReplicationPolicy lists the QueuePolicies that
                          set replication, or is "none".
                        type: string
                      schedulers:
                        description: Schedulers online on each node, or "Auto".
                        type: string
                      version:
                        description: Version of RabbitMQ.
                        type: string
                    type: object
                  window:
                    description: Window is the last settled window. It is stored only
                      while a change may be in progress, so that it survives an operator
                      restart.
                    properties:
                      backlog:
                        description: Backlog is the number of messages ready for delivery.
                        format: int64
                        type: integer
                      cpuPerMessage:
                        description: CPUPerMessage is the Erlang VMs' CPU time for
                          each message that was published or delivered; absent without
                          traffic.
                        type: string
                        x-kubernetes-validations:
                        - message: 'a duration has the units h, m, s or ms, and there
                            is none for days: write 168h for 7 days'
                          rule: duration(self) == duration(self)
                      cpuPercent:
                        description: CPUPercent is the CPU time of the busiest node's
                          Erlang VM, in percent of its CPU limit; absent without a
                          limit.
                        format: int64
                        type: integer
                      deliveredPerSecond:
                        description: DeliveredPerSecond is the rate of messages to
                          consumers.
                        format: int64
                        type: integer
                      end:
                        description: End of the period.
                        format: date-time
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      interNodeBytesPerSecond:
                        description: InterNodeBytesPerSecond is the traffic that the
                          nodes sent to each other.
                        format: int64
                        type: integer
                      publishedPerSecond:
                        description: PublishedPerSecond is the rate of messages from
                          publishers.
                        format: int64
                        type: integer
                      runQueue:
                        description: RunQueue is the number of Erlang processes that
                          waited for a scheduler.
                        format: int64
                        type: integer
                      start:
                        description: Start of the period.
                        format: date-time
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - end
                    - start
                    type: object
                required:
                - values
                type: object
              changes:
                description: Changes lists the last ten changes of CPU, memory, schedulers,
                  replicas, version and replication policy, with their measured effect,
                  newest first.
                items:
                  description: 'TuningChange is a change of the running nodes: one
                    that a user made, or one that scheduler mode Auto tried.'
                  properties:
                    after:
                      description: After holds the metrics with the value that mode
                        Auto tried.
                      properties:
                        cpuPerMessage:
                          description: CPUPerMessage is the CPU time that the nodes
                            used per message.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        delay:
                          description: Delay is the average time that runnable work
                            waited for a scheduler or for the container's CPU quota.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        messagesPerSecond:
                          description: MessagesPerSecond is the rate of published
                            and delivered messages.
                          format: int64
                          type: integer
                        runQueue:
                          description: RunQueue is the average number of processes
                            waiting for a scheduler.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        sleepPercent:
                          description: SleepPercent is the percentage of time that
                            the schedulers slept.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        throttledPercent:
                          description: ThrottledPercent is the percentage of CPU quota
                            periods in which the container was throttled.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                      required:
                      - cpuPerMessage
                      - delay
                      - messagesPerSecond
                      - runQueue
                      - sleepPercent
                      - throttledPercent
                      type: object
                    before:
                      description: Before holds the metrics with the previous value,
                        in a comparison of mode Auto. Absent if there are none.
                      properties:
                        cpuPerMessage:
                          description: CPUPerMessage is the CPU time that the nodes
                            used per message.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        delay:
                          description: Delay is the average time that runnable work
                            waited for a scheduler or for the container's CPU quota.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        messagesPerSecond:
                          description: MessagesPerSecond is the rate of published
                            and delivered messages.
                          format: int64
                          type: integer
                        runQueue:
                          description: RunQueue is the average number of processes
                            waiting for a scheduler.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        sleepPercent:
                          description: SleepPercent is the percentage of time that
                            the schedulers slept.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        throttledPercent:
                          description: ThrottledPercent is the percentage of CPU quota
                            periods in which the container was throttled.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                      required:
                      - cpuPerMessage
                      - delay
                      - messagesPerSecond
                      - runQueue
                      - sleepPercent
                      - throttledPercent
                      type: object
                    effect:
                      description: Effect holds the measurements of a user's change.
                        Absent in a comparison of mode Auto.
                      properties:
                        after:
                          description: After is the window after the change; absent
                            if it was not measured.
                          properties:
                            backlog:
                              description: Backlog is the number of messages ready
                                for delivery.
                              format: int64
                              type: integer
                            cpuPerMessage:
                              description: CPUPerMessage is the Erlang VMs' CPU time
                                for each message that was published or delivered;
                                absent without traffic.
                              type: string
                              x-kubernetes-validations:
                              - message: 'a duration has the units h, m, s or ms,
                                  and there is none for days: write 168h for 7 days'
                                rule: duration(self) == duration(self)
                            cpuPercent:
                              description: CPUPercent is the CPU time of the busiest
                                node's Erlang VM, in percent of its CPU limit; absent
                                without a limit.
                              format: int64
                              type: integer
                            deliveredPerSecond:
                              description: DeliveredPerSecond is the rate of messages
                                to consumers.
                              format: int64
                              type: integer
                            end:
                              description: End of the period.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                              type: string
                            interNodeBytesPerSecond:
                              description: InterNodeBytesPerSecond is the traffic
                                that the nodes sent to each other.
                              format: int64
                              type: integer
                            publishedPerSecond:
                              description: PublishedPerSecond is the rate of messages
                                from publishers.
                              format: int64
                              type: integer
                            runQueue:
                              description: RunQueue is the number of Erlang processes
                                that waited for a scheduler.
                              format: int64
                              type: integer
                            start:
                              description: Start of the period.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                              type: string
                          required:
                          - end
                          - start
                          type: object
                        appliedAt:
                          description: AppliedAt is when the operator first saw the
                            new value on all nodes.
                          format: date-time
                          pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                        before:
                          description: Before is the window before the change; absent
                            if it was not measured.
                          properties:
                            backlog:
                              description: Backlog is the number of messages ready
                                for delivery.
                              format: int64
                              type: integer
                            cpuPerMessage:
                              description: CPUPerMessage is the Erlang VMs' CPU time
                                for each message that was published or delivered;
                                absent without traffic.
                              type: string
                              x-kubernetes-validations:
                              - message: 'a duration has the units h, m, s or ms,
                                  and there is none for days: write 168h for 7 days'
                                rule: duration(self) == duration(self)
                            cpuPercent:
                              description: CPUPercent is the CPU time of the busiest
                                node's Erlang VM, in percent of its CPU limit; absent
                                without a limit.
                              format: int64
                              type: integer
                            deliveredPerSecond:
                              description: DeliveredPerSecond is the rate of messages
                                to consumers.
                              format: int64
                              type: integer
                            end:
                              description: End of the period.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                              type: string
                            interNodeBytesPerSecond:
                              description: InterNodeBytesPerSecond is the traffic
                                that the nodes sent to each other.
                              format: int64
                              type: integer
                            publishedPerSecond:
                              description: PublishedPerSecond is the rate of messages
                                from publishers.
                              format: int64
                              type: integer
                            runQueue:
                              description: RunQueue is the number of Erlang processes
                                that waited for a scheduler.
                              format: int64
                              type: integer
                            start:
                              description: Start of the period.
                              format: date-time
                              pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                              type: string
                          required:
                          - end
                          - start
                          type: object
                        outcome:
                          description: Outcome is Measuring until the window after
                            the change is complete. Then it is Compared; NotComparable
                            if the load differed too much; Overlapped if another change
                            affects the same windows; or NotMeasured if a window is
                            missing.
                          enum:
                          - Measuring
                          - Compared
                          - NotComparable
                          - Overlapped
                          - NotMeasured
                          type: string
                        overlappedWith:
                          description: OverlappedWith names the other changes that
                            affect the same windows.
                          items:
                            type: string
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: set
                      required:
                      - appliedAt
                      - outcome
                      type: object
                    from:
                      description: From is the previous value.
                      type: string
                    measuredAt:
                      description: MeasuredAt is when the comparison ended; until
                        then, when the change was recorded.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    name:
                      description: 'Name of the value: cpuLimit, memoryLimit, schedulers,
                        replicas, version or replicationPolicy.'
                      type: string
                    reason:
                      description: Reason for the verdict, or a summary of the effect.
                      type: string
                    to:
                      description: To is the new value.
                      type: string
                    verdict:
                      description: Verdict is Kept, or TakenBack if the change was
                        rolled back because it was not clearly better. A user's change
                        is always Kept.
                      enum:
                      - Kept
                      - TakenBack
                      type: string
                  required:
                  - from
                  - measuredAt
                  - name
                  - reason
                  - to
                  - verdict
                  type: object
                type: array
                x-kubernetes-list-type: atomic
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
              configuration:
                description: Configuration shows the current and the last good configuration
                  revision.
                properties:
                  lastGood:
                    description: LastGood is the last revision with which every node
                      became ready.
                    type: string
                  restartsFor:
                    description: RestartsFor lists the plugins that running nodes
                      could not enable, and for which they are restarted.
                    type: string
                  revision:
                    description: Revision is the desired revision, as shown in the
                      pod annotation rabbitmq.warren.dev/config.
                    type: string
                  takenBack:
                    description: TakenBack is a revision that was rolled back because
                      the first restarted node failed to boot. The nodes use lastGood
                      until the spec changes.
                    properties:
                      generation:
                        description: Generation of the spec that produced the revision.
                        format: int64
                        type: integer
                      image:
                        description: Image that the node ran. It may have caused the
                          failure, so the revision is retried when the image changes.
                        type: string
                      pod:
                        description: Pod that failed to boot.
                        type: string
                      reason:
                        description: Reason for the failure, quoted from the node
                          if it reported one.
                        type: string
                      revision:
                        description: Revision that was rolled back.
                        type: string
                      time:
                        description: Time of the rollback.
                        format: date-time
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - generation
                    - pod
                    - reason
                    - revision
                    - time
                    type: object
                required:
                - revision
                type: object
              definitions:
                description: Definitions is the result of applying definitionsFrom.
                properties:
                  adapted:
                    description: Adapted lists the first 20 objects that were modified
                      or skipped, with the reason.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  notInForce:
                    description: NotInForce lists the first 20 objects that are missing
                      or different in the broker, with the reason.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  objects:
                    description: Objects is the number of objects that this RabbitMQ
                      version supports.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  refused:
                    description: Refused identifies the definitions that the broker
                      rejected. The import is retried when they change, or after 10
                      minutes.
                    type: string
                  refusedAt:
                    description: RefusedAt is the time of the last rejected import.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - objects
                type: object
              definitionsBackup:
                description: DefinitionsBackup describes the latest definitions backup.
                  Absent if there is none.
                properties:
                  checkedAt:
                    description: CheckedAt is when the schedule last exported the
                      definitions. If it is later than savedAt, they were unchanged.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  savedAt:
                    description: SavedAt is when that Secret was written.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  secret:
                    description: Secret that holds the latest backup.
                    type: string
                type: object
              deprecatedFeaturesUsed:
                description: DeprecatedFeaturesUsed lists the RabbitMQ features in
                  use that a later version removes. Brokers before 3.13 do not report
                  them.
                items:
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              findings:
                description: Findings lists the most important problems that the cheap
                  rules of warren advise find, which the operator runs every five
                  minutes. They do not affect Ready.
                items:
                  description: ClusterFinding is a problem that a rule of warren advise
                    found. That command prints its evidence and its remedy.
                  properties:
                    rule:
                      description: Rule that found it, such as mirror-all.
                      type: string
                    severity:
                      description: Severity is critical, warning or notice.
                      type: string
                    since:
                      description: Since is when it entered this list.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    title:
                      description: Title describes the problem.
                      type: string
                  required:
                  - rule
                  - severity
                  - since
                  - title
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
              image:
                description: Image that the nodes run.
                type: string
              keptConfig:
                description: KeptConfig lists the lines that Warren adds to rabbitmq.conf
                  to keep the defaults of that series. A key in spec.config or spec.configFrom
                  replaces its line.
                items:
                  description: ConfigLine is one line of rabbitmq.conf.
                  properties:
                    key:
                      description: Key of the setting, such as "log.console.level".
                      maxLength: 253
                      minLength: 1
                      pattern: ^[^\s=#]+$
                      type: string
                    unchecked:
                      description: Unchecked allows a key that Warren does not know,
                        such as one of a plugin in a custom image. If RabbitMQ does
                        not know it either, the node fails to boot and the rolling
                        update stops there. Keys that Warren sets are still rejected.
                      type: boolean
                    value:
                      description: 'Value of the setting, on one line. A # would start
                        a comment, so a value that contains one is single-quoted from
                        RabbitMQ 3.13.7 and rejected for earlier versions. Anyone
                        who can read the WorkloadCluster can see it, so put passwords
                        in a Secret in configFrom.'
                      maxLength: 4096
                      minLength: 1
                      pattern: ^[^\r\n]+$
                      type: string
                  required:
                  - key
                  - value
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              limits:
                description: Limits lists the limits that Warren has set in the broker,
                  such as "vhost / max-connections". Warren clears them when they
                  are removed from the spec.
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
              memory:
                description: Memory is the highest memory usage of any node as a percentage
                  of its limit, such as "41%". It changes in steps of at least 5 points.
                type: string
              nodeVolumes:
                description: NodeVolumes records the volume of each node, so that
                  Warren notices when a node returns without its data.
                items:
                  description: NodeVolume identifies the volume of a RabbitMQ node.
                  properties:
                    foundEmptyAt:
                      description: FoundEmptyAt is when a starting pod last found
                        no data on the volume.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    lostQueues:
                      description: LostQueues names the queues whose only copy was
                        on the volume when the node last lost its data.
                      type: string
                    name:
                      description: Name of the pod.
                      type: string
                    refillingSince:
                      description: RefillingSince is when Warren noticed that the
                        node has lost its data. It is removed when the node's members
                        of quorum queues and streams have caught up. Until then the
                        cluster is not Ready, and no pod can be evicted.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    uid:
                      description: UID of the PersistentVolumeClaim or, with ephemeral
                        storage, of the pod. Absent while that object does not exist.
                      type: string
                    unreplicatedQueues:
                      description: UnreplicatedQueues names the durable queues whose
                        only copy is on this volume. Warren checks every ten poll
                        intervals, and when a pod becomes unready.
                      type: string
                  required:
                  - name
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              nodes:
                description: Nodes lists the RabbitMQ nodes.
                items:
                  description: NodeStatus is the observed state of one RabbitMQ node.
                  properties:
                    alarms:
                      description: 'Alarms lists the active alarms: "memory", "disk".'
                      items:
                        type: string
                      type: array
                    apart:
                      description: Apart is set if the node has formed a separate
                        cluster, and describes the remedy.
                      type: string
                    hostNode:
                      description: HostNode is the Kubernetes node that runs the pod.
                      type: string
                    name:
                      description: Name of the pod.
                      type: string
                    quorumCritical:
                      description: QuorumCritical is true if a quorum queue, a stream
                        or the cluster would lose its majority without this node.
                        Absent if the node did not report it.
                      type: boolean
                    ready:
                      description: Ready is the readiness of the pod.
                      type: boolean
                    running:
                      description: Running shows whether the other RabbitMQ nodes
                        see this node as running. Absent if the broker did not report
                        it.
                      type: boolean
                    schedulers:
                      description: Schedulers is the number of schedulers that were
                        started. Absent if the node did not report it.
                      format: int32
                      maximum: 2147483647
                      minimum: -2147483648
                      type: integer
                    schedulersOnline:
                      description: SchedulersOnline is the number of schedulers that
                        may run. Absent if the node did not report it.
                      format: int32
                      maximum: 2147483647
                      minimum: -2147483648
                      type: integer
                  required:
                  - name
                  - ready
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              ownsData:
                description: OwnsData is true if the PersistentVolumeClaims and the
                  Secrets that they need may be owned by the WorkloadCluster, so that
                  Kubernetes deletes them with it even if the operator is not running.
                  While it is true and the spec retains them, the API server rejects
                  deleting the WorkloadCluster.
                type: boolean
              pendingUpdate:
                description: PendingUpdate identifies an update that is waiting for
                  approval. To approve it, set the annotation rabbitmq.warren.dev/update.approve
                  to this value. Absent if no update is pending.
                type: string
              pinnedImage:
                description: PinnedImage is the image, with its digest, that new pods
                  get while the tag names no exact version. To upgrade to another
                  patch release, set spec.version to it. It is empty for an exact
                  version, and if the container runtime reports no pullable digest.
                type: string
              readyNodes:
                description: ReadyNodes is the number of ready nodes out of the desired
                  nodes, such as "3/3".
                type: string
              replicas:
                description: Replicas is the number of broker pods that exist, for
                  the scale subresource.
                format: int32
                maximum: 2147483647
                minimum: -2147483648
                type: integer
              restore:
                description: Restore describes the restore from which the cluster
                  has its data. Absent if there was none, or if it has not begun.
                properties:
                  backup:
                    description: Backup is the name of the WorkloadBackup.
                    type: string
                  linksHeld:
                    description: LinksHeld is true while splits and migrations must
                      not use the cluster. The annotation rabbitmq.warren.dev/resume-links
                      clears it.
                    type: boolean
                  nodes:
                    description: Nodes is the number of nodes in the backup.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  phase:
                    description: Phase of the restore. Clients can connect once it
                      is Completed.
                    enum:
                    - StartingMajority
                    - StartingAll
                    - Completed
                    type: string
                  removed:
                    description: Removed names the users and policies that the restore
                      deleted before clients could connect, because their WorkloadUser
                      or QueuePolicy was deleted, or left the cluster, after the backup.
                      After 20 entries, the last one counts the rest.
                    items:
                      type: string
                    maxItems: 21
                    type: array
                    x-kubernetes-list-type: atomic
                  retained:
                    description: Retained names such users and policies that the restore
                      kept, for example because of deletionPolicy Retain.
                    items:
                      type: string
                    maxItems: 21
                    type: array
                    x-kubernetes-list-type: atomic
                  takenAt:
                    description: TakenAt is when the backup began.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - backup
                - nodes
                - phase
                - takenAt
                type: object
              scaling:
                description: Scaling is the progress of adding or removing nodes.
                  Absent if no scaling is in progress.
                properties:
                  dryRun:
                    description: DryRun is true if the verdict Safe comes from scaleIn.mode
                      DryRun. The check is repeated before a node is removed.
                    type: boolean
                  from:
                    description: From is the number of nodes before scaling. It equals
                      to while missing queue members are added.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  lost:
                    description: Lost lists the first of the objects that would be
                      lost.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  message:
                    description: Message describes the current step or the blocker.
                    type: string
                  node:
                    description: Node that is being removed.
                    type: string
                  queuesLeft:
                    description: 'QueuesLeft is the number of queues still to move:
                      those with a member on the node that is being removed, or whose
                      members or leaders are to be rebalanced.'
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  steppedAt:
                    description: SteppedAt is when members or leaders were last moved
                      to added nodes.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  to:
                    description: To is the number of nodes after scaling.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  unknownSince:
                    description: UnknownSince is since when the broker has not reported
                      the members or the policy of a quorum queue that may have too
                      few members. Ready becomes False two minutes later.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  verdict:
                    description: Verdict is Safe if nothing would be lost, Refused
                      if something would be, and Waiting while that is unknown.
                    enum:
                    - Safe
                    - Refused
                    - Waiting
                    type: string
                required:
                - from
                - to
                - verdict
                type: object
              schedulerSearch:
                description: SchedulerSearch is the progress of the search for the
                  best scheduler count in mode Auto. Absent in other modes.
                properties:
                  busyPercent:
                    description: BusyPercent is the CPU usage of the busiest node
                      at that time, in percent of its limit. The search restarts when
                      usage is much higher.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  count:
                    description: Count is the best count so far, and the desired number
                      of online schedulers on each node.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  endedAt:
                    description: EndedAt is when the search ended. Absent while it
                      is in progress.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  message:
                    description: Message describes the current step, or what the search
                      is waiting for.
                    type: string
                  range:
                    description: Range that is searched, such as "1 to 16, on a CPU
                      limit of 8". The search restarts when it changes.
                    type: string
                  steps:
                    description: Steps is the number of comparisons in this search,
                      at most five. Each has an entry in changes.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  trying:
                    description: Trying is the candidate that is being compared with
                      count, by a Job that alternates the nodes between the two.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                required:
                - count
                - message
                - range
                - steps
                type: object
              schedulers:
                description: 'Schedulers is the number of online schedulers that each
                  node reports: "8, 4" if the nodes differ, "12 (auto)" in mode Auto.'
                type: string
              selector:
                description: Selector is the label selector of the broker pods, for
                  the scale subresource.
                type: string
              splitRecord:
                description: SplitRecord is a copy of the annotations and the label
                  that a ClusterSplit has set on this cluster. Warren restores them
                  from it after kubectl replace. Absent unless the cluster has been
                  the target of a split.
                properties:
                  appliedTemplate:
                    description: AppliedTemplate is the annotation rabbitmq.warren.dev/applied-template.
                    type: string
                  needs:
                    description: Needs is the annotation rabbitmq.warren.dev/split-needs.
                    type: string
                  split:
                    description: Split is the label rabbitmq.warren.dev/split of a
                      cluster that was created from a template.
                    type: string
                type: object
              stopped:
                description: Stopped is present while replicas is 0, and until the
                  nodes are running again.
                properties:
                  nodes:
                    description: Nodes is the number of nodes that were stopped together.
                      They start together, because the cluster needs a majority of
                      them.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                required:
                - nodes
                type: object
              storage:
                description: Storage is the observed state of the data volumes.
                properties:
                  className:
                    description: ClassName is the StorageClass of the volumes. It
                      is absent until a volume is bound, and then cannot change.
                    maxLength: 253
                    type: string
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Size is the last storage.size that took effect on
                      all bound volumes, and the lowest value that storage.size accepts.
                      It is absent until a volume is bound.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  volumes:
                    description: Volumes lists the volume of each RabbitMQ node.
                    items:
                      description: VolumeStatus is the observed state of one RabbitMQ
                        node's volume.
                      properties:
                        capacity:
                          anyOf:
                          - type: integer
                          - type: string
                          description: Capacity is the actual size of the volume.
                            Absent until the volume is provisioned.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        name:
                          description: Name of the PersistentVolumeClaim.
                          type: string
                        requested:
                          anyOf:
                          - type: integer
                          - type: string
                          description: Requested size.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        resize:
                          description: Resize is the progress of a volume expansion,
                            as the storage driver reports it. Absent if none is in
                            progress.
                          type: string
                      required:
                      - name
                      - requested
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                type: object
              tls:
                description: TLS is the observed state of the server certificate.
                  Absent without spec.tls.
                properties:
                  fingerprint:
                    description: Fingerprint is the SHA-256 fingerprint, in hexadecimal,
                      of the certificate provided to the nodes.
                    type: string
                  inForce:
                    description: InForce is true once every node was observed to serve
                      the certificate.
                    type: boolean
                  notAfter:
                    description: NotAfter is when the certificate expires.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  public:
                    description: Public is the certificate of tls.public.
                    properties:
                      fingerprint:
                        description: Fingerprint is its SHA-256, in hexadecimal.
                        type: string
                      notAfter:
                        description: NotAfter is when it expires.
                        format: date-time
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    required:
                    - fingerprint
                    - notAfter
                    type: object
                  since:
                    description: Since is when the certificate was provided to the
                      nodes.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - fingerprint
                - inForce
                - notAfter
                - since
                type: object
              tuning:
                description: Tuning lists every value that Warren chose, the reason,
                  and whether the running nodes use it.
                items:
                  description: TunedValue is one value that Warren chose.
                  properties:
                    inForce:
                      description: InForce shows whether every running node uses the
                        value. Unknown if no node can report it.
                      type: string
                    name:
                      description: Name of the value, such as "schedulers".
                      type: string
                    observed:
                      description: Observed is the value on the running nodes. Empty
                        if they cannot report it.
                      type: string
                    reason:
                      description: Reason for the choice.
                      type: string
                    value:
                      description: Value that was chosen. Sizes are in bytes, without
                        a suffix.
                      type: string
                  required:
                  - inForce
                  - name
                  - reason
                  - value
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              upgrade:
                description: Upgrade shows whether the cluster can be upgraded to
                  the next release series now. Absent on the newest series.
                properties:
                  changes:
                    description: Changes lists what RabbitMQ does differently up to
                      that series. They are written before the first pod restarts.
                    items:
                      description: UpgradeChange is a change in the behaviour of RabbitMQ
                        that applications can notice.
                      properties:
                        affected:
                          description: Affected names the first ten queues, bindings
                            or connected clients that the change concerns.
                          items:
                            type: string
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                        affectedCount:
                          description: AffectedCount is their total number. Absent
                            if the broker does not report what the change concerns.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        kept:
                          description: Kept is true if Warren keeps the previous behaviour,
                            so that no action is needed.
                          type: boolean
                        message:
                          description: Message describes the change and, unless Warren
                            keeps the previous behaviour, what to do.
                          type: string
                        name:
                          description: Name of the change, such as "delivery-limit".
                          type: string
                        since:
                          description: Since is the first release series with the
                            change.
                          type: string
                      required:
                      - message
                      - name
                      - since
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  inTheWay:
                    description: InTheWay lists the blockers to resolve first.
                    items:
                      type: string
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: atomic
                  possible:
                    description: Possible is true if nothing blocks the upgrade.
                    type: boolean
                  to:
                    description: To is the newest release series that the cluster
                      can upgrade to directly.
                    type: string
                required:
                - possible
                - to
                type: object
              upgradedFrom:
                description: UpgradedFrom is the oldest release series that the cluster
                  has run, and whose behaviour Warren keeps. Absent if it was never
                  upgraded.
                type: string
              version:
                description: Version of RabbitMQ that the cluster reports.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'admin.secretRef cannot name the Secret NAME-admin, which Warren
            creates: give your Secret another name'
          rule: '!has(self.spec.admin) || !has(self.spec.admin.secretRef) || self.spec.admin.secretRef.name
            != self.metadata.name + ''-admin'''
        - message: the name must be a DNS label of at most 40 characters that starts
            with a letter, because pods, Services and volumes are named after it
          rule: size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - fieldPath: .spec.storage.size
          message: storage.size cannot be decreased below the size in effect (status.storage.size),
            because volumes cannot shrink; create a second WorkloadCluster and move
            the queues
          rule: '!oldSelf.?status.?storage.?size.hasValue() || self.spec.storage.size
            == oldSelf.spec.storage.size || !quantity(self.spec.storage.size).isLessThan(quantity(oldSelf.status.storage.size))'
        - fieldPath: .spec.storage.className
          message: storage.className can only be set to the StorageClass that the
            volumes already have (status.storage.className); to change it, create
            a second WorkloadCluster and move the queues
          rule: '!oldSelf.?status.?storage.?className.hasValue() || !has(self.spec.storage.className)
            || self.spec.storage.className == oldSelf.status.storage.className ||
            has(oldSelf.spec.storage.className) && self.spec.storage.className ==
            oldSelf.spec.storage.className'
        - fieldPath: .spec.storage.restoreFrom
          message: 'storage.restoreFrom cannot be added, or changed once the restore
            has begun, because a restore never overwrites a volume: back up the data
            that you need, and then recreate the WorkloadCluster without volumes'
          rule: '!has(self.spec.storage.restoreFrom) || has(oldSelf.spec.storage.restoreFrom)
            && self.spec.storage.restoreFrom.name == oldSelf.spec.storage.restoreFrom.name
            || (oldSelf.?status.?restore.hasValue() ? self.spec.storage.restoreFrom.name
            == oldSelf.status.restore.backup : has(oldSelf.spec.storage.restoreFrom))'
        - fieldPath: .spec.network
          message: the first entry of network.ipFamilies is immutable once it is applied,
            as it is in a Service; create a second WorkloadCluster and move the queues
          rule: '!has(self.spec.network.ipFamilies) || !has(oldSelf.spec.network.ipFamilies)
            || self.spec.network.ipFamilies[0] == oldSelf.spec.network.ipFamilies[0]
            || oldSelf.?status.?conditions.hasValue() && oldSelf.status.conditions.exists(c,
            c.type == ''Reconciled'' && c.status == ''False'')'
        - fieldPath: .spec.network
          message: with IPv6 first, network.ipFamilies and ipFamilyPolicy are immutable
            once they are applied, because IPv6-only nodes cannot reach other nodes;
            create a second WorkloadCluster and move the queues
          rule: '!has(oldSelf.spec.network.ipFamilies) || oldSelf.spec.network.ipFamilies[0]
            == ''IPv4'' || has(self.spec.network.ipFamilies) && size(self.spec.network.ipFamilies)
            == size(oldSelf.spec.network.ipFamilies) && has(self.spec.network.ipFamilyPolicy)
            == has(oldSelf.spec.network.ipFamilyPolicy) && (!has(self.spec.network.ipFamilyPolicy)
            || self.spec.network.ipFamilyPolicy == oldSelf.spec.network.ipFamilyPolicy)
            || oldSelf.?status.?conditions.hasValue() && oldSelf.status.conditions.exists(c,
            c.type == ''Reconciled'' && c.status == ''False'')'
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
