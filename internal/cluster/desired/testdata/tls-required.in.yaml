# Nothing without TLS, of no protocol, not even between the nodes.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: legacy, namespace: messaging, uid: 11111111-2222-3333-4444-555555555555}
spec:
  workloadClass: worker
  version: "3.10"
  plugins: [rabbitmq_mqtt, rabbitmq_stomp, rabbitmq_stream, rabbitmq_web_mqtt, rabbitmq_web_stomp]
  tls: {secretRef: {name: runtime-tls}, required: true, internode: true}
