---
apiVersion: v1
data:
  plan.json: '{"runID":"b99c4b32980d641592567ec3d16d5b31","pods":2,"namespace":"messaging","control":"baseline-b99c4b32-control","exchange":"baseline-b99c4b32-exchange","measured":["baseline-b99c4b32-measured-0"],"uri":"amqp://runtime-0.runtime-nodes.messaging.svc:5672,amqp://runtime-1.runtime-nodes.messaging.svc:5672,amqp://runtime-2.runtime-nodes.messaging.svc:5672","management":"http://runtime.messaging.svc:15672","prometheus":["http://runtime-0.runtime-nodes.messaging.svc:15692","http://runtime-1.runtime-nodes.messaging.svc:15692","http://runtime-2.runtime-nodes.messaging.svc:15692"],"brokerHosts":["host-a"],"fingerprint":{"cpuCores":1.5,"image":"rabbitmq:4.3.6","nodes":3},"scenarios":[{"name":"SmallConfirmed","description":"Small
    messages with confirms: the throughput for applications that must not lose messages.","load":{"mode":"Closed"},"message":{"sizes":["256B"],"persistent":true},"publishers":{"count":8,"confirmWindow":500},"consumers":{"count":8,"prefetch":200,"ackEvery":1,"ackWait":"5ms","latency":"0s"},"queues":{"count":8,"type":"Classic"},"hosts":"All","workers":1,"warmUp":"10s","duration":"1m","coolDown":"10s","runs":3,"caps":{"disk":"2GiB"}}],"template":{"image":"warren-mq/warren:0.1.0","cluster":"runtime","generator":{"pods":2,"resources":{"limits":{"cpu":"2","memory":"1Gi"}},"tolerations":[{"key":"pool","operator":"Exists"}],"imagePullSecrets":[{"name":"registry"}]}}}'
immutable: true
kind: ConfigMap
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32-plan
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
rules:
- apiGroups:
  - ""
  resourceNames:
  - baseline-b99c4b32-control
  - baseline-b99c4b32-exchange
  resources:
  - configmaps
  verbs:
  - get
  - patch
- apiGroups:
  - ""
  resourceNames:
  - baseline-b99c4b32-measured-0
  resources:
  - configmaps
  verbs:
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: baseline-b99c4b32
subjects:
- kind: ServiceAccount
  name: baseline-b99c4b32
  namespace: messaging
---
apiVersion: v1
automountServiceAccountToken: false
imagePullSecrets:
- name: registry
kind: ServiceAccount
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
---
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32-control
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
---
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32-exchange
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
---
apiVersion: v1
kind: ConfigMap
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32-measured-0
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    rabbitmq.warren.dev/run-number: "7"
  labels:
    app.kubernetes.io/instance: baseline
    app.kubernetes.io/managed-by: warren
    app.kubernetes.io/name: warren-benchmark
    rabbitmq.warren.dev/benchmark: baseline
    rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
  name: baseline-b99c4b32
  namespace: messaging
  ownerReferences:
  - apiVersion: rabbitmq.warren.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: Benchmark
    name: baseline
    uid: b-uid
spec:
  activeDeadlineSeconds: 2100
  backoffLimit: 0
  completionMode: Indexed
  completions: 2
  parallelism: 2
  template:
    metadata:
      labels:
        app.kubernetes.io/instance: baseline
        app.kubernetes.io/managed-by: warren
        app.kubernetes.io/name: warren-benchmark
        rabbitmq.warren.dev/benchmark: baseline
        rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  app.kubernetes.io/component: rabbitmq
                  rabbitmq.warren.dev/cluster: runtime
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  rabbitmq.warren.dev/run: b99c4b32980d641592567ec3d16d5b31
              topologyKey: kubernetes.io/hostname
            weight: 50
      automountServiceAccountToken: true
      containers:
      - args:
        - bench
        - worker
        - --plan=/etc/warren-bench/plan.json
        env:
        - name: WARREN_BENCH_USERNAME
          valueFrom:
            secretKeyRef:
              key: username
              name: runtime-admin
        - name: WARREN_BENCH_PASSWORD
          valueFrom:
            secretKeyRef:
              key: password
              name: runtime-admin
        - name: WARREN_BENCH_HOST
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: spec.nodeName
        image: warren-mq/warren:0.1.0
        name: generator
        resources:
          limits:
            cpu: "2"
            memory: 1Gi
          requests:
            ephemeral-storage: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        terminationMessagePolicy: FallbackToLogsOnError
        volumeMounts:
        - mountPath: /etc/warren-bench
          name: plan
          readOnly: true
        - mountPath: /etc/warren-bench-broker
          name: broker
          readOnly: true
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: baseline-b99c4b32
      terminationGracePeriodSeconds: 60
      tolerations:
      - key: pool
        operator: Exists
      volumes:
      - configMap:
          name: baseline-b99c4b32-plan
        name: plan
      - name: broker
        secret:
          items:
          - key: username
            path: username
          - key: password
            path: password
          secretName: runtime-admin
  ttlSecondsAfterFinished: 604800
status: {}
