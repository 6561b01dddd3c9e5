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
        description: Benchmark measures a cluster, again and again, and tells when
          it got worse.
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
            description: BenchmarkSpec says what is measured on which cluster, and
              when.
            properties:
              allowProduction:
                description: |-
                  AllowProduction lets runs start although the cluster is, or may be, in use by others. An alarm, a node that is down
                  and a disk that is too small forbid a run all the same.
                type: boolean
              caps:
                default: {}
                description: Caps are the most that a run may do, whatever its scenarios
                  say.
                properties:
                  connections:
                    description: Connections is the most that are open at once. A
                      scenario that needs more is refused.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                  disk:
                    anyOf:
                    - type: integer
                    - type: string
                    description: Disk is the most that may wait in queues.
                    pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                  rate:
                    description: Rate is the most messages per second that are sent.
                    format: int32
                    maximum: 2147483647
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - message: caps.disk is less than 1Mi
                  rule: '!has(self.disk) || quantity(self.disk).compareTo(quantity(''1Mi''))
                    >= 0'
              clusterRef:
                description: ClusterRef names the WorkloadCluster, in the same namespace.
                  It cannot change.
                properties:
                  name:
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              custom:
                description: |-
                  Custom are scenarios of your own, as `warren bench scenarios NAME` prints them, to be changed. They are checked
                  when they are read: the condition Accepted names the faults.
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                maxItems: 10
                type: array
              gate:
                default: {}
                description: Gate says which results are a regression.
                properties:
                  maxRegression:
                    default: 10%
                    description: |-
                      MaxRegression is what a figure may be worse than in the history of the same scenario, broker version and machine. It
                      is a regression when the figure is worse by more than this, and by more than three times the history's median
                      deviation, and its runs do not overlap with earlier ones, or from eight of those on with their middle half.
                    maxLength: 6
                    pattern: ^(0\.[1-9]|[1-9][0-9]?(\.[0-9])?)%$
                    type: string
                type: object
              generator:
                default: {}
                description: Generator is the pods that make the load.
                properties:
                  brokerCgroups:
                    description: |-
                      BrokerCgroups has CPU, throttling, memory, disk and network of the broker's containers sampled during runs, from their
                      control groups, and tells the CPU model of their machines. For that the ServiceAccount of a run may execute programs in
                      the pods of the cluster, by name, and nowhere else; the manager must be allowed to give it that right (the chart's value
                      benchmark.brokerCgroups). Without it those figures are unknown.
                    type: boolean
                  imagePullSecrets:
                    description: ImagePullSecrets in this namespace, for Warren's
                      own image, which the pods run.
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
                    - message: labels with the prefix rabbitmq.warren.dev/ are the
                        operator's own
                      rule: '!has(self.labels) || self.labels.all(k, !k.startsWith(''rabbitmq.warren.dev/''))'
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: NodeSelector of the pods.
                    maxProperties: 16
                    type: object
                  pods:
                    default: 1
                    description: |-
                      Pods that share the load: of N pods each has every N-th publisher, consumer and connection, and the same part of the
                      rate. They start, and end their phases, together.
                    format: int32
                    maximum: 8
                    minimum: 1
                    type: integer
                  resources:
                    default:
                      limits:
                        cpu: "2"
                        memory: 1Gi
                    description: |-
                      Resources of each pod. Requests that are not set follow the limits. When the generator is its own limit, the verdict
                      says so: give it more.
                    properties:
                      claims:
                        description: |-
                          Claims lists the names of resources, defined in spec.resourceClaims,
                          that are used by this container.

                          This field depends on the
                          DynamicResourceAllocation feature gate.

                          This field is immutable. It can only be set for containers.
                        items:
                          description: ResourceClaim references one entry in PodSpec.ResourceClaims.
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
                  tolerations:
                    description: Tolerations of the pods.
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
                type: object
              history:
                default: {}
                description: History is what is kept of earlier runs.
                properties:
                  limit:
                    default: 10
                    description: |-
                      Limit is of how many runs the results are kept, the newest included: one ConfigMap for each scenario and one with the
                      report, and as many folders on the volume.
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                  volumeClaimRef:
                    description: |-
                      VolumeClaimRef names a PersistentVolumeClaim, in the same namespace, whose volume keeps each run too, as files in
                      NAME/RUN: for each scenario the whole result as JSON and its latencies as HdrHistogram log, and the report as HTML.
                      The pods of a run mount it, so they run where the volume can be had. With several pods it must be ReadWriteMany.
                    properties:
                      name:
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                type: object
              link:
                description: |-
                  Link is the speed of the network link of each machine on which the cluster runs, in bits of a second, as 10Gbit. Nobody else
                  knows it: what a pod sees is a virtual device, whose speed is made up. Without it a full link is not seen, and the bottleneck
                  is never the network.
                maxLength: 10
                pattern: ^[1-9][0-9]{0,5}[kMG]bit$
                type: string
              notify:
                description: Notify tells a channel of regressions, of their end,
                  and of runs that failed.
                properties:
                  webhookSecretRef:
                    description: |-
                      WebhookSecretRef names the Secret, in the same namespace, that holds the address of a webhook. It gets a POST with
                      JSON whose text is one or more lines for people.
                    properties:
                      key:
                        default: url
                        description: Key in the Secret.
                        maxLength: 253
                        minLength: 1
                        type: string
                      name:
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
                description: Paused starts no run; one that is under way ends by itself.
                type: boolean
              runs:
                default: 3
                description: Runs of each scenario, of which the median counts.
                format: int32
                maximum: 20
                minimum: 1
                type: integer
              scenarios:
                description: |-
                  Scenarios are built-in ones by name, run in this order, before those of custom. `warren bench scenarios` tells what
                  each does.
                items:
                  description: BuiltinScenario is the name of a scenario that Warren
                    has.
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
                description: |-
                  Trigger says what starts a run, besides the creation of this object and a new value of the annotation
                  rabbitmq.warren.dev/run.
                properties:
                  cron:
                    description: |-
                      Cron starts runs by the clock, in UTC: minute, hour, day of month, month, day of week, as "0 4 * * SUN". A time that
                      passed more than an hour ago, because the cluster was not ready or Warren did not run, is skipped.
                    maxLength: 100
                    type: string
                    x-kubernetes-validations:
                    - message: 'must be five fields: minute, hour, day of month, month
                        and day of week, as 0 4 * * SUN'
                      rule: self == "" || self.matches(r'^[^\s@=]+(\s+[^\s@=]+){4}$')
                  onChange:
                    description: |-
                      OnChange starts a run when the cluster is another than the newest run found it: its version, image, number of nodes,
                      resources, tuned values or QueuePolicies. It waits until the cluster is ready and has not changed for a minute.
                    type: boolean
                type: object
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - message: name at least one of the scenarios, or write one in custom
              rule: has(self.scenarios) && size(self.scenarios) > 0 || has(self.custom)
                && size(self.custom) > 0
            - message: 'clusterRef cannot change: the history is of one cluster; create
                another Benchmark'
              rule: self.clusterRef == oldSelf.clusterRef
          status:
            description: BenchmarkStatus is what Warren last saw.
            properties:
              active:
                description: Active is the run that is under way.
                properties:
                  clusterUID:
                    description: 'ClusterUID of the WorkloadCluster: another cluster
                      of the same name is another broker.'
                    type: string
                  id:
                    description: 'ID of the run: its vhost and user on the broker
                      are warren-bench-ID.'
                    type: string
                  number:
                    format: int64
                    type: integer
                  reason:
                    description: Reason in words, as what has changed.
                    type: string
                  started:
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  step:
                    description: RunStep is how far a run is.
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
              history:
                description: |-
                  History are the runs whose results are kept, newest first. Their ConfigMaps have the label
                  rabbitmq.warren.dev/run with the run's id.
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
                      description: RunVerdict sums a run up.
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
                description: LastRun is the newest run that has ended.
                properties:
                  bottleneck:
                    description: Bottleneck of that scenario in words, as "broker
                      CPU".
                    type: string
                  finished:
                    format: date-time
                    pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  folder:
                    description: Folder of the run on the volume of spec.history.volumeClaimRef,
                      as "runtime-baseline/20270101-040000-1a2b3c4d".
                    type: string
                  headline:
                    description: |-
                      Headline is the figure of one scenario: SmallConfirmed where it is one of them, else the first; with its change
                      since the run before, as "SmallConfirmed 61k/s (+2%)".
                    type: string
                  id:
                    type: string
                  message:
                    description: Message says why the verdict is so.
                    type: string
                  notification:
                    description: Notification to the channel of spec.notify; absent
                      when there was nothing to tell.
                    properties:
                      attempts:
                        description: Attempts so far; after five it is given up.
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483648
                        type: integer
                      lastAttempt:
                        description: LastAttempt is when that was.
                        format: date-time
                        pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      message:
                        description: Message says why the last attempt failed.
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
                    description: P99 latency of that scenario, as "8.1ms".
                    type: string
                  reason:
                    type: string
                  report:
                    description: 'Report is the ConfigMap with the report of the run:
                      report.html.gz.'
                    type: string
                  scenarios:
                    description: Scenarios in the order in which they ran.
                    items:
                      description: ScenarioResult is what came of one scenario.
                      properties:
                        bottleneck:
                          description: Bottleneck is what kept the rate from being
                            higher.
                          type: string
                        change:
                          description: Change of the throughput since the last run
                            that has the scenario, as "+2%".
                          type: string
                        configMap:
                          description: ConfigMap with the whole result.
                          type: string
                        invalidReasons:
                          description: InvalidReasons are why runs do not count.
                          items:
                            type: string
                          type: array
                        message:
                          description: Message says why.
                          type: string
                        name:
                          type: string
                        outcome:
                          description: 'Outcome of the comparison: Passed, Regressed,
                            NoHistory, NotComparable or Invalid.'
                          type: string
                        p50:
                          description: P50 and P99 latency, as "8.1ms"; absent when
                            there were too few messages.
                          type: string
                        p99:
                          type: string
                        runs:
                          description: Runs that count, of those made, as "3/3".
                          type: string
                        throughput:
                          description: Throughput is the median, in whole messages
                            or connections per second.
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
                    description: StoreFault says why the run is not on that volume,
                      or why older ones could not be removed.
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
                    description: RunVerdict sums a run up.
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
                description: NextRun by spec.trigger.cron.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status is about.
                format: int64
                type: integer
              pending:
                description: Pending is a change of the cluster for which a run is
                  due once it has settled.
                properties:
                  change:
                    description: 'Change in words, as "version: 4.3.5 → 4.3.6".'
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
                description: Request is the value of the annotation rabbitmq.warren.dev/run
                  that was last acted upon.
                type: string
              started:
                description: Started counts the runs that were started.
                format: int64
                type: integer
              target:
                description: Target is the cluster as the newest run found it.
                items:
                  description: TargetFact is one fact about the cluster that a run
                    depends on.
                  properties:
                    name:
                      description: Name of the fact, as "version".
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
        - message: 'metadata.name must be a DNS label that begins with a letter, at
            most 40 characters: pods are named after it'
          rule: size(self.metadata.name) <= 40 && self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
