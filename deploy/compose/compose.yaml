# Runs a trial installation: the servers, a one-time setup and the daemons. Do not use it in production.
# docs/how-to/operate/packages.md explains how to build the image and how to sign in.
name: countersign

x-server: &server
  network_mode: service:network
  restart: unless-stopped

x-countersign: &countersign
  image: ${COUNTERSIGN_IMAGE:-localhost/countersign:latest}
  user: "10001:10001"
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  tmpfs: [/tmp]

x-daemon: &daemon
  <<: [*countersign, *server]
  stop_grace_period: 45s
  depends_on:
    setup: {condition: service_completed_successfully}

services:
  # The other containers join this one's network, like the containers of a pod. The servers have no passwords, so they
  # listen only on its loopback interface.
  network:
    <<: *countersign
    command: [sleep, infinity]
    init: true
    restart: unless-stopped
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:1080:1080"]

  kafka:
    <<: *server
    image: apache/kafka:4.1.1
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://127.0.0.1:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@127.0.0.1:9093
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: ["kafka:/var/lib/kafka/data"]
    healthcheck:
      test: [CMD, bash, -c, ": > /dev/tcp/127.0.0.1/9092"]
      interval: 5s
      retries: 60

  mariadb:
    <<: *server
    image: mariadb:10.11
    command: [--bind-address=127.0.0.1]
    environment:
      MARIADB_ALLOW_EMPTY_ROOT_PASSWORD: "yes"
    volumes: ["mariadb:/var/lib/mysql"]
    healthcheck:
      test: [CMD, mariadb-admin, --host=127.0.0.1, ping]
      interval: 5s
      retries: 60

  redis:
    <<: *server
    image: redis:7.0
    command: [redis-server, --bind, 127.0.0.1, --save, ""]

  mail:
    <<: *server
    image: maildev/maildev:2.2.1

  # It runs as root without capabilities, so that root owns the daemons' files.
  setup:
    <<: *countersign
    user: "0:10001"
    network_mode: service:network
    command: [sh, /trial/setup]
    depends_on:
      kafka: {condition: service_healthy}
      mariadb: {condition: service_healthy}
    volumes:
      - .:/trial:ro
      - setup:/setup
      - gateway-config:/bundles/gateway
      - scheduler-config:/bundles/scheduler
      - notifier-config:/bundles/notifier
      - auditor-config:/bundles/auditor
      - signer-config:/bundles/signer-default
      - keyd-config:/bundles/keyd-default

  gateway:
    <<: *daemon
    command: [countersign-gateway, --config, /etc/countersign/gateway.yaml]
    volumes:
      - gateway-config:/etc/countersign:ro
      - gateway:/var/lib/countersign/gateway
      - artifacts:/var/lib/countersign/artifacts

  scheduler:
    <<: *daemon
    command: [countersign-scheduler, --config, /etc/countersign/scheduler.yaml]
    volumes:
      - scheduler-config:/etc/countersign:ro
      - scheduler:/var/lib/countersign/scheduler
      - artifacts:/var/lib/countersign/artifacts

  notifier:
    <<: *daemon
    command: [countersign-notifier, --config, /etc/countersign/notifier.yaml]
    volumes:
      - notifier-config:/etc/countersign:ro
      - notifier:/var/lib/countersign/notifier
      - artifacts:/var/lib/countersign/artifacts

  auditor:
    <<: *daemon
    command: [countersign-auditor, --config, /etc/countersign/auditor.yaml]
    volumes:
      - auditor-config:/etc/countersign:ro
      - auditor:/var/lib/countersign/auditor
      - artifacts:/var/lib/countersign/artifacts

  signer:
    <<: *daemon
    command: [countersign-signer, --config, /etc/countersign/signer-default.yaml]
    volumes:
      - signer-config:/etc/countersign:ro
      - signer:/var/lib/countersign/signer-default
      - artifacts:/var/lib/countersign/artifacts
      - keyd-socket:/run/countersign-keyd-default

  keyd:
    <<: *daemon
    user: "10002:10001"
    command: [countersign-keyd, --config, /etc/countersign/keyd-default.yaml]
    volumes:
      - keyd-config:/etc/countersign:ro
      - keyd:/var/lib/countersign/keyd-default
      - keyd-socket:/run/countersign-keyd-default

volumes:
  kafka:
  mariadb:
  setup:
  artifacts:
  keyd-socket:
  gateway:
  gateway-config:
  scheduler:
  scheduler-config:
  notifier:
  notifier-config:
  auditor:
  auditor-config:
  signer:
  signer-config:
  keyd:
  keyd-config:
