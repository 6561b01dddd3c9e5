# Bind this to the scraper if its own role does not allow getting /metrics.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: warren-metrics-reader
rules:
  - nonResourceURLs: [/metrics]
    verbs: [get]
