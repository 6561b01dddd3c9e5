# An application with the client library, as docs/migration/moving-queues.md#split-without-relays tells.
apiVersion: apps/v1
kind: Deployment
metadata: {name: "${CLASS}-app"}
spec:
  selector: {matchLabels: {app: "${CLASS}-app"}}
  template:
    metadata: {labels: {app: "${CLASS}-app"}}
    spec:
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: app
          image: "${IMAGE}"
          args: [follows]
          env:
            - {name: RMQ_ROUTES_FILE, value: /routes/routes.json}
            - {name: RMQ_USERNAME, valueFrom: {secretKeyRef: {name: app-rabbit, key: username}}}
            - {name: RMQ_PASSWORD, valueFrom: {secretKeyRef: {name: app-rabbit, key: password}}}
            - {name: LEDGER, value: "http://ledger:8080"}
            - {name: CLASS, value: "${CLASS}"}
            - {name: QUEUES, value: "${QUEUES}"}
            - {name: RATE, value: "2"}
          volumeMounts: [{name: routes, mountPath: /routes}]
          resources: {limits: {cpu: 200m, memory: 256Mi}, requests: {cpu: 10m, memory: 32Mi}}
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumes: [{name: routes, configMap: {name: one-to-four-routes}}]
