{{- if .Values.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    {{- include "warren.labels" . | nindent 4 }}
  name: benchmarks.rabbitmq.warren.dev
spec:
  group: rabbitmq.warren.dev
  names:
    categories:
    - warren
    kind: Benchmark
    listKind: BenchmarkList
    plural: benchmarks
    shortNames:
    - qbench
    singular: benchmark
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      type: string
    - jsonPath: .status.lastRun.finished
      name: Last run
      type: date
    - jsonPath: .status.lastRun.headline
      name: Headline
      type: string
    - jsonPath: .status.lastRun.p99
      name: P99
      type: string
    - jsonPath: .status.lastRun.bottleneck
      name: Bottleneck
      type: string
    - jsonPath: .status.lastRun.verdict
      name: Verdict
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      priority: 1
      type: string
    - jsonPath: .status.nextRun
      name: Next run
      priority: 1
      type: string
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: Benchmark measures the performance of a cluster repeatedly and
          reports regressions.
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
            description: BenchmarkSpec specifies what to measure, on which cluster,
              and when.
            properties:
              allowProduction:
                description: AllowProduction lets runs start although other clients
                  use, or may use, the cluster. An alarm, a RabbitMQ node that is
                  down, or too little disk space still blocks a run.
                type: boolean
              caps:
                default: {}
                description: Caps limit every run, regardless of its scenarios.
                properties:
                  connections:
                    description: Connections is the maximum number of open connections.
                      A scenario that needs more is rejected.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                  disk:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Disk is the maximum size of the backlog in queues,
                      in bytes.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  rate:
                    description: Rate is the maximum publish rate, in messages per
                      second.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: caps.disk must be at least 1Mi
                  rule: '!has(self.disk) || quantity(self.disk).compareTo(quantity(''1Mi''))
                    >= 0'
              clusterRef:
                description: ClusterRef names the WorkloadCluster to measure, in the
                  same namespace. Immutable.
                properties:
                  name:
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              custom:
                description: Custom lists your own scenarios, in the format that `warren
                  bench scenarios NAME` prints. The operator validates them and reports
                  errors in the Accepted condition.
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                maxItems: 10
                type: array
              gate:
                default: {}
                description: Gate specifies which results count as a regression.
                properties:
                  maxRegression:
                    default: 10%
                    description: 'MaxRegression is how much worse a metric may be
                      than in the history of the same scenario, broker version and
                      machine, in percent. A metric has regressed if it is worse by
                      more than this and by more than three times the median deviation
                      of the history, and its runs do not overlap with the earlier
                      runs (with their middle half, if there are eight or more). Default:
                      10%.'
                    maxLength: 6
                    pattern: ^(0\.[1-9]|[1-9][0-9]?(\.[0-9])?)%$
                    type: string
                type: object
              generator:
                default: {}
                description: Generator configures the pods that generate the load.
                properties:
                  brokerCgroups:
                    description: BrokerCgroups samples CPU, throttling, memory, disk
                      and network usage from the cgroups of the broker containers
                      during a run, and records the CPU model of their Kubernetes
                      nodes. For this, the ServiceAccount of the run gets the permission
                      to exec into the cluster's pods only, by name. The operator
                      must be allowed to grant it (chart value benchmark.brokerCgroups).
                      If false, these metrics are unknown.
                    type: boolean
                  imagePullSecrets:
                    description: ImagePullSecrets names Secrets in this namespace
                      for pulling the Warren image, which the pods run.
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
                  jobs:
                    description: Jobs adds labels and annotations to the Job of each
                      run and to its pods.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: Annotations of the pods, such as one that turns
                          off the sidecar of a service mesh.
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
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: NodeSelector of the pods.
                    maxProperties: 16
                    type: object
                  pods:
                    default: 1
                    description: 'Pods is the number of pods that share the load.
                      Each of N pods runs every Nth publisher, consumer and connection,
                      and an equal share of the rate. They start together and end
                      each phase together. Default: 1.'
                    format: int32
                    maximum: 8
                    minimum: 1
                    type: integer
                  resources:
                    default:
                      limits:
                        cpu: "2"
                        memory: 1Gi
                    description: 'Resources of each pod. Requests default to the limits.
                      Increase them if the verdict reports the generator as the bottleneck.
                      Default: {"limits":{"cpu":"2","memory":"1Gi"}}.'
                    properties:
                      claims:
                        description: |-
                          Claims lists the names of resources, defined in spec.resourceClaims, that are used by this container.

                          This field depends on the DynamicResourceAllocation feature gate.

                          This field is immutable. It can only be set for containers.
                        items:
                          description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                          properties:
                            name:
                              description: Name must match the name of one entry in
                                pod.spec.resourceClaims of the Pod where this field
                                is used. It makes that resource available inside a
                                container.
                              type: string
                            request:
                              description: Request is the name chosen for a request
                                in the referenced claim. If empty, everything from
                                the claim is made available, otherwise only the result
                                of this request.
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
                        description: 'Limits describes the maximum amount of compute
                          resources allowed. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                        type: object
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        description: 'Requests describes the minimum amount of compute
                          resources required. If Requests is omitted for a container,
                          it defaults to Limits if that is explicitly specified, otherwise
                          to an implementation-defined value. Requests cannot exceed
                          Limits. More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/'
                        type: object
                    type: object
                  tolerations:
                    description: Tolerations of the pods.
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
                type: object
              history:
                default: {}
                description: History specifies which results of earlier runs are kept.
                properties:
                  limit:
                    default: 10
                    description: 'Limit is the number of runs whose results are kept,
                      including the latest. Each run has one ConfigMap per scenario,
                      one ConfigMap with the report, and one directory on the volume.
                      Default: 10.'
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                  volumeClaimRef:
                    description: 'VolumeClaimRef names a PersistentVolumeClaim, in
                      the same namespace, that also stores each run in the directory
                      NAME/RUN: the full result (JSON) and the latencies (HdrHistogram
                      log) of each scenario, and the report (HTML). The generator
                      pods mount it, so they are scheduled where the volume is available.
                      With more than one pod it must be ReadWriteMany.'
                    properties:
                      name:
                        description: Name of the PersistentVolumeClaim.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                type: object
              link:
                description: Link is the network link speed of each Kubernetes node
                  that runs the cluster, in bits per second, such as 10Gbit. Warren
                  cannot detect it, because a pod sees only a virtual device with
                  a nominal speed. If unset, a saturated link is not detected and
                  the network is never reported as the bottleneck.
                maxLength: 10
                pattern: ^[1-9][0-9]{0,5}[kMG]bit$
                type: string
              notify:
                description: Notify sends a notification when a regression starts
                  or ends, and when a run fails.
                properties:
                  webhookSecretRef:
                    description: WebhookSecretRef names a Secret, in the same namespace,
                      that holds a webhook URL. The webhook receives a POST with a
                      JSON body whose text field is a human-readable message of one
                      or more lines.
                    properties:
                      key:
                        default: url
                        description: 'Key in the Secret. Default: url.'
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
                required:
                - webhookSecretRef
                type: object
              paused:
                description: Paused prevents new runs. A run in progress completes.
                type: boolean
              runs:
                default: 3
                description: 'Runs is how many times each scenario is repeated. The
                  median is reported. Default: 3.'
                format: int32
                maximum: 20
                minimum: 1
                type: integer
              scenarios:
                description: Scenarios lists built-in scenarios by name. They run
                  in this order, before those in custom. `warren bench scenarios`
                  describes them.
                items:
                  description: BuiltinScenario is the name of a built-in scenario.
                  enum:
                  - SmallMessages
                  - SmallConfirmed
                  - LargeMessages
                  - SteadyRate
                  - PublishOnly
                  - ConsumeOnly
                  - Backlog
                  - BacklogRecovery
                  - Transient
                  - ConfirmWindow1
                  - ConfirmWindow50
                  - ConfirmWindow500
                  - ConfirmWindow5000
                  - Prefetch1
                  - Prefetch50
                  - Prefetch200
                  - Prefetch1000
                  - AckEvery100
                  - BatchConsumers
                  - ConnectionStorm
                  - ConnectionStormJittered
                  - FanIn
                  - ManyQueues
                  - Classic
                  - Quorum
                  - Stream
                  - Mirrored
                  - MultiHost
                  type: string
                maxItems: 28
                type: array
                x-kubernetes-list-type: set
              trigger:
                default: {}
                description: Trigger specifies what starts a run. A run also starts
                  when this object is created, and when the annotation rabbitmq.warren.dev/run
                  gets a new value.
                properties:
                  cron:
                    description: 'Cron starts runs on a schedule, in UTC: minute,
                      hour, day of month, month, day of week, such as "0 4 * * SUN".
                      A run that is more than one hour late, because the cluster was
                      not ready or the operator was not running, is skipped.'
                    maxLength: 100
                    type: string
                    x-kubernetes-validations:
                    - message: must have five fields (minute, hour, day of month,
                        month, day of week), such as 0 4 * * SUN
                      rule: self == "" || self.matches(r'^[^\s@=]+(\s+[^\s@=]+){4}$')
                  onChange:
                    description: 'OnChange starts a run when the cluster has changed
                      since the latest run: its version, image, number of nodes, resources,
                      tuned values or QueuePolicies. The run waits until the cluster
                      is ready and has been unchanged for one minute.'
                    type: boolean
                type: object
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - message: set at least one scenario in scenarios or custom
              rule: has(self.scenarios) && size(self.scenarios) > 0 || has(self.custom)
                && size(self.custom) > 0
            - message: clusterRef is immutable, because the history belongs to one
                cluster; create another Benchmark
              rule: self.clusterRef == oldSelf.clusterRef
          status:
            default:
              observedGeneration: 0
            description: BenchmarkStatus is the observed state of a Benchmark.
            properties:
              active:
                description: Active is the run in progress.
                properties:
                  clusterUID:
                    description: ClusterUID is the UID of the WorkloadCluster. A recreated
                      cluster with the same name is a different broker.
                    type: string
                  id:
                    description: ID of the run. Its vhost and user on the broker are
                      named warren-bench-ID.
                    type: string
                  number:
                    format: int64
                    type: integer
                  reason:
                    description: Reason describes why the run started, such as what
                      changed.
                    type: string
                  started:
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  step:
                    description: RunStep is the phase of a run.
                    enum:
                    - Starting
                    - Running
                    - CleaningUp
                    type: string
                  trigger:
                    description: RunTrigger is what started a run.
                    enum:
                    - Creation
                    - Request
                    - Change
                    - Schedule
                    type: string
                required:
                - clusterUID
                - id
                - number
                - started
                - step
                - trigger
                type: object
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
              history:
                description: History lists the runs whose results are kept, newest
                  first. Their ConfigMaps have the label rabbitmq.warren.dev/run,
                  set to the run ID.
                items:
                  description: RunRecord is a run whose results are kept.
                  properties:
                    finished:
                      format: date-time
                      pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    id:
                      type: string
                    number:
                      format: int64
                      type: integer
                    trigger:
                      description: RunTrigger is what started a run.
                      enum:
                      - Creation
                      - Request
                      - Change
                      - Schedule
                      type: string
                    verdict:
                      description: RunVerdict is the overall result of a run.
                      enum:
                      - Baseline
                      - Passed
                      - Regressed
                      - Inconclusive
                      - Refused
                      - Failed
                      type: string
                  required:
                  - finished
                  - id
                  - number
                  - trigger
                  - verdict
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - id
                x-kubernetes-list-type: map
              lastRun:
                description: LastRun is the most recent finished run.
                properties:
                  bottleneck:
                    description: Bottleneck of the headline scenario, such as "broker
                      CPU".
                    type: string
                  finished:
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  folder:
                    description: Folder is the run's directory on the volume of spec.history.volumeClaimRef,
                      such as "runtime-baseline/20270101-040000-1a2b3c4d".
                    type: string
                  headline:
                    description: Headline is the throughput of one scenario and its
                      change since the previous run, such as "SmallConfirmed 61k/s
                      (+2%)". The scenario is SmallConfirmed if the run includes it,
                      otherwise the first one.
                    type: string
                  id:
                    type: string
                  message:
                    description: Message explains the verdict.
                    type: string
                  notification:
                    description: Notification is the delivery status for spec.notify.
                      Absent if there was nothing to report.
                    properties:
                      attempts:
                        description: Attempts is the number of delivery attempts so
                          far. Warren gives up after five.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      lastAttempt:
                        description: LastAttempt is the time of the last attempt.
                        format: date-time
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      message:
                        description: Message explains why the last attempt failed.
                        type: string
                      sent:
                        type: boolean
                    required:
                    - attempts
                    - sent
                    type: object
                  number:
                    format: int64
                    type: integer
                  p99:
                    description: P99 latency of the headline scenario, such as "8.1ms".
                    type: string
                  reason:
                    type: string
                  report:
                    description: Report names the ConfigMap that holds the run's report,
                      under the key report.html.gz.
                    type: string
                  scenarios:
                    description: Scenarios lists the results in the order in which
                      the scenarios ran.
                    items:
                      description: ScenarioResult is the result of one scenario.
                      properties:
                        bottleneck:
                          description: Bottleneck is what limited the throughput.
                          type: string
                        change:
                          description: Change in throughput since the last run of
                            this scenario, such as "+2%".
                          type: string
                        configMap:
                          description: ConfigMap names the ConfigMap that holds the
                            full result.
                          type: string
                        invalidReasons:
                          description: InvalidReasons explains why runs are invalid.
                          items:
                            type: string
                          type: array
                        message:
                          description: Message explains the outcome.
                          type: string
                        name:
                          type: string
                        outcome:
                          description: 'Outcome of the comparison: Passed, Regressed,
                            NoHistory, NotComparable or Invalid.'
                          type: string
                        p50:
                          description: P50 is the median latency, such as "8.1ms".
                            Absent if there were too few messages.
                          type: string
                        p99:
                          description: P99 is the 99th percentile latency. Absent
                            if there were too few messages.
                          type: string
                        runs:
                          description: Runs is the number of valid runs out of all
                            runs, such as "3/3".
                          type: string
                        throughput:
                          description: Throughput is the median, in messages or connections
                            per second, as an integer.
                          format: int64
                          type: integer
                        unit:
                          description: Unit of the throughput.
                          type: string
                      required:
                      - name
                      - outcome
                      - runs
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  started:
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  storeFault:
                    description: StoreFault explains why the run was not stored on
                      that volume, or why older runs could not be deleted.
                    type: string
                  trigger:
                    description: RunTrigger is what started a run.
                    enum:
                    - Creation
                    - Request
                    - Change
                    - Schedule
                    type: string
                  verdict:
                    description: RunVerdict is the overall result of a run.
                    enum:
                    - Baseline
                    - Passed
                    - Regressed
                    - Inconclusive
                    - Refused
                    - Failed
                    type: string
                required:
                - finished
                - id
                - message
                - number
                - started
                - trigger
                - verdict
                type: object
              nextRun:
                description: NextRun is the next start time scheduled by spec.trigger.cron.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              pending:
                description: Pending is a change of the cluster that starts a run
                  once the cluster is stable.
                properties:
                  change:
                    description: 'Change describes the change, such as "version: 4.3.5
                      → 4.3.6".'
                    type: string
                  since:
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - change
                - since
                type: object
              request:
                description: Request is the last handled value of the annotation rabbitmq.warren.dev/run.
                type: string
              started:
                description: Started is the number of runs that have been started.
                format: int64
                type: integer
              target:
                description: Target describes the cluster at the time of the latest
                  run.
                items:
                  description: TargetFact is a property of the cluster that affects
                    the results.
                  properties:
                    name:
                      description: Name of the property, such as "version".
                      type: string
                    value:
                      type: string
                  required:
                  - name
                  - value
                  type: object
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name must be a DNS label of at most 40 characters that
            starts with a letter, because pods are named after it
          rule: size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
