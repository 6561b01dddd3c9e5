apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: search-queue, namespace: argocd}
spec:
  project: default
  destination: {name: in-cluster, namespace: search}
  source:
    repoURL: example.org/cloudpirates
    chart: rabbitmq
    targetRevision: 0.7.0
    helm:
      releaseName: index
      values: |
        replicaCount: 1
        auth: {username: indexer, password: hunter2-default}
        persistence: {size: 12Gi}
      parameters:
        - {name: replicaCount, value: "3"}
        - {name: "additionalPlugins[0]", value: rabbitmq_stream}
        - {name: 'podLabels.example\.org/tier', value: "1"}
