apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata: {name: tickets, namespace: support}
spec:
  image: rabbitmq:3.10.8-management
  secretBackend: {externalSecret: {name: tickets-login}}
