# What to be woken for. Each says what it means and where to look. The first go by Warren's own metrics, as serviceMonitor brings them.
- alert: RabbitMQBlocksPublishers
  expr: warren_workloadcluster_nodes_with_alarm > 0
  for: 1m
  labels: {severity: critical}
  annotations:
    summary: RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} has a {{ $labels.alarm }} alarm
    description: A node is short of {{ $labels.alarm }}, and nobody can publish to the cluster until that is over. `kubectl get wlc` names the node; let consumers catch up, or give it more.
- alert: RabbitMQClusterNotReady
  expr: max by (namespace, name) (warren_workloadcluster_condition{condition="Ready",status!="True",reason!="Stopped"}) == 1
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} is not ready
    description: The conditions of the WorkloadCluster say what is in the way and what to do.
- alert: RabbitMQConnectionLimitReached
  expr: max by (namespace, name) (warren_workloadcluster_condition{condition="ConnectionsAvailable",status="False"}) == 1
  for: 2m
  labels: {severity: critical}
  annotations:
    summary: A node of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} rejects new connections
    description: It has reached connections.maxPerNode; the condition ConnectionsAvailable names it. Raise the limit, add nodes, or find the client that leaks connections.
- alert: RabbitMQCannotSpareANode
  expr: warren_workloadcluster_nodes_quorum_critical > 0 and on (namespace, name) warren_workloadcluster_nodes{state="wanted"} > 2
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: "{{ $value }} nodes of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} may not fail"
    description: Without one of them a quorum queue, a stream or the cluster itself loses its majority. Look for a node that is down, or for queues with too few members.
- alert: RabbitMQCertificateEnds
  expr: warren_workloadcluster_certificate_expiry_timestamp_seconds - time() < 7 * 24 * 3600
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The certificate of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} ends in {{ $value | humanizeDuration }}
    description: Nobody has renewed the Secret that spec.tls names. A new one is served without a restart.
- alert: RabbitMQVolumesTooSmall
  expr: warren_workloadcluster_volumes_too_small > 0
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: Volumes of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} do not grow
    description: They are smaller than storage.size. The condition VolumesReady has the storage's own words.
- alert: RabbitMQDefinitionsNotSaved
  expr: max by (namespace, name) (warren_workloadcluster_condition{condition="DefinitionsSaved",status="False"}) == 1
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The definitions of RabbitMQ {{ $labels.namespace }}/{{ $labels.name }} are not saved
    description: The last ones that could be are in the Secret that status.definitionsBackup names. The condition DefinitionsSaved says what was in the way.
- alert: RabbitMQPoliciesNotInForce
  expr: sum by (cluster) (warren_queuepolicy_policies{ready!="True"}) > 0
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: "{{ $value }} QueuePolicies for {{ $labels.cluster }} are not ready"
    description: "`kubectl get qpol -A` names them with the reason."
- alert: RabbitMQBecameSlower
  expr: warren_benchmark_regressed == 1
  labels: {severity: warning}
  annotations:
    summary: Benchmark {{ $labels.namespace }}/{{ $labels.name }} finds {{ $labels.scenario }} slower than before
    description: The status of the Benchmark says by how much, and what has changed since.
- alert: WarrenLacksADefinition
  expr: max by (kind) (warren_kind_watched) == 0
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: Nobody looks after the Kind {{ $labels.kind }}
    description: A CustomResourceDefinition is missing, which Warren's log names. Install those of its version, with the chart or from config/crd.
- alert: WarrenCannotDecodeObject
  expr: max by (kind, namespace, name) (warren_object_undecodable) == 1
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: "{{ $labels.kind }} {{ $labels.namespace }}/{{ $labels.name }} is not reconciled"
    description: The stored object has a value that the operator cannot decode. Its Undecodable event and the operator's log name the value; correct it.
- alert: WarrenDoesNotWork
  expr: absent(leader_election_master_status{name="warren.rabbitmq.warren.dev"} == 1)
  for: 10m
  labels: {severity: warning}
  annotations:
    summary: No Warren looks after RabbitMQ
    description: The brokers go on. Nothing follows a changed spec, and objects with a finalizer of Warren cannot be deleted until it is back.
# From here on by the metrics of RabbitMQ's nodes, as podMonitor brings them; all of them are told by 3.10 to 4.3.
- alert: RabbitMQMemoryNearAlarm
  expr: rabbitmq_process_resident_memory_bytes / rabbitmq_resident_memory_limit_bytes > 0.8
  for: 10m
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ node {{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of the memory that it may use
    description: At 100 % nobody can publish to the cluster. Let consumers catch up, look for clients with many connections or channels, or raise resources.limits.memory.
- alert: RabbitMQDiskFillsUp
  expr: predict_linear(rabbitmq_disk_space_available_bytes[6h], 24 * 3600) < rabbitmq_disk_space_available_limit_bytes
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The disk of RabbitMQ node {{ $labels.namespace }}/{{ $labels.pod }} is too full within a day
    description: If it goes on as in the last six hours, the disk alarm stops all publishers. Look for queues that grow, and for streams without a limit, or raise storage.size.
- alert: RabbitMQFileDescriptorsNearLimit
  expr: rabbitmq_process_open_fds / rabbitmq_process_max_fds > 0.8
  for: 10m
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ node {{ $labels.namespace }}/{{ $labels.pod }} has {{ $value | humanizePercentage }} of its file descriptors open
    description: Without free ones it takes no connections, and queues cannot write. Most belong to connections; look for clients that open too many.
- alert: RabbitMQConnectionsAreShort
  expr: >-
    sum by (namespace, rabbitmq_warren_dev_cluster) (rate(rabbitmq_connections_opened_total[5m])) > 5
    and sum by (namespace, rabbitmq_warren_dev_cluster) (rate(rabbitmq_connections_opened_total[5m])) * 60
    > sum by (namespace, rabbitmq_warren_dev_cluster) (rabbitmq_connections)
  for: 15m
  labels: {severity: warning}
  annotations:
    summary: Clients open {{ $value | humanize }} connections a second to RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }}
    description: On average one lasts less than a minute. Opening one costs more than thousands of messages; let clients keep theirs, and look for some that fail and try again.
- alert: RabbitMQNodesAreNotConnected
  expr: >-
    count by (namespace, rabbitmq_warren_dev_cluster) (rabbitmq_erlang_uptime_seconds)
    * (count by (namespace, rabbitmq_warren_dev_cluster) (rabbitmq_erlang_uptime_seconds) - 1)
    > (count by (namespace, rabbitmq_warren_dev_cluster) (erlang_vm_dist_node_state{peer=~"rabbit@.+"} == 3)
    or count by (namespace, rabbitmq_warren_dev_cluster) (rabbitmq_erlang_uptime_seconds) * 0)
  for: 10m
  labels: {severity: critical}
  annotations:
    summary: Nodes of RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }} run without a link to one another
    description: The network between them is cut, or one has formed a cluster of its own. Conditions of the WorkloadCluster say more; look at NetworkPolicies and at the hosts.
- alert: RabbitMQMessagesGoNowhere
  expr: >-
    sum by (namespace, rabbitmq_warren_dev_cluster) (rate(rabbitmq_global_messages_unroutable_dropped_total[5m])
    + rate(rabbitmq_global_messages_unroutable_returned_total[5m])) > 0
  for: 5m
  labels: {severity: warning}
  annotations:
    summary: No queue takes {{ $value | humanize }} messages a second of RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }}
    description: They are dropped, or returned to publishers that ask for it. A binding or a queue is missing, or a routing key is wrong; an alternate exchange keeps such messages.
- alert: RabbitMQNodeRestarts
  expr: resets(rabbitmq_erlang_uptime_seconds[30m]) > 0
  labels: {severity: warning}
  annotations:
    summary: RabbitMQ in the pod {{ $labels.namespace }}/{{ $labels.pod }} has started again
    description: The pod is the same, so this was no update. `kubectl describe pod` says why its container ended; the usual reason is a lack of memory.
# By what podMonitor brings of each queue.
- alert: RabbitMQQueueGrows
  expr: min_over_time(rabbitmq_detailed_queue_messages[10m]) > max_over_time(rabbitmq_detailed_queue_messages[10m] offset 30m)
  for: 1h
  labels: {severity: warning}
  annotations:
    summary: The queue {{ $labels.queue }} of RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }} grows
    description: Since more than an hour more comes to it than is consumed; it has {{ $value | humanize }} messages in the vhost {{ $labels.vhost }}. Add consumers, or look why they are slow.
- alert: RabbitMQQueueHasNoConsumer
  expr: rabbitmq_detailed_queue_messages_ready > 0 and rabbitmq_detailed_queue_consumers == 0
  for: 30m
  labels: {severity: warning}
  annotations:
    summary: Nobody consumes from the queue {{ $labels.queue }} of RabbitMQ {{ $labels.namespace }}/{{ $labels.rabbitmq_warren_dev_cluster }}
    description: "{{ $value | humanize }} messages wait in the vhost {{ $labels.vhost }}. If it is a queue for dead letters, somebody should look at them."
