{{- if include "warren.scraper" . }}
# The identity with which the ServiceMonitor scrapes. Prometheus' own token may lack the permission, and can do far more than read metrics.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "warren.scraper" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "warren.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata:
  name: {{ include "warren.scraper" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "warren.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ include "warren.scraper" . }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "warren.clusterRole" . }}-scraper
  labels:
    {{- include "warren.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "warren.clusterRole" . }}-metrics-reader
subjects:
  - kind: ServiceAccount
    name: {{ include "warren.scraper" . }}
    namespace: {{ .Release.Namespace }}
{{- end }}
