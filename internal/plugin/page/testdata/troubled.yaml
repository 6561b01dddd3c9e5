cluster:
  metadata: {name: worker, namespace: messaging, creationTimestamp: "2027-02-28T03:00:00Z"}
  spec: {workloadClass: worker, replicas: 3, version: "3.13"}
  status:
    readyNodes: 2/3
    version: 3.13.7
    image: docker.io/library/rabbitmq:3.13-management
    schedulers: 8, 4
    memory: 63%
    pendingUpdate: 7c1f0d2a9b44
    conditions:
      - {type: Ready, status: "False", reason: NodeDown, message: "worker-2 is not running", lastTransitionTime: "2027-03-09T02:48:00Z"}
      - {type: Reconciled, status: "True", reason: AsExpected, message: all objects match the spec, lastTransitionTime: "2027-02-28T03:01:00Z"}
      - {type: NodesReady, status: "False", reason: NodeNotReady, message: "worker-2 is not ready: its Kubernetes node is unreachable", lastTransitionTime: "2027-03-09T02:48:00Z"}
      - {type: BrokerReachable, status: "False", reason: NodeDown, message: worker-2 is not running, lastTransitionTime: "2027-03-09T02:48:00Z"}
      - {type: AlarmsClear, status: "False", reason: Alarm, message: "publishers are blocked: memory of worker-1", lastTransitionTime: "2027-03-09T02:55:00Z"}
    nodes:
      - {name: worker-0, hostNode: node-1, ready: true, running: true, schedulers: 8, schedulersOnline: 8}
      - {name: worker-1, hostNode: node-2, ready: true, running: true, schedulers: 8, schedulersOnline: 4, alarms: [memory]}
      - {name: worker-2, hostNode: node-3, ready: false, running: false}
    tuning:
      - {name: cpuLimit, value: "8", reason: resources.limits.cpu, observed: "8", inForce: "True"}
      - {name: schedulers, value: "8", reason: one per whole CPU of the limit, observed: "8, 4", inForce: "False"}
      - {name: diskFreeLimit, value: "2147483648", reason: the default, inForce: Unknown}
    storage:
      volumes:
        - {name: data-worker-0, requested: 200Gi, capacity: 200Gi}
        - {name: data-worker-1, requested: 200Gi, capacity: 100Gi, resize: FileSystemResizePending}
        - {name: data-worker-2, requested: 200Gi}
    tls: {fingerprint: ab12, notAfter: "2027-03-20T00:00:00Z", since: "2027-01-01T00:00:00Z", inForce: true}
    scaling: {from: 5, to: 3, verdict: Refused, message: a queue has its only copy on worker-4, queuesLeft: 2, lost: [queue jobs.render of vhost /]}
policies:
  - metadata: {name: admin-ha, namespace: messaging}
    spec: {pattern: ^admin, replication: {mode: HATwo}}
    status:
      clusters: [{cluster: messaging/worker, reason: Ready, queues: {matched: 12, inForce: 12}}]
  - metadata: {name: payments-ha, namespace: platform}
    spec: {pattern: ^payments, replication: {mode: HATwo}}
    status:
      clusters:
        - {cluster: messaging/runtime, reason: Ready, queues: {matched: 7, inForce: 7}}
        - cluster: messaging/worker
          reason: Synchronising
          message: 190 queues have mirrors that are not synchronised yet
          queues: {matched: 310, inForce: 120}
          rollout: {id: a1, phase: Batches, batch: 13, batches: 31, done: 120, total: 310, waitsFor: 190 queues have mirrors that are not synchronised yet}
  - metadata: {name: elsewhere, namespace: messaging}
    spec: {pattern: .*, replication: {mode: Quorum}}
    status:
      clusters: [{cluster: messaging/runtime, reason: Ready}]
migrations:
  - metadata: {name: one-to-four-worker-1, namespace: messaging}
    spec:
      source: {connectionSecretRef: {name: old-rabbit}}
      target: {clusterRef: {name: worker}}
      queues: [{name: jobs.render}]
    status:
      source: old-rabbit
      target: worker
      moved: 112/500
      blockedCount: 3
      messages: {moved: 1900000, held: 5000000, summary: 1.9M/5.0M}
      waitsFor: publishers of jobs.render
      conditions: [{type: Ready, status: "False", reason: Moving, message: "", lastTransitionTime: "2027-03-09T01:00:00Z"}]
  - metadata: {name: another, namespace: elsewhere}
    spec:
      source: {clusterRef: {name: worker}}
      target: {clusterRef: {name: runtime}}
      queues: [{name: jobs.render}]
notes: ["QueuePolicies of other namespaces, which you may not list"]
