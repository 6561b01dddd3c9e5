apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata:
  name: events
  namespace: shop
  annotations: {rabbitmq.com/topology-allowed-namespaces: "billing, mail"}
spec:
  replicas: 3
  image: rabbitmq:4.1.3-management
  tls: {secretName: events-tls}
  rabbitmq:
    additionalPlugins: [rabbitmq_stomp]
    envConfig: |
      SERVER_ADDITIONAL_ERL_ARGS="-proto_dist inet_tls -ssl_dist_optfile /etc/nodes/tls.config"
      RABBITMQ_CTL_ERL_ARGS="-proto_dist inet_tls -ssl_dist_optfile /etc/nodes/tls.config"
