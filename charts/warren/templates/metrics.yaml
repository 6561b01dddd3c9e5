{{- if .Values.metrics.service.create }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "warren.fullname" . }}-metrics
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/component: metrics
    {{- include "warren.labels" . | nindent 4 }}
  {{- with .Values.metrics.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  selector:
    {{- include "warren.selector" . | nindent 4 }}
  ports:
    - name: metrics
      port: {{ .Values.metrics.service.port }}
      targetPort: metrics
{{- end }}
{{- if .Values.metrics.serviceMonitor.create }}
{{- if not .Values.metrics.service.create }}
{{- fail "metrics.serviceMonitor.create requires metrics.service.create" }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "warren.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "warren.labels" . | nindent 4 }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: metrics
      {{- include "warren.selector" . | nindent 6 }}
  endpoints:
    - port: metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
      honorLabels: true # keep the namespace label of the RabbitMQ cluster that a metric describes
      {{- if .Values.metrics.secure.enabled }}
      scheme: https
      {{- with include "warren.scraper" . }}
      authorization:
        credentials: {name: {{ . }}, key: token}
      {{- else }}
      bearerTokenFile: /var/run/secrets/kubernetes.io/serviceaccount/token # Prometheus' own
      {{- end }}
      tlsConfig:
        ca: {secret: {name: {{ include "warren.metricsCertificate" . }}, key: ca.crt}}
        serverName: {{ include "warren.fullname" . }}-metrics.{{ .Release.Namespace }}.svc
      {{- end }}
{{- end }}
{{- if and .Values.metrics.secure.enabled .Values.rbac.create }}
---
# Lets the operator authenticate and authorize requests for /metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "warren.clusterRole" . }}-metrics
  labels:
    {{- include "warren.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: system:auth-delegator
subjects:
  - kind: ServiceAccount
    name: {{ include "warren.serviceAccount" . }}
    namespace: {{ .Release.Namespace }}
---
# Bind this to the scraper if its own role does not allow getting /metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "warren.clusterRole" . }}-metrics-reader
  labels:
    {{- include "warren.labels" . | nindent 4 }}
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
{{- end }}
{{- if .Values.metrics.podMonitor.create }}
{{- if not (.Values.metrics.prometheus).namespace }}
{{- fail "metrics.podMonitor.create requires metrics.prometheus.namespace: set it to the namespace of your Prometheus, so that the NetworkPolicies of RabbitMQ clusters admit it" }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "warren.fullname" . }}-rabbitmq
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "warren.labels" . | nindent 4 }}
spec:
  namespaceSelector:
    {{- if .Values.watchNamespaces }}
    matchNames: {{ toJson .Values.watchNamespaces }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchExpressions:
      - {key: rabbitmq.warren.dev/cluster, operator: Exists}
  podTargetLabels: [rabbitmq.warren.dev/cluster]
  podMetricsEndpoints:
    {{- range $port := list "prometheus" "prometheus-tls" }}
    {{- range $queues := ternary (list false true) (list false) (default false $.Values.metrics.podMonitor.queues) }}
    {{- $tls := eq $port "prometheus-tls" }}
    - port: {{ $port }}
      interval: {{ $.Values.metrics.podMonitor.interval }}
      {{- if $tls }}
      scheme: https
      # Each cluster has its own CA, which a PodMonitor cannot read from another namespace. The scrape sends no credential.
      tlsConfig: {insecureSkipVerify: true}
      {{- end }}
      {{- if or $tls $queues }}
      relabelings:
        {{- if $tls }}
        - {sourceLabels: [__meta_kubernetes_pod_label_rabbitmq_warren_dev_plaintext_metrics], regex: "true", action: drop} # or it would be scraped twice
        {{- end }}
        {{- if $queues }}
        - {targetLabel: endpoint, replacement: queues} # or both paths would be one target to Prometheus
        {{- end }}
      {{- end }}
      {{- if $queues }}
      path: /metrics/detailed
      params:
        family: [queue_coarse_metrics, queue_consumer_count]
      metricRelabelings:
        - {sourceLabels: [__name__], regex: rabbitmq_detailed_queue_(messages|messages_ready|consumers), action: keep}
      {{- end }}
    {{- end }}
    {{- end }}
{{- end }}
{{- if .Values.metrics.alerts.create }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "warren.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.alerts.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "warren.labels" . | nindent 4 }}
spec:
  groups:
    - name: warren
      rules:
        {{- .Files.Get "alerts.yaml" | nindent 8 }}
{{- end }}
{{- if .Values.metrics.dashboards.create }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "warren.fullname" . }}-dashboards
  namespace: {{ .Release.Namespace }}
  labels:
    {{- with .Values.metrics.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    {{- include "warren.labels" . | nindent 4 }}
  {{- with .Values.metrics.dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- (.Files.Glob "dashboards/*.json").AsConfig | nindent 2 }}
{{- end }}
