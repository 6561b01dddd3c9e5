# Converts the mirrored queues of a 3.13 cluster to quorum queues in place, before an upgrade to 4.x.
# During the nightly window, all connections to their vhost are closed once, for about a second.
#
# Clients that declare the queues without a type need this in the WorkloadCluster, and the queues are blocked until it is there:
#   config: [{key: quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, value: "true"}]
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: QueueMigration
metadata:
  name: to-quorum
spec:
  source:
    clusterRef:
      name: legacy                       # with the plugins rabbitmq_shovel and rabbitmq_shovel_management
  strategy: Shovel
  queues:
    - name: jobs.render
      type: Quorum
    - name: jobs.resize
      type: Quorum
  window:
    cron: "0 1 * * *"
    duration: 4h
  approved: false                        # read status.blocked and status.waitsFor first
