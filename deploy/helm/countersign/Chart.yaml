apiVersion: v2
name: countersign
description: A self-hosted code-signing platform. Kafka, MariaDB, Redis, the artifact store and the HSM are not included.
type: application
version: 0.3.0
appVersion: 0.3.0
# The key daemon is a sidecar container, and the gateway uses the preStop sleep action.
kubeVersion: ">=1.30.0-0"
annotations:
  licenses: Apache-2.0
