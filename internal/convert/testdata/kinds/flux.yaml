apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: mail, namespace: flux-system}
spec:
  interval: 1h
  targetNamespace: post
  chart:
    spec:
      chart: rabbitmq
      sourceRef: {kind: HelmRepository, name: charts}
  valuesFrom:
    - {kind: ConfigMap, name: mail-values}
    - {kind: ConfigMap, name: mail-values, valuesKey: size, targetPath: persistence.size}
    - {kind: Secret, name: mail-login, valuesKey: password, targetPath: auth.password}
  values:
    replicaCount: 3
    persistence: {size: 1Gi}
    auth: {username: postmaster}
---
apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: charts, namespace: flux-system}
spec: {type: oci, url: "oci://example.org/bitnamicharts"}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: mail-values, namespace: flux-system}
data:
  size: 25Gi
  values.yaml: |
    replicaCount: 1
    image: {tag: 3.13.7}
    extraConfiguration: heartbeat = 25
