# A production cluster: a dedicated node pool, spread across zones and Kubernetes nodes, with explicit alarm thresholds.
#
# The pool is every Kubernetes node with this label and this taint:
#   kubectl label node NODE rabbitmq.warren.dev/pool=runtime
#   kubectl taint node NODE rabbitmq.warren.dev/pool=runtime:NoSchedule
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata:
  name: runtime
spec:
  workloadClass: runtime
  replicas: 3
  version: "4.3"
  resources:
    limits: {cpu: "8", memory: 16Gi} # requests default to the limits
  storage:
    size: 100Gi
    className: fast # your StorageClass; omit it to use the default
    deletionPolicy: Retain # volumes, and the Secrets they need, outlive this object
  scheduling:
    dedicatedNodes:
      mode: Required # pods stay Pending rather than run elsewhere
      label: {key: rabbitmq.warren.dev/pool, value: runtime}
    hostAntiAffinity: Required # never two RabbitMQ nodes on one Kubernetes node
    spreadAcross: [topology.kubernetes.io/zone, kubernetes.io/hostname]
    priorityClassName: messaging # your PriorityClass
  pod:
    labels: {team: messaging} # added to the pods
  service:
    type: ClusterIP # or LoadBalancer, with the annotations that yours needs
  erlang:
    schedulers: {mode: Auto, min: 4, max: 16} # starts with 8, one per CPU, and tries other counts under load; FromCPULimit stays at 8
    bindType: Unbound
  memory:
    highWatermark: 0.6
  disk:
    freeLimit: 20Gi
  connections: # per-node limits, and settings for connection storms
    maxPerNode: 20000
    maxChannels: 128
    listenBacklog: 4096
    handshakeTimeout: 30s
  tls: # a Secret as created by cert-manager, valid for runtime.NAMESPACE.svc, *.runtime-nodes.NAMESPACE.svc and *.runtime-nodes.NAMESPACE
    secretRef: {name: runtime-tls}
    required: true # no plaintext ports
    internode: true # TLS between nodes; it cannot be added later
  limits: # cluster-wide
    vhosts: [{name: /, maxConnections: 50000, maxQueues: 5000}]
  admin:
    rotation: "2026-12" # change it to rotate the password; or use secretRef for your own credentials
  plugins: [rabbitmq_shovel]
  config:
    - {key: log.console.level, value: warning}
  advancedConfig: | # for settings that rabbitmq.conf has no key for
    [{rabbit, [{channel_tick_interval, 60000}]}].
  env:
    - {name: RABBITMQ_DISTRIBUTION_BUFFER_SIZE, value: "192000"} # kB
  update:
    approval: OnOperatorUpgrade # a restart caused only by an operator upgrade waits for the window or for approval
    window: {cron: "0 3 * * SUN", duration: 2h} # UTC
    featureFlags: Enable # once all nodes run the new version; or Keep
  definitionsBackup:
    cron: "0 2 * * *" # UTC; also before irreversible changes
    keep: 7
  defaults:
    queueType: Quorum # of queues that clients declare without a type
    deadLetter: {exchange: dlx, queue: runtime.dead-letters} # catch-all for dead-lettered messages
  jobs:
    labels: {purpose: maintenance} # added to the Jobs and their pods
  access: # for other namespaces
    policyNamespaces: [shop]
    migrationNamespaces: [platform] # these can move the messages of any queue out of the cluster
