# Everything that can be said.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata:
  name: runtime
  namespace: messaging
  uid: 11111111-2222-3333-4444-555555555555
  labels: {app.kubernetes.io/name: mine, team: payments}
spec:
  workloadClass: runtime
  replicas: 5
  image: registry.corp.test:5000/mq/rabbitmq:4.2.3-management@sha256:0123456789abcdef
  resources:
    limits: {cpu: "8", memory: 16Gi}
    requests: {cpu: "4", memory: 12Gi}
  storage: {size: 100Gi, className: fast, deletionPolicy: Retain}
  scheduling:
    dedicatedNodes: {mode: Required, label: {key: rabbitmq.warren.dev/pool, value: runtime}}
    hostAntiAffinity: Required
    spreadAcross: [topology.kubernetes.io/zone, kubernetes.io/hostname]
    priorityClassName: messaging
  erlang:
    schedulers: {mode: Fixed, count: 12}
    bindType: ThreadNoNodeProcessorSpread
  memory: {highWatermark: 0.5}
  disk: {freeLimit: 5Gi}
