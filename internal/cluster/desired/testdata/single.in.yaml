# One node: no disruption budget, which could only forbid every eviction.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: dev, namespace: messaging, uid: 11111111-2222-3333-4444-555555555555}
spec:
  workloadClass: admin
  replicas: 1
  version: "4.1.0"
  resources: {limits: {cpu: 500m, memory: 512Mi}}
  storage: {size: 1Gi}
