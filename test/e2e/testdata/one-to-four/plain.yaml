# An application that knows nothing of routes, as docs/migration/moving-queues.md#split-without-relays tells: it reads one address from a variable.
apiVersion: apps/v1
kind: Deployment
metadata: {name: mail-app}
spec:
  selector: {matchLabels: {app: mail-app}}
  template:
    metadata: {labels: {app: mail-app}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: app
          image: "${IMAGE}"
          args: [plain]
          envFrom: [{configMapRef: {name: one-to-four-routes}}]
          env:
            - {name: RABBIT_HOSTS, value: $(RMQ_ADMIN_HOSTS)}
            - {name: RMQ_USERNAME, valueFrom: {secretKeyRef: {name: app-rabbit, key: username}}}
            - {name: RMQ_PASSWORD, valueFrom: {secretKeyRef: {name: app-rabbit, key: password}}}
            - {name: LEDGER, value: "http://ledger:8080"}
            - {name: CLASS, value: admin}
            - {name: QUEUES, value: "${QUEUES}"}
            - {name: RATE, value: "2"}
          resources: {limits: {cpu: 200m, memory: 256Mi}, requests: {cpu: 10m, memory: 32Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
