# Default values of the Countersign chart. docs/tutorial/kubernetes.md explains the installation.
# The chart creates no Secrets. Do not put passwords into values: name files in the roles' Secrets instead.

# --- Written by `countersign setup init --kubernetes` ---------------------------------------------------------------

# Each role mounts the Secret PREFIX-ROLE at /etc/countersign/secrets/ROLE.
# The roles are gateway, scheduler, notifier, auditor, signer-POOL, keyd-POOL and operator.
secretPrefix: countersign
trust:
  # The ConfigMap with root.pub, registry.bin and the CA certificates. Default: PREFIX-trust.
  # It is mounted at /etc/countersign/trust and at /etc/countersign/tls.
  configMap: ""
# The URL at which users and builds reach the gateway. Required.
publicUrl: ""
# Options of docs/reference/configuration.md, such as `kafka.bootstrap: kafka:9093`. null removes an option.
# The chart itself sets the listen addresses, the directories, the key daemon's socket and drain_timeout.
config:
  common: {}
  gateway: {}
  scheduler: {}
  notifier: {}
  auditor: {}
  operator: {}
# The signer pools by name. At least one is required. A pool may also override any key of signerDefaults.
#   pools:
#     default:
#       partitions: 12   # Partitions of the pool's job topics, and thus the maximum number of signers.
#       signer: {}       # Options of the worker.
#       keyd: {}         # Options of the key daemon.
pools: {}

# --- Image and storage ----------------------------------------------------------------------------------------------

image:
  repository: countersign
  tag: "" # Default: the chart's appVersion.
  digest: "" # If set, it replaces the tag.
  pullPolicy: IfNotPresent
imagePullSecrets: []
# The prefix of all object names. Default: the release name, with "-countersign" unless it contains that word.
fullnameOverride: ""
# The address on which the daemons listen. Use "[::]" in an IPv6 cluster.
listenAddress: 0.0.0.0

artifacts:
  # A ReadWriteMany claim for the artifact store. Leave it empty if config.common sets blob.s3.url.
  existingClaim: ""
  # If set, the daemons get a service account token for this audience and exchange it for S3 credentials.
  # Also set blob.s3.role_arn. On EKS, annotate the service accounts instead.
  webIdentityAudience: ""

# --- Workloads ------------------------------------------------------------------------------------------------------

# Settings for all pods. Each workload below may override them. Maps are merged, and lists are replaced.
podDefaults:
  drainSeconds: 30 # How long a daemon may finish its work after SIGTERM.
  resources:
    requests: {cpu: 100m, memory: 128Mi}
  scratchSizeLimit: "" # Limit of each emptyDir volume that holds artifacts in progress.
  serviceAccount:
    name: "" # An existing service account. Default: the chart creates one for each role.
    annotations: {}
  podLabels: {}
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  topologySpreadConstraints: [] # Default: prefer different nodes for the pods of a role.
  priorityClassName: ""
  extraEnv: []
  extraVolumes: []
  extraVolumeMounts: []

gateway:
  replicas: 2
  # The gateway closes its port on SIGTERM. This pause lets load balancers remove the pod first.
  preStopSeconds: 10
  service:
    type: ClusterIP
    port: 8080
    annotations: {}
scheduler:
  replicas: 2
notifier:
  replicas: 1
auditor:
  # The volume of the audit log. Use ReadWriteOnce if the storage driver lacks ReadWriteOncePod.
  storage: {size: 50Gi, className: "", accessMode: ReadWriteOncePod}
  # Rebuild the audit log from Kafka when the volume is empty.
  rebuildEmptyVolume: true

signerDefaults:
  replicas: 1 # Ignored with autoscaling.
  resources:
    requests: {cpu: 500m, memory: 512Mi}
  # The key daemon's volume. It records the hourly counts and a PIN that the HSM rejected.
  storage: {size: 1Gi, className: "", accessMode: ReadWriteOnce}
  keydContainer:
    image: "" # A full image reference, for an image that adds the HSM's library. Default: the image above.
    resources:
      requests: {cpu: 100m, memory: 128Mi}
    extraEnv: []
    extraVolumeMounts: [] # Mounts of extraVolumes that only the key daemon gets.
  autoscaling:
    enabled: false # Requires KEDA and keda.prometheusUrl.
    minReplicas: 1
    maxReplicas: 0 # 0 means the pool's number of partitions.
    backlogPerSigner: 8 # KEDA runs one signer for this many requests that have not started.
    scaleDownDelaySeconds: 600

# Runs `countersign setup servers` before each install and upgrade: migrations, grants, Kafka ACLs and topics.
setupJob:
  enabled: true
  timeoutSeconds: 1800
# Deletes artifacts whose retention period has ended.
purge:
  enabled: true
  schedule: "17 3 * * *"
disruptionBudgets:
  enabled: true

# --- Network --------------------------------------------------------------------------------------------------------

# The host name of both routes is that of publicUrl.
ingress:
  enabled: false
  className: ""
  tlsSecret: ""
  # The chart adds the annotations that ingress-nginx needs for large uploads. These override them.
  annotations: {}
httpRoute:
  enabled: false
  parentRefs: []
  annotations: {}

# The lists ending in "From" hold NetworkPolicy peers.
networkPolicy:
  enabled: true
  gatewayFrom: [] # Empty: any source. Name the ingress controller here.
  metricsFrom: # The health and metrics port.
    - namespaceSelector: {}
  auditLogFrom: [] # Readers of the audit log other than the gateway.
  # Egress rules for "all" roles or for one, such as "signer-default". Without any, egress is not restricted.
  # With any, each role can reach only DNS, this release's ports and what the rules allow.
  egress: {}

# --- Monitoring and autoscaling -------------------------------------------------------------------------------------

# Both require the Prometheus operator. Its Prometheus selects them by their labels.
podMonitor:
  enabled: false
  interval: 15s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
keda:
  prometheusUrl: ""
  triggerMetadata: {} # More fields for the Prometheus trigger, such as authModes.
  authenticationRef: {}
