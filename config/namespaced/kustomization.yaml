# kubectl apply -k config/namespaced: Warren for its own namespace only, with a Role there instead of its ClusterRole. Another value of
# namespace makes it another namespace. For several namespaces use the chart's watchNamespaces.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: warren-system
resources:
  - ../default
patches:
  - target: {kind: ClusterRole, name: warren}
    patch: |-
      - {op: replace, path: /kind, value: Role}
    options: {allowKindChange: true}
  - target: {kind: ClusterRoleBinding, name: warren}
    patch: |-
      - {op: replace, path: /kind, value: RoleBinding}
      - {op: replace, path: /roleRef/kind, value: Role}
    options: {allowKindChange: true}
  - target: {kind: Deployment, name: warren}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/args/-, value: --namespaces=$(WARREN_NAMESPACE)}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: WARREN_NAMESPACE, valueFrom: {fieldRef: {apiVersion: v1, fieldPath: metadata.namespace}}}
replacements:
  - source: {kind: ServiceAccount, name: warren, fieldPath: metadata.namespace}
    targets:
      - select: {kind: RoleBinding}
        fieldPaths: [subjects.0.namespace]
      - select: {kind: ClusterRoleBinding}
        fieldPaths: [subjects.0.namespace]
      # Installations in different namespaces must not overwrite each other's binding.
      - select: {kind: ClusterRoleBinding}
        fieldPaths: [metadata.name]
        options: {delimiter: ".", index: 0}
