apiVersion: apps/v1
kind: Deployment
metadata:
  name: warren
spec:
  replicas: 1
  template:
    spec:
      serviceAccountName: warren
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: manager
          image: warren
          args:
            - manager
            - --leader-elect
            - --image=$(WARREN_IMAGE)
            - --memory-limit=$(MEMORY_LIMIT)
            - --pod-namespace=$(POD_NAMESPACE)
            - --pod-ips=$(POD_IPS)
            - --pod-labels=app.kubernetes.io/name=warren
          env:
            - {name: WARREN_IMAGE, value: warren} # replaced by the image above
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}}
            - {name: POD_IPS, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: status.podIPs}}}
            - {name: MEMORY_LIMIT, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: "1"}}}
          ports:
            - {name: metrics, containerPort: 8080}
            - {name: probes, containerPort: 8081}
          livenessProbe:
            httpGet: {path: /healthz, port: probes}
            initialDelaySeconds: 5
            periodSeconds: 10
          readinessProbe:
            httpGet: {path: /readyz, port: probes}
            periodSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 128Mi, ephemeral-storage: 256Mi}
            limits: {cpu: "1", memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
