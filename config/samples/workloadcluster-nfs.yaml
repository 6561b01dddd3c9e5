# A cluster on storage that ignores fsGroup. An init container runs as root and gives the volume to RabbitMQ's user, so the namespace
# must admit the baseline Pod Security Standard.
apiVersion: rabbitmq.warren.dev/v1alpha1
kind: WorkloadCluster
metadata:
  name: reports
spec:
  workloadClass: reports
  version: "4.3"
  storage:
    className: nfs
    ownership: InitContainer
