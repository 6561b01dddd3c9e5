---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: workloadusers.rabbitmq.warren.dev
spec:
  group: rabbitmq.warren.dev
  names:
    categories:
    - warren
    kind: WorkloadUser
    listKind: WorkloadUserList
    plural: workloadusers
    shortNames:
    - wlu
    singular: workloaduser
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.where
      name: Cluster
      type: string
    - jsonPath: .status.username
      name: Username
      type: string
    - jsonPath: .status.binding.name
      name: Secret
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
        description: WorkloadUser is an application's login on one or more WorkloadClusters.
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
            description: WorkloadUserSpec describes a RabbitMQ user, and the clusters
              that have it.
            properties:
              adopt:
                description: Adopt takes over an existing user of this name that differs
                  from the spec, and overwrites it. On a cluster in another namespace
                  the password must match, and the user must not be an administrator.
                  A user that equals the spec is always adopted.
                type: boolean
              allVHosts:
                description: AllVHosts gives access to every vhost that vhosts does
                  not list. A new vhost is covered within one poll interval.
                properties:
                  permissions:
                    description: Permissions in each vhost. Empty ones let a user
                      with the tag monitoring list the vhost's objects, without access
                      to messages.
                    properties:
                      configure:
                        description: Configure matches what the user can declare and
                          delete.
                        maxLength: 1024
                        type: string
                      read:
                        description: Read matches the queues that the user can consume
                          from and purge, and the sources of its bindings.
                        maxLength: 1024
                        type: string
                      write:
                        description: Write matches the exchanges that the user can
                          publish to, and the destinations of its bindings.
                        maxLength: 1024
                        type: string
                    type: object
                type: object
              clusterRef:
                description: ClusterRef names one WorkloadCluster. A cluster in another
                  namespace must list this namespace in access.userNamespaces.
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
                description: ClusterSelector selects up to 100 WorkloadClusters, which
                  all get the same login. A cluster that no longer matches loses the
                  user, unless deletionPolicy is Retain.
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
              deletionPolicy:
                default: Delete
                description: 'DeletionPolicy Retain keeps the user and its Secrets
                  when this object is deleted. Vhosts are never deleted. Default:
                  Delete.'
                enum:
                - Retain
                - Delete
                type: string
              limits:
                description: Limits of the user on each cluster. A limit in the WorkloadCluster's
                  limits.users takes precedence.
                properties:
                  maxChannels:
                    description: MaxChannels that can be open at once, over all connections.
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                  maxConnections:
                    description: MaxConnections that can be open at once. A limit
                      of 0 on the broker, as fencedUsers sets it, is never lifted.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                type: object
              password:
                description: Password selects the source of the password. By default
                  the operator generates one.
                properties:
                  hashSecretRef:
                    description: 'HashSecretRef names a Secret in this namespace that
                      holds RabbitMQ''s salted hash of the password, in base64 as
                      in a definitions export: SHA-256, SHA-512 or MD5. The published
                      Secrets then have no password.'
                    properties:
                      key:
                        default: passwordHash
                        description: 'Key that holds the hash. Default: passwordHash.'
                        maxLength: 253
                        minLength: 1
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  none:
                    description: None creates a user without a password, for clients
                      that log in with a certificate.
                    type: boolean
                  rotation:
                    description: Rotation generates a new password whenever it is
                      set to a new value, such as a date. Open connections are not
                      affected.
                    maxLength: 63
                    minLength: 1
                    type: string
                  secretRef:
                    description: SecretRef names a Secret in this namespace that holds
                      the password, of at most 1024 bytes. A change is applied within
                      one poll interval. If you remove the field, the current password
                      is kept.
                    properties:
                      key:
                        default: password
                        description: 'Key that holds the password. Default: password.'
                        maxLength: 253
                        minLength: 1
                        type: string
                      name:
                        description: Name of the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                type: object
                x-kubernetes-validations:
                - message: 'rotation applies to a generated password: with secretRef,
                    change that Secret instead'
                  rule: '!(has(self.secretRef) && has(self.rotation))'
                - message: 'hashSecretRef cannot be combined with secretRef or rotation:
                    remove one of them'
                  rule: '!has(self.hashSecretRef) || !(has(self.secretRef) || has(self.rotation))'
                - message: 'none cannot be combined with secretRef, hashSecretRef
                    or rotation: remove one of them'
                  rule: '!self.?none.orValue(false) || !(has(self.secretRef) || has(self.hashSecretRef)
                    || has(self.rotation))'
              paused:
                description: Paused stops writes to the brokers and the Secrets. It
                  does not block a deletion.
                type: boolean
              tags:
                description: 'Tags of the user: management, policymaker, monitoring,
                  administrator, impersonator, or custom ones. On a cluster in another
                  namespace, administrator and impersonator are rejected, and policymaker
                  also needs access.policyNamespaces.'
                items:
                  description: 'UserTag is a RabbitMQ user tag: printable ASCII without
                    spaces, commas, quotes and backslashes.'
                  maxLength: 128
                  pattern: ^[\x21\x23-\x2b\x2d-\x5b\x5d-\x7e]+$
                  type: string
                  x-kubernetes-validations:
                  - message: tags that begin with warren- are reserved for the operator
                    rule: '!self.startsWith(''warren-'')'
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              topologyOperatorSecret:
                description: 'TopologyOperatorSecret publishes this login as a connection
                  Secret for the Messaging Topology Operator: NAME-topology, or one
                  Secret per cluster with clusterSelector.'
                type: boolean
              username:
                description: Username in RabbitMQ. Defaults to the name of this object.
                  Immutable.
                maxLength: 255
                minLength: 1
                pattern: ^[^\x00-\x1f\x7f]*$
                type: string
                x-kubernetes-validations:
                - message: the management API cannot address this name
                  rule: self != '.' && self != '..'
              vhosts:
                description: VHosts that the user can access. Permissions in other
                  vhosts are removed, unless allVHosts is set. Removing or narrowing
                  access closes the connections that had it.
                items:
                  description: UserVHost is a user's access to one vhost.
                  properties:
                    create:
                      description: Create creates the vhost if it does not exist.
                        Otherwise a missing vhost is reported.
                      type: boolean
                    name:
                      description: Name of the vhost, such as "/".
                      maxLength: 255
                      minLength: 1
                      pattern: ^[^\x00-\x1f\x7f]*$
                      type: string
                      x-kubernetes-validations:
                      - message: the management API cannot address this name
                        rule: self != '.' && self != '..'
                    permissions:
                      description: Permissions are regular expressions on the names
                        of queues and exchanges. They are not anchored; an empty one
                        grants nothing.
                      properties:
                        configure:
                          description: Configure matches what the user can declare
                            and delete.
                          maxLength: 1024
                          type: string
                        read:
                          description: Read matches the queues that the user can consume
                            from and purge, and the sources of its bindings.
                          maxLength: 1024
                          type: string
                        write:
                          description: Write matches the exchanges that the user can
                            publish to, and the destinations of its bindings.
                          maxLength: 1024
                          type: string
                      type: object
                    topicPermissions:
                      description: TopicPermissions restrict routing keys on topic
                        exchanges. An exchange that is not listed is unrestricted.
                      items:
                        description: UserTopicPermission restricts routing keys on
                          one topic exchange.
                        properties:
                          createExchange:
                            description: CreateExchange declares a durable topic exchange
                              without arguments if the broker requires it and it is
                              missing. It is never deleted.
                            type: boolean
                          exchange:
                            description: Exchange is the name of the topic exchange.
                              RabbitMQ 4.3 requires that it exists; until then the
                              permissions in this vhost are not applied.
                            maxLength: 255
                            minLength: 1
                            type: string
                            x-kubernetes-validations:
                            - message: the management API cannot address this name
                              rule: self != '.' && self != '..'
                          read:
                            description: Read is a regular expression on the routing
                              keys that the user can bind with.
                            maxLength: 1024
                            type: string
                          write:
                            description: Write is a regular expression on the routing
                              keys that the user can publish with.
                            maxLength: 1024
                            type: string
                        required:
                        - exchange
                        type: object
                      maxItems: 32
                      type: array
                      x-kubernetes-list-map-keys:
                      - exchange
                      x-kubernetes-list-type: map
                  required:
                  - name
                  - permissions
                  type: object
                maxItems: 128
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
            x-kubernetes-validations:
            - message: set exactly one of clusterRef and clusterSelector
              rule: has(self.clusterRef) != has(self.clusterSelector)
            - message: 'username is immutable: create another WorkloadUser and delete
                this one'
              rule: has(self.username) == has(oldSelf.username) && (!has(self.username)
                || self.username == oldSelf.username)
            - message: 'topologyOperatorSecret needs access to the management API:
                add the tag management'
              rule: '!has(self.topologyOperatorSecret) || !self.topologyOperatorSecret
                || has(self.tags) && self.tags.exists(t, t in [''management'', ''policymaker'',
                ''monitoring'', ''administrator''])'
            - message: 'topologyOperatorSecret needs the password itself: remove password.hashSecretRef
                or password.none'
              rule: '!self.?topologyOperatorSecret.orValue(false) || !(self.?password.?hashSecretRef.hasValue()
                || self.?password.?none.orValue(false))'
          status:
            default:
              observedGeneration: 0
            description: WorkloadUserStatus is the observed state of a WorkloadUser.
            properties:
              binding:
                description: Binding names the Secret with the login, for service
                  bindings. With clusterRef it also has the cluster's address.
                properties:
                  name:
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              clusters:
                description: Clusters lists the selected clusters, and those from
                  which the user still has to be removed.
                items:
                  description: ClusterUserStatus is the state of the user on one cluster.
                  properties:
                    cluster:
                      description: Cluster is the namespace/name of the WorkloadCluster.
                      type: string
                    copied:
                      description: Copied is true if a ClusterSplit copied the user
                        to this cluster from the one of clusterRef. The object manages
                        it here too.
                      type: boolean
                    message:
                      description: Message explains the reason.
                      maxLength: 1024
                      type: string
                    ownedIn:
                      description: OwnedIn is the UID of the WorkloadCluster, if this
                        object owns the user there. It is recorded before the first
                        write.
                      type: string
                    reason:
                      description: Reason is Ready, or why the cluster does not have
                        the user as specified.
                      type: string
                  required:
                  - cluster
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - cluster
                x-kubernetes-list-type: map
              conditions:
                description: Conditions of the user. Ready summarises the others.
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
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              revocations:
                description: Revocations lists the connections that still have to
                  be closed. They are recorded before the access is revoked.
                items:
                  description: UserRevocation selects the user's connections on one
                    cluster.
                  properties:
                    cluster:
                      description: Cluster is the namespace/name of the WorkloadCluster.
                      type: string
                    vhosts:
                      description: VHosts of the connections; "*" stands for all.
                      items:
                        type: string
                      maxItems: 32
                      type: array
                      x-kubernetes-list-type: atomic
                  required:
                  - cluster
                  - vhosts
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - cluster
                x-kubernetes-list-type: map
              username:
                description: Username in RabbitMQ.
                type: string
              where:
                description: Where is the name of the cluster, or the number of clusters.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name has at most 63 characters: put a longer name into spec.username'
          rule: size(self.metadata.name) <= 63
        - message: 'the usernames warren and warren-* are reserved for the operator:
            set another spec.username'
          rule: '!(has(self.spec.username) ? self.spec.username : self.metadata.name).matches(''^warren(-|$)'')'
    served: true
    storage: true
    subresources:
      status: {}
