{{- $name := include "warren.metricsCertificate" . }}
{{- if and $name (not .Values.metrics.secure.certificateSecret) }}
{{- $host := printf "%s-metrics.%s.svc" (include "warren.fullname" .) .Release.Namespace }}
{{- /* An upgrade keeps the certificate. Without access to the cluster, as in helm template, each rendering has a new one. */}}
{{- $data := (lookup "v1" "Secret" .Release.Namespace $name).data }}
{{- if not $data }}
{{- $ca := genCA "warren-metrics-ca" 36500 }}
{{- $certificate := genSignedCert "warren-metrics" nil (list $host) 36500 $ca }}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $certificate.Cert) "tls.key" (b64enc $certificate.Key) }}
{{- end }}
# The certificate by which the ServiceMonitor verifies the operator before it sends a token. The CA's key is not kept.
apiVersion: v1
kind: Secret
type: kubernetes.io/tls
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "warren.labels" . | nindent 4 }}
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
