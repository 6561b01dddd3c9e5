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
- apiGroups:
  - ""
  resourceNames:
  - runtime-0
  - runtime-1
  - runtime-2
  resources:
  - pods/exec
  verbs:
  - create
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
        - mountPath: /var/lib/warren-bench
          name: results
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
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
      - name: results
        persistentVolumeClaim:
          claimName: results
  ttlSecondsAfterFinished: 604800
status: {}
