# The oldest line: peers by the API server, a TCP probe, mirrors that must be in sync before a node stops.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: legacy, namespace: messaging, uid: 11111111-2222-3333-4444-555555555555}
spec:
  workloadClass: worker
  version: "3.10"
  resources: {limits: {cpu: "4", memory: 6Gi}}
  memory: {highWatermark: 0.7}
