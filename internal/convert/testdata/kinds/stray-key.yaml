replicaCount: 5
auth: {username: billing, existingPasswordSecret: billing-login}
persistence: {size: 40Gi}
rabbitmq:
  plugins: rabbitmq_top
