fullnameOverride: ledger
namespaceOverride: books
auth: {username: ledger-admin}
extraPlugins: rabbitmq_mqtt
containerPorts: {amqp: 5673, manager: 15672}
extraContainerPorts: [{name: mqtt, containerPort: 1883}]
service:
  annotations: {prometheus.io/port: "9419", example.org/ssl-ports: amqp-tls}
  extraPorts:
    - {name: mqtt, port: 1883, targetPort: 1883}
    - {name: legacy, port: 5000, targetPort: 5673}
    - {name: ui, port: 80, targetPort: stats}
metrics:
  enabled: true
  podAnnotations: {prometheus.io/scrape: "true", prometheus.io/port: "{{ .Values.service.ports.metrics }}"}
commonLabels: {app.kubernetes.io/part-of: books}
podLabels: {app: ledger, helm.sh/chart: rabbitmq-15.0.0}
podAnnotations: {example.org/check: "http://%%host%%:9419/metrics"}
podManagementPolicy: Parallel
persistence: {accessModes: [ReadWriteOnce]}
extraVolumes: [{name: notes, emptyDir: {}}]
extraVolumeMounts: [{name: notes, mountPath: /opt/bitnami/rabbitmq/notes}]
sidecars:
  - name: watch
    image: example.org/ledger:1
    env:
      - {name: BROKER_URL, value: "http://ledger.books.svc:15672"}
      - {name: DOCS_URL, value: "https://ledger.example.org"}
      - {name: LOGIN, valueFrom: {secretKeyRef: {name: ledger, key: rabbitmq-password}}}
