{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set $role "top" $ }}
{{- if has .daemon (list "gateway" "scheduler" "notifier") }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  replicas: {{ .settings.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels:
      {{- include "countersign.selector" . | nindent 6 }}
  template:
    {{- include "countersign.daemonPod" . | nindent 4 }}
{{- end }}
{{- end }}
