# An application's login on all clusters of a class. The operator generates the password and publishes it in the Secret checkout-binding.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadUser
metadata:
  name: checkout
spec:
  clusterSelector:
    workloadClass: runtime
  password:
    rotation: "2027-01" # a new value generates a new password
  tags: [management]
  vhosts:
    - name: orders
      create: true
      permissions:
        configure: '^checkout\.'
        write: '^(checkout\.|events$)'
        read: '^(checkout\.|events$)'
      topicPermissions:
        - exchange: events
          createExchange: true
          write: '^order\.'
          read: '.*'
  limits:
    maxConnections: 100
    maxChannels: 1000
  topologyOperatorSecret: true
---
# A user for monitoring tools. It can list the objects of all vhosts, present and future, and cannot read or publish messages.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadUser
metadata:
  name: monitoring
spec:
  clusterSelector:
    workloadClass: runtime
  tags: [monitoring, "team:sre"]
  allVHosts: {}
---
# A user whose password is known only as the password_hash of a definitions export.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadUser
metadata:
  name: billing
spec:
  clusterRef: {name: runtime}
  password:
    hashSecretRef: {name: billing-hash}
  vhosts:
    - name: orders
      permissions: {read: '^billing\.'}
---
# A user without a password, for clients that log in with a certificate of this name.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadUser
metadata:
  name: scanner
spec:
  clusterRef: {name: runtime}
  username: CN=scanner,O=shop
  password: {none: true}
  vhosts:
    - name: orders
      permissions: {write: '^events$'}
