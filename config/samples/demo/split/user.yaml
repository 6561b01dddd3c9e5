# The login of the demo's applications. The split copies it from `legacy` to the new clusters.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadUser
metadata:
  name: payments
spec:
  clusterRef: {name: legacy}
  vhosts:
    - name: /
      permissions: {configure: '^payments', write: '^payments', read: '^payments'}
