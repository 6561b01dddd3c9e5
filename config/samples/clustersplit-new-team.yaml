# Gives the team billing its own cluster, in a split that already has the classes orders and rest. The edit makes a new plan:
#   kubectl warren plan csplit/split
#   kubectl warren approve csplit/split HASH
# The team's services then connect to the Service split-billing. See docs/migration/adding-a-service.md.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: ClusterSplit
metadata:
  name: split
spec:
  source:
    clusterRef: {name: shop}
  classes:                               # a queue belongs to the first class that matches
    - name: billing                      # the new class
      queues: ['^billing\.']
      service: true
      target:
        template:
          spec: {replicas: 3, version: "4.3", resources: {limits: {cpu: "1", memory: 2Gi}}}
    - name: orders
      queues: ['^orders\.']
      service: true
      target:
        template:
          spec: {replicas: 3, version: "4.3"}
    - name: rest
      queues: ['.*']
      service: true
      target:
        template:
          spec: {replicas: 3, version: "4.3"}
---
# The team's login on every target of the split. The Secret billing-binding has its username and password.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadUser
metadata:
  name: billing
spec:
  clusterSelector:
    matchLabels: {rabbitmq.warren.dev/split: split}
  vhosts:
    - name: /
      permissions:
        configure: '^billing\.'
        write: '^(billing\.|events$)'    # its own queues and exchanges, and the shared exchange events
        read: '^(billing\.|events$)'
