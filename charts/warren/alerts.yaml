# Alerts on the operator's metrics, from serviceMonitor. Each has a runbook in docs/operations/runbooks.md.
- alert: RabbitMQBlocksPublishers
  expr: warren_workloadcluster_nodes_with_alarm > 0
  for: 1m
  labels: {severity: critical}
  annotations:
    summary: RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} has a {{ $labels.alarm }} alarm
    description: A node is low on {{ $labels.alarm }}, which blocks all publishers of the cluster. The AlarmsClear condition names the node. Let consumers catch up, or raise the memory limit or storage.size.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqblockspublishers
- alert: RabbitMQRefusesMessages
  expr: max by (namespace, name) (warren_workloadcluster_finding{rule="refused-messages"}) == 1
  labels: {severity: critical}
  annotations:
    summary: A full queue of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} rejects new messages
    description: Publishers with confirms get a basic.nack, and the messages of others are lost. `kubectl warren advise` names the queue. Start or add its consumers.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqrefusesmessages
- alert: RabbitMQDropsMessages
  expr: max by (namespace, name) (warren_workloadcluster_finding{rule="dropped-messages",severity!="notice"}) == 1
  labels: {severity: critical}
  annotations:
    summary: RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} drops messages
    description: A queue without a dead-letter exchange drops messages at its length limit or delivery limit, or when consumers reject them. `kubectl warren advise` names the queue and the cause.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqdropsmessages
- alert: RabbitMQQueueNearLimit
  expr: max by (namespace, name) (warren_workloadcluster_finding{rule="queue-near-limit"}) == 1
  labels: {severity: warning}
  annotations:
    summary: A queue of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} is above 70% of its length limit
    description: At the limit, it rejects new messages or drops its oldest. `kubectl warren advise` names the queue. Start or add its consumers.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqqueuenearlimit
- alert: RabbitMQClusterNotReady
  expr: max by (namespace, name) (warren_workloadcluster_condition{condition="Ready",status!="True",reason!="Stopped"}) == 1
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} is not ready
    description: The Ready condition has not been True for 15 minutes. `kubectl describe wlc` shows the cause and the next action.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqclusternotready
- alert: RabbitMQConnectionLimitReached
  expr: max by (namespace, name) (warren_workloadcluster_condition{condition="ConnectionsAvailable",status="False"}) == 1
  for: 2m
  labels: {severity: critical}
  annotations:
    summary: A node of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} rejects new connections
    description: It has reached connections.maxPerNode; the condition ConnectionsAvailable names it. Raise the limit, add nodes, or find the client that leaks connections.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqconnectionlimitreached
- alert: RabbitMQCannotSpareANode
  expr: warren_workloadcluster_nodes_quorum_critical > 0 and on (namespace, name) warren_workloadcluster_nodes{state="wanted"} > 2
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: "{{ $value }} nodes of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} are quorum-critical"
    description: If one of them fails, a quorum queue, a stream or the cluster loses its majority. Restore the node that is down, or add members to queues that have too few.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqcannotspareanode
- alert: RabbitMQCertificateEnds
  expr: warren_workloadcluster_certificate_expiry_timestamp_seconds - time() < 7 * 24 * 3600
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The certificate of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} expires in {{ $value | humanizeDuration }}
    description: The served certificate has not been renewed. Renew the Secret that spec.tls names; no restart is needed.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqcertificateends
- alert: RabbitMQVolumesTooSmall
  expr: warren_workloadcluster_volumes_too_small > 0
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: Volumes of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} are not expanding
    description: They have been smaller than storage.size for an hour. Check the VolumesReady condition and allowVolumeExpansion of the StorageClass.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqvolumestoosmall
- alert: RabbitMQDefinitionsNotSaved
  expr: max by (namespace, name) (warren_workloadcluster_condition{condition="DefinitionsSaved",status="False"}) == 1
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The definitions backup of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} fails
    description: Check the DefinitionsSaved condition for the cause. status.definitionsBackup names the last good backup.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqdefinitionsnotsaved
- alert: RabbitMQPoliciesNotInForce
  expr: sum by (cluster) (warren_queuepolicy_policies{ready!="True"}) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: "{{ $value }} QueuePolicies for {{ $labels.cluster }} are not ready"
    description: Queues may lack replicas, limits or dead-lettering. `kubectl get qpol -A` shows the reasons.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqpoliciesnotinforce
- alert: RabbitMQBecameSlower
  expr: warren_benchmark_regressed == 1
  labels: {severity: warning}
  annotations:
    summary: Benchmark {{ $labels.namespace }}/{{ $labels.name }} reports a regression in {{ $labels.scenario }}
    description: The scenario is worse than its history allows. `kubectl describe qbench` shows by how much, and what changed.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqbecameslower
- alert: WarrenRelayDown
  expr: count by (namespace, name, from, to) (warren_clustersplit_relay_up == 0) > 0
  for: 5m
  labels: {severity: critical}
  annotations:
    summary: "{{ $value }} links from {{ $labels.from }} to {{ $labels.to }} of ClusterSplit {{ $labels.namespace }}/{{ $labels.name }} are down"
    description: Messages wait in their relays and do not reach consumers. The RelaysHealthy condition names the links; check the network path between the clusters.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrenrelaydown
- alert: WarrenRelayBacklog
  expr: min_over_time(warren_clustersplit_relay_backlog_messages[15m]) > 2000
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: The relay of {{ $labels.queue }} on {{ $labels.from }} has a backlog of at least {{ $value | humanize }} messages
    description: Its link is slower than the publishers, or the queue on {{ $labels.to }} is full or blocked. Check that queue, or connect the publishers to {{ $labels.to }}.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrenrelaybacklog
- alert: WarrenRelayBudget
  expr: warren_clustersplit_relay_budget_used_bytes / warren_clustersplit_relay_budget_bytes >= 0.7
  for: 1m
  labels: {severity: critical}
  annotations:
    summary: Relays take {{ $value | humanizePercentage }} of their budget on {{ $labels.from }} of ClusterSplit {{ $labels.namespace }}/{{ $labels.name }}
    description: The cluster will soon reject or drop messages for other clusters. status.relays.warnings has the time that is left, and the RelaysHealthy condition names the links that do not deliver.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrenrelaybudget
- alert: WarrenRelayRejections
  expr: increase(warren_clustersplit_relay_rejected_messages_total[30m]) > 0
  for: 1m
  labels: {severity: warning}
  annotations:
    summary: Relays on {{ $labels.from }} of ClusterSplit {{ $labels.namespace }}/{{ $labels.name }} have rejected, dropped or expired messages
    description: Publishers without confirms have lost them. status.relays.warnings names the last queue.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrenrelayrejections
- alert: WarrenBackupOverdue
  expr: time() - warren_workloadbackup_due_timestamp_seconds > 2 * 3600
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: The last good backup of RabbitMQ {{ $labels.namespace }}/{{ $labels.cluster }} is too old
    description: The schedule {{ $labels.name }} was due {{ $value | humanizeDuration }} ago, and no backup has become Ready since. `kubectl get wlb` shows the reason.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrenbackupoverdue
- alert: WarrenLacksADefinition
  expr: max by (kind) (warren_kind_watched) == 0
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: Warren does not reconcile the Kind {{ $labels.kind }}
    description: A CustomResourceDefinition is missing; the operator's log names it. Install the CRDs of the operator's version, with the chart or from config/crd.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrenlacksadefinition
- alert: WarrenCannotDecodeObject
  expr: max by (kind, namespace, name) (warren_object_undecodable) == 1
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} is not reconciled"
    description: The stored object has a value that the operator cannot decode. Its Undecodable event and the operator's log name the value; correct it.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrencannotdecodeobject
- alert: WarrenDoesNotWork
  expr: absent(leader_election_master_status{name="warren.rabbitmq.warren.dev"} == 1)
  for: 10m
  labels: {severity: warning}
  annotations:
    summary: No Warren operator is running as leader
    description: Brokers keep running, but nothing is reconciled, and Warren's finalizers block deletions. Check the operator's pods and log.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#warrendoesnotwork
# Alerts on the metrics of RabbitMQ nodes, from podMonitor. RabbitMQ 3.10 to 4.3 export all of them.
# Another monitor may scrape the same nodes, so each expression first reduces the series of a pod to one.
- alert: RabbitMQMemoryNearAlarm
  expr: max by (namespace, rabbitmq_warren_dev_cluster, pod) (rabbitmq_process_resident_memory_bytes / rabbitmq_resident_memory_limit_bytes) > 0.8
  for: 10m
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ node {{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its memory watermark
    description: At 100% the memory alarm blocks all publishers. Let consumers catch up, reduce connections and channels, or raise resources.limits.memory.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqmemorynearalarm
- alert: RabbitMQDiskFillsUp
  expr: >-
    max by (namespace, rabbitmq_warren_dev_cluster, pod)
    (predict_linear(rabbitmq_disk_space_available_bytes[6h], 24 * 3600) < rabbitmq_disk_space_available_limit_bytes)
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ node {{ $labels.namespace }}/{{ $labels.pod }} will reach its disk alarm within a day
    description: At the rate of the last six hours, the disk alarm will block all publishers. Check for growing queues and streams without retention, or raise storage.size.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqdiskfillsup
- alert: RabbitMQFileDescriptorsNearLimit
  expr: max by (namespace, rabbitmq_warren_dev_cluster, pod) (rabbitmq_process_open_fds / rabbitmq_process_max_fds) > 0.8
  for: 10m
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ node {{ $labels.namespace }}/{{ $labels.pod }} has {{ $value | humanizePercentage }} of its file descriptors open
    description: Without free file descriptors, the node cannot accept connections or write queues. Check for clients that leak connections.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqfiledescriptorsnearlimit
- alert: RabbitMQConnectionsAreShort
  expr: >-
    sum by (namespace, rabbitmq_warren_dev_cluster) (max by (namespace, rabbitmq_warren_dev_cluster, pod) (rate(rabbitmq_connections_opened_total[5m]))) > 5
    and sum by (namespace, rabbitmq_warren_dev_cluster) (max by (namespace, rabbitmq_warren_dev_cluster, pod) (rate(rabbitmq_connections_opened_total[5m]))) * 60
    > sum by (namespace, rabbitmq_warren_dev_cluster) (max by (namespace, rabbitmq_warren_dev_cluster, pod) (rabbitmq_connections))
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Clients open {{ $value | humanize }} connections a second to RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }}
    description: The average connection lasts less than a minute, which wastes broker CPU. Make clients reuse connections, and check for clients that fail and retry.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqconnectionsareshort
# A node has fewer connected peers than its StatefulSet has other nodes that answer. The pod's name gives the StatefulSet, because a monitor
# without podTargetLabels adds no label for the cluster.
- alert: RabbitMQNodesAreNotConnected
  expr: >-
    count by (namespace, rabbitmq_warren_dev_cluster, statefulset) (label_replace(
    group by (namespace, rabbitmq_warren_dev_cluster, pod) (rabbitmq_erlang_uptime_seconds),
    "statefulset", "$1", "pod", "(.+)-[0-9]+")) - 1
    > min by (namespace, rabbitmq_warren_dev_cluster, statefulset) (label_replace(
    count by (namespace, rabbitmq_warren_dev_cluster, pod)
    (group by (namespace, rabbitmq_warren_dev_cluster, pod, peer) (erlang_vm_dist_node_state{peer=~"rabbit@.+"} == 3))
    or group by (namespace, rabbitmq_warren_dev_cluster, pod) (rabbitmq_erlang_uptime_seconds) * 0,
    "statefulset", "$1", "pod", "(.+)-[0-9]+"))
  for: 10m
  labels: {severity: critical}
  annotations:
    summary: Nodes of RabbitMQ {{ $labels.namespace }}/{{ or $labels.rabbitmq_warren_dev_cluster $labels.statefulset }} are not connected to each other
    description: The network is partitioned, or a node has formed a separate cluster. Check the WorkloadCluster's conditions, NetworkPolicies and the Kubernetes nodes.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqnodesarenotconnected
- alert: RabbitMQMessagesGoNowhere
  expr: >-
    sum by (namespace, rabbitmq_warren_dev_cluster) (max by (namespace, rabbitmq_warren_dev_cluster, pod, protocol)
    (rate(rabbitmq_global_messages_unroutable_dropped_total[5m]) + rate(rabbitmq_global_messages_unroutable_returned_total[5m]))) > 0
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }} receives {{ $value | humanize }} unroutable messages a second
    description: They are dropped or returned, because a binding or queue is missing or a routing key is wrong. Correct it, or add an alternate exchange.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqmessagesgonowhere
- alert: RabbitMQNodeRestarts
  expr: max by (namespace, rabbitmq_warren_dev_cluster, pod) (resets(rabbitmq_erlang_uptime_seconds[30m])) > 0
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ in the pod {{ $labels.namespace }}/{{ $labels.pod }} has restarted
    description: The container restarted within the same pod, often because it was OOMKilled. `kubectl describe pod` shows its last state.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqnoderestarts
# Alerts on per-queue metrics, from podMonitor.queues.
- alert: RabbitMQQueueGrows
  expr: >-
    max by (namespace, rabbitmq_warren_dev_cluster, pod, vhost, queue)
    (min_over_time(rabbitmq_detailed_queue_messages[10m]) > max_over_time(rabbitmq_detailed_queue_messages[10m] offset 30m))
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The queue {{ $labels.queue }} of RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }} keeps growing
    description: Publishers have outpaced consumers for over an hour; the queue has {{ $value | humanize }} messages in the vhost {{ $labels.vhost }}. Add consumers, or find out why they are slow.
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqqueuegrows
- alert: RabbitMQQueueHasNoConsumer
  expr: >-
    max by (namespace, rabbitmq_warren_dev_cluster, pod, vhost, queue)
    (rabbitmq_detailed_queue_messages_ready > 0 and rabbitmq_detailed_queue_consumers == 0)
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: The queue {{ $labels.queue }} of RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }} has no consumer
    description: "{{ $value | humanize }} messages are waiting in the vhost {{ $labels.vhost }}. Start the consumer; if this is a dead-letter queue, inspect the messages."
    runbook_url: https://github.com/warren-mq/warren/blob/main/docs/operations/runbooks.md#rabbitmqqueuehasnoconsumer
