{{- if .Values.crds.install }}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
    controller-gen.kubebuilder.io/version: v0.23.0
  labels:
    {{- include "warren.labels" . | nindent 4 }}
  name: workloadbackups.rabbitmq.warren.dev
spec:
  group: rabbitmq.warren.dev
  names:
    categories:
    - warren
    kind: WorkloadBackup
    listKind: WorkloadBackupList
    plural: workloadbackups
    shortNames:
    - wlb
    singular: workloadbackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.clusterRef.name
      name: Cluster
      type: string
    - jsonPath: .spec.schedule.cron
      name: Schedule
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.startedAt
      name: Taken
      type: date
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: WorkloadBackup is a set of volume snapshots of a running WorkloadCluster,
          or a schedule for such backups.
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
            description: WorkloadBackupSpec is one backup of a WorkloadCluster, or
              a schedule that creates such backups.
            properties:
              clusterRef:
                description: ClusterRef names a WorkloadCluster in the same namespace.
                  The cluster needs CSI volumes and can have up to three nodes. Immutable.
                properties:
                  name:
                    maxLength: 40
                    minLength: 1
                    type: string
                required:
                - name
                type: object
              paused:
                description: Paused stops a schedule from creating and deleting backups,
                  and keeps a single backup from starting.
                type: boolean
              schedule:
                description: Schedule makes this object create a WorkloadBackup at
                  each scheduled time. Without it, this object is one backup.
                properties:
                  cron:
                    description: Cron has five fields, in UTC, such as "0 2 * * *".
                      After missed times, the operator creates one backup.
                    maxLength: 100
                    type: string
                    x-kubernetes-validations:
                    - message: 'cron needs five fields: minute, hour, day of the month,
                        month and day of the week'
                      rule: self.matches('^[^ ]+( +[^ ]+){4}$')
                  keep:
                    default: 7
                    description: 'Keep is the number of Ready backups that are kept.
                      Older backups are deleted with their snapshots. Default: 7.'
                    format: int32
                    maximum: 100
                    minimum: 1
                    type: integer
                required:
                - cron
                type: object
              timeout:
                default: 30m
                description: 'Timeout limits the time from the start of a backup until
                  its last snapshot is taken, from 1m to 6h. Rolling updates, scaling
                  and cutovers wait during that time. Uploading the snapshots has
                  no limit. Default: 30m.'
                type: string
                x-kubernetes-validations:
                - message: timeout must be between 1m and 6h
                  rule: duration(self) >= duration('1m') && duration(self) <= duration('6h')
                - message: 'a duration has the units h, m, s or ms, and there is none
                    for days: write 168h for 7 days'
                  rule: duration(self) == duration(self)
              volumeSnapshotClassName:
                description: VolumeSnapshotClassName is the class of the snapshots.
                  Defaults to the default VolumeSnapshotClass of the volumes' driver.
                maxLength: 253
                minLength: 1
                type: string
            required:
            - clusterRef
            type: object
            x-kubernetes-validations:
            - message: 'clusterRef is immutable: create another WorkloadBackup'
              rule: self.clusterRef.name == oldSelf.clusterRef.name
            - message: 'schedule cannot be added or removed: create another WorkloadBackup'
              rule: has(self.schedule) == has(oldSelf.schedule)
          status:
            default:
              observedGeneration: 0
            description: WorkloadBackupStatus is the observed state of a backup or
              a schedule.
            properties:
              conditions:
                description: Conditions of the backup. Ready is True while it can
                  be restored. A schedule is Ready unless it is blocked or its last
                  backup failed.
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
              lastScheduledAt:
                description: LastScheduledAt is the last scheduled time for which
                  a schedule has created a backup.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              latestBackup:
                description: LatestBackup names the newest Ready backup of a schedule.
                type: string
              linked:
                description: Linked is true if the cluster had shovels or users of
                  a split or a migration.
                type: boolean
              nodes:
                description: Nodes lists the RabbitMQ nodes in the order of their
                  snapshots.
                items:
                  description: BackupNode is one RabbitMQ node in a backup.
                  properties:
                    instance:
                      description: Instance is the UID of its pod and the restart
                        count of its container. The backup fails if they change before
                        the last snapshot.
                      type: string
                    name:
                      description: Name of the RabbitMQ node.
                      type: string
                    snapshot:
                      description: Snapshot names the VolumeSnapshot of its volume.
                      type: string
                  required:
                  - name
                  - snapshot
                  type: object
                type: array
                x-kubernetes-list-type: atomic
              observedGeneration:
                description: ObservedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              phase:
                description: Phase of a single backup. Completed and Failed are final.
                enum:
                - Pending
                - Syncing
                - Snapshotting
                - Uploading
                - Completed
                - Failed
                type: string
              startedAt:
                description: StartedAt is when the backup began, or for a schedule,
                  when its newest Ready backup began. The backup covers the messages
                  that were confirmed before this time.
                format: date-time
                pattern: ^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              version:
                description: Version of RabbitMQ that wrote the data.
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name has at most 63 characters, or 49 with a schedule, which
            appends the time
          rule: 'size(self.metadata.name) <= (has(self.spec.schedule) ? 49 : 63)'
    served: true
    storage: true
    subresources:
      status: {}
{{- end }}
