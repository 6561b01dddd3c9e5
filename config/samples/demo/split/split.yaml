# Splits the 3.10 cluster `legacy` into two new clusters of 4.3; its mirrored queues become quorum queues.
# Both classes use one topic exchange, so the plan adds relays. The applications connect to the Services legacy-to-two-checkout and
# legacy-to-two-settlement, and follow their class without a restart.
# Nothing moves until spec.approvedPlan is set to status.plan.hash.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: ClusterSplit
metadata:
  name: legacy-to-two
spec:
  source:
    clusterRef: {name: legacy}
  classes:
    - name: checkout
      queues: ['^payments\.(captures|refunds)$']
      service: true
      target: &target
        template:
          spec:
            replicas: 1
            version: "4.3"
            resources:
              limits: {cpu: "1", memory: 1Gi}
              requests: {cpu: 100m, memory: 256Mi}
            storage: {size: 1Gi, deletionPolicy: Delete}
    - name: settlement
      queues: ['^payments\.']
      service: true
      target: *target
  migration:
    quiet: 35s # outlasts the 30 seconds for which cluster DNS caches the address of a Service
