# A cluster for production: its own pool of nodes, spread over zones and hosts, alarms set on purpose.
#
# The pool is every node with this label and this taint:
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
    limits: {cpu: "8", memory: 16Gi} # requests follow the limits
  storage:
    size: 100Gi
    className: fast # a StorageClass of yours; leave it out for the cluster's default
    deletionPolicy: Retain # volumes, and the Secrets they need, outlive this object
  scheduling:
    dedicatedNodes:
      mode: Required # pods wait rather than run elsewhere
      label: {key: rabbitmq.warren.dev/pool, value: runtime}
    hostAntiAffinity: Required # never two RabbitMQ nodes on one Kubernetes node
    spreadAcross: [topology.kubernetes.io/zone, kubernetes.io/hostname]
    priorityClassName: messaging # a PriorityClass of yours
  pod:
    labels: {team: messaging} # of the pods, besides Warren's own
  service:
    type: ClusterIP # or LoadBalancer, with the annotations that yours wants
  erlang:
    schedulers: {mode: Auto, min: 4, max: 16} # begins with 8, as many as CPUs, and tries others under load; FromCPULimit stays at 8
    bindType: Unbound
  memory:
    highWatermark: 0.6
  disk:
    freeLimit: 20Gi
  connections: # what each node takes, and how it meets all clients at once
    maxPerNode: 20000
    maxChannels: 128
    listenBacklog: 4096
    handshakeTimeout: 30s
  tls: # a Secret as cert-manager makes it, for runtime.NAMESPACE.svc, *.runtime-nodes.NAMESPACE.svc and *.runtime-nodes.NAMESPACE
    secretRef: {name: runtime-tls}
    required: true # no port without TLS
    internode: true # nor between the nodes; it cannot be added later
  limits: # of the whole cluster
    vhosts: [{name: /, maxConnections: 50000, maxQueues: 5000}]
  admin:
    rotation: "2026-12" # another text, another password; or secretRef, for one of yours
  plugins: [rabbitmq_shovel]
  config:
    - {key: log.console.level, value: warning}
  advancedConfig: | # for what rabbitmq.conf has no key for
    [{rabbit, [{channel_tick_interval, 60000}]}].
  env:
    - {name: RABBITMQ_DISTRIBUTION_BUFFER_SIZE, value: "192000"} # kB
  update:
    approval: OnOperatorUpgrade # what only a new version of Warren would restart waits for the window, or for approval
    window: {cron: "0 3 * * SUN", duration: 2h} # UTC
    featureFlags: Enable # of a version that all nodes run; or Keep
  definitionsBackup:
    cron: "0 2 * * *" # UTC; and before changes that cannot be taken back
    keep: 7
  defaults:
    queueType: Quorum # of queues that clients declare without a type
    deadLetter: {exchange: dlx, queue: runtime.dead-letters} # what no policy leads elsewhere
  jobs:
    labels: {sidecar.istio.io/inject: "false"} # a Job would not finish next to a sidecar
  access: # of other namespaces
    policyNamespaces: [shop]
    migrationNamespaces: [platform] # these can take the messages of any queue
