# Splits one cluster into four, one per workload class. Warren reads the source and the targets, and reports in the status where each queue
# would move and any blockers. Nothing is moved or written to a broker until approvedPlan is set to the hash of the plan:
#   kubectl get csplit one-to-four -o jsonpath='{.status.plan.hash}'
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: ClusterSplit
metadata:
  name: one-to-four
spec:
  source:
    connectionSecretRef:
      name: old-rabbit                   # managementUri, username, password; or clusterRef for a WorkloadCluster
  classes:                               # a queue belongs to the first class that matches
    - name: runtime
      queues: ['^runtime\.']
      target: {clusterRef: {name: runtime}, messagesPerSecond: 40000}
      peakRate: 12000
    - name: worker
      queues: ['^worker\.', '^jobs\.']
      target:
        template:                        # a WorkloadCluster named worker, created when the plan is approved
          spec:
            replicas: 3
            version: "4.3"
            plugins: [rabbitmq_shovel, rabbitmq_shovel_management]
            resources: {limits: {cpu: "4", memory: 8Gi}}
            storage: {size: 50Gi}
    - name: analytics
      queues: ['^events\.']
      target: {clusterRef: {name: analytics}}
      queueType: Classic                 # the others become quorum queues
      ordering: BestEffort               # for this class alone
    - name: admin
      queues: ['.*']
      target: {clusterRef: {name: admin}}
      relayBudget: 2Gi                   # with relays: what this target may hold for the other classes
      # allowSeparating: [Callers]       # only if you move the RPC callers of this class yourself
  sharedQueues: ['^dead-letters$']       # every cluster gets one
  maxMessageSize: 16Mi                   # no message is larger; by default, the targets must accept all that the source does
  acceptedDifferences: ["setting:channel_max"] # no application opens that many channels
  migration:
    strategy: Shovel                     # the targets shovel the messages from the source queues; with Drain, consumers empty them
    ordering: Strict                     # publishers pause briefly to preserve message order; the default is BestEffort
    maxPause: 5s
    maxInFlight: 10                      # queues at once, across all classes
    window: {cron: "0 1 * * *", duration: 4h}
  sourceRetention: 168h                  # then unused source queues are deleted; if unset, all are kept
  approvedPlan: ""
