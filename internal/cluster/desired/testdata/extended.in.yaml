# A platform's user, community plugins, Erlang flags, a sidecar with probes, a public certificate and a required spread.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: runtime, namespace: messaging, uid: 11111111-2222-3333-4444-555555555555, labels: {team: payments}}
spec:
  workloadClass: runtime
  version: "4.3"
  inherit: {labels: [team]}
  plugins: [rabbitmq_web_mqtt]
  uncheckedPlugins: [rabbitmq_delayed_message_exchange]
  pluginsFrom:
    - {image: "delayed:4.3", path: /plugins/}
    - {volume: downloads, path: /ez}
  erlang:
    additionalFlags: ["+P 2000000", "-kernel net_ticktime 30"]
  scheduling:
    spreadAcross: [topology.kubernetes.io/zone, kubernetes.io/hostname]
    requiredSpreadAcross: [topology.kubernetes.io/zone]
  tls:
    secretRef: {name: runtime-tls}
    public: {secretRef: {name: acme}, hosts: [mq.example.com, amqp.example.com]}
  service:
    type: NodePort
    additionalPorts: [{name: exporter, port: 9419}, {name: https, port: 443, targetPort: 15671}]
    nodePorts: [{name: https, nodePort: 30443}]
  managementUI:
    host: rabbitmq.example.com
    annotations: {example.com/note: x}
    ingress: {className: traefik, tlsSecretRef: {name: ui}}
  pod:
    runAs: Platform
    volumes: [{name: downloads, emptyDir: {}}]
    initContainers:
      - {name: download, image: "curl:8", volumeMounts: [{name: downloads, mountPath: /downloads}], envFrom: [{configMapRef: {name: proxy}}]}
    containers:
      - name: exporter
        image: exporter:2
        ports: [{name: metrics, containerPort: 9419}]
        envFrom: [{secretRef: {name: exporter}, prefix: EXPORTER_}]
        startupProbe: {exec: {command: [check]}, failureThreshold: 30}
        livenessProbe: {httpGet: {path: /health, port: metrics}, periodSeconds: 30}
        readinessProbe: {tcpSocket: {port: 9419}, successThreshold: 2}
        securityContext: {runAsUser: 1000680001, readOnlyRootFilesystem: false}
      - {name: agent, image: "agent:1", livenessProbe: {grpc: {port: 9000}}}
