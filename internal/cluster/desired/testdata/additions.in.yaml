# What users may add to pods, their placement and the Service.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata:
  name: edge
  namespace: messaging
  uid: 11111111-2222-3333-4444-555555555555
  labels: {team: shop, cost-center: "42", other: x}
  annotations: {example.com/owner: shop@example.com}
spec:
  inherit: {labels: [team, cost-center, absent], annotations: [example.com/owner]}
  workloadClass: runtime
  version: "4.3"
  erlang:
    inetConfig: |
      {host, {10,0,0,20}, ["ldap.corp.example"]}. % not $(HOSTNAME)
      {lookup, [file, dns]}.
  scheduling:
    dedicatedNodes: {mode: Required, label: {key: rabbitmq.warren.dev/pool, value: runtime}}
    tolerations: [{key: spot, operator: Exists, effect: NoSchedule}]
    nodeSelector: {kubernetes.io/arch: amd64}
    affinity:
      nodeAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms:
            - matchExpressions: [{key: disk, operator: In, values: [nvme]}]
            - matchExpressions: [{key: disk, operator: In, values: [ssd]}]
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 10
            podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {noisy: "true"}}}
  pod:
    terminationGracePeriod: 30m
    labels: {team: payments}
    annotations: {example.com/scrape: "true"}
    imagePullSecrets: [{name: registry}]
    volumes:
      - {name: shared, emptyDir: {}}
      - {name: ldap-ca, secret: {secretName: ldap-ca}}
      - {name: token, serviceAccountToken: {path: token, audience: vault}}
      - {name: store, csi: {driver: secrets.example.com, readOnly: true}}
    volumeMounts: [{name: ldap-ca, mountPath: /etc/ldap-ca, readOnly: true}]
    initContainers:
      - {name: prepare, image: "tools:1", command: [/bin/true], volumeMounts: [{name: shared, mountPath: /shared}]}
    containers:
      - name: exporter
        image: exporter:2
        env: [{name: LEVEL, value: info}]
        ports: [{name: metrics, containerPort: 9100}]
        resources: {limits: {cpu: 100m, memory: 64Mi}}
        volumeMounts: [{name: shared, mountPath: /shared}]
  service:
    type: LoadBalancer
    labels: {team: payments}
    annotations: {example.com/internal: "true"}
    loadBalancerClass: example.com/internal
    loadBalancerSourceRanges: [10.0.0.0/8]
    externalTrafficPolicy: Local
    nodePorts: [{name: amqp, nodePort: 30672}]
