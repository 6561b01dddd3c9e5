# Both kinds of ports: clients change one after the other.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: runtime, namespace: messaging, uid: 11111111-2222-3333-4444-555555555555}
spec:
  workloadClass: runtime
  version: "4.3"
  tls: {secretRef: {name: runtime-tls}}
