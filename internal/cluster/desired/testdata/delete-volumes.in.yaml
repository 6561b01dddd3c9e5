# Volumes and the Secrets go with the cluster.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: scratch, namespace: messaging, uid: 11111111-2222-3333-4444-555555555555}
spec:
  workloadClass: analytics
  version: "4.0"
  storage: {deletionPolicy: Delete}
  scheduling:
    dedicatedNodes: {label: {key: pool, value: scratch}}
    spreadAcross: []
