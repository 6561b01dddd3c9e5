# No limits: no number is invented.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: free, namespace: messaging, uid: 11111111-2222-3333-4444-555555555555}
spec:
  workloadClass: worker
  version: "3.13"
  resources: {unlimited: [CPU, Memory]}
