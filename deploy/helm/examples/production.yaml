# Values for a production cluster with an ingress controller, the Prometheus operator and KEDA.
# Pass this file to Helm after the values.yaml that `countersign setup init --kubernetes` wrote.
image:
  repository: registry.example.com/countersign
signerDefaults:
  keydContainer:
    image: registry.example.com/countersign-hsm:0.3.0 # The same image, plus the HSM vendor's PKCS #11 library.
  autoscaling:
    enabled: true
    minReplicas: 2
keda:
  prometheusUrl: http://prometheus-operated.monitoring.svc:9090
ingress:
  enabled: true
  className: nginx
  tlsSecret: sign-example-com-tls
networkPolicy:
  gatewayFrom:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: ingress-nginx}
  metricsFrom:
    - namespaceSelector:
        matchLabels: {kubernetes.io/metadata.name: monitoring}
podMonitor:
  enabled: true
prometheusRule:
  enabled: true
