# A cluster that may lose everything: no volumes, and nothing that outlives it.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata:
  name: scratch
  namespace: messaging
  uid: 11111111-2222-3333-4444-555555555555
spec:
  workloadClass: runtime
  version: "4.3"
  storage: {ephemeral: true, size: 2Gi}
