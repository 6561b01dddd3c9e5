# The clusters that somebody makes; the fourth one is made from a template of the ClusterSplit. One node each: the machine has two CPUs.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: runtime}
spec:
  workloadClass: runtime
  replicas: 1
  version: "4.3"
  plugins: [rabbitmq_shovel, rabbitmq_shovel_management, rabbitmq_federation, rabbitmq_federation_management]
  config: [{key: quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, value: "true"}]
  resources:
    limits: {cpu: 300m, memory: 1Gi}
    requests: {cpu: 50m, memory: 256Mi}
  storage: {size: 1Gi, deletionPolicy: Delete}
---
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: worker}
spec:
  workloadClass: worker
  replicas: 1
  version: "4.3"
  plugins: [rabbitmq_shovel, rabbitmq_shovel_management, rabbitmq_federation, rabbitmq_federation_management]
  config: [{key: quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, value: "true"}]
  resources:
    limits: {cpu: 300m, memory: 1Gi}
    requests: {cpu: 50m, memory: 256Mi}
  storage: {size: 1Gi, deletionPolicy: Delete}
---
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata: {name: analytics}
spec:
  workloadClass: analytics
  replicas: 1
  version: "4.3"
  plugins: [rabbitmq_shovel, rabbitmq_shovel_management, rabbitmq_federation, rabbitmq_federation_management]
  config: [{key: quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, value: "true"}]
  resources:
    limits: {cpu: 300m, memory: 1Gi}
    requests: {cpu: 50m, memory: 256Mi}
  storage: {size: 1Gi, deletionPolicy: Delete}
