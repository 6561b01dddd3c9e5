fullnameOverride: events
namespaceOverride: analytics
replicaCount: 3
image: {tag: 4.3.5-management}
peerDiscoveryK8sPlugin: {enabled: true}
auth: {username: events, existingSecret: events-login, existingPasswordKey: admin.password}
resources:
  limits: {cpu: 1, memory: 2Gi}
config:
  memoryHighWatermark: {enabled: true, type: absolute, value: 1GiB}
  logging: {level: warning}
  extraConfiguration: |
    management.path_prefix = /rabbit
    mqtt.allow_anonymous = false
additionalPlugins: [rabbitmq_mqtt]
queueBalancing:
  enabled: true
  queueLeaderLocator: balanced
  quorumQueues:
    continuousMembershipReconciliation: {enabled: true, targetGroupSize: 3, interval: 3600000}
definitions:
  enabled: true
  users: [{name: app, password: hunter2-definitions}]
persistence: {size: 30Gi}
ingress: {enabled: false, className: nginx}
podAnnotations: {example.org/owner: data}
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 50
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector: {matchLabels: {app.kubernetes.io/name: rabbitmq, app.kubernetes.io/instance: events}}
