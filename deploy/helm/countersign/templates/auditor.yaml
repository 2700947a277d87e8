{{- with set (include "countersign.daemons" . | fromYaml).auditor "top" $ }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
spec:
  replicas: 1
  serviceName: {{ include "countersign.name" . }}
  {{- /* With the default policy, an update would wait forever for a pod that the old configuration keeps unready. */}}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "countersign.selector" . | nindent 6 }}
  template:
    {{- include "countersign.daemonPod" . | nindent 4 }}
  volumeClaimTemplates:
    {{- include "countersign.claim" (dict "name" "state" "storage" .settings.storage) | nindent 4 }}
{{- end }}
