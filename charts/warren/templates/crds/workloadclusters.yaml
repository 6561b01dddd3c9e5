{{- if .Values.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    {{- include "warren.labels" . | nindent 4 }}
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
        description: WorkloadCluster is one RabbitMQ cluster for one class of work.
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
            description: WorkloadClusterSpec says what one RabbitMQ cluster for one
              workload class should be.
            properties:
              access:
                description: Access grants other namespaces the use of this cluster.
                properties:
                  migrationNamespaces:
                    description: |-
                      MigrationNamespaces lists the namespaces whose QueueMigrations and ClusterSplits may use this cluster as source or target; "*" means
                      all. Such a namespace can take the messages of any queue.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  policyNamespaces:
                    description: PolicyNamespaces lists the namespaces whose QueuePolicies
                      may name or select this cluster; "*" means all.
                    items:
                      maxLength: 63
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                type: object
              admin:
                description: Admin is the administrator of the broker. Without it
                  Warren makes one with a random password.
                properties:
                  rotation:
                    description: 'Rotation is any text, as the day: each time that
                      it changes, the administrator gets a new random password. No
                      pod restarts.'
                    maxLength: 100
                    minLength: 1
                    type: string
                  secretRef:
                    description: |-
                      SecretRef names a Secret of this namespace, with the keys username and password, that somebody else keeps: a person, Vault, External
                      Secrets. Warren only reads it, and brings each change of it to the broker. Before it is there, no node is made.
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
                - message: 'the password of secretRef is changed in that Secret: leave
                    rotation out'
                  rule: '!(has(self.secretRef) && has(self.rotation))'
              advancedConfig:
                description: |-
                  AdvancedConfig is RabbitMQ's advanced.config: Erlang terms, for what rabbitmq.conf has no key for. Its syntax is checked, and
                  settings that Warren sets itself, and passwords, are refused, before any node restarts.
                maxLength: 65536
                minLength: 1
                type: string
              advancedConfigFrom:
                description: |-
                  AdvancedConfigFrom is a Secret or a ConfigMap with advanced.config, instead of advancedConfig and checked as that is: the entry
                  "advanced.config" or, without one, the only entry. In a Secret it may have passwords. It is looked at as configFrom is.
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
                    description: SecretRef names a Secret. What stands in it stays
                      in Secrets.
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
                - message: a source is one of secretRef and configMapRef
                  rule: has(self.secretRef) != has(self.configMapRef)
              config:
                description: |-
                  Config are further lines of rabbitmq.conf. Keys that the version does not know, that Warren sets itself, or that belong
                  to a plugin that is not enabled are refused before any node restarts.
                items:
                  description: ConfigLine is one line of rabbitmq.conf.
                  properties:
                    key:
                      description: Key, as "log.console.level".
                      maxLength: 253
                      minLength: 1
                      pattern: ^[^\s=#]+$
                      type: string
                    unchecked:
                      description: |-
                        Unchecked takes a key that Warren does not know, as of a plugin that your image adds. A node that does not know it
                        either does not start, which ends the rolling update at that node. Keys that Warren sets are refused all the same.
                      type: boolean
                    value:
                      description: |-
                        Value, one line. One with a # is put in single quotes where the version has them (3.13.7), and refused where it does not:
                        there it would begin a comment. Everybody who may read the cluster sees it: no passwords.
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
                description: |-
                  ConfigFrom are Secrets and ConfigMaps with further lines of rabbitmq.conf, checked as those of config are. What stands in a Secret
                  stays in Secrets. They are looked at once a poll; a change restarts the nodes, one at a time.
                items:
                  description: ConfigSource is a Secret or a ConfigMap with lines
                    of rabbitmq.conf.
                  properties:
                    configMapRef:
                      description: ConfigMapRef names a ConfigMap of the same namespace,
                        with entries as in a Secret.
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    secretRef:
                      description: |-
                        SecretRef names a Secret of the same namespace. An entry whose name ends in ".conf" holds lines; any other is one line, with its name
                        as the key: "auth_ldap.dn_lookup_bind.password".
                      properties:
                        name:
                          maxLength: 253
                          minLength: 1
                          type: string
                      required:
                      - name
                      type: object
                    unchecked:
                      description: Unchecked takes keys that Warren does not know,
                        as of a plugin that your image adds.
                      type: boolean
                  type: object
                  x-kubernetes-validations:
                  - message: a source is one of secretRef and configMapRef
                    rule: has(self.secretRef) != has(self.configMapRef)
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              connections:
                description: Connections limits what clients may take of each node.
                  Without it all is as RabbitMQ has it.
                properties:
                  handshakeTimeout:
                    default: 30s
                    description: |-
                      HandshakeTimeout is how long a connection may take to open. RabbitMQ's own default of 10s drops clients of a node that is busy
                      with thousands of others, and they come again.
                    type: string
                    x-kubernetes-validations:
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  listenBacklog:
                    default: 4096
                    description: |-
                      ListenBacklog is how many connections may wait to be accepted. When all clients come back at once, those that do not fit are
                      dropped and come again. RabbitMQ's own default is 128; the host's net.core.somaxconn is the most there is.
                    format: int32
                    maximum: 65535
                    minimum: 16
                    type: integer
                  maxChannels:
                    default: 2047
                    description: MaxChannels of each connection. 2047 is RabbitMQ's
                      own default, a tenth of which is more than clients should need.
                    format: int32
                    maximum: 65535
                    minimum: 1
                    type: integer
                  maxChannelsPerNode:
                    description: MaxChannelsPerNode is how many channels each node
                      takes over all connections. It needs RabbitMQ 3.12.13.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                  maxPerNode:
                    description: MaxPerNode is how many connections each node takes;
                      further ones are refused. Without it memory is the limit.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: handshakeTimeout is from 1s to 5m
                  rule: '!has(self.handshakeTimeout) || duration(self.handshakeTimeout)
                    >= duration(''1s'') && duration(self.handshakeTimeout) <= duration(''5m'')'
              defaults:
                description: 'Defaults are what clients find from the first day: the
                  type of queues, and a way for dead messages.'
                properties:
                  deadLetter:
                    description: DeadLetter is where dead messages find a queue that
                      nobody else leads them to.
                    properties:
                      exchange:
                        default: dlx
                        description: |-
                          Exchange for queues and policies to name as their dead-letter exchange. It leads each message to the queues that are bound by
                          its routing key and, if there is none, through its alternate exchange to queue.
                        maxLength: 240
                        pattern: ^[^\r\n]+$
                        type: string
                      queue:
                        description: 'Queue that gets them: a quorum queue. "<workloadClass>.dead-letters"
                          if unset.'
                        maxLength: 255
                        pattern: ^[^\r\n]+$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: RabbitMQ lets nobody make exchanges or queues called
                        amq.*
                      rule: '!self.exchange.startsWith(''amq.'') && (!has(self.queue)
                        || !self.queue.startsWith(''amq.''))'
                  queueType:
                    description: |-
                      QueueType of queues that a client declares without saying a type: Quorum or Classic. Queues that exist keep theirs. Quorum needs
                      RabbitMQ 3.11.1.
                    enum:
                    - Quorum
                    - Classic
                    type: string
                  vhosts:
                    description: 'VHosts that have them; "/" alone if unset. None
                      is made here: one that does not exist gets them when it comes.'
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
                description: |-
                  DefinitionsBackup says when the broker's definitions are saved: vhosts, users with hashes of their passwords, permissions, policies,
                  exchanges, queues and bindings, without messages. Each is a Secret that definitionsFrom reads as it is.
                properties:
                  beforeChanges:
                    default: Always
                    description: |-
                      BeforeChanges: with Always, definitions are saved before the nodes get another line of RabbitMQ, and once before the first node or queue
                      goes because replicas became smaller. That waits until they are. With Never it does not.
                    enum:
                    - Always
                    - Never
                    type: string
                  cron:
                    description: 'Cron is when they are saved besides, in UTC: minute,
                      hour, day of month, month, day of week, as "0 2 * * *".'
                    maxLength: 100
                    pattern: ^[^\s@=]+(\s+[^\s@=]+){4}$
                    type: string
                  keep:
                    default: 5
                    description: Keep so many Secrets; the oldest go. Those that definitionsFrom
                      of any cluster of the namespace names stay.
                    format: int32
                    maximum: 50
                    minimum: 1
                    type: integer
                type: object
              definitionsFrom:
                description: |-
                  DefinitionsFrom is an export of a broker's definitions that is kept true: what of it is missing or was changed is put back, as far
                  as that loses nothing. Queues and exchanges that exist are never changed, and nothing is ever deleted.
                properties:
                  configMapRef:
                    description: ConfigMapRef names a ConfigMap of the same namespace.
                      An export has hashes of passwords, and shovels have passwords
                      themselves.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  secretRef:
                    description: SecretRef names a Secret of the same namespace.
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
                - message: a source is one of secretRef and configMapRef
                  rule: has(self.secretRef) != has(self.configMapRef)
              disk:
                description: Disk tunes the disk alarm.
                properties:
                  freeLimit:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      FreeLimit is the free space below which publishers are blocked. The default is a tenth of the volume, at least
                      512Mi and twice the Raft write-ahead log, at most half of the volume.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                type: object
              env:
                description: Env are variables of the environment of RabbitMQ. Those
                  that Warren sets, and those that win over what it sets, are refused.
                items:
                  description: EnvironmentLine is one variable of the environment
                    of RabbitMQ.
                  properties:
                    name:
                      description: Name, as "RABBITMQ_MAX_NUMBER_OF_PROCESSES".
                      maxLength: 253
                      pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                      type: string
                    value:
                      description: 'Value, taken as it is. Everybody who may read
                        the cluster sees it: no passwords, which envFrom takes.'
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
                description: |-
                  EnvFrom are Secrets and ConfigMaps with further variables, one in each entry, checked as those of env are. In a Secret they may be
                  secret. They are looked at as configFrom is.
                items:
                  description: Source is a Secret or a ConfigMap of the same namespace.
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
                      description: SecretRef names a Secret. What stands in it stays
                        in Secrets.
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
                  - message: a source is one of secretRef and configMapRef
                    rule: has(self.secretRef) != has(self.configMapRef)
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              erlang:
                default: {}
                description: Erlang tunes the virtual machine.
                properties:
                  bindType:
                    default: Unbound
                    description: |-
                      BindType says how schedulers are bound to CPUs. Binding counts from the host's first CPU, so it helps only a pod
                      that owns its CPUs, and hurts pods that share a host.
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
                    description: |-
                      InetConfig is the configuration of Erlang's own name resolver: terms as {lookup, [file, dns]}. after the lines that Warren writes. It is checked before
                      any node restarts. Most clusters need none: names are looked up as Kubernetes has its pods do.
                    maxLength: 8192
                    minLength: 1
                    type: string
                  schedulers:
                    default: {}
                    description: Schedulers says how many scheduler threads run Erlang
                      code.
                    properties:
                      count:
                        description: Count of schedulers in mode Fixed.
                        format: int32
                        maximum: 1024
                        minimum: 1
                        type: integer
                      max:
                        description: Max is the greatest number in mode Auto; twice
                          the whole CPUs of the limit if unset. So many threads are
                          started, so another one restarts the nodes.
                        format: int32
                        maximum: 1024
                        minimum: 1
                        type: integer
                      min:
                        description: Min is the least number in mode Auto; 1 if unset.
                        format: int32
                        maximum: 1024
                        minimum: 1
                        type: integer
                      mode:
                        default: FromCPULimit
                        description: |-
                          Mode: FromCPULimit takes the whole CPUs of the limit (at least 1), Fixed takes count. Auto begins with the whole CPUs, and finds out under load,
                          without a restart, whether another number from min to max does better.
                        enum:
                        - FromCPULimit
                        - Fixed
                        - Auto
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: count goes with mode Fixed, and only with it
                      rule: (has(self.mode) && self.mode == 'Fixed') == has(self.count)
                    - message: min and max go with mode Auto, and only with it
                      rule: has(self.mode) && self.mode == 'Auto' || !has(self.min)
                        && !has(self.max)
                    - message: min is more than max
                      rule: '!has(self.min) || !has(self.max) || self.min <= self.max'
                  watchdog:
                    description: |-
                      Watchdog is Erlang code inside each node. It restarts a node whose boot hangs, and closes the client connections of one that is cut
                      off from the majority. Disabled runs RabbitMQ without it; Enabled if unset. A change restarts the pods, one at a time.
                    enum:
                    - Enabled
                    - Disabled
                    type: string
                type: object
              image:
                description: Image overrides the image that the version stands for.
                  If its tag does not begin with a version, set version too.
                maxLength: 512
                minLength: 1
                type: string
              inherit:
                description: |-
                  Inherit has the objects of the cluster carry labels and annotations of the WorkloadCluster. Pods and volumes do not: a change of it
                  restarts nothing.
                properties:
                  annotations:
                    description: Annotations by their keys.
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - message: 'inherit names a key of Kubernetes, Warren, Helm or
                        a GitOps tool: what carries such a mark may be changed or
                        deleted by its owner'
                      rule: self.all(k, !k.matches('(^|[.])(kubernetes[.]io|k8s[.]io|warren[.]dev|argoproj[.]io|helm[.]sh|fluxcd[.]io|k14s[.]io|cattle[.]io)/'))
                  labels:
                    description: Labels by their keys, as "team".
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - message: 'inherit names a key of Kubernetes, Warren, Helm or
                        a GitOps tool: what carries such a mark may be changed or
                        deleted by its owner'
                      rule: self.all(k, !k.matches('(^|[.])(kubernetes[.]io|k8s[.]io|warren[.]dev|argoproj[.]io|helm[.]sh|fluxcd[.]io|k14s[.]io|cattle[.]io)/'))
                type: object
              jobs:
                description: |-
                  Jobs that run RabbitMQ's command line tools get pod.labels and pod.annotations; this adds to them or overrides them. A change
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
                - message: labels with the prefix rabbitmq.warren.dev/ are the operator's
                    own
                  rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
              limits:
                description: Limits of vhosts and users, over all nodes.
                properties:
                  users:
                    description: Users that have limits.
                    items:
                      description: UserLimits are the limits of one user.
                      properties:
                        maxChannels:
                          description: MaxChannels at once, over all connections.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        maxConnections:
                          description: MaxConnections at once; 0 keeps the user out.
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
                    description: VHosts that have limits.
                    items:
                      description: VHostLimits are the limits of one vhost.
                      properties:
                        maxConnections:
                          description: MaxConnections at once; 0 lets nobody in.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        maxQueues:
                          description: MaxQueues that there may be; 0 lets nobody
                            declare one. Those that exist stay.
                          format: int32
                          maximum: 2147483647
                          minimum: 0
                          type: integer
                        name:
                          description: Name of the vhost, as "/".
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
              memory:
                default: {}
                description: Memory tunes the memory alarm.
                properties:
                  highWatermark:
                    default: 0.6
                    description: |-
                      HighWatermark is the fraction of the memory limit, after headroom for the runtime and the page cache, above which
                      publishers are blocked.
                    maximum: 0.9
                    minimum: 0.1
                    type: number
                type: object
              network:
                default: {}
                description: Network says how the nodes are reached, and by whom.
                properties:
                  ipFamilies:
                    description: |-
                      IPFamilies of the cluster's Services, the first one first; those of the Kubernetes cluster if unset. With IPv6 alone the nodes
                      speak IPv6 to one another.
                    items:
                      description: |-
                        IPFamily represents the IP Family (IPv4 or IPv6). This type is used
                        to express the family of an IP expressed by a type (e.g. service.spec.ipFamilies).
                      enum:
                      - IPv4
                      - IPv6
                      type: string
                    maxItems: 2
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                    x-kubernetes-validations:
                    - message: network.ipFamilies names a family twice
                      rule: size(self) == 1 || self[0] != self[1]
                  ipFamilyPolicy:
                    description: IPFamilyPolicy of the Services, as Kubernetes has
                      it.
                    enum:
                    - SingleStack
                    - PreferDualStack
                    - RequireDualStack
                    type: string
                  policy:
                    default: {}
                    description: Policy says who may reach the nodes. The ports between
                      the nodes are open to nobody else.
                    properties:
                      clients:
                        default: {}
                        description: Clients may reach AMQP and the protocols of plugins,
                          as MQTT, STOMP and streams.
                        properties:
                          allow:
                            default: Everyone
                            description: 'Allow: Everyone, or only who is Listed in
                              from.'
                            enum:
                            - Everyone
                            - Listed
                            type: string
                          from:
                            description: From are those who may. With none listed
                              it is nobody but Warren and its Benchmarks.
                            items:
                              description: NetworkPeer are pods, or addresses, as
                                in a NetworkPolicy of Kubernetes.
                              properties:
                                ipBlock:
                                  description: IPBlock are addresses outside of the
                                    Kubernetes cluster.
                                  properties:
                                    cidr:
                                      description: CIDR, as 10.0.0.0/8 or fd00::/8.
                                      format: cidr
                                      maxLength: 50
                                      type: string
                                    except:
                                      description: Except are ranges inside of it
                                        that may not.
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
                                  description: NamespaceSelector picks the namespaces
                                    of the pods. {} is all of them.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                podSelector:
                                  description: PodSelector picks pods, of the cluster's
                                    own namespace unless there is a namespaceSelector.
                                    {} is all of them.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                              type: object
                              x-kubernetes-validations:
                              - message: set either ipBlock, or podSelector and namespaceSelector
                                  or one of the two
                                rule: has(self.ipBlock) != (has(self.podSelector)
                                  || has(self.namespaceSelector))
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                        x-kubernetes-validations:
                        - message: 'from goes with allow: Listed, and only with it'
                          rule: '!has(self.from) || has(self.allow) && self.allow
                            == ''Listed'''
                      furtherPorts:
                        description: |-
                          FurtherPorts are open to everyone: those that only advancedConfig or plugins of your own image open. Ports of added containers
                          need no mention.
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
                        description: Management is the management API and its pages.
                          Warren always reaches it.
                        properties:
                          allow:
                            default: Everyone
                            description: 'Allow: Everyone, or only who is Listed in
                              from.'
                            enum:
                            - Everyone
                            - Listed
                            type: string
                          from:
                            description: From are those who may. With none listed
                              it is nobody but Warren and its Benchmarks.
                            items:
                              description: NetworkPeer are pods, or addresses, as
                                in a NetworkPolicy of Kubernetes.
                              properties:
                                ipBlock:
                                  description: IPBlock are addresses outside of the
                                    Kubernetes cluster.
                                  properties:
                                    cidr:
                                      description: CIDR, as 10.0.0.0/8 or fd00::/8.
                                      format: cidr
                                      maxLength: 50
                                      type: string
                                    except:
                                      description: Except are ranges inside of it
                                        that may not.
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
                                  description: NamespaceSelector picks the namespaces
                                    of the pods. {} is all of them.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                podSelector:
                                  description: PodSelector picks pods, of the cluster's
                                    own namespace unless there is a namespaceSelector.
                                    {} is all of them.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                              type: object
                              x-kubernetes-validations:
                              - message: set either ipBlock, or podSelector and namespaceSelector
                                  or one of the two
                                rule: has(self.ipBlock) != (has(self.podSelector)
                                  || has(self.namespaceSelector))
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                        x-kubernetes-validations:
                        - message: 'from goes with allow: Listed, and only with it'
                          rule: '!has(self.from) || has(self.allow) && self.allow
                            == ''Listed'''
                      mode:
                        default: Enforce
                        description: 'Mode: Enforce makes a NetworkPolicy, None makes
                          none.'
                        enum:
                        - Enforce
                        - None
                        type: string
                      monitoring:
                        default: {}
                        description: Monitoring is the Prometheus endpoint. Warren
                          always reaches it.
                        properties:
                          allow:
                            default: Everyone
                            description: 'Allow: Everyone, or only who is Listed in
                              from.'
                            enum:
                            - Everyone
                            - Listed
                            type: string
                          from:
                            description: From are those who may. With none listed
                              it is nobody but Warren and its Benchmarks.
                            items:
                              description: NetworkPeer are pods, or addresses, as
                                in a NetworkPolicy of Kubernetes.
                              properties:
                                ipBlock:
                                  description: IPBlock are addresses outside of the
                                    Kubernetes cluster.
                                  properties:
                                    cidr:
                                      description: CIDR, as 10.0.0.0/8 or fd00::/8.
                                      format: cidr
                                      maxLength: 50
                                      type: string
                                    except:
                                      description: Except are ranges inside of it
                                        that may not.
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
                                  description: NamespaceSelector picks the namespaces
                                    of the pods. {} is all of them.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                podSelector:
                                  description: PodSelector picks pods, of the cluster's
                                    own namespace unless there is a namespaceSelector.
                                    {} is all of them.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                              type: object
                              x-kubernetes-validations:
                              - message: set either ipBlock, or podSelector and namespaceSelector
                                  or one of the two
                                rule: has(self.ipBlock) != (has(self.podSelector)
                                  || has(self.namespaceSelector))
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                        x-kubernetes-validations:
                        - message: 'from goes with allow: Listed, and only with it'
                          rule: '!has(self.from) || has(self.allow) && self.allow
                            == ''Listed'''
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'the first of network.ipFamilies cannot change: Services
                    keep it; create a second WorkloadCluster and move the queues'
                  rule: '!has(self.ipFamilies) || !has(oldSelf.ipFamilies) || self.ipFamilies[0]
                    == oldSelf.ipFamilies[0]'
                - message: 'with IPv6 first, network.ipFamilies and ipFamilyPolicy
                    cannot change: nodes that speak IPv6 alone do not find others;
                    create a second WorkloadCluster and move the queues'
                  rule: '!has(oldSelf.ipFamilies) || oldSelf.ipFamilies[0] == ''IPv4''
                    || has(self.ipFamilies) && size(self.ipFamilies) == size(oldSelf.ipFamilies)
                    && has(self.ipFamilyPolicy) == has(oldSelf.ipFamilyPolicy) &&
                    (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy == oldSelf.ipFamilyPolicy)'
              paused:
                description: Paused stops Warren from changing anything of this cluster;
                  it still reports. Deletion still works.
                type: boolean
              plugins:
                description: |-
                  Plugins that the nodes have besides those that Warren needs. Running nodes enable further ones; one that is taken out restarts them,
                  one at a time.
                items:
                  maxLength: 100
                  pattern: ^[a-z][a-z0-9_]*$
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              pod:
                description: 'Pod adds to the pods: metadata, volumes, containers.'
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the pods, besides Warren's own.
                    maxProperties: 32
                    type: object
                  containers:
                    description: Containers run beside RabbitMQ.
                    items:
                      description: |-
                        ExtraContainer is a container of the pods. Warren runs it as the restricted pod security standard asks: as the user of
                        RabbitMQ, with a read-only root file system and without capabilities.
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
                                description: |-
                                  Name of the environment variable.
                                  May consist of any printable ASCII characters except '='.
                                type: string
                              value:
                                description: |-
                                  Variable references $(VAR_NAME) are expanded
                                  using the previously defined environment variables in the container and
                                  any service environment variables. If a variable cannot be resolved,
                                  the reference in the input string will be unchanged. Double $$ are reduced
                                  to a single $, which allows for escaping the $(VAR_NAME) syntax: i.e.
                                  "$$(VAR_NAME)" will produce the string literal "$(VAR_NAME)".
                                  Escaped references will never be expanded, regardless of whether the variable
                                  exists or not.
                                  Defaults to "".
                                type: string
                              valueFrom:
                                description: Source for the environment variable's
                                  value. Cannot be used if value is not empty.
                                properties:
                                  configMapKeyRef:
                                    description: Selects a key of a ConfigMap.
                                    properties:
                                      key:
                                        description: |-
                                          The key to select from the ConfigMap's Data field.
                                          Keys in the BinaryData field are not currently propagated to container env vars.
                                        type: string
                                      name:
                                        default: ""
                                        description: |-
                                          Name of the referent.
                                          This field is effectively required, but due to backwards compatibility is
                                          allowed to be empty. Instances of this type with an empty value here are
                                          almost certainly wrong.
                                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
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
                                    description: |-
                                      Selects a field of the pod: supports metadata.name, metadata.namespace, `metadata.labels['<KEY>']`, `metadata.annotations['<KEY>']`,
                                      spec.nodeName, spec.serviceAccountName, status.hostIP, status.podIP, status.podIPs.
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
                                    description: |-
                                      FileKeyRef selects a key of the env file.
                                      Requires the EnvFiles feature gate to be enabled.
                                    properties:
                                      key:
                                        description: |-
                                          The key within the env file. An invalid key will prevent the pod from starting.
                                          The keys defined within a source may consist of any printable ASCII characters except '='.
                                          During Alpha stage of the EnvFiles feature gate, the key size is limited to 128 characters.
                                        type: string
                                      optional:
                                        default: false
                                        description: |-
                                          Specify whether the file or its key must be defined. If the file or key
                                          does not exist, then the env var is not published.
                                          If optional is set to true and the specified key does not exist,
                                          the environment variable will not be set in the Pod's containers.

                                          If optional is set to false and the specified key does not exist,
                                          an error will be returned during Pod creation.
                                        type: boolean
                                      path:
                                        description: |-
                                          The path within the volume from which to select the file.
                                          Must be relative and may not contain the '..' path or start with '..'.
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
                                    description: |-
                                      Selects a resource of the container: only resources limits and requests
                                      (limits.cpu, limits.memory, limits.ephemeral-storage, requests.cpu, requests.memory and requests.ephemeral-storage) are currently supported.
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
                                        description: |-
                                          Name of the referent.
                                          This field is effectively required, but due to backwards compatibility is
                                          allowed to be empty. Instances of this type with an empty value here are
                                          almost certainly wrong.
                                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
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
                        image:
                          maxLength: 512
                          minLength: 1
                          type: string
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
                                description: |-
                                  Number of port to expose on the pod's IP address.
                                  This must be a valid port number, 0 < x < 65536.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              hostIP:
                                description: What host IP to bind the external port
                                  to.
                                type: string
                              hostPort:
                                description: |-
                                  Number of port to expose on the host.
                                  If specified, this must be a valid port number, 0 < x < 65536.
                                  If HostNetwork is specified, this must match ContainerPort.
                                  Most containers do not need this.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              name:
                                description: |-
                                  If specified, this must be an IANA_SVC_NAME and unique within the pod. Each
                                  named port in a pod must have a unique name. Name for the port that can be
                                  referred to by services.
                                type: string
                              protocol:
                                default: TCP
                                description: |-
                                  Protocol for port. Must be UDP, TCP, or SCTP.
                                  Defaults to "TCP".
                                type: string
                            required:
                            - containerPort
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        resources:
                          description: ResourceRequirements describes the compute
                            resource requirements.
                          properties:
                            claims:
                              description: |-
                                Claims lists the names of resources, defined in spec.resourceClaims,
                                that are used by this container.

                                This field depends on the
                                DynamicResourceAllocation feature gate.

                                This field is immutable. It can only be set for containers.
                              items:
                                description: ResourceClaim references one entry in
                                  PodSpec.ResourceClaims.
                                properties:
                                  name:
                                    description: |-
                                      Name must match the name of one entry in pod.spec.resourceClaims of
                                      the Pod where this field is used. It makes that resource available
                                      inside a container.
                                    type: string
                                  request:
                                    description: |-
                                      Request is the name chosen for a request in the referenced claim.
                                      If empty, everything from the claim is made available, otherwise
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
                              description: |-
                                Limits describes the maximum amount of compute resources allowed.
                                More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                              type: object
                            requests:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                x-kubernetes-int-or-string: true
                              description: |-
                                Requests describes the minimum amount of compute resources required.
                                If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                                otherwise to an implementation-defined value. Requests cannot exceed Limits.
                                More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                              type: object
                          type: object
                        volumeMounts:
                          items:
                            description: ExtraMount is where a container sees a volume.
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
                      - message: the names rabbitmq and erlang-cookie are Warren's
                          own containers
                        rule: self.name != 'rabbitmq' && self.name != 'erlang-cookie'
                    maxItems: 8
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  imagePullSecrets:
                    description: ImagePullSecrets with which images are pulled.
                    items:
                      description: |-
                        LocalObjectReference contains enough information to let you locate the
                        referenced object inside the same namespace.
                      properties:
                        name:
                          default: ""
                          description: |-
                            Name of the referent.
                            This field is effectively required, but due to backwards compatibility is
                            allowed to be empty. Instances of this type with an empty value here are
                            almost certainly wrong.
                            More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                          type: string
                      type: object
                      x-kubernetes-map-type: atomic
                    maxItems: 8
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  initContainers:
                    description: InitContainers run one after the other before RabbitMQ
                      starts.
                    items:
                      description: |-
                        ExtraContainer is a container of the pods. Warren runs it as the restricted pod security standard asks: as the user of
                        RabbitMQ, with a read-only root file system and without capabilities.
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
                                description: |-
                                  Name of the environment variable.
                                  May consist of any printable ASCII characters except '='.
                                type: string
                              value:
                                description: |-
                                  Variable references $(VAR_NAME) are expanded
                                  using the previously defined environment variables in the container and
                                  any service environment variables. If a variable cannot be resolved,
                                  the reference in the input string will be unchanged. Double $$ are reduced
                                  to a single $, which allows for escaping the $(VAR_NAME) syntax: i.e.
                                  "$$(VAR_NAME)" will produce the string literal "$(VAR_NAME)".
                                  Escaped references will never be expanded, regardless of whether the variable
                                  exists or not.
                                  Defaults to "".
                                type: string
                              valueFrom:
                                description: Source for the environment variable's
                                  value. Cannot be used if value is not empty.
                                properties:
                                  configMapKeyRef:
                                    description: Selects a key of a ConfigMap.
                                    properties:
                                      key:
                                        description: |-
                                          The key to select from the ConfigMap's Data field.
                                          Keys in the BinaryData field are not currently propagated to container env vars.
                                        type: string
                                      name:
                                        default: ""
                                        description: |-
                                          Name of the referent.
                                          This field is effectively required, but due to backwards compatibility is
                                          allowed to be empty. Instances of this type with an empty value here are
                                          almost certainly wrong.
                                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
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
                                    description: |-
                                      Selects a field of the pod: supports metadata.name, metadata.namespace, `metadata.labels['<KEY>']`, `metadata.annotations['<KEY>']`,
                                      spec.nodeName, spec.serviceAccountName, status.hostIP, status.podIP, status.podIPs.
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
                                    description: |-
                                      FileKeyRef selects a key of the env file.
                                      Requires the EnvFiles feature gate to be enabled.
                                    properties:
                                      key:
                                        description: |-
                                          The key within the env file. An invalid key will prevent the pod from starting.
                                          The keys defined within a source may consist of any printable ASCII characters except '='.
                                          During Alpha stage of the EnvFiles feature gate, the key size is limited to 128 characters.
                                        type: string
                                      optional:
                                        default: false
                                        description: |-
                                          Specify whether the file or its key must be defined. If the file or key
                                          does not exist, then the env var is not published.
                                          If optional is set to true and the specified key does not exist,
                                          the environment variable will not be set in the Pod's containers.

                                          If optional is set to false and the specified key does not exist,
                                          an error will be returned during Pod creation.
                                        type: boolean
                                      path:
                                        description: |-
                                          The path within the volume from which to select the file.
                                          Must be relative and may not contain the '..' path or start with '..'.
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
                                    description: |-
                                      Selects a resource of the container: only resources limits and requests
                                      (limits.cpu, limits.memory, limits.ephemeral-storage, requests.cpu, requests.memory and requests.ephemeral-storage) are currently supported.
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
                                        description: |-
                                          Name of the referent.
                                          This field is effectively required, but due to backwards compatibility is
                                          allowed to be empty. Instances of this type with an empty value here are
                                          almost certainly wrong.
                                          More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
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
                        image:
                          maxLength: 512
                          minLength: 1
                          type: string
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
                                description: |-
                                  Number of port to expose on the pod's IP address.
                                  This must be a valid port number, 0 < x < 65536.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              hostIP:
                                description: What host IP to bind the external port
                                  to.
                                type: string
                              hostPort:
                                description: |-
                                  Number of port to expose on the host.
                                  If specified, this must be a valid port number, 0 < x < 65536.
                                  If HostNetwork is specified, this must match ContainerPort.
                                  Most containers do not need this.
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483648
                                type: integer
                              name:
                                description: |-
                                  If specified, this must be an IANA_SVC_NAME and unique within the pod. Each
                                  named port in a pod must have a unique name. Name for the port that can be
                                  referred to by services.
                                type: string
                              protocol:
                                default: TCP
                                description: |-
                                  Protocol for port. Must be UDP, TCP, or SCTP.
                                  Defaults to "TCP".
                                type: string
                            required:
                            - containerPort
                            type: object
                          maxItems: 16
                          type: array
                          x-kubernetes-list-type: atomic
                        resources:
                          description: ResourceRequirements describes the compute
                            resource requirements.
                          properties:
                            claims:
                              description: |-
                                Claims lists the names of resources, defined in spec.resourceClaims,
                                that are used by this container.

                                This field depends on the
                                DynamicResourceAllocation feature gate.

                                This field is immutable. It can only be set for containers.
                              items:
                                description: ResourceClaim references one entry in
                                  PodSpec.ResourceClaims.
                                properties:
                                  name:
                                    description: |-
                                      Name must match the name of one entry in pod.spec.resourceClaims of
                                      the Pod where this field is used. It makes that resource available
                                      inside a container.
                                    type: string
                                  request:
                                    description: |-
                                      Request is the name chosen for a request in the referenced claim.
                                      If empty, everything from the claim is made available, otherwise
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
                              description: |-
                                Limits describes the maximum amount of compute resources allowed.
                                More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                              type: object
                            requests:
                              additionalProperties:
                                anyOf:
                                - type: integer
                                - type: string
                                pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                                x-kubernetes-int-or-string: true
                              description: |-
                                Requests describes the minimum amount of compute resources required.
                                If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                                otherwise to an implementation-defined value. Requests cannot exceed Limits.
                                More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                              type: object
                          type: object
                        volumeMounts:
                          items:
                            description: ExtraMount is where a container sees a volume.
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
                      - message: the names rabbitmq and erlang-cookie are Warren's
                          own containers
                        rule: self.name != 'rabbitmq' && self.name != 'erlang-cookie'
                    maxItems: 8
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels of the pods, besides Warren's own.
                    maxProperties: 32
                    type: object
                  terminationGracePeriod:
                    description: |-
                      TerminationGracePeriod is how long a node may take to stop; 10m if unset. All but the last 2m of it, it may wait until every queue can
                      do without it. What has not ended then is killed.
                    type: string
                    x-kubernetes-validations:
                    - message: 'pod.terminationGracePeriod is 3m to 168h: a node needs
                        2m to hand over and to shut down'
                      rule: duration(self) >= duration('3m') && duration(self) <=
                        duration('168h')
                    - message: 'a duration has the units h, m, s or ms, and there
                        is none for days: write 168h for 7 days'
                      rule: duration(self) == duration(self)
                  volumeMounts:
                    description: VolumeMounts of those volumes in the container that
                      runs RabbitMQ.
                    items:
                      description: ExtraMount is where a container sees a volume.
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
                    description: Volumes for the containers below and for RabbitMQ.
                    items:
                      description: 'ExtraVolume is a volume of the pods. Paths of
                        the host cannot be had: pods stay restricted.'
                      properties:
                        configMap:
                          description: |-
                            Adapts a ConfigMap into a volume.

                            The contents of the target ConfigMap's Data field will be presented in a
                            volume as files using the keys in the Data field as the file names, unless
                            the items element is populated with specific mappings of keys to paths.
                            ConfigMap volumes support ownership management and SELinux relabeling.
                          properties:
                            defaultMode:
                              description: |-
                                defaultMode is optional: mode bits used to set permissions on created files by default.
                                Must be an octal value between 0000 and 0777 or a decimal value between 0 and 511.
                                YAML accepts both octal and decimal values, JSON requires decimal values for mode bits.
                                Defaults to 0644.
                                Directories within the path are not affected by this setting.
                                This might be in conflict with other options that affect the file
                                mode, like fsGroup, and the result can be other mode bits set.
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            defaultUser:
                              description: |-
                                defaultUser is Optional: The owner UID of the created files by default.
                                The defaultUser field is only used as a fallback when the item-level user field is unset.
                                (Alpha) This field requires the AtomicWriteVolumeUserFields feature gate to be enabled.
                              format: int64
                              type: integer
                            items:
                              description: |-
                                items if unspecified, each key-value pair in the Data field of the referenced
                                ConfigMap will be projected into the volume as a file whose name is the
                                key and content is the value. If specified, the listed keys will be
                                projected into the specified paths, and unlisted keys will not be
                                present. If a key is specified which is not present in the ConfigMap,
                                the volume setup will error unless it is marked optional. Paths must be
                                relative and may not contain the '..' path or start with '..'.
                              items:
                                description: Maps a string key to a path within a
                                  volume.
                                properties:
                                  key:
                                    description: key is the key to project.
                                    type: string
                                  mode:
                                    description: |-
                                      mode is Optional: mode bits used to set permissions on this file.
                                      Must be an octal value between 0000 and 0777 or a decimal value between 0 and 511.
                                      YAML accepts both octal and decimal values, JSON requires decimal values for mode bits.
                                      If not specified, the volume defaultMode will be used.
                                      This might be in conflict with other options that affect the file
                                      mode, like fsGroup, and the result can be other mode bits set.
                                    format: int32
                                    maximum: 2147483647
                                    minimum: -2147483648
                                    type: integer
                                  path:
                                    description: |-
                                      path is the relative path of the file to map the key to.
                                      May not be an absolute path.
                                      May not contain the path element '..'.
                                      May not start with the string '..'.
                                    type: string
                                  user:
                                    description: |-
                                      user is Optional: The owner UID of the created file.
                                      If specified, the item-level user field takes precedence over defaultUser.
                                      (Alpha) This field requires the AtomicWriteVolumeUserFields feature gate to be enabled.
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
                              description: |-
                                Name of the referent.
                                This field is effectively required, but due to backwards compatibility is
                                allowed to be empty. Instances of this type with an empty value here are
                                almost certainly wrong.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                              type: string
                            optional:
                              description: optional specify whether the ConfigMap
                                or its keys must be defined
                              type: boolean
                          type: object
                          x-kubernetes-map-type: atomic
                        csi:
                          description: CSI is a volume of a driver, as of one that
                            fetches secrets.
                          properties:
                            driver:
                              description: |-
                                driver is the name of the CSI driver that handles this volume.
                                Consult with your admin for the correct name as registered in the cluster.
                              type: string
                            fsType:
                              description: |-
                                fsType to mount. Ex. "ext4", "xfs", "ntfs".
                                If not provided, the empty value is passed to the associated CSI driver
                                which will determine the default filesystem to apply.
                              type: string
                            nodePublishSecretRef:
                              description: |-
                                nodePublishSecretRef is a reference to the secret object containing
                                sensitive information to pass to the CSI driver to complete the CSI
                                NodePublishVolume and NodeUnpublishVolume calls.
                                This field is optional, and  may be empty if no secret is required. If the
                                secret object contains more than one secret, all secret references are passed.
                              properties:
                                name:
                                  default: ""
                                  description: |-
                                    Name of the referent.
                                    This field is effectively required, but due to backwards compatibility is
                                    allowed to be empty. Instances of this type with an empty value here are
                                    almost certainly wrong.
                                    More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                                  type: string
                              type: object
                              x-kubernetes-map-type: atomic
                            readOnly:
                              description: |-
                                readOnly specifies a read-only configuration for the volume.
                                Defaults to false (read/write).
                              type: boolean
                            volumeAttributes:
                              additionalProperties:
                                type: string
                              description: |-
                                volumeAttributes stores driver-specific properties that are passed to the CSI
                                driver. Consult your driver's documentation for supported values.
                              type: object
                          required:
                          - driver
                          type: object
                        emptyDir:
                          description: |-
                            Represents an empty directory for a pod.
                            Empty directory volumes support ownership management and SELinux relabeling.
                          properties:
                            medium:
                              description: |-
                                medium represents what type of storage medium should back this directory.
                                The default is "" which means to use the node's default medium.
                                Must be an empty string (default) or Memory.
                                More info: https://kubernetes.io/docs/concepts/storage/volumes#emptydir
                              type: string
                            mode:
                              description: |-
                                mode specifies the permission bits for the emptyDir directory, in numeric
                                notation (e.g., 0755, 01777). Must be a value between 0000 and 01777.
                                If not specified, defaults to 0777.
                                This might be in conflict with other options that affect the file
                                mode, like fsGroup. If fsGroup is specified, the fsGroup permissions
                                will override the mode specified here.
                                This field has no effect on Windows.
                                This field is alpha and requires EmptyDirVolumeMode featuregate to be enabled.
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            sizeLimit:
                              anyOf:
                              - type: integer
                              - type: string
                              description: |-
                                sizeLimit is the total amount of local storage required for this EmptyDir volume.
                                The size limit is also applicable for memory medium.
                                The maximum usage on memory medium EmptyDir would be the minimum value between
                                the SizeLimit specified here and the sum of memory limits of all containers in a pod.
                                The default is nil which means that the limit is undefined.
                                More info: https://kubernetes.io/docs/concepts/storage/volumes#emptydir
                              pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                          type: object
                        name:
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        persistentVolumeClaim:
                          description: |-
                            PersistentVolumeClaimVolumeSource references the user's PVC in the same namespace.
                            This volume finds the bound PV and mounts that volume for the pod. A
                            PersistentVolumeClaimVolumeSource is, essentially, a wrapper around another
                            type of volume that is owned by someone else (the system).
                          properties:
                            claimName:
                              description: |-
                                claimName is the name of a PersistentVolumeClaim in the same namespace as the pod using this volume.
                                More info: https://kubernetes.io/docs/concepts/storage/persistent-volumes#persistentvolumeclaims
                              type: string
                            readOnly:
                              description: |-
                                readOnly Will force the ReadOnly setting in VolumeMounts.
                                Default false.
                              type: boolean
                          required:
                          - claimName
                          type: object
                        secret:
                          description: |-
                            Adapts a Secret into a volume.

                            The contents of the target Secret's Data field will be presented in a volume
                            as files using the keys in the Data field as the file names.
                            Secret volumes support ownership management and SELinux relabeling.
                          properties:
                            defaultMode:
                              description: |-
                                defaultMode is Optional: mode bits used to set permissions on created files by default.
                                Must be an octal value between 0000 and 0777 or a decimal value between 0 and 511.
                                YAML accepts both octal and decimal values, JSON requires decimal values
                                for mode bits. Defaults to 0644.
                                Directories within the path are not affected by this setting.
                                This might be in conflict with other options that affect the file
                                mode, like fsGroup, and the result can be other mode bits set.
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483648
                              type: integer
                            defaultUser:
                              description: |-
                                defaultUser is Optional: The owner UID of the created files by default.
                                The defaultUser field is only used as a fallback when the item-level user field is unset.
                                (Alpha) This field requires the AtomicWriteVolumeUserFields feature gate to be enabled.
                              format: int64
                              type: integer
                            items:
                              description: |-
                                items If unspecified, each key-value pair in the Data field of the referenced
                                Secret will be projected into the volume as a file whose name is the
                                key and content is the value. If specified, the listed keys will be
                                projected into the specified paths, and unlisted keys will not be
                                present. If a key is specified which is not present in the Secret,
                                the volume setup will error unless it is marked optional. Paths must be
                                relative and may not contain the '..' path or start with '..'.
                              items:
                                description: Maps a string key to a path within a
                                  volume.
                                properties:
                                  key:
                                    description: key is the key to project.
                                    type: string
                                  mode:
                                    description: |-
                                      mode is Optional: mode bits used to set permissions on this file.
                                      Must be an octal value between 0000 and 0777 or a decimal value between 0 and 511.
                                      YAML accepts both octal and decimal values, JSON requires decimal values for mode bits.
                                      If not specified, the volume defaultMode will be used.
                                      This might be in conflict with other options that affect the file
                                      mode, like fsGroup, and the result can be other mode bits set.
                                    format: int32
                                    maximum: 2147483647
                                    minimum: -2147483648
                                    type: integer
                                  path:
                                    description: |-
                                      path is the relative path of the file to map the key to.
                                      May not be an absolute path.
                                      May not contain the path element '..'.
                                      May not start with the string '..'.
                                    type: string
                                  user:
                                    description: |-
                                      user is Optional: The owner UID of the created file.
                                      If specified, the item-level user field takes precedence over defaultUser.
                                      (Alpha) This field requires the AtomicWriteVolumeUserFields feature gate to be enabled.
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
                              description: |-
                                secretName is the name of the secret in the pod's namespace to use.
                                More info: https://kubernetes.io/docs/concepts/storage/volumes#secret
                              type: string
                          type: object
                        serviceAccountToken:
                          description: ServiceAccountToken is a file with a token
                            of the pods' ServiceAccount, by which others know them.
                          properties:
                            audience:
                              description: |-
                                audience is the intended audience of the token. A recipient of a token
                                must identify itself with an identifier specified in the audience of the
                                token, and otherwise should reject the token. The audience defaults to the
                                identifier of the apiserver.
                              type: string
                            expirationSeconds:
                              description: |-
                                expirationSeconds is the requested duration of validity of the service
                                account token. As the token approaches expiration, the kubelet volume
                                plugin will proactively rotate the service account token. The kubelet will
                                start trying to rotate the token if the token is older than 80 percent of
                                its time to live or if the token is older than 24 hours.Defaults to 1 hour
                                and must be at least 10 minutes.
                              format: int64
                              type: integer
                            path:
                              description: |-
                                path is the path relative to the mount point of the file to project the
                                token into.
                              type: string
                            user:
                              description: |-
                                user is Optional: The owner UID of the created file.
                                If specified, the item-level user field takes precedence over defaultUser.
                                (Alpha) This field requires the AtomicWriteVolumeUserFields feature gate to be enabled.
                              format: int64
                              type: integer
                          required:
                          - path
                          type: object
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: a volume is one of configMap, secret, emptyDir, persistentVolumeClaim,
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
                - message: 'pod.labels has a key that is Warren''s own: rabbitmq.warren.dev/*,
                    app.kubernetes.io/name, instance, component and managed-by'
                  rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/'')
                    && !(k in [''app.kubernetes.io/name'', ''app.kubernetes.io/instance'',
                    ''app.kubernetes.io/component'', ''app.kubernetes.io/managed-by'']))'
                - message: 'pod.annotations has a key that is Warren''s own: rabbitmq.warren.dev/*'
                  rule: '!has(self.annotations) || self.annotations.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
                - message: pod.volumeMounts names a volume that is not in pod.volumes
                  rule: '!has(self.volumeMounts) || self.volumeMounts.all(m, has(self.volumes)
                    && self.volumes.exists(v, v.name == m.name))'
              policyNamespaces:
                description: |-
                  PolicyNamespaces is deprecated: use access. It grants both access.policyNamespaces and access.migrationNamespaces, so a namespace
                  that it lists can take the messages of any queue. "*" means all.
                items:
                  maxLength: 63
                  minLength: 1
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              replicas:
                default: 3
                description: |-
                  Replicas is the number of RabbitMQ nodes. Odd numbers keep a majority when one node is lost. With 0 all nodes are stopped for a
                  while: volumes and Secrets stay, and the cluster comes back as it was.
                format: int32
                maximum: 9
                minimum: 0
                type: integer
              resources:
                default: {}
                description: Resources of each node. Requests follow limits.
                properties:
                  limits:
                    default: {}
                    description: 'Limits of each node: always set, unless unlimited
                      says otherwise.'
                    properties:
                      cpu:
                        anyOf:
                        - type: integer
                        - type: string
                        default: "2"
                        description: CPU of each node. Erlang gets as many schedulers
                          as it has whole CPUs, unless erlang.schedulers says otherwise.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      memory:
                        anyOf:
                        - type: integer
                        - type: string
                        default: 4Gi
                        description: Memory of each node; the memory alarm follows
                          it.
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - message: 'limits.cpu is less than 50m: RabbitMQ does not start'
                      rule: '!has(self.cpu) || quantity(self.cpu).compareTo(quantity(''50m''))
                        >= 0'
                    - message: 'limits.memory is less than 256Mi: RabbitMQ does not
                        start'
                      rule: '!has(self.memory) || quantity(self.memory).compareTo(quantity(''256Mi''))
                        >= 0'
                  requests:
                    description: Requests default to the limits.
                    properties:
                      cpu:
                        anyOf:
                        - type: integer
                        - type: string
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      memory:
                        anyOf:
                        - type: integer
                        - type: string
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                    type: object
                    x-kubernetes-validations:
                    - message: requests.cpu is negative
                      rule: '!has(self.cpu) || quantity(self.cpu).compareTo(quantity(''0''))
                        >= 0'
                    - message: requests.memory is negative
                      rule: '!has(self.memory) || quantity(self.memory).compareTo(quantity(''0''))
                        >= 0'
                  unlimited:
                    description: |-
                      Unlimited opts out of the limit of CPU or Memory. Without a CPU limit Erlang starts one scheduler for each CPU of
                      the host; without a memory limit the memory alarm follows the host's memory. Both are warned about.
                    items:
                      description: LimitedResource is a resource whose limit can be
                        given up.
                      enum:
                      - CPU
                      - Memory
                      type: string
                    maxItems: 2
                    type: array
                    x-kubernetes-list-type: set
                type: object
                x-kubernetes-validations:
                - message: requests.cpu is more than limits.cpu
                  rule: '!has(self.requests) || !has(self.requests.cpu) || (has(self.unlimited)
                    && ''CPU'' in self.unlimited) || quantity(self.requests.cpu).compareTo(quantity(self.limits.cpu))
                    <= 0'
                - message: requests.memory is more than limits.memory
                  rule: '!has(self.requests) || !has(self.requests.memory) || (has(self.unlimited)
                    && ''Memory'' in self.unlimited) || quantity(self.requests.memory).compareTo(quantity(self.limits.memory))
                    <= 0'
              scaleIn:
                default: {}
                description: ScaleIn says how nodes leave when replicas becomes smaller.
                properties:
                  emptyClassicQueues:
                    default: Refuse
                    description: 'EmptyClassicQueues without a copy on a node that
                      stays: Refuse keeps the node, Delete lets them go with it, bindings
                      included.'
                    enum:
                    - Refuse
                    - Delete
                    type: string
                  mode:
                    default: Run
                    description: 'Mode: Run removes nodes when replicas is smaller
                      than their number, DryRun only says what would be lost.'
                    enum:
                    - Run
                    - DryRun
                    type: string
                  volumes:
                    default: Retain
                    description: |-
                      Volumes of nodes that have left: Retain keeps them until somebody deletes them, and no node can come back with one; Delete
                      removes them once the node has left.
                    enum:
                    - Retain
                    - Delete
                    type: string
                type: object
              scaleOut:
                default: {}
                description: ScaleOut says what becomes of queues when nodes join.
                properties:
                  quorumQueues:
                    default: Spread
                    description: |-
                      QuorumQueues: Spread gives queues with fewer than three members those that are missing, then moves members and leaders to
                      nodes that have fewer of them; Grow moves no members; Keep does nothing. Queues never get more members than a policy asks for.
                    enum:
                    - Spread
                    - Grow
                    - Keep
                    type: string
                type: object
              scheduling:
                default: {}
                description: Scheduling says on which Kubernetes nodes the RabbitMQ
                  nodes run.
                properties:
                  affinity:
                    description: Affinity besides that to the dedicated pool and away
                      from one another.
                    properties:
                      nodeAffinity:
                        description: Describes node affinity scheduling rules for
                          the pod.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node matches the corresponding matchExpressions; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: |-
                                An empty preferred scheduling term matches all objects with implicit weight 0
                                (i.e. it's a no-op). A null preferred scheduling term matches no objects (i.e. is also a no-op).
                              properties:
                                preference:
                                  description: A node selector term, associated with
                                    the corresponding weight.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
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
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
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
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to an update), the system
                              may or may not try to eventually evict the pod from its node.
                            properties:
                              nodeSelectorTerms:
                                description: Required. A list of node selector terms.
                                  The terms are ORed.
                                items:
                                  description: |-
                                    A null or empty node selector term matches no objects. The requirements of
                                    them are ANDed.
                                    The TopologySelectorTerm type implements a subset of the NodeSelectorTerm.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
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
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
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
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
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
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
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
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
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
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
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
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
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
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the anti-affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling anti-affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and subtracting
                              "weight" from the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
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
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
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
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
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
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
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
                            description: |-
                              If the anti-affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the anti-affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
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
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                    type: object
                  dedicatedNodes:
                    description: |-
                      DedicatedNodes puts the RabbitMQ nodes on a pool of Kubernetes nodes that carry a label, and lets them onto
                      nodes that have a taint of the same key and value.
                    properties:
                      label:
                        description: Label that the pool's nodes carry.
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
                        description: 'Mode: Preferred lets the scheduler go elsewhere
                          when the pool is full or absent, Required leaves pods Pending.'
                        enum:
                        - Preferred
                        - Required
                        type: string
                    required:
                    - label
                    type: object
                  hostAntiAffinity:
                    default: Preferred
                    description: HostAntiAffinity keeps two nodes of this cluster
                      off the same Kubernetes node.
                    enum:
                    - Preferred
                    - Required
                    type: string
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: NodeSelector that Kubernetes nodes must match, whatever
                      the pool.
                    maxProperties: 16
                    type: object
                  nodesOnDemand:
                    description: |-
                      NodesOnDemand is for a node pool that an autoscaler grows from zero: a rolling update evicts a pod although no Kubernetes node
                      matches yet. If none appears, that pod stays Pending and the others keep running. A change restarts no pod.
                    type: boolean
                  priorityClassName:
                    description: PriorityClassName of the pods.
                    maxLength: 253
                    type: string
                  spreadAcross:
                    default:
                    - topology.kubernetes.io/zone
                    description: SpreadAcross are the topology keys over which the
                      nodes are spread evenly, as far as the scheduler can.
                    items:
                      maxLength: 317
                      minLength: 1
                      type: string
                    maxItems: 4
                    type: array
                    x-kubernetes-list-type: set
                  tolerations:
                    description: Tolerations besides that of the dedicated pool's
                      taint.
                    items:
                      description: |-
                        The pod this Toleration is attached to tolerates any taint that matches
                        the triple <key,value,effect> using the matching operator <operator>.
                      properties:
                        effect:
                          description: |-
                            Effect indicates the taint effect to match. Empty means match all taint effects.
                            When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: |-
                            Key is the taint key that the toleration applies to. Empty means match all taint keys.
                            If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                          type: string
                        operator:
                          description: |-
                            Operator represents a key's relationship to the value.
                            Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                            Exists is equivalent to wildcard for value, so that a pod can
                            tolerate all taints of a particular category.
                            Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: |-
                            TolerationSeconds represents the period of time the toleration (which must be
                            of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                            it is not set, which means tolerate the taint forever (do not evict). Zero and
                            negative values will be treated as 0 (evict immediately) by the system.
                          format: int64
                          type: integer
                        value:
                          description: |-
                            Value is the taint value the toleration matches to.
                            If the operator is Exists, the value should be empty, otherwise just a regular string.
                          type: string
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              service:
                default: {}
                description: Service for clients.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: Annotations of the Service, as those that load balancers
                      want.
                    maxProperties: 32
                    type: object
                  externalTrafficPolicy:
                    description: |-
                      ExternalTrafficPolicy: Cluster lets every host pass clients on, Local only those with a RabbitMQ node, which then see the clients' own
                      addresses. Cluster if unset.
                    enum:
                    - Cluster
                    - Local
                    type: string
                  labels:
                    additionalProperties:
                      type: string
                    description: Labels of the Service, besides Warren's own.
                    maxProperties: 32
                    type: object
                  loadBalancerClass:
                    description: LoadBalancerClass says who makes the load balancer,
                      where that is not the cloud's own.
                    maxLength: 317
                    minLength: 1
                    type: string
                  loadBalancerSourceRanges:
                    description: LoadBalancerSourceRanges are the only addresses that
                      a load balancer lets in, as 10.0.0.0/8, if it can tell.
                    items:
                      format: cidr
                      maxLength: 50
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  nodePorts:
                    description: NodePorts that the ports of the Service have on every
                      host, also when the Service is made anew. Kubernetes chooses
                      the others.
                    items:
                      description: NodePort is the port of every host that leads to
                        one of a Service.
                      properties:
                        name:
                          description: Name of the Service's port, as "amqp" or "management".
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
                    - message: service.nodePorts has a nodePort twice
                      rule: self.all(p, self.exists_one(q, q.nodePort == p.nodePort))
                  type:
                    default: ClusterIP
                    description: Type of the Service.
                    enum:
                    - ClusterIP
                    - NodePort
                    - LoadBalancer
                    type: string
                type: object
                x-kubernetes-validations:
                - message: 'service.labels has a key that is Warren''s own: rabbitmq.warren.dev/*,
                    app.kubernetes.io/name, instance, component and managed-by'
                  rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/'')
                    && !(k in [''app.kubernetes.io/name'', ''app.kubernetes.io/instance'',
                    ''app.kubernetes.io/component'', ''app.kubernetes.io/managed-by'']))'
                - message: 'service.annotations has a key that is Warren''s own: rabbitmq.warren.dev/*'
                  rule: '!has(self.annotations) || self.annotations.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
                - message: service.loadBalancerClass and loadBalancerSourceRanges
                    go with type LoadBalancer
                  rule: '!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges)
                    || has(self.type) && self.type == ''LoadBalancer'''
                - message: service.externalTrafficPolicy and nodePorts go with type
                    LoadBalancer or NodePort
                  rule: '!has(self.externalTrafficPolicy) && !has(self.nodePorts)
                    || has(self.type) && self.type != ''ClusterIP'''
                - message: 'service.loadBalancerClass cannot change while there is
                    a load balancer: set type to ClusterIP first, which takes the
                    present one away'
                  rule: '!has(self.type) || !has(oldSelf.type) || self.type != ''LoadBalancer''
                    || oldSelf.type != ''LoadBalancer'' || has(self.loadBalancerClass)
                    == has(oldSelf.loadBalancerClass) && (!has(self.loadBalancerClass)
                    || self.loadBalancerClass == oldSelf.loadBalancerClass)'
              storage:
                default: {}
                description: Storage of each node.
                properties:
                  className:
                    description: ClassName of the volumes; the cluster's default class
                      if unset. Afterwards it may only be set to what the volumes
                      have.
                    maxLength: 253
                    minLength: 1
                    type: string
                  deletionPolicy:
                    default: Retain
                    description: |-
                      DeletionPolicy says what happens to the volumes, and to the Secrets without which they are of no use, when the
                      WorkloadCluster is deleted.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  ephemeral:
                    description: |-
                      Ephemeral keeps the data of each node in its pod, on the disk of the host. They go with the pod, whenever it is replaced, and the node
                      gets back only what other nodes have. It is for clusters that may lose everything, and cannot change. Several nodes need RabbitMQ 4.3.
                    type: boolean
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    default: 10Gi
                    description: 'Size of each node''s volume. It may grow, if the
                      volumes'' class lets them: no pod restarts for it.'
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                type: object
                x-kubernetes-validations:
                - message: 'storage.size cannot shrink: volumes only grow; create
                    a second WorkloadCluster and move the queues'
                  rule: '!has(oldSelf.size) || has(self.size) && quantity(self.size).compareTo(quantity(oldSelf.size))
                    >= 0'
                - message: 'storage.className cannot change: volumes keep their class;
                    create a second WorkloadCluster and move the queues'
                  rule: '!has(oldSelf.className) || has(self.className) && self.className
                    == oldSelf.className'
                - message: 'storage.ephemeral cannot change: nodes keep the kind of
                    storage that they were made with; create a second WorkloadCluster
                    and move the queues'
                  rule: (has(self.ephemeral) && self.ephemeral) == (has(oldSelf.ephemeral)
                    && oldSelf.ephemeral)
                - message: 'storage.size cannot change with storage.ephemeral: every
                    node would lose its data for it; create a second WorkloadCluster
                    and move the queues'
                  rule: '!has(self.ephemeral) || !self.ephemeral || !has(oldSelf.size)
                    || has(self.size) && quantity(self.size).compareTo(quantity(oldSelf.size))
                    == 0'
                - message: 'storage.className is for volumes, and with storage.ephemeral
                    there are none: remove one of the two'
                  rule: '!has(self.ephemeral) || !self.ephemeral || !has(self.className)'
              tls:
                description: TLS of the nodes. Adding it is one rolling update, during
                  which clients without it go on.
                properties:
                  caSecretRef:
                    description: CASecretRef names a Secret with the ca.crt that clients
                      check the certificate against, where secretRef's has none.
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
                      Internode: the nodes, and RabbitMQ's command line, speak TLS to one another too, and check each other's certificates. The certificate
                      must then name *.NAME-nodes.NAMESPACE besides, and be one of a client too. A node that speaks TLS does not understand one that does not, so
                      this is said when the cluster is created, and stays.
                    type: boolean
                  required:
                    description: Required closes the ports without TLS, once every
                      node has those with it.
                    type: boolean
                  secretRef:
                    description: |-
                      SecretRef names the Secret with the nodes' certificate: tls.crt, tls.key and ca.crt, as kubectl or cert-manager make it. The
                      certificate must name the client Service and each node. What is renewed there comes into force without a restart.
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
                description: |-
                  UncheckedPlugins are further ones that do not come with RabbitMQ, as rabbitmq_delayed_message_exchange: your image has to have them.
                  A node that does not run one ends the rolling update at that node.
                items:
                  maxLength: 100
                  pattern: ^[a-z][a-z0-9_]*$
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              update:
                default: {}
                description: Update says when the nodes restart for what nobody changed
                  in the spec.
                properties:
                  approval:
                    default: OnOperatorUpgrade
                    description: |-
                      Approval: with OnOperatorUpgrade, what only a new version of Warren would change in the pods waits until the window, or until
                      the annotation rabbitmq.warren.dev/update.approve has the value that the condition UpdatePending names. A changed spec is
                      carried out at once, together with what waits. With Never nothing waits.
                    enum:
                    - OnOperatorUpgrade
                    - Never
                    type: string
                  featureFlags:
                    default: Enable
                    description: |-
                      FeatureFlags: with Enable, the stable feature flags of a version are enabled once all nodes run it, which cannot be taken
                      back. With Keep they stay as they are, and the next upgrade waits until somebody has enabled them.
                    enum:
                    - Enable
                    - Keep
                    type: string
                  window:
                    description: Window in which what waits goes on without approval.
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
              version:
                description: |-
                  Version of RabbitMQ: a line ("4.3") or an exact version ("4.3.6"), 3.10 to 4.3. Needed unless the image's tag
                  says it. A running cluster is upgraded by the steps that RabbitMQ allows; there is no way back to an older line.
                maxLength: 10
                pattern: ^[0-9]{1,2}\.[0-9]{1,2}(\.[0-9]{1,3})?$
                type: string
              workloadClass:
                description: |-
                  WorkloadClass names the class of work that this cluster serves, as "runtime" or "worker". It is a label of
                  everything the cluster consists of. It cannot change.
                maxLength: 40
                minLength: 1
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
            required:
            - workloadClass
            type: object
            x-kubernetes-validations:
            - message: set version, as "4.3", or image
              rule: has(self.version) || has(self.image)
            - message: 'workloadClass cannot change: clients find the cluster by it'
              rule: self.workloadClass == oldSelf.workloadClass
            - message: 'tls.internode cannot change, and tls stays with it: nodes
                with and without it do not understand one another; create a second
                WorkloadCluster and move the queues'
              rule: (has(self.tls) && has(self.tls.internode) && self.tls.internode)
                == (has(oldSelf.tls) && has(oldSelf.tls.internode) && oldSelf.tls.internode)
            - message: 'with storage.ephemeral nothing is left of nodes that stop:
                delete the WorkloadCluster instead of setting replicas to 0'
              rule: '!has(self.replicas) || self.replicas > 0 || !has(self.storage)
                || !has(self.storage.ephemeral) || !self.storage.ephemeral'
            - message: 'set one of advancedConfig and advancedConfigFrom: a node reads
                one advanced.config'
              rule: '!has(self.advancedConfig) || !has(self.advancedConfigFrom)'
            - message: 'erlang.schedulers.mode Auto begins at the CPU limit, and there
                is none: take CPU out of resources.unlimited, or set mode Fixed'
              rule: '!has(self.erlang) || !has(self.erlang.schedulers) || !has(self.erlang.schedulers.mode)
                || self.erlang.schedulers.mode != ''Auto'' || !has(self.resources)
                || !has(self.resources.unlimited) || !(''CPU'' in self.resources.unlimited)'
          status:
            description: WorkloadClusterStatus is what Warren last saw.
            properties:
              binding:
                description: Binding names the Secret with the administrator's credentials
                  and the address, as service bindings look it up.
                properties:
                  name:
                    default: ""
                    description: |-
                      Name of the referent.
                      This field is effectively required, but due to backwards compatibility is
                      allowed to be empty. Instances of this type with an empty value here are
                      almost certainly wrong.
                      More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                    type: string
                type: object
                x-kubernetes-map-type: atomic
              changes:
                description: Changes of the tuning that were tried on the running
                  nodes, with what they were worth; the last ten, newest first.
                items:
                  description: TuningChange is one change of the tuning that was tried
                    on the running nodes.
                  properties:
                    after:
                      description: After are the figures with the value that was tried.
                      properties:
                        cpuPerMessage:
                          description: CPUPerMessage that the nodes used.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        delay:
                          description: 'Delay of what was due to run in a node, on
                            average: it waited for a scheduler, or for the container''s
                            CPU quota.'
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        messagesPerSecond:
                          description: MessagesPerSecond that clients published and
                            were delivered.
                          format: int64
                          type: integer
                        runQueue:
                          description: RunQueue is how many processes waited for a
                            scheduler, on average.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        sleepPercent:
                          description: SleepPercent of the schedulers' time.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        throttledPercent:
                          description: ThrottledPercent of the periods in which the
                            kernel accounts for the CPU quota.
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
                      description: Before are the figures with the value of before;
                        absent if there are none.
                      properties:
                        cpuPerMessage:
                          description: CPUPerMessage that the nodes used.
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        delay:
                          description: 'Delay of what was due to run in a node, on
                            average: it waited for a scheduler, or for the container''s
                            CPU quota.'
                          type: string
                          x-kubernetes-validations:
                          - message: 'a duration has the units h, m, s or ms, and
                              there is none for days: write 168h for 7 days'
                            rule: duration(self) == duration(self)
                        messagesPerSecond:
                          description: MessagesPerSecond that clients published and
                            were delivered.
                          format: int64
                          type: integer
                        runQueue:
                          description: RunQueue is how many processes waited for a
                            scheduler, on average.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        sleepPercent:
                          description: SleepPercent of the schedulers' time.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483648
                          type: integer
                        throttledPercent:
                          description: ThrottledPercent of the periods in which the
                            kernel accounts for the CPU quota.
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
                    from:
                      description: From the value of before.
                      type: string
                    measuredAt:
                      description: MeasuredAt is when the comparison of the two had
                        ended.
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    name:
                      description: Name of the value, as in tuning.
                      type: string
                    reason:
                      description: Reason for the verdict.
                      type: string
                    to:
                      description: To the value that was tried.
                      type: string
                    verdict:
                      description: 'Verdict: Kept, or TakenBack because it was not
                        clearly better.'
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
              configuration:
                description: Configuration that the nodes have, and the last good
                  one.
                properties:
                  lastGood:
                    description: LastGood is the last revision with which every node
                      became ready.
                    type: string
                  restartsFor:
                    description: 'RestartsFor is the list of plugins that running
                      nodes could not enable: they restart for it.'
                    type: string
                  revision:
                    description: Revision that the nodes have or are to have, as in
                      the annotation rabbitmq.warren.dev/config of the pods.
                    type: string
                  takenBack:
                    description: 'TakenBack is a revision with which the first node
                      did not come up: the nodes have LastGood until the spec says
                      something else.'
                    properties:
                      generation:
                        description: Generation of the spec that it came of.
                        format: int64
                        type: integer
                      image:
                        description: Image that the node had. It may have been the
                          fault, so with another one the revision is tried again.
                        type: string
                      pod:
                        description: Pod of the node.
                        type: string
                      reason:
                        description: Reason it did not come up, in the node's own
                          words if it said some.
                        type: string
                      revision:
                        description: Revision that was taken back.
                        type: string
                      time:
                        description: Time when it was taken back.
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
                description: Definitions is what became of definitionsFrom.
                properties:
                  adapted:
                    description: 'Adapted are objects that were changed or left out,
                      with the reason: the first 20.'
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  notInForce:
                    description: 'NotInForce are objects that the broker does not
                      have as the definitions say, with the reason: the first 20.'
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  objects:
                    description: Objects that this version of RabbitMQ takes.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  refused:
                    description: Refused identifies what the broker did not take.
                      It is sent again when that is something else, or 10 minutes
                      have passed.
                    type: string
                  refusedAt:
                    description: RefusedAt is when it was sent last.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - objects
                type: object
              definitionsBackup:
                description: DefinitionsBackup names the last saved definitions; absent
                  while there are none.
                properties:
                  checkedAt:
                    description: CheckedAt is when the schedule last had the broker
                      asked for its definitions. If it is later than savedAt, they
                      had not changed.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  savedAt:
                    description: SavedAt is when that was written.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  secret:
                    description: Secret with the last ones.
                    type: string
                type: object
              deprecatedFeaturesUsed:
                description: DeprecatedFeaturesUsed are features of RabbitMQ in use
                  that a later version takes away. Brokers before 3.13 do not say
                  them.
                items:
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: atomic
              image:
                description: Image that the nodes run.
                type: string
              limits:
                description: 'Limits that Warren has set in the broker, as "vhost
                  / max-connections": it removes them when the spec has them no more.'
                items:
                  type: string
                type: array
                x-kubernetes-list-type: set
              memory:
                description: Memory used, of the limit of the fullest node, as "41%".
                  It moves in steps of at least 5 points.
                type: string
              nodes:
                description: Nodes of the cluster.
                items:
                  description: NodeStatus is what is known of one RabbitMQ node.
                  properties:
                    alarms:
                      description: 'Alarms in force: "memory", "disk".'
                      items:
                        type: string
                      type: array
                    apart:
                      description: Apart says that the node has formed a cluster of
                        its own, and what is done about it.
                      type: string
                    hostNode:
                      description: HostNode is the Kubernetes node.
                      type: string
                    name:
                      description: Name of its pod.
                      type: string
                    quorumCritical:
                      description: 'QuorumCritical: without this node a quorum queue,
                        a stream or the cluster itself would lose its majority; absent
                        if it did not say.'
                      type: boolean
                    ready:
                      description: Ready as the pod reports it.
                      type: boolean
                    running:
                      description: Running as the cluster's other nodes see it; absent
                        if the broker did not say.
                      type: boolean
                    schedulers:
                      description: Schedulers that were started, and SchedulersOnline
                        that may run; absent if the node did not say.
                      format: int32
                      maximum: 2147483647
                      minimum: -2147483648
                      type: integer
                    schedulersOnline:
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
                description: |-
                  OwnsData: the volumes and the Secrets that they need may belong to the WorkloadCluster, so that Kubernetes deletes them with it, whether Warren runs or not. While
                  the spec says that they are to stay, the API server refuses its deletion.
                type: boolean
              pendingUpdate:
                description: |-
                  PendingUpdate is what waits for approval: the value that the annotation rabbitmq.warren.dev/update.approve is to have for it. It is
                  absent while nothing waits.
                type: string
              pinnedImage:
                description: |-
                  PinnedImage is the image, with its digest, that new pods get while the tag names no exact version. To upgrade to another patch
                  release, set spec.version to it. It is empty for an exact version, and if the container runtime reports no pullable digest.
                type: string
              readyNodes:
                description: ReadyNodes over wanted nodes, as "3/3".
                type: string
              scaling:
                description: Scaling is what becomes of nodes that are to leave; absent
                  when none are.
                properties:
                  dryRun:
                    description: DryRun is true when the verdict Safe is that of scaleIn.mode
                      DryRun. It is made anew before a node leaves.
                    type: boolean
                  from:
                    description: From how many nodes, To how many. They are equal
                      while queues get members that they miss.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  lost:
                    description: Lost is what would be lost, the first of it.
                    items:
                      type: string
                    type: array
                    x-kubernetes-list-type: atomic
                  message:
                    description: Message says what happens, or what is in the way.
                    type: string
                  node:
                    description: Node that leaves now.
                    type: string
                  queuesLeft:
                    description: 'QueuesLeft to move: those with a member on the node
                      that leaves now, or whose members or leaders are to move to
                      others.'
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  steppedAt:
                    description: SteppedAt is when members or leaders were last moved
                      for nodes that have joined.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  to:
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  verdict:
                    description: 'Verdict: Safe when nothing would be lost, Refused
                      when something would, Waiting while that cannot be said.'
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
                description: SchedulerSearch is how far mode Auto has come with the
                  number of schedulers; absent in other modes.
                properties:
                  busyPercent:
                    description: BusyPercent of its CPU limit is what the busiest
                      node used then. The search begins anew when it uses much more.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  count:
                    description: Count that is the best so far, and is to be online
                      on each node.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  endedAt:
                    description: EndedAt is when the search ended; absent while it
                      goes on.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  message:
                    description: Message says what is done, or what is waited for.
                    type: string
                  range:
                    description: Range that is searched, as "1 to 16, on a CPU limit
                      of 8". When it changes, the search begins anew.
                    type: string
                  steps:
                    description: Steps are the comparisons of this search, each with
                      its entry in changes. There are at most five.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                  trying:
                    description: Trying is the number that is compared with count
                      now, by a Job that has the nodes run with the one and the other
                      in turns.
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
                description: Schedulers that are online on each node, as the nodes
                  report them; "8, 4" if they differ, and "12 (auto)" in mode Auto.
                type: string
              stopped:
                description: Stopped is there while replicas is 0, and until the nodes
                  are back.
                properties:
                  nodes:
                    description: 'Nodes that stopped together, and start together:
                      a cluster needs a majority of them.'
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483648
                    type: integer
                required:
                - nodes
                type: object
              storage:
                description: Storage is what is known of the nodes' volumes.
                properties:
                  className:
                    description: ClassName of the volumes, which they keep for good.
                    maxLength: 253
                    type: string
                  volumes:
                    description: Volumes of the nodes.
                    items:
                      description: VolumeStatus is what is known of one node's volume.
                      properties:
                        capacity:
                          anyOf:
                          - type: integer
                          - type: string
                          description: Capacity that the volume has; absent while
                            there is none.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        name:
                          description: Name of the volume claim.
                          type: string
                        requested:
                          anyOf:
                          - type: integer
                          - type: string
                          description: Requested size.
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        resize:
                          description: Resize is how far the storage is with a growth,
                            in its own words; absent when it is not at it.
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
                description: TLS is what is known of the nodes' certificate; absent
                  without spec.tls.
                properties:
                  fingerprint:
                    description: 'Fingerprint of the certificate that the nodes were
                      given: SHA-256 in hexadecimal.'
                    type: string
                  inForce:
                    description: 'InForce: every node was seen to serve it.'
                    type: boolean
                  notAfter:
                    description: NotAfter is when it ends.
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  since:
                    description: Since is when the nodes were given it.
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
                description: Tuning lists every value that Warren chose, why, and
                  whether the running nodes have it.
                items:
                  description: TunedValue is one value that Warren chose.
                  properties:
                    inForce:
                      description: InForce says whether every running node has the
                        value; Unknown while none can say.
                      type: string
                    name:
                      description: Name of the value, as "schedulers".
                      type: string
                    observed:
                      description: Observed on the running nodes; empty if they cannot
                        say.
                      type: string
                    reason:
                      description: Reason it was chosen.
                      type: string
                    value:
                      description: Value that was chosen, with bytes as plain numbers.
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
                description: Upgrade says whether the nodes could have the next version
                  line now; absent on the newest.
                properties:
                  inTheWay:
                    description: InTheWay is what has to be done first.
                    items:
                      type: string
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: atomic
                  possible:
                    description: 'Possible: nothing is in the way.'
                    type: boolean
                  to:
                    description: To is the newest line that can be reached in one
                      step.
                    type: string
                required:
                - possible
                - to
                type: object
              version:
                description: Version of RabbitMQ that the cluster reports.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'admin.secretRef names the Secret that Warren itself makes: give
            yours another name'
          rule: '!has(self.spec.admin) || !has(self.spec.admin.secretRef) || self.spec.admin.secretRef.name
            != self.metadata.name + ''-admin'''
        - message: 'the name must be a DNS label of at most 40 characters that begins
            with a letter: pods, Services and volumes are named after it'
          rule: size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: 'storage.className can only be set to the class that the volumes
            have (status.storage.className): volumes keep their class; create a second
            WorkloadCluster and move the queues'
          rule: has(oldSelf.spec.storage.className) || !has(self.spec.storage.className)
            || !has(self.status) || !has(self.status.storage) || !has(self.status.storage.className)
            || self.spec.storage.className == self.status.storage.className
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
