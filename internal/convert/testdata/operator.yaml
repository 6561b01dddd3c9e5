apiVersion: rabbitmq.com/v1beta1
kind: RabbitmqCluster
metadata:
  name: orders
  namespace: shop
  labels: {team: checkout, app.kubernetes.io/managed-by: Helm}
spec:
  replicas: 3
  image: rabbitmq:3.13.7-management
  imagePullSecrets: [{name: registry}]
  terminationGracePeriodSeconds: 900
  delayStartSeconds: 10
  resources:
    requests: {cpu: 500m, memory: 4Gi}
    limits: {memory: 4Gi, ephemeral-storage: 1Gi}
  persistence: {storageClassName: fast, storage: 50Gi}
  service:
    type: LoadBalancer
    annotations:
      example.org/internal: "true"
      external-dns.alpha.kubernetes.io/hostname: orders.example.org
  tls: {secretName: orders-certificate, caSecretName: shop-ca, disableNonTLSListeners: true}
  tolerations: [{key: brokers, operator: Exists, effect: NoSchedule}]
  affinity:
    podAntiAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [orders]}]
  rabbitmq:
    additionalPlugins: [rabbitmq_management, rabbitmq_auth_backend_ldap, rabbitmq_delayed_message_exchange]
    additionalConfig: |
      # from the platform team
      cluster_partition_handling = pause_minority
      cluster_formation.node_cleanup.interval = 10
      vm_memory_high_watermark.relative = 0.7
      disk_free_limit.absolute = 5GB
      heartbeat = 30 # seconds
      default_user = admin
      default_pass = hunter2-default
      auth_backends.1 = internal
      auth_backends.2 = ldap
      auth_ldap.dn_lookup_bind.user_dn = cn=reader
      auth_ldap.dn_lookup_bind.password = hunter2-ldap
      load_definitions = /etc/definitions/definitions.json
    advancedConfig: |
      [{rabbit, [{credit_flow_default_credit, {400, 200}}]}].
    envConfig: |
      SERVER_ADDITIONAL_ERL_ARGS="+S 4:2"
      MAX_NUMBER_OF_PROCESSES=2000000
  override:
    service:
      spec: {externalTrafficPolicy: Local, loadBalancerIP: 192.0.2.7}
    statefulSet:
      spec:
        template:
          metadata:
            labels: {tier: broker}
          spec:
            priorityClassName: high
            nodeSelector: {pool: brokers}
            securityContext: {}
            topologySpreadConstraints:
              - maxSkew: 1
                topologyKey: example.org/rack
                whenUnsatisfiable: DoNotSchedule
                labelSelector: {matchLabels: {app.kubernetes.io/name: orders}}
            volumes:
              - {name: definitions, secret: {secretName: orders-definitions}}
              - {name: host, hostPath: {path: /var/log}}
            containers:
              - name: rabbitmq
                env:
                  - {name: TZ, value: Europe/Berlin}
                  - {name: UPSTREAM, valueFrom: {secretKeyRef: {name: upstream, key: uri}}}
                volumeMounts:
                  - {name: definitions, mountPath: /etc/definitions}
                  - {name: host, mountPath: /host}
              - name: exporter
                image: example.org/exporter:1.2
                args: [--listen=:9000]
                env:
                  - {name: LOG_LEVEL, value: info}
                  - {name: RABBIT_PASSWORD, value: hunter2-exporter}
                livenessProbe: {tcpSocket: {port: 9000}}
---
apiVersion: rabbitmq.com/v1beta1
kind: Policy
metadata: {name: short-lived, namespace: shop}
spec:
  name: ttl
  vhost: orders
  pattern: ^events\.
  applyTo: queues
  priority: 5
  definition: {message-ttl: 60000}
  rabbitmqClusterReference: {name: orders}
---
apiVersion: rabbitmq.com/v1beta1
kind: Policy
metadata: {name: mirrored, namespace: billing}
spec:
  name: mirrored
  pattern: ^invoices\.
  definition: {ha-mode: all}
  rabbitmqClusterReference: {name: orders, namespace: shop}
---
apiVersion: rabbitmq.com/v1beta1
kind: Vhost
metadata: {name: orders, namespace: shop}
spec:
  name: orders
  defaultQueueType: quorum
  limits: {connections: 500, queues: -1}
  rabbitmqClusterReference: {name: orders}
---
apiVersion: rabbitmq.com/v1beta1
kind: User
metadata: {name: checkout, namespace: shop}
spec:
  tags: [administrator]
  limits: {channels: 100}
  rabbitmqClusterReference: {name: orders}
status: {username: checkout}
---
apiVersion: rabbitmq.com/v1beta1
kind: Permission
metadata: {name: checkout, namespace: shop}
spec:
  vhost: orders
  userReference: {name: checkout}
  permissions: {configure: ".*", write: ".*", read: ".*"}
  rabbitmqClusterReference: {name: orders}
