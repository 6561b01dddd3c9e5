apiVersion: rabbitmq.warren.dev/v1alpha1
kind: ClusterSplit
metadata: {name: one-to-four}
spec:
  source: {connectionSecretRef: {name: old-rabbit}}
  classes:
    - {name: runtime,   queues: ['^runtime\.'],           target: {clusterRef: {name: runtime}}, ordering: Strict}
    - {name: worker,    queues: ['^worker\.', '^jobs\.'], target: {clusterRef: {name: worker}}}
    - {name: analytics, queues: ['^events\.', '^analytics\.'], target: {clusterRef: {name: analytics}}, queueType: Classic}
    - name: admin
      queues: ['.*']
      target:
        template:
          spec:
            replicas: 1
            version: "4.3"
            plugins: [rabbitmq_shovel, rabbitmq_shovel_management]
            # One of its applications declares its queues, and says nothing of their type.
            config: [{key: quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, value: "true"}]
            resources:
              limits: {cpu: 300m, memory: 1Gi}
              requests: {cpu: 50m, memory: 256Mi}
            storage: {size: 1Gi, deletionPolicy: Delete}
  maxMessageSize: 16Mi
  migration: {strategy: Shovel, maxInFlight: 2, quiet: 15s}
