apiVersion: v2
name: warren
description: Warren tunes and shards RabbitMQ clusters on Kubernetes
type: application
version: 0.2.0
appVersion: 0.2.0
# Warren compares its tuning with the resources that the kubelet reports, which it does since 1.33.
kubeVersion: ">=1.33.0-0"
keywords: [rabbitmq, operator, messaging]
home: https://github.com/warren-mq/warren
sources:
  - https://github.com/warren-mq/warren
maintainers:
  - name: The Warren authors
    url: https://github.com/warren-mq/warren
annotations:
  artifacthub.io/license: Apache-2.0
