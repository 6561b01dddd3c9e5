apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "warren.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "warren.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels:
      {{- include "warren.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- include "warren.labels" . | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: manager
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "warren.serviceAccount" . }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        {{- if ne (.Values.runAs | default "Default") "Platform" }}
        runAsUser: 65532
        runAsGroup: 65532
        {{- end }}
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: manager
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args:
            - manager
            - --leader-elect
            - {{ printf "--image=%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
            - {{ printf "--rabbitmq-image=%s" .Values.rabbitmq.image | quote }}
            - {{ printf "--poll-interval=%s" .Values.pollInterval | quote }}
            - {{ printf "--broker-timeout=%s" .Values.brokerTimeout | quote }}
            - {{ printf "--pass-timeout=%s" .Values.passTimeout | quote }}
            - {{ printf "--concurrency=%d" (int .Values.concurrency) | quote }}
            {{- range .Values.rabbitmq.imagePullSecrets }}
            - {{ printf "--image-pull-secrets=%s" .name | quote }}
            {{- end }}
            {{- with .Values.leaderElection }}
            - {{ printf "--lease-duration=%s" .leaseDuration | quote }}
            - {{ printf "--lease-renew-deadline=%s" .renewDeadline | quote }}
            - {{ printf "--lease-retry-period=%s" .retryPeriod | quote }}
            {{- end }}
            - --metrics-secure={{ .Values.metrics.secure.enabled }}
            {{- if include "warren.metricsCertificate" . }}
            - --metrics-certificate=/etc/warren/metrics
            {{- end }}
            {{- with (.Values.metrics.prometheus).namespace }}
            - {{ printf "--prometheus-namespace=%s" . | quote }}
            {{- range $key, $value := $.Values.metrics.prometheus.podLabels }}
            - {{ printf "--prometheus-labels=%s=%s" $key $value | quote }}
            {{- end }}
            {{- end }}
            {{- with .Values.profilesPort }}
            - {{ printf "--profiles-port=%d" (int .) | quote }}
            {{- end }}
            {{- with .Values.watchNamespaces }}
            - {{ printf "--namespaces=%s" (join "," .) | quote }}
            {{- end }}
            {{- with .Values.clusterDomain }}
            - {{ printf "--cluster-domain=%s" . | quote }}
            {{- end }}
            {{- with .Values.allowedHosts }}
            - {{ printf "--allowed-hosts=%s" (join "," .) | quote }}
            {{- end }}
            {{- if .Values.benchmark.brokerCgroups }}
            - --broker-cgroups
            {{- end }}
            {{- if .Values.log.debug }}
            - --debug
            {{- end }}
            - --memory-limit=$(MEMORY_LIMIT)
            - --pod-namespace=$(POD_NAMESPACE)
            - --pod-ips=$(POD_IPS)
            - {{ printf "--pod-labels=app.kubernetes.io/name=%s,app.kubernetes.io/instance=%s" (include "warren.name" .) .Release.Name | quote }}
          env:
            - name: MEMORY_LIMIT
              valueFrom:
                resourceFieldRef:
                  resource: limits.memory
                  divisor: "1"
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: POD_IPS
              valueFrom:
                fieldRef:
                  fieldPath: status.podIPs
            {{- if .Values.trustedCertificates.configMap }}
            - name: SSL_CERT_DIR
              value: /etc/warren/certificates
            {{- end }}
          ports:
            - name: metrics
              containerPort: 8080
            - name: probes
              containerPort: 8081
          livenessProbe:
            httpGet:
              path: /healthz
              port: probes
            initialDelaySeconds: 5
            periodSeconds: 10
          readinessProbe:
            httpGet:
              path: /readyz
              port: probes
            periodSeconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          {{- if or .Values.trustedCertificates.configMap (include "warren.metricsCertificate" .) }}
          volumeMounts:
            {{- if .Values.trustedCertificates.configMap }}
            - name: certificates
              mountPath: /etc/warren/certificates
              readOnly: true
            {{- end }}
            {{- if include "warren.metricsCertificate" . }}
            - name: metrics
              mountPath: /etc/warren/metrics
              readOnly: true
            {{- end }}
          {{- end }}
      {{- if or .Values.trustedCertificates.configMap (include "warren.metricsCertificate" .) }}
      volumes:
        {{- with .Values.trustedCertificates.configMap }}
        - name: certificates
          configMap:
            name: {{ . }}
        {{- end }}
        {{- with include "warren.metricsCertificate" . }}
        - name: metrics
          secret:
            secretName: {{ . }}
        {{- end }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
