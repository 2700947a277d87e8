{{- /* The accounts have no permissions in Kubernetes. They exist for workload identity. */}}
{{- range $role := include "countersign.daemons" . | fromYaml }}
{{- $_ := set $role "top" $ }}
{{- if not .settings.serviceAccount.name }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "countersign.metadata" . | nindent 2 }}
  {{- with .settings.serviceAccount.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
