apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - deployment.yaml
  - service.yaml
images:
  - name: warren
    newName: warren-mq/warren
    newTag: 0.2.0
# The pods of Benchmarks have the manager's own image.
replacements:
  - source: {kind: Deployment, name: warren, fieldPath: 'spec.template.spec.containers.[name=manager].image'}
    targets:
      - select: {kind: Deployment, name: warren}
        fieldPaths: ['spec.template.spec.containers.[name=manager].env.[name=WARREN_IMAGE].value']
