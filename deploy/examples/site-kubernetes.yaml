# Describes a Countersign installation on Kubernetes, with Strimzi's Kafka and an S3 bucket. Edit it, then run:
#     countersign setup init site-kubernetes.yaml --directory countersign-setup --kubernetes
# This file holds no secrets. It names the files that do, relative to its own folder.
# docs/reference/site-reference.md explains every field.

public_url: https://sign.example.com
https:
  proxies: 10.0.0.0/8 # The ingress controller terminates TLS.
kubernetes:
  name: countersign # Prefix of the Secrets and of the trust ConfigMap.

kafka:
  brokers: kafka-kafka-bootstrap.kafka.svc:9093
  ca_file: strimzi/cluster-ca.crt
  authentication: certificate
  # ROLE stands for gateway, scheduler, notifier, auditor, signer-POOL and operator.
  # Without the next two lines, setup issues the certificates from its private CA.
  certificate: strimzi/ROLE.crt
  key: strimzi/ROLE.key
  principal: User:CN=ROLE # List CN=operator under the Kafka resource's superUsers.
  job_partitions: 12 # The maximum number of signers in each pool.
mariadb:
  host: mariadb.database.svc
  ca_file: mariadb-ca.pem
  administrator: {user: root, password_file: mariadb-root.password}
redis:
  host: redis.database.svc
  ca_file: redis-ca.pem
  password_file: redis.password
mail:
  url: smtps://smtp.example.com:465
  from: Countersign <countersign@example.com>
  user: countersign@example.com
  password_file: smtp.password
timestamps:
  urls: [http://timestamp.digicert.com, https://timestamp.sectigo.com]
  ca_file: timestamp-roots.pem

artifacts:
  s3:
    url: https://s3.eu-central-1.amazonaws.com
    region: eu-central-1
    bucket: example-countersign
    credentials_file: s3.credentials # Omit this line to use workload identity.

pools:
  default:
    pkcs11: {module: /usr/lib/hsm/libhsm.so, token: countersign, pin_file: hsm.pin}

options: # Any option of docs/reference/configuration.md, by role.
  signer:
    tsa.intervals: https://timestamp.sectigo.com=15s
