{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set $role "top" $ }}
{{- if .pool }}
{{- if and (not .settings.autoscaling.enabled) (gt (int .settings.replicas) (int .settings.partitions)) }}
{{- fail (printf "the pool %s has %d replicas but only %d partitions, so some signers would be idle; add partitions first" .pool (int .settings.replicas) (int .settings.partitions)) }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  {{- if not .settings.autoscaling.enabled }}
  replicas: {{ .settings.replicas }}
  {{- end }}
  serviceName: {{ include "countersign.name" . }}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "countersign.selector" . | nindent 6 }}
  template:
    {{- include "countersign.daemonPod" . | nindent 4 }}
  volumeClaimTemplates:
    {{- include "countersign.claim" (dict "name" "keyd-state" "storage" .settings.storage) | nindent 4 }}
{{- end }}
{{- end }}
