# A Kafka cluster for Countersign, for Strimzi's v1 API. Apply it in the namespace "kafka".
# deploy/examples/site-kubernetes.yaml matches it, and docs/tutorial/kubernetes.md exports the certificates.
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata:
  name: nodes
  labels: {strimzi.io/cluster: kafka}
spec:
  replicas: 3
  roles: [controller, broker]
  storage: {type: persistent-claim, size: 200Gi, deleteClaim: false}
---
apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata:
  name: kafka
spec:
  kafka:
    listeners:
      - name: tls
        port: 9093
        type: internal
        tls: true
        authentication: {type: tls}
    # Countersign's setup Job writes the ACLs. With the type "simple", Strimzi's User Operator would delete them.
    authorization:
      type: custom
      authorizerClass: org.apache.kafka.metadata.authorizer.StandardAuthorizer
      supportsAdminApi: false
      superUsers: [CN=operator]
    config:
      auto.create.topics.enable: false
      default.replication.factor: 3
      min.insync.replicas: 2
      offsets.topic.replication.factor: 3
  # The setup Job also creates the topics, so there is no Topic Operator.
  entityOperator:
    userOperator: {}
---
# One user for each role. Strimzi issues a certificate with the subject CN=ROLE. Add a signer-POOL for each further pool.
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: gateway, labels: {strimzi.io/cluster: kafka}}
spec: {authentication: {type: tls}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: scheduler, labels: {strimzi.io/cluster: kafka}}
spec: {authentication: {type: tls}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: notifier, labels: {strimzi.io/cluster: kafka}}
spec: {authentication: {type: tls}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: auditor, labels: {strimzi.io/cluster: kafka}}
spec: {authentication: {type: tls}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: signer-default, labels: {strimzi.io/cluster: kafka}}
spec: {authentication: {type: tls}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: operator, labels: {strimzi.io/cluster: kafka}}
spec: {authentication: {type: tls}}
