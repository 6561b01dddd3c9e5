# Number of operator pods. Only the leader is active; another pod takes over within seconds.
replicas: 1

image:
  repository: warren-mq/warren
  # The chart's appVersion if empty.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

nameOverride: ""
fullnameOverride: ""

rabbitmq:
  # Default RabbitMQ image. {version} is replaced by spec.version of the WorkloadCluster.
  image: docker.io/library/rabbitmq:{version}-management
  # Default image pull Secrets for WorkloadClusters that specify none. They must exist in each cluster's namespace.
  imagePullSecrets: []

# How often brokers are checked for drift.
pollInterval: 30s
# Timeout of one request to a broker.
brokerTimeout: 10s
# Timeout of one reconcile of a WorkloadCluster. At least brokerTimeout.
passTimeout: 1m
# Maximum number of concurrent reconciles per Kind.
concurrency: 10

# Namespaces to watch; all if empty. They must exist. The operator then gets a Role in each instead of a ClusterRole.
watchNamespaces: []

# Host names (also *.example.com), IP addresses and CIDRs that connection Secrets and webhooks may name; all if empty.
# Loopback, link-local and metadata addresses are refused unless an IP address or CIDR within their own range lists them.
allowedHosts: []

# DNS domain of the Kubernetes cluster, for the Services of a split's classes; cluster.local if empty.
clusterDomain: ""

benchmark:
  # Allow Benchmarks with spec.generator.brokerCgroups to read the cgroups of broker pods. The operator then has the pods/exec
  # permission. It does not use it itself, but grants it to the pods of a run, restricted by name to the pods of their cluster.
  brokerCgroups: false

# leaseDuration is how soon another pod takes over from a failed leader. renewDeadline is how long a leader keeps running if it
# cannot reach the API server. Raise all three values if the API server is slow.
leaderElection:
  leaseDuration: 15s
  renewDeadline: 10s
  retryPeriod: 2s

# Port on the pod's loopback address that serves pprof, for `kubectl port-forward`; 0 disables it.
profilesPort: 0

log:
  # Verbose, human-readable logs.
  debug: false

crds:
  # Install the CustomResourceDefinitions and upgrade them with the chart. They are kept when the release is uninstalled.
  install: true

serviceAccount:
  create: true
  # The name of the release if empty.
  name: ""
  annotations: {}

rbac:
  create: true
  # Aggregate RBAC permissions for Warren's Kinds into the ClusterRoles view, edit and admin.
  aggregate: true

# The default memory limit is for up to 500 WorkloadClusters: see Sizing in the README.
resources:
  requests: {cpu: 100m, memory: 128Mi, ephemeral-storage: 256Mi}
  limits: {cpu: "1", memory: 512Mi}

podDisruptionBudget:
  # Created only with more than one replica.
  create: true

metrics:
  # Serve metrics over HTTPS, only to clients with the RBAC permission to get /metrics. Otherwise any pod can read the names
  # and metrics of the RabbitMQ clusters.
  secure:
    enabled: true
    # Secret with tls.crt, tls.key and ca.crt, such as one from cert-manager. If empty, the chart generates one for serviceMonitor.
    certificateSecret: ""
  service:
    create: true
    port: 8080
    annotations: {}
  # Scrape the operator. Requires the CustomResourceDefinitions of the Prometheus Operator.
  serviceMonitor:
    create: false
    interval: 30s
    labels: {}
  # The Prometheus that scrapes RabbitMQ nodes. By default, a cluster's NetworkPolicy admits no other scraper from another namespace.
  prometheus:
    # Required with podMonitor.create.
    namespace: ""
    # Labels that select its pods; all pods of the namespace if empty.
    podLabels: {}
  # Scrape all RabbitMQ nodes. Requires the Prometheus Operator.
  podMonitor:
    create: false
    interval: 30s
    # Also scrape message and consumer counts per queue (three series each), which some alerts need.
    queues: true
    labels: {}
  # Alerts on the metrics from serviceMonitor and podMonitor. Requires the Prometheus Operator.
  alerts:
    create: false
    labels: {}
  # Dashboards, in a ConfigMap with the label that Grafana's sidecar watches.
  dashboards:
    create: false
    labels: {grafana_dashboard: "1"}
    annotations: {}

# ConfigMap with CA certificates (PEM) that the operator trusts in addition to the public CAs.
trustedCertificates:
  configMap: ""

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""
# Platform leaves the user and group IDs of the operator's pods to the platform, as OpenShift requires.
runAs: Default
